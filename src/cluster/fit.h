/*
 * fit.h - whether a pod's resource requests fit what is free on a node.
 *
 * Not here: the number of pods, ports and devices; the Filter of NodeResourcesFit, which follows
 *           its arguments and reproduces kube-scheduler's overflows.
 */
#ifndef MST_FIT_H
#define MST_FIT_H

#include "cluster/cluster.h"

typedef enum {
    MST_FIT_ALL,
    MST_FIT_OFFERED, /* skips resources that the node does not list: devices may provide them */
} mst_fit_scope;

/* How many times the requests fit; INT64_MAX if there are none. No amount can overflow it. */
static inline int64_t mst_fit_count(const struct mst_nodes *nodes, const struct mst_usage *usage,
                                    uint32_t row, mst_fit_scope scope)
{
    int64_t count = INT64_MAX;
    for (uint32_t i = usage->amounts.n; i-- > 0;) { /* extended resources run out first */
        const struct mst_amount *a = &usage->amounts.v[i];
        if (a->amount <= 0 ||
            (scope == MST_FIT_OFFERED && nodes->allocatable[a->resource][row] <= 0))
            continue;
        const int64_t left = mst_nodes_free(nodes, a->resource, row);
        if (left < a->amount)
            return 0;
        count = MST_MIN(count, left / a->amount);
    }
    return count;
}

#endif
