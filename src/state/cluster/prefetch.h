/*
 * prefetch.h - for walks over the pods of all nodes, which otherwise wait for memory at each pod.
 */
#ifndef MST_PREFETCH_H
#define MST_PREFETCH_H

#include "cluster/cluster.h"

enum { MST_PREFETCH_STRIDE = 4, MST_PREFETCH_DEPTH = 3 }; /* rows; pods of a row */

/* For a walk that is at order[i], of all rows. `order` NULL: ascending. */
static inline __attribute__((always_inline)) void mst_prefetch_pods(const struct mst_cluster *c,
                                                                    const uint32_t *order,
                                                                    uint32_t i)
{
    /* A row's second pod is known only once its first has arrived, and so on. */
    for (uint32_t depth = 0; depth < MST_PREFETCH_DEPTH; depth++) {
        const uint32_t at = i + (MST_PREFETCH_DEPTH - depth) * MST_PREFETCH_STRIDE;
        if (at >= c->nodes.count)
            continue;
        uint32_t pod = c->nodes.first_pod[order ? order[at] : at];
        for (uint32_t k = 0; k < depth && pod != MST_ROW_NONE; k++)
            pod = c->pods.v[pod].node_next;
        if (pod == MST_ROW_NONE)
            continue;
        const struct mst_pod_row *p = &c->pods.v[pod];
        __builtin_prefetch(p);
        __builtin_prefetch(&p->nominated_next);
        __builtin_prefetch(&p->start_time);
    }
}

#endif
