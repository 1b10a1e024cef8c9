/*
 * packer.h - what it costs the workload mix to put a pod on a node.
 *
 * Owns:       the accelerators and mixes as last observed, and caches that change no result.
 * Invariants: between observations a cost depends on the pod's class and the node alone.
 */
#ifndef MST_PACKING_PACKER_H
#define MST_PACKING_PACKER_H

#include "packing/mix.h"

struct mst_packer;

/* Copies `wanted`; see mst_accelerators_find. It knows no accelerator until it has observed. */
struct mst_packer *mst_packer_new(struct mst_cluster *cluster, mst_sym_list wanted);
void mst_packer_free(struct mst_packer *packer);
mst_sym_list mst_packer_wanted(const struct mst_packer *packer);
/* For struct mst_tightening. */
bool mst_packer_packs_driver(const void *packer, mst_sym driver);

/*
 * Finds the accelerators if nodes changed, and counts the mixes once about a quarter of the pods
 * has, or with `afresh`. Returns whether costs changed. Amortised O(1) per change of a pod.
 */
bool mst_packer_observe(struct mst_packer *packer, bool afresh);

struct mst_packed_class;
/* NULL: the cluster has no accelerators, or no node can take the class's claims. */
struct mst_packed_class *mst_packer_compile(struct mst_packer *packer,
                                            const struct mst_class *klass, struct mst_arena *arena);
/* cost[row] >= 0 for each row in [begin, end), in units of MST_CARD; 0 without accelerators. */
void mst_packer_costs(struct mst_packed_class *klass, uint32_t begin, uint32_t end, int64_t *cost);

/* Returns how many pods a new one would share its card with there (packing/time_slices.h). */
int64_t mst_packer_sharers(const struct mst_packed_class *klass, uint32_t row);

/* Writes for n rows from `begin` a number that is positive if the node has accelerators. */
void mst_packer_offers(const struct mst_packer *packer, uint32_t begin, uint32_t n, int64_t *out);

/* Returns the accelerators that a pod requests or has claimed, in units of MST_CARD. */
int64_t mst_packer_pod_cards(const struct mst_packer *packer, uint32_t profile, uint32_t pod);

/* Whether the class requests extended resources that count, or has claims. */
bool mst_packed_class_takes(const struct mst_packed_class *klass);
/* About how many pods of the class fit on the row, if some of its accelerators are in use. */
int64_t mst_packer_gap(struct mst_packed_class *klass, uint32_t row);

#endif
