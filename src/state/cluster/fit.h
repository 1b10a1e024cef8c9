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

/* What is requested of the resource in this column. */
static inline int64_t mst_usage_amount(const struct mst_usage *u, uint32_t resource)
{
    for (uint32_t i = 0; i < u->amounts.n; i++)
        if (u->amounts.v[i].resource == resource)
            return u->amounts.v[i].amount;
    return 0;
}

static inline int64_t mst_pod_amount(const struct mst_cluster *c, uint32_t pod, uint32_t resource)
{
    return mst_usage_amount(mst_cluster_usage(c, c->pods.v[pod].usage), resource);
}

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

/* True if `wanted` requests no more of any resource than `held`. */
static inline bool mst_usage_covers(const struct mst_usage *held, const struct mst_usage *wanted)
{
    uint32_t covered = 0;
    for (uint32_t i = 0; i < wanted->amounts.n; i++)
        for (uint32_t k = 0; k < held->amounts.n; k++)
            covered += held->amounts.v[k].resource == wanted->amounts.v[i].resource &&
                       held->amounts.v[k].amount >= wanted->amounts.v[i].amount;
    return covered == wanted->amounts.n;
}

#endif
