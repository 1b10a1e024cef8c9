/*
 * runtime.h - what a pod or a group declares about how long it runs.
 */
#ifndef MST_RUNTIME_H
#define MST_RUNTIME_H

#include "api/conditions.h"
#include "api/types.h"

/* A positive duration, on a pod or a group. Never enforced, so it counts only if trusted. */
#define MST_ANN_MAX_RUNTIME "scheduling.muster/max-runtime"

enum { MST_RUNTIME_INVALID = -1, MST_USUAL_GRACE_S = 30 };

/* A pod that outlives its deletionTimestamp by this much is stuck. */
#define MST_OVERDUE_NS (300 * MST_NS_PER_S)

struct mst_runtime {
    int64_t declared_ns;    /* the annotation; 0: absent */
    int64_t deleted_s;      /* deletionTimestamp, or the end of a restart's stand-in */
    int64_t seen_ns;        /* when the engine first saw the pod assigned; 0: not yet */
    int64_t evicted_ns;     /* Pods of its own team queue were evicted for it then; 0: none were. */
    int64_t first_start_ns; /* The member that it has replaced started then; 0: there is none. */
    int64_t submitted_s;    /* The job's age counts from then (order/ages.c); 0: unknown. */
    int64_t workload_s;     /* The same, but also for an array; 0: there is no such workload. */
    uint64_t job;           /* a hash of the name of the Job that controls the pod, or 0 */
    int32_t deadline_s;     /* activeDeadlineSeconds; 0: absent */
    int32_t long_grace_s;   /* terminationGracePeriodSeconds beyond MST_USUAL_GRACE_S */
    mst_sym restart_policy;
    bool no_grace;    /* terminationGracePeriodSeconds is 0. */
    bool of_kubeflow; /* A Kubeflow job controls the pod. */
    bool overran;     /* an Event has reported it */
    bool backfilled;  /* The pod passed a reservation because it was to end in time. */
    bool reclaimed;   /* Pods of another team queue were evicted for it. */
    bool service;     /* its controller keeps it running */
    bool daemon;
};

/* The messages about a job that has expired contain this, followed by its limit. */
#define MST_PAST_LIMIT " past its time limit of "

/* This is a pod's part in its job's time limit (share/time_limits.c). Absent times are 0. */
struct mst_job_clock {
    int64_t start_ns, declared_ns, end_ns;
    bool expired;
    bool recorded; /* The pod's condition has the start and the declared time. */
};

struct mst_cluster;

/* The annotation's value: 0 if absent, else positive or MST_RUNTIME_INVALID. */
int64_t mst_runtime_declared(const struct mst_meta *meta);
void mst_runtime_update(struct mst_runtime *runtime, const struct mst_pod *pod);
/* Returns the valid annotation of the pod, or else of its nearest group, or else 0. */
int64_t mst_runtime_annotated(const struct mst_cluster *cluster, uint32_t pod);
/*
 * The longest that the pod runs; 0: unknown. If `trusted`, what it or its groups say; otherwise
 * what the kubelet enforces, to within MST_USUAL_GRACE_S.
 */
int64_t mst_runtime_limit(const struct mst_cluster *cluster, uint32_t pod, bool trusted);
/* Returns whether one such limit is at most another. */
static inline bool mst_runtime_within(int64_t limit_ns, int64_t bound_ns)
{
    return !bound_ns || (limit_ns && limit_ns <= bound_ns);
}
/* When a pod on a node started; never later than `now_ns`. */
int64_t mst_runtime_start(const struct mst_cluster *cluster, uint32_t pod, int64_t now_ns);

/* Returns the same for the first of the members that it has replaced, if there are any. */
int64_t mst_runtime_first_start(const struct mst_cluster *cluster, uint32_t pod, int64_t now_ns);

/* Seconds from an object as nanoseconds within [0, max_ns]. */
static inline int64_t mst_clamped_ns(int64_t unix_s, int64_t max_ns)
{
    return unix_s > max_ns / MST_NS_PER_S ? max_ns : MST_MAX(unix_s, (int64_t)0) * MST_NS_PER_S;
}

/* Returns from when a pod with this deletionTimestamp is stuck. */
static inline int64_t mst_overdue_from(int64_t deleted_s)
{
    return mst_clamped_ns(deleted_s, INT64_MAX / 2) + MST_OVERDUE_NS;
}

static inline bool mst_termination_is_stuck(int64_t deleted_s, int64_t now_ns)
{
    return deleted_s > 0 && now_ns >= mst_overdue_from(deleted_s);
}

#endif
