/*
 * job_queue.h - the team queue that a job names.
 *
 * A pod keeps the name under which it started (`started_in`, set by share/queue_pins.c), so that
 * no later edit of a label or a group moves its usage.
 */
#ifndef MST_JOB_QUEUE_H
#define MST_JOB_QUEUE_H

#include "cluster/cluster.h"
#include "teams/tree.h"

/* Its message is the name, for a pod whose objects no longer show it. */
#define MST_COND_QUEUE "scheduling.muster/Queue"

/* What the pod's root group names, else its foreign one, else its label; or MST_SYM_EMPTY. */
mst_sym mst_pod_queue_shown(const struct mst_cluster *cluster, uint32_t pod);
/*
 * For mst_team_choose. A started pod names the queue that it started in, in O(1). A pending one
 * names that of its job's oldest started member, else of its root group, else of its oldest pod,
 * in O(members of the job).
 */
struct mst_team_request mst_job_queue_request(const struct mst_cluster *cluster, uint32_t pod);
/* The same for a job of the namespace that has no pods yet. */
struct mst_team_request mst_queue_request_of(const struct mst_cluster *cluster, mst_sym ns,
                                             mst_sym named);

/* Returns whether the pod is a job by itself, in the plain PodGroup of its workload. */
bool mst_pod_is_task(const struct mst_cluster *cluster, uint32_t pod);
/*
 * Identifies the pod's job, and is never 0. A group is known by namespace and name. A stand-in has
 * the job of the pod that it was made for, and passes that on to a standalone replacement.
 */
uint64_t mst_job_id(const struct mst_cluster *cluster, uint32_t pod);
static inline uint64_t mst_job_id_named(mst_sym ns, struct mst_str name)
{
    return mst_hash_mix(mst_hash(name.n ? name.p : "", name.n), ns) | 1;
}

#endif
