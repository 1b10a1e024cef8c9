/*
 * fragmentation.h - how whole the free accelerators of a cluster are, for `top` and the metrics.
 */
#ifndef MST_PACKING_FRAGMENTATION_H
#define MST_PACKING_FRAGMENTATION_H

#include "packing/accelerators.h"

/* Of one accelerator, on nodes that are not cordoned. */
struct mst_fragmentation {
    struct mst_str name;                /* in the arena */
    uint32_t nodes, whole_nodes;        /* that have it; on which all of it is free */
    uint32_t held_nodes;                /* So many of the latter are held for a restarting gang. */
    int64_t free_milli, stranded_milli; /* thousandths of a card; see mst_stranded */
};
typedef MST_LIST(struct mst_fragmentation) mst_fragmentations;

/* By name. `wanted` as for mst_accelerators_find. O(pods + nodes * accelerators). */
mst_fragmentations mst_fragmentation_of(const struct mst_cluster *cluster, mst_sym_list wanted,
                                        struct mst_arena *arena);

#endif
