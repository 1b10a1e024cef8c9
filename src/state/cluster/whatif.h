/*
 * whatif.h - hypothetical edits that a transaction cannot hold: pod specs, group specs, new nodes.
 *
 * Owns:       the undo log, and the temporary classes, usages and volume lists. These are neither
 *             interned nor reference-counted.
 * Invariants: edits are made and undone outside of transactions; no event reaches the cluster in
 *             between. After the undo only generation counters and interned text differ.
 */
#ifndef MST_WHATIF_H
#define MST_WHATIF_H

#include "cluster/volumes.h"

/* Zero-initialise and set `cluster`. */
struct mst_whatif {
    struct mst_cluster *cluster;
    struct mst_arena arena; /* reset by the undo */
    MST_VEC(struct mst_whatif_entry) log;
};

/* Reverts every edit, newest first. */
void mst_whatif_undo(struct mst_whatif *w);
/* Reverts every edit and frees the log. */
void mst_whatif_done(struct mst_whatif *w);

/* A pod's row, for writing fields that no list or sum depends on. */
struct mst_pod_row *mst_whatif_pod(struct mst_whatif *w, uint32_t pod);
/* A group's row, for writing. Its counts change through mst_whatif_quorum. */
struct mst_group_row *mst_whatif_group(struct mst_whatif *w, uint32_t group);
/* Sets a PodGroup's minCount, and counts `added` more members. */
void mst_whatif_quorum(struct mst_whatif *w, uint32_t group, int64_t min_count, uint32_t added);
/* Appends copies of a pending pod, outside of its group's list. Returns the first row. */
uint32_t mst_whatif_copy_pod(struct mst_whatif *w, uint32_t pod, uint32_t count);

/* Each registers a shallow copy and returns its id. What it points to must last until the undo. */
uint32_t mst_whatif_class(struct mst_whatif *w, const struct mst_class *draft);
uint32_t mst_whatif_usage(struct mst_whatif *w, const struct mst_usage *draft);
uint32_t mst_whatif_volumes(struct mst_whatif *w, const struct mst_pod_volumes *draft);

/* Replaces a node's spec.unschedulable and taints, which must last until the undo. */
void mst_whatif_taints(struct mst_whatif *w, uint32_t row, struct mst_taint_set taints,
                       bool unschedulable);
/* Opens a node if it is closed for refusing pods. */
void mst_whatif_reopen(struct mst_whatif *w, uint32_t row);
/* Leaves a node no room for another pod. */
void mst_whatif_fill(struct mst_whatif *w, uint32_t row);
/* Sets one label of a node. Topology domains become invalid, here and at the undo. */
void mst_whatif_label(struct mst_whatif *w, uint32_t row, struct mst_label label);
/* Sets what a node offers of an extended resource. */
void mst_whatif_allocatable(struct mst_whatif *w, uint32_t row, uint32_t resource, int64_t amount);
/*
 * Adds a node like `model`, with its CSINode and with the requests of its DaemonSet and static
 * pods. Returns the row.
 */
uint32_t mst_whatif_copy_node(struct mst_whatif *w, uint32_t model);

#endif
