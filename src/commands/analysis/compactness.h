/*
 * compactness.h - whether a job runs in the fewest narrowest domains that could hold it.
 */
#ifndef MST_ANALYSIS_COMPACTNESS_H
#define MST_ANALYSIS_COMPACTNESS_H

#include "packing/levels.h"

typedef enum {
    MST_COMPACTNESS_NONE, /* One node could hold the job, or there are no domains. */
    MST_COMPACTNESS_COMPACT,
    MST_COMPACTNESS_SCATTERED,
} mst_compactness;

/*
 * `rows` has the node of each pod, and `pod` is the row of the largest pod. The fewest domains are
 * those of the empty cluster. The network must have a level. It costs O(nodes).
 */
mst_compactness mst_compactness_of(const struct mst_levels *levels,
                                   const struct mst_cluster *cluster, uint32_t pod,
                                   const uint32_t *rows, uint32_t count);

#endif
