/*
 * workload.h - the cluster, the jobs that are submitted to it (workload.c), and the controllers and
 * kubelets that act on them (controllers.c).
 *
 * Invariants: every job fits the empty cluster. A job starts when its minimum of members runs, and
 *             ends some time later. Until then it replaces members that are evicted.
 */
#ifndef MST_DAEMON_SIM_WORKLOAD_H
#define MST_DAEMON_SIM_WORKLOAD_H

#include "store.h"

enum { NODES_MAX = 5, JOBS_MAX = 27, MEMBERS_MAX = 5, TOP_PRIORITY = 200 };

struct node {
    struct object *object;
    int64_t cpus, devices;
};

typedef enum { STANDALONE, NATIVE_GANG, LABEL_GANG, COSCHEDULING_GANG } job_type;

/* A podFailurePolicy for DisruptionTarget ignores or counts. */
typedef enum {
    NO_JOB,
    JOB_WITH_RETRIES,
    JOB_WITHOUT_RETRIES,
    JOB_THAT_IGNORES,
    JOB_THAT_COUNTS
} job_owner;

typedef enum { NO_OUTCOME, SUCCESS, FAILURE } outcome;

/* The requests of an eviction. A removal and a restoration concern the Job's finalizer. */
typedef enum { NO_STEP, REHEARSAL, REMOVAL, DELETION, RESTORATION, STEPS } eviction_step;

/* What the Job controller knows of a pod. */
struct ledger {
    uint64_t seen; /* the newest version in its cache; 0: none */
    outcome uncounted;
    bool expects_removal; /* of the finalizer, so it does not count the pod again */
};

/* What check_tracking.c knows of a pod. */
struct history {
    bool untracked;          /* A scheduler has removed the finalizer, and none has restored it. */
    uint32_t instance, life; /* of that scheduler */
    bool restored, removal_refused;
    bool job_unseen;      /* The scheduler that chose it had not received its Job yet. */
    bool unrehearsed;     /* It is the rest of a gang that an earlier leader began to evict. */
    bool dropped;         /* The Job controller has removed the finalizer without counting. */
    bool victim;          /* A scheduler has deleted it. */
    bool evicted_tracked; /* It was tracked then, for no good reason. */
    bool succeeded_tracked;
    uint32_t index; /* of the member that it was made for */
    bool held;      /* It has had to wait for its predecessors ever since its creation. */
    outcome counted;
    int64_t waits_ns;  /* since when the server would accept a restoration */
    int64_t needed_ns; /* when it was last untracked */
    int64_t minute_ns; /* since when `requests` counts */
    uint32_t requests, calm_removals;
    uint64_t bindings; /* of all pods, at the last removal */
};

struct member {
    struct job *job;
    struct object *pod, *claim; /* the newest; NULL: none */
    bool doomed;                /* the pod must follow a member that was evicted */
    bool replaced;              /* a copy that keeps a Job's old pod, which may still exist */
    struct ledger ledger;
    struct history history;
};

struct job {
    uint32_t number;
    job_type type;
    uint32_t size, min;
    int64_t cpus, devices; /* of each member */
    int64_t priority, runtime_ns;
    bool evicted_whole; /* disruptionMode all */
    bool reuses_names;  /* a replacement has the name of the pod that it replaces */
    job_owner owner;
    bool indexed, open_ended;          /* The latter has no `completions`. */
    int64_t success_ns;                /* when its first tracked pod succeeded; 0: none has */
    struct object *ns, *group, *batch; /* `batch` is its Job */
    uint32_t shown_to[INSTANCES];      /* the life of each instance that has received the Job */
    uint32_t successes, failures;      /* as the Job has counted them */
    int64_t refused_until_ns[STEPS];   /* see mishaps.h */
    struct member members[MEMBERS_MAX];
    uint32_t pods_made;
    bool outranked; /* while it was partly bound, it lost a member or a higher priority was bound */
    bool submitted, started, suspended, was_suspended, ended, has_lost_pod;
};

struct workload {
    struct node nodes[NODES_MAX];
    struct job jobs[JOBS_MAX];
    uint32_t node_count, job_count;
    bool frozen; /* no job ends */
};

extern struct workload workload;

/* Creates the cluster. The jobs are submitted within `span_ns`. */
void workload_init(int64_t span_ns);
/* Adds short, urgent jobs, so that more pods are evicted, and gives most jobs a Job. */
void workload_add_jobs(int64_t span_ns);
/* Creates the job's namespace, and soon its group and pods. */
void workload_submit(void *job);
/* Creates a pod, and its claim, for a member that has none or whose Job replaces it. */
void workload_create_pod(struct member *member);
/* Lets the controllers react to a new version. */
void workload_notify(const struct version *version);
/* Deletes a job, whether it has started or not. */
void job_cancel(void *job);
/* Deletes the pods and the Job of a job that has ended. */
void job_delete(void *job);

/* The kubelet of a Job's running pod reports its success, its failure, or another change. */
void pod_succeed(void *pod);
void pod_crash(void *pod);
void pod_report(void *pod);

/* Members that are bound and neither terminating nor finished. */
uint32_t job_running(const struct job *job);
bool pod_runs(const struct object *pod);
/* Whether the pod takes up capacity: also while it terminates. */
bool pod_occupies(const struct object *pod);
bool pod_has_ended(const struct object *pod);
/* For a version of a pod, or NULL. An active pod, bound or not, is neither ended nor deleted. */
bool phase_is(const struct mst_value *pod, const char *phase);
bool is_active_pod(const struct mst_value *pod);

static inline struct member *member_of(const struct object *pod_or_claim)
{
    return pod_or_claim->owner;
}

/* Goes through all pods that there have ever been. The body must create none. */
#define EACH_POD(pod)                                                                              \
    for (struct object **at_ = store.objects[MST_KIND_POD].v, *pod;                                \
         at_ && at_ < store.objects[MST_KIND_POD].v + store.objects[MST_KIND_POD].n &&             \
         (pod = *at_);                                                                             \
         at_++)
#define EACH_POD_OF(pod, of)                                                                       \
    EACH_POD (pod)                                                                                 \
        if (member_of(pod)->job != (of)) {                                                         \
        } else

#endif
