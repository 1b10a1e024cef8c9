/*
 * reconcile_internal.h - the state that observe.c records and reconcile.c acts on.
 */
#ifndef MST_RECONCILE_INTERNAL_H
#define MST_RECONCILE_INTERNAL_H

#include "base/map.h"
#include "controllers/reconcile.h"

typedef enum {
    MST_SLOT_FREE,
    MST_SLOT_PENDING,
    MST_SLOT_RUNNING,
    MST_SLOT_TERMINATING,
    MST_SLOT_DONE,
    MST_SLOT_STATES,
} mst_slot_state;

/* A place for one pod: a completion index, an ordinal, a node, or any of the replicas. */
struct mst_slot {
    mst_slot_state state;
    uint32_t pod;
    uint32_t failures;
    mst_sym node, domain;       /* with exclusive topology: where the pod is, and what it selects */
    bool lost;                  /* it has lost a pod */
    bool deleted;               /* the controller deleted the current pod, which is no failure */
    bool failed;                /* a completion index that is given up */
    mst_failure_action on_exit; /* for the exit code of the current pod */
    int64_t not_before_ns;
};

struct mst_set_state {
    const struct mst_pod_set *set; /* the latest version */
    uint32_t workload;
    MST_VEC(struct mst_slot) slots;
    uint32_t counts[MST_SLOT_STATES]; /* not kept for MST_SLOT_FREE */
    uint32_t first_free;              /* no lower slot is free */
    uint32_t failures, failure_streak, container_restarts;
    uint32_t successes; /* of the pods that it has seen running */
    uint64_t serial;
    int64_t not_before_ns;
    struct mst_str group; /* of the adopted pods; absent: none was adopted */
    const struct mst_value *objects[MST_SET_OBJECTS]; /* as created */
    mst_sym revision; /* pod-template-hash of the last adopted pod */
    bool rolling;     /* adopted pods differ in it: those above the replicas are a surge */
    bool current;     /* part of the workload's plan */
    bool changed;     /* the plan is new since the last sync */
    bool started;     /* its dependencies were met */
    bool recreate;    /* all pods must be deleted */
};

typedef MST_VEC(struct mst_set_state *) mst_set_states;

struct mst_workload_state {
    struct mst_workload_status status;
    mst_set_states sets;     /* parallel to the plan's */
    mst_set_states retired;  /* of earlier plans, until the next sync */
    const char *job_failure; /* until the next sync */
    uint32_t restarts;
    int64_t wake_ns;
    bool queued;
    bool restarting; /* after a Job's failure, until no pod terminates */
    bool ended;      /* see mst_pod_set.ends_others */
};

struct mst_pod_place {
    struct mst_set_state *state; /* NULL: not controlled */
    uint32_t slot;               /* UINT32_MAX: it has left its slot */
    bool terminating;
};

struct mst_known_node {
    mst_sym name;
    mst_labels labels;
    const struct mst_taint *taints;
    uint32_t taint_count;
    bool live, settled;
};

struct mst_reconciler {
    struct mst_api api;
    struct mst_reconciler_driver driver;
    struct mst_arena scratch;
    struct mst_workload_state *workloads;
    uint32_t workload_count;
    mst_set_states sets;
    mst_set_states daemons;  /* those with a pod per node */
    mst_set_states adopters; /* those that adopt orphans by selector */
    struct mst_map set_ids;  /* key -> index into sets */
    MST_VEC(struct mst_pod_place) pods;
    MST_VEC(struct mst_known_node) nodes;
    struct mst_map node_ids;
    MST_VEC(uint32_t) queue;
    uint32_t queue_head;
    struct mst_pod_place creating; /* the place of the pod that the driver is creating */
    uint32_t created;
};

/* The slot, added if necessary. The pointer is valid until a higher slot is added. */
struct mst_slot *mst_slot_at(struct mst_set_state *state, uint32_t index);
/* Changes the state of a slot and keeps the counts. */
void mst_slot_move(struct mst_set_state *state, uint32_t index, mst_slot_state to);
/* The lowest free slot. Amortised O(1). */
uint32_t mst_slot_first_free(struct mst_set_state *state);

#endif
