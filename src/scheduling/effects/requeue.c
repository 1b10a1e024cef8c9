/*
 * requeue.c - see requeue.h.
 */
#include "effects/requeue.h"

#include "cluster/budgets.h"
#include "dra/binding.h"
#include "effects/effects.h"
#include "effects/pre_bind.h"

struct mst_cluster_event mst_pod_event(mst_event_resource resource, uint32_t action,
                                       const char *label, uint32_t pod)
{
    return (struct mst_cluster_event){
        .resource = resource,
        .actions = action,
        .label = label,
        .pod = pod,
        .group = MST_ROW_NONE,
    };
}

void mst_engine_assigned_event(struct mst_engine *engine, uint32_t pod, uint32_t action)
{
    const char *label = action == MST_ACT_ADD      ? "AssignedPodAdd"
                        : action == MST_ACT_DELETE ? "AssignedPodDelete"
                                                   : "AssignedPodUpdate";
    if (action == MST_ACT_ADD) {
        mst_cluster_budgets_refund(&engine->cluster, pod);
        engine->cluster.pods.v[pod].runtime.seen_ns = engine->now_ns;
    }
    struct mst_cluster_event e = mst_pod_event(MST_ON_ASSIGNED_POD, action, label, pod);
    mst_queue_event(engine->queue, &e, engine->now_ns);
}

/*
 * Room that a nominated pod held is free for pods of at most its priority, itself included: as if
 * it had been deleted from there.
 */
void mst_engine_nomination_freed(struct mst_engine *engine, uint32_t pod)
{
    struct mst_cluster_event e =
        mst_pod_event(MST_ON_ASSIGNED_POD, MST_ACT_DELETE, "AssignedPodDelete", pod);
    /* Otherwise it kept out some higher priorities too (mst_nominee_blocks). */
    e.limited = !engine->cluster.victim_rule && !mst_pod_stands_in(&engine->cluster.pods.v[pod]);
    e.priority_max = engine->cluster.pods.v[pod].priority;
    mst_queue_event(engine->queue, &e, engine->now_ns);
}

void mst_engine_end_nomination(struct mst_engine *engine, uint32_t pod)
{
    mst_cluster_nominate(&engine->cluster, pod, MST_SYM_NONE);
    mst_effect_nominate(engine, pod, MST_SYM_NONE);
    mst_engine_nomination_freed(engine, pod);
}

/*
 * What the API server tells everybody once the cycle's patches have arrived. A pod that has got its
 * node by then usually frees its old room when its binding arrives.
 */
void mst_engine_tell_freed(struct mst_engine *engine)
{
    for (uint32_t i = 0; i < engine->freed.n; i++) {
        const struct mst_pod_row *p = &engine->cluster.pods.v[engine->freed.v[i]];
        /* PreBind has named another node, so the binding will not show that it left the first. */
        const bool moved =
            engine->config->behaviour.complete_hints && p->status_nominated != MST_SYM_NONE;
        if (p->live && (!p->assumed || moved))
            mst_engine_nomination_freed(engine, engine->freed.v[i]);
    }
    engine->freed.n = 0;
}

/*
 * A pod does not preempt while a victim is terminating on its nominated node, and the plugins that
 * rejected it may ignore the event that ends this wait. Groups are retried by their backoff.
 */
void mst_engine_wake_nominees(struct mst_engine *engine, uint32_t node)
{
    if (!engine->config->behaviour.complete_hints)
        return;
    const struct mst_cluster *c = &engine->cluster;
    bool gated;
    for (uint32_t pod = mst_cluster_nominated_first(c, node); pod != MST_ROW_NONE;
         pod = c->pods.v[pod].nominated_next)
        if (c->pods.v[pod].group == MST_ROW_NONE &&
            mst_queue_store_of(engine->queue, pod, &gated) == MST_STORE_UNSCHEDULABLE)
            mst_queue_activate(engine->queue, mst_pod_ref(pod), engine->now_ns);
}

void mst_engine_claim_changed(struct mst_engine *engine, const struct mst_claim_change *change,
                              uint32_t action)
{
    bool concerns_queue = change->freed || change->release_ended;
    for (uint32_t i = 0; i < change->user_count; i++) {
        const struct mst_pod_row *user = &engine->cluster.pods.v[change->users[i]];
        const bool affected = change->modified && !user->assigned && !user->assumed;
        concerns_queue |= affected;
        MST_CALL_HOOKS(claim_reported, engine, change->users[i]);
        if (affected)
            MST_CALL_HOOKS(claims_changed, engine, change->users[i]);
        if (user->assumed)
            mst_pre_bind_wake(engine, change->users[i]);
        else if (!user->assigned)
            mst_claim_releases_note(engine, change->users[i]);
    }
    const struct mst_cluster_event event = {
        .resource = MST_ON_RESOURCE_CLAIM,
        .actions = action,
        .label = MST_DRA_EVENT_LABEL("ResourceClaim", action),
        .pod = MST_ROW_NONE,
        .group = MST_ROW_NONE,
        .claim = change,
    };
    if (concerns_queue) /* most events are echoes of our own writes */
        mst_queue_event(engine->queue, &event, engine->now_ns);
}
