/*
 * reconcile.h - the control loop of all workloads: creates, replaces and deletes their pods.
 *
 * The driver reports plans, pods and nodes, calls mst_reconciler_sync while work is queued, and
 * executes requests through callbacks. Time is a parameter. A pod with a node counts as ready.
 *
 * Deployments, Ray and Spark replace a lost pod at once. StatefulSets, DaemonSets, Kubeflow and
 * Volcano wait until it is gone. A Job waits 10 s, doubling to 10 minutes, also for an ignored
 * failure, but not for a victim that has lost its finalizer. Controllers act after all other
 * objects of the same instant have arrived, DaemonSets first.
 *
 * Owns:       the state of every pod set. Borrows plans and the texts of reported objects.
 * Invariants: a pod occupies at most one slot of one set; a slot holds at most one pod.
 */
#ifndef MST_RECONCILE_H
#define MST_RECONCILE_H

#include "controllers/plan.h"

#define MST_WORKLOAD_NONE UINT32_MAX

/* Workloads and pods are identified by small numbers that the driver assigns. */
struct mst_reconciler_driver {
    void *ctx;
    /*
     * Creates an object unless it exists; with `update`, replaces one created earlier. A new pod
     * must be reported before the call returns. Returns the reason for a refusal, if any.
     */
    struct mst_str (*create)(void *ctx, const struct mst_value *manifest, bool update);
    /* Whether the quotas admit one more pod of the set. If not, it is withheld. May be NULL. */
    bool (*admit)(void *ctx, uint32_t workload, const struct mst_pod_set *set, struct mst_str name);
    void (*remove)(void *ctx, const struct mst_value *manifest);
    void (*delete_pod)(void *ctx, uint32_t pod);
    /* Whether a pod has that name. A finished, controlled pod is deleted to free it. */
    bool (*name_taken)(void *ctx, mst_sym ns, struct mst_str name);
    /* Requests a call of mst_reconciler_enqueue at that time. */
    void (*enqueue_at)(void *ctx, uint32_t workload, int64_t at_ns);
    /* Writes the status of a workload that has ended, or has failed indexes. */
    void (*report)(void *ctx, uint32_t workload, struct mst_str failed_indexes);
};

struct mst_reconciler;

/* Manifests are built in api->arena. */
struct mst_reconciler *mst_reconciler_new(const struct mst_api *api, uint32_t workload_count,
                                          const struct mst_reconciler_driver *driver);
void mst_reconciler_free(struct mst_reconciler *r);

/*
 * Creates or updates a workload; a NULL plan deletes it. Report it before the pods it should adopt.
 * `settled`: a real controller has acted on it, so only pods that end from now on are followed
 * by others.
 */
void mst_reconciler_workload(struct mst_reconciler *r, uint32_t workload,
                             const struct mst_plan *plan, bool settled);
/* Reports a new, changed or removed pod. Never calls the driver. */
void mst_reconciler_pod(struct mst_reconciler *r, uint32_t id, const struct mst_pod *pod,
                        bool removed, int64_t now_ns);
/* Reports that a running pod's container has exited, before the pod is reported as changed. */
void mst_reconciler_crash(struct mst_reconciler *r, uint32_t id, struct mst_str container,
                          int64_t exit_code, bool restarts);
/* Reports a node. `settled`: it is part of a dump and already has its DaemonSet pods. */
void mst_reconciler_node(struct mst_reconciler *r, const struct mst_node *node, bool removed,
                         bool settled);

/* Queues a workload for a sync. */
void mst_reconciler_enqueue(struct mst_reconciler *r, uint32_t workload);
/* Whether a sync is queued. */
bool mst_reconciler_busy(const struct mst_reconciler *r);
/* Syncs the first queued workload. */
void mst_reconciler_sync(struct mst_reconciler *r, int64_t now_ns);

/* The workload that controls a pod, or MST_WORKLOAD_NONE. */
uint32_t mst_reconciler_owner(const struct mst_reconciler *r, uint32_t pod);

/* The set of that workload's plan that the pod belongs to, or NULL. */
const struct mst_pod_set *mst_reconciler_set(const struct mst_reconciler *r, uint32_t pod);

struct mst_workload_status {
    const struct mst_plan *plan; /* NULL: the workload does not exist now */
    bool settled;
    struct mst_str failure;  /* why it stopped; absent: it did not */
    uint32_t withheld;       /* pods that wait for earlier pods or for a backoff to be created */
    bool over_quota;         /* or for a ResourceQuota */
    uint32_t adopted;        /* pods that it did not create */
    uint32_t failed_indexes; /* over backoffLimitPerIndex */
    uint32_t terminating;    /* pods that are deleted, but have not ended */
    bool failed;             /* it has given up, or has ended with failed indexes */
    bool succeeded;          /* by its successPolicy */
    bool ray_is_ready;       /* All pods of its Ray cluster have run. */
    bool restarted;          /* The workload has begun anew after a failure. */
};
/* The state of a workload as of its last sync. */
struct mst_workload_status mst_reconciler_status(const struct mst_reconciler *r, uint32_t workload);

struct mst_index_failures {
    uint32_t index, failures;
};
/* Returns the unfinished index of a set of the plan that has used the most retries. */
struct mst_index_failures mst_reconciler_worst_index(const struct mst_reconciler *r,
                                                     uint32_t workload, uint32_t set);

/* Returns how long a Job creates no pod after so many failures in a row, at least one. */
int64_t mst_job_backoff_ns(uint32_t failures);

/* Returns whether a DaemonSet with this pod is meant for a node, whatever its taints. */
bool mst_daemon_selects_node(struct mst_syms *syms, const struct mst_pod_spec *spec,
                             mst_labels labels, mst_sym name);

#endif
