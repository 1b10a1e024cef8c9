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

enum { NODES_MAX = 5, JOBS_MAX = 18, MEMBERS_MAX = 5, TOP_PRIORITY = 200 };

struct node {
    struct object *object;
    int64_t cpus, devices;
};

typedef enum { STANDALONE, NATIVE_GANG, LABEL_GANG, COSCHEDULING_GANG } job_type;

struct member {
    struct job *job;
    struct object *pod, *claim; /* the newest; NULL: none */
    bool doomed;                /* the pod must follow a member that was evicted */
};

struct job {
    uint32_t number;
    job_type type;
    uint32_t size, min;
    int64_t cpus, devices; /* of each member */
    int64_t priority, runtime_ns;
    bool evicted_whole; /* disruptionMode all */
    bool reuses_names;  /* a replacement has the name of the pod that it replaces */
    struct object *ns, *group;
    struct member members[MEMBERS_MAX];
    uint32_t pods_made;
    bool outranked; /* while it was partly bound, it lost a member or a higher priority was bound */
    bool submitted, started, ended, evicted;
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
/* Creates the job's namespace, and soon its group and pods. */
void workload_submit(void *job);
/* Creates a pod, and its claim, for a member that has none. */
void workload_create_pod(struct member *member);
/* Lets the controllers react to a new version. */
void workload_notify(const struct version *version);
/* Deletes a job, whether it has started or not. */
void job_cancel(void *job);

/* Members that are bound and neither terminating nor finished. */
uint32_t job_running(const struct job *job);
bool pod_runs(const struct object *pod);
/* Whether the pod takes up capacity: also while it terminates. */
bool pod_occupies(const struct object *pod);

#endif
