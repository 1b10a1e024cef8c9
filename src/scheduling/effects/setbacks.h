/*
 * setbacks.h - notices that evictions for a pod have been useless.
 *
 * Its own writes may keep failing, or it may be deleted before its victims have gone. Or their
 * replacements may undo what the evictions achieved: a nomination holds capacity, but not the pod's
 * affinity or spread.
 *
 * Not here: counting these setbacks, and suspending the job (health/suspensions.c).
 */
#ifndef MST_SETBACKS_H
#define MST_SETBACKS_H

#include "cluster/cluster.h"
#include "context/protocol.h"

#define MST_REASON_PREEMPTION_SUSPENDED "PreemptionSuspended"
#define MST_REASON_EVICTION_LOOP "EvictionLoop"
enum { MST_LOOP_FIRST_S = 300 }; /* the length of a job's first suspension for a loop */

struct mst_setback_report {
    mst_setback cause;
    bool decisive;      /* The job is suspended without a second setback. */
    int64_t began_ns;   /* when the effort began that has now failed */
    struct mst_str why; /* for an Event on the pod; absent: the cause says enough */
};

/* Returns whether the cause concerns all pods of a job, and not only those that have met it. */
static inline bool mst_setback_is_shared(mst_setback cause)
{
    return cause == MST_SETBACK_FALSE_STARTS || cause == MST_SETBACK_GAVE_UP ||
           cause == MST_SETBACK_LOOP;
}

/* Victims are about to be evicted for the entity. */
void mst_setbacks_preempts(struct mst_engine *engine, struct mst_ref entity);
/* All victims have been evicted for these pods of one entity. */
void mst_setbacks_evicted(struct mst_engine *engine, const uint32_t *pods, uint32_t n);
/* Evictions for the pod have been in vain. This suspends its group too. */
void mst_setbacks_suspend(struct mst_engine *engine, uint32_t pod, struct mst_str cause);
/* The pod is evicted or released while it is stuck, which suspends its job. */
void mst_setbacks_cannot_run(struct mst_engine *engine, uint32_t pod);
void mst_setbacks_pod_removed(struct mst_engine *engine, uint32_t pod);
/* The API server or an extender has refused a write that the assumed pod needs. */
void mst_setbacks_write_failed(struct mst_engine *engine, uint32_t pod, struct mst_str reason);

#endif
