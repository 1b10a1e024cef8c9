/*
 * returning.h - whether an evicted pod costs its Job a retry, and when its replacement may start.
 *
 * The Job controller counts only pods with its finalizer (api/tracking.h), so muster removes that
 * from its victims. The scheduler and the commands both ask here. Every answer costs O(1).
 *
 * Not here: explicit releases, which always count, and the removal itself
 *           (effects/evict_untrack.c).
 * Source:   kubernetes v1.37 and v1.38, pkg/controller/job/job_controller.go (syncJob, manageJob).
 *           A Job that has met its successPolicy or its completions replaces no pod either. It
 *           would delete the victim itself, though, and a counted failure could undo its success.
 */
#ifndef MST_RETURNING_H
#define MST_RETURNING_H

#include "api/tracking.h"
#include "cluster/job_records.h"

#define MST_SAYS_AWAITS_PREDECESSORS "waiting for the evicted pods of its Job to end"

/* Why a victim keeps the finalizer, so that its Job sees the eviction as a failure. */
typedef enum {
    MST_COUNTS_NOT,
    MST_COUNTS_UNKNOWN,  /* No known Job would replace the pod, or the profile is upstream. */
    MST_COUNTS_ASKED,    /* The first rule for DisruptionTarget is not Ignore. */
    MST_COUNTS_LAST,     /* An open-ended Job has a success, and would complete without the pod. */
    MST_COUNTS_ONCE,     /* A Job of one pod without retries or accelerators must not run twice. */
    MST_COUNTS_LAUNCHER, /* Nor must one with accelerators, if its launcher retries by itself. */
    MST_COUNTS_RESTART,  /* A JobSet loses only some pods, and restarts all ranks at a failure. */
} mst_counting;

/* `whole` says whether the eviction takes all running pods of the pod's JobSet. */
mst_counting mst_eviction_counts(const struct mst_cluster *cluster, uint32_t pod, bool whole);
/* The same for a victim that is marked together with the others of its eviction. */
mst_counting mst_victim_counts(const struct mst_cluster *cluster, uint32_t pod);

/* Returns whether any eviction of the pod counts once it is past its queue's time limit. */
bool mst_time_limit_counts(const struct mst_cluster *cluster, uint32_t pod);

/* Returns whether the pod's job outlives the eviction of all its pods, and creates it again. */
bool mst_pod_returns(const struct mst_cluster *cluster, uint32_t pod);
/* The same if the job's other pods stay, and crash because they have lost this one. */
bool mst_pod_returns_alone(const struct mst_cluster *cluster, uint32_t pod);

/*
 * Returns whether the Job's new pods must wait, because its old ones may still be saving their
 * work. An array's other tasks go on, so outside a gang no more pods wait than terminate.
 * Tasks with an index do not ask here.
 */
static inline bool mst_job_awaits(const struct mst_job_record *job, bool in_gang)
{
    const uint32_t leaving = job->counts[MST_JOB_POD_LEAVING];
    return leaving && !job->counts[MST_JOB_POD_RUNNING] &&
           (in_gang || job->counts[MST_JOB_POD_PENDING] <= leaving);
}

/*
 * The same for one pending pod, which PreEnqueue then holds. A task awaits only its own index in
 * this way, and also does so if that is `distant`.
 */
bool mst_awaits_predecessors(const struct mst_cluster *cluster, uint32_t pod);
/* Returns whether it awaits only its index, which must not stop the other members of its group. */
bool mst_awaits_predecessor_alone(const struct mst_cluster *cluster, uint32_t pod);
/*
 * Returns whether a pending task must wait for the evicted pod with its index. Unless PreEnqueue
 * holds the task, only its binding waits, so it keeps its turn and its room.
 */
bool mst_awaits_own_index(const struct mst_cluster *cluster, uint32_t pod);

#endif
