/*
 * time_slices.h - nodes whose device plugin offers each card several times.
 *
 * Source: NVIDIA's GPU Operator, "Time-Slicing GPUs in Kubernetes": all processes on a card get
 *         equal shares of its time. Under MPS, a replica has a fixed share instead.
 */
#ifndef MST_PACKING_TIME_SLICES_H
#define MST_PACKING_TIME_SLICES_H

#include "cluster/cluster.h"

struct mst_time_slices {
    int64_t cards; /* 0: the resource is not sliced on this node */
    int64_t used;  /* slices */
};
/* Reads the node's labels for one extended resource. */
struct mst_time_slices mst_time_slices_of(const struct mst_nodes *nodes, uint32_t column,
                                          uint32_t row);
/* Returns false if no node can have slices, so that a caller can skip its rows. O(1). */
bool mst_may_have_time_slices(const struct mst_syms *syms);

#endif
