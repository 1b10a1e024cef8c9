/*
 * victims.h - who may be evicted for whom.
 *
 * Preemption, parking, reservations and explanations all ask here, so that they agree. A preemptor
 * is a standalone pod, the root of a tree of groups, or a running pod that is being resized.
 *
 * Not here: whether the preemptor may preempt at all; which victims are best (preempt/).
 */
#ifndef MST_VICTIMS_H
#define MST_VICTIMS_H

#include "cluster/tree.h"

/*
 * A running member has its group's priority, so that it never evicts its own group. A marker
 * against preemption only protects: such a pod's own priority is that of its gang.
 */
static inline int32_t mst_preemptor_priority(const struct mst_cluster *cluster,
                                             struct mst_ref preemptor)
{
    if (mst_ref_is_group(preemptor))
        return cluster->groups.v[preemptor.row].priority;
    const struct mst_pod_row *p = &cluster->pods.v[preemptor.row];
    return p->assigned && !p->non_preemptible ? mst_pod_victim_priority(cluster, preemptor.row)
                                              : p->priority;
}

/* False if mst_may_evict is false for every pod with at least this victim priority. */
static inline bool mst_may_evict_some(const struct mst_cluster *cluster, struct mst_ref preemptor,
                                      int32_t victim_priority)
{
    return victim_priority < mst_preemptor_priority(cluster, preemptor);
}

static inline bool mst_may_evict(const struct mst_cluster *cluster, struct mst_ref preemptor,
                                 uint32_t victim)
{
    return mst_may_evict_some(cluster, preemptor, mst_pod_victim_priority(cluster, victim));
}

/* The lowest priority of a preemptor that may evict the pod. */
static inline int64_t mst_priority_to_evict(const struct mst_cluster *cluster, uint32_t victim)
{
    return (int64_t)mst_pod_victim_priority(cluster, victim) + 1;
}

/* Whether victims that take this group below its minimum take all of it. */
static inline bool mst_whole_below_min(const struct mst_cluster *cluster, uint32_t group)
{
    return cluster->groups.v[mst_group_root(cluster, group)].whole_below_min;
}

#endif
