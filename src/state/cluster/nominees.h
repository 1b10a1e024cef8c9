/*
 * nominees.h - which jobs the capacity that is held for a pod keeps out.
 *
 * Not here: which reservations a trial applies (backlog/reservation_apply.c).
 */
#ifndef MST_CLUSTER_NOMINEES_H
#define MST_CLUSTER_NOMINEES_H

#include "cluster/victims.h"

struct mst_nominee_texts {
    const char *reason; /* A pod that is kept out reports this; with NULL, what the filter says. */
    const char *cause;  /* An explanation gives this. */
};
extern const struct mst_nominee_texts mst_nominee_texts[MST_NOMINEE_KINDS];

/* Returns whether the nominee keeps the job out of what it holds. */
static inline bool mst_nominee_blocks(const struct mst_cluster *cluster, uint32_t nominee,
                                      struct mst_ref job)
{
    const struct mst_victim_rule *rule = cluster->victim_rule;
    if (cluster->pods.v[nominee].priority >= mst_preemptor_priority(cluster, job))
        return true;
    if (cluster->pods.v[nominee].nominee == MST_NOMINEE_RESTART && !mst_ref_is_group(job) &&
        cluster->pods.v[job.row].never_preempts)
        return true; /* It could not have evicted the lost member either. */
    return rule && rule->keeps_out(rule->ctx, nominee, job);
}

/* Returns whether the nominated pod belongs to the job, or stands in for a pod that does. */
static inline bool mst_nominee_is_of(const struct mst_cluster *c, uint32_t pod, struct mst_ref job)
{
    if (mst_pod_stands_in(&c->pods.v[pod]) && (pod = c->pods.v[pod].stands_for) == MST_ROW_NONE)
        return false;
    return (mst_ref_is_group(job) ? mst_pod_root(c, pod) : pod) == job.row;
}

/* Whether a nominated pod counts against `pod` on its node (spec/plugins.md 2.2). */
static inline bool mst_nominee_precedes(const struct mst_cluster *cluster, uint32_t nominee,
                                        uint32_t pod, bool ignore_siblings)
{
    const struct mst_pod_row *n = &cluster->pods.v[nominee], *p = &cluster->pods.v[pod];
    /* Members of one group are placed together, so their earlier nominations do not matter. */
    if (ignore_siblings && p->group != MST_ROW_NONE &&
        mst_pod_root(cluster, nominee) == mst_pod_root(cluster, pod))
        return false;
    /* A replacement passes reservations only on the node of its own stand-in. */
    if (n->nominee == MST_NOMINEE_RESERVED && p->inherits && p->nominated == n->nominated)
        return false;
    return nominee != pod && n->node == MST_ROW_NONE &&
           mst_nominee_blocks(cluster, nominee, mst_pod_ref(pod));
}

/* What results about a pending pod depend on besides its priority. */
static inline uint32_t mst_rights_key(const struct mst_cluster *cluster, uint32_t pod)
{
    const uint32_t meek = cluster->restart_holds && cluster->pods.v[pod].never_preempts;
    if (!cluster->victim_rule)
        return meek;
    return (mst_pod_team(cluster, pod) + 1) << 4 | meek << 3 |
           mst_rights_of(cluster, mst_pod_ref(pod));
}

#endif
