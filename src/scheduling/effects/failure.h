/*
 * failure.h - requeues a pod that was not scheduled, and reports why.
 */
#ifndef MST_FAILURE_H
#define MST_FAILURE_H

#include "context/protocol.h"
#include "preempt/preempt.h"

/* Why a pod was not scheduled. */
struct mst_failure {
    bool error;             /* reason SchedulerError instead of Unschedulable */
    bool own;               /* of a member: no node took this very pod */
    struct mst_str message; /* condition and event */
    uint64_t slots;         /* who rejected it */
    mst_nnn nominated;
    mst_sym node; /* with MST_NNN_SET */
};

/* What users learn of a failure; policies may change it. */
struct mst_pod_report {
    struct mst_str note;    /* of the Event */
    bool silent;            /* there is no Event */
    struct mst_str message; /* of the condition */
    const char *reason;     /* likewise; NULL: the condition stays as it is */
};

/* By default, the API server keeps an Event for an hour. */
#define MST_EVENT_RENEWAL_NS (3000 * MST_NS_PER_S)

/* Hashes the words of a message, ignoring numbers and order: reasons are sorted by count. */
uint64_t mst_wording_of(struct mst_str text);

/* The failure handler: back to the queue, nomination, event, patch. */
void mst_engine_fail_pod(struct mst_engine *engine, uint32_t pod, bool member,
                         const struct mst_failure *failure);

/* True if the pod's object is being deleted: says so, and the pod is done (2.1 step 2). */
bool mst_engine_skip_deleting(struct mst_engine *engine, uint32_t pod);

/* Says in a group's condition that it is invalid. */
void mst_engine_refuse_group(struct mst_engine *engine, uint32_t group, struct mst_str message);
/* Likewise for a group and all below it. */
void mst_tree_refuse_groups(struct mst_engine *engine, uint32_t root, struct mst_str message);
/* Sets the same failure on a group and all below it. The group may be a standalone PodGroup. */
void mst_tree_fail_groups(struct mst_engine *engine, uint32_t root, const char *reason,
                          struct mst_str message);

#endif
