/*
 * affinity_sketch.h - Bloom filters that rule out rows whose pods have no affinity with a class.
 *
 * When each job has terms about its own pods, every new class would otherwise match its selectors
 * against all running pods. The sketches of the rows are shared by all classes.
 *
 * Invariants: if a term of one pod selects another, their sketches are related. The converse does
 *             not hold, so sketches decide nothing.
 */
#ifndef MST_AFFINITY_SKETCH_H
#define MST_AFFINITY_SKETCH_H

#include "cluster/affinity.h"

/* Each word is a filter with a hash of its own. */
enum { MST_SKETCH_WORDS = 4 };
struct mst_sketch_bits {
    uint64_t words[MST_SKETCH_WORDS];
};

static inline bool mst_sketch_bits_meet(const struct mst_sketch_bits *a,
                                        const struct mst_sketch_bits *b)
{
    bool meet = true;
    for (uint32_t i = 0; i < MST_SKETCH_WORDS; i++)
        meet &= (a->words[i] & b->words[i]) != 0;
    return meet;
}

/* Each pod that the selector matches carries bits that meet these. */
struct mst_sketch_bits mst_sketch_sought_by(const struct mst_label_selector *selector);

struct mst_affinity_sketch {
    struct mst_sketch_bits carried; /* a bit for each label, and one that all pods have */
    struct mst_sketch_bits sought;  /* each term selects only pods that carry one of these */
};

/* Of one pod. `affinity` may be 0. */
struct mst_affinity_sketch mst_affinity_sketch_of(const struct mst_cluster *cluster,
                                                  uint32_t labels, uint32_t affinity);

static inline bool mst_affinity_sketches_related(const struct mst_affinity_sketch *a,
                                                 const struct mst_affinity_sketch *b)
{
    return mst_sketch_bits_meet(&a->carried, &b->sought) ||
           mst_sketch_bits_meet(&a->sought, &b->carried);
}

struct mst_row_sketch {
    struct mst_affinity_sketch pods;
    uint64_t stamp;
    uint32_t keyed_pods; /* that have a required anti-affinity term of `key` */
};

/* What one label set carries, or one affinity seeks. */
struct mst_sketch_part {
    struct mst_sketch_bits bits;
    uint64_t serial; /* + 1 */
    bool keyed;
};

/* Zero-initialised is valid. */
struct mst_row_sketches {
    mst_sym key;
    MST_VEC(struct mst_row_sketch) rows;
    MST_VEC(struct mst_sketch_part) labels, affinities; /* by id */
};

void mst_row_sketches_done(struct mst_row_sketches *all);

/* For mst_row_sketch_of. O(pods on the row). */
void mst_row_sketch_renew(struct mst_row_sketches *all, const struct mst_cluster *cluster,
                          uint32_t row);

/* O(1) unless the row has changed. Valid until the next call. */
static inline const struct mst_row_sketch *mst_row_sketch_of(struct mst_row_sketches *all,
                                                             const struct mst_cluster *cluster,
                                                             uint32_t row)
{
    if (row >= all->rows.n || all->rows.v[row].stamp != cluster->nodes.stamp[row])
        mst_row_sketch_renew(all, cluster, row);
    return &all->rows.v[row];
}

#endif
