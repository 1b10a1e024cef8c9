/*
 * tracking.h - the finalizer by which the Job controller knows the pods that it has yet to count.
 *
 * muster removes it from a victim in the patch of pods/status that sets DisruptionTarget, just
 * before the deletion. If the victim stays after all, muster adds it again, as does the next
 * leader. If an admission policy refuses the removal, muster logs that once, and evicts anyway.
 *
 * Source: kubernetes v1.37 pkg/controller/job/job_controller.go, getValidPodsWithFilter.
 */
#ifndef MST_TRACKING_H
#define MST_TRACKING_H

#include "api/conditions.h"
#include "api/types.h"
#include "api/unmodelled.h"
#include "codec/json.h"

#define MST_JOB_FINALIZER "batch.kubernetes.io/job-tracking"

/* The reasons of DisruptionTarget in a move, and in a release that repairs another gang. */
#define MST_REASON_MOVED "MovedByScheduler"
#define MST_REASON_YIELDED "GangYielded"

/* Returns whether this reason of DisruptionTarget is that of a victim whose job is to go on. */
static inline bool mst_reason_returns(struct mst_str reason)
{
    return mst_word_in(reason, "PreemptionByScheduler " MST_REASON_MOVED " " MST_REASON_YIELDED);
}

/* Returns whether the pod has the finalizer. */
static inline bool mst_is_tracked(const struct mst_meta *pod)
{
    MST_EACH_ITEM (finalizer, pod->finalizers)
        if (mst_str_eq(*finalizer, MST_STR(MST_JOB_FINALIZER)))
            return true;
    return false;
}

/* Hand-written and simulated pods have no finalizer, so only a victim's lack of it counts. */
static inline bool mst_is_untracked_victim(const struct mst_pod *pod)
{
    const struct mst_condition *c = mst_condition_find(&pod->status.conditions, "DisruptionTarget");
    return c && mst_str_is(c->status, "True") && mst_reason_returns(c->reason) &&
           !mst_is_tracked(&pod->meta);
}

/* Writes the member of a strategic merge patch's metadata that adds or removes a finalizer. */
static inline void mst_put_finalizer_patch(struct mst_json_writer *w, struct mst_str name,
                                           bool adds)
{
    mst_jw_put_strs(w, adds ? "finalizers" : "$deleteFromPrimitiveList/finalizers", &name, 1);
}

#endif
