/*
 * scale_ups.c - why an autoscaler adds no node for a stored pod.
 */
#include "api/conditions.h"
#include "diagnosis/diagnosis_internal.h"
#include "share/purchases.h"

void mst_note_unseen_demand(const struct mst_diagnosis *d, uint32_t index,
                            struct mst_explanation *e)
{
    const struct mst_pod *pod = mst_facts_pending_pod(&d->facts, index);
    const struct mst_condition *refusal = mst_pod_refusal(pod);
    const struct mst_condition *placeholders =
        mst_condition_find(&pod->status.conditions, MST_COND_PLACEHOLDERS);
    if (!refusal || e->situation.advice.n)
        return;
    if (mst_str_contains(refusal->message, MST_NO_MORE_NODES))
        e->situation.advice =
            MST_STR("autoscalers do not see it, because gangs that wait for nodes fill its queue's "
                    "limit: wait for them, or have the limit raised");
    else if (placeholders && mst_str_is(placeholders->reason, "Waiting") &&
             mst_str_is(refusal->reason, "Unschedulable") && e->would_fit &&
             !mst_meta_annotation(&pod->meta, "yunikorn.apache.org/task-groups").n)
        e->situation.advice =
            MST_STR("autoscalers do not see followers that do not exist yet: if the cluster has "
                    "one, give the scheduler clusterGrows: Always (one leader at a time starts "
                    "alone), provisioningClassName or placeholders: Never");
}

void mst_note_scale_up(const struct mst_diagnosis *d, uint32_t index, struct mst_arena *arena,
                       struct mst_explanation *e)
{
    const struct mst_scenario *scenario = d->facts.server->scenario;
    const struct mst_meta *pod = &mst_facts_pending_pod(&d->facts, index)->meta;
    const struct mst_failure_event *newest = NULL;
    for (uint32_t i = 0; i < scenario->failed_scale_ups.n; i++) {
        const struct mst_failure_event *event = &scenario->failed_scale_ups.v[i];
        if (event->ns == pod->namespace_ && mst_str_eq(event->name, pod->name) &&
            (!event->uid.n || mst_str_eq(event->uid, pod->uid)) &&
            (!newest || event->at_s >= newest->at_s))
            newest = event;
    }
    if (!newest)
        return;
    e->cause = mst_arena_printf(arena, "%.*s; %s adds no node: %.*s", MST_ARG(e->cause),
                                newest->autoscaler, MST_ARG(newest->message));
    if (!e->situation.advice.n)
        e->situation.advice =
            mst_arena_printf(arena,
                             "to get a new node, change the limit or requirement that %s names",
                             newest->autoscaler);
}
