/*
 * evict_rehearsal.c - asks the API server whether victims can be deleted, before any of them is.
 *
 * A policy may protect a single pod, and the other victims would then be lost for nothing.
 *
 * Victims can still go in vain if the rehearsal misses a protected pod of a large job, or if only
 * DisruptionTarget is refused. A webhook that counts deletions, such as OpenKruise's
 * PodUnavailableBudget, passes every rehearsal.
 *
 * Invariants: nothing of an eviction is sent or marked on an object while it is being rehearsed.
 *             The rest of a half-evicted unit and a release are not rehearsed, because each of
 *             their deletions frees capacity that no job can use.
 */
#include "cluster/eligible.h"
#include "cluster/tree.h"
#include "effects/evict_internal.h"
#include "effects/pre_bind.h"

/* Beyond so many victims, one pod stands for its job, so that a large eviction is not slowed. */
enum { REHEARSED_MAX = 64 };

struct mst_effect *mst_eviction_ask(struct mst_engine *engine, struct mst_eviction *e,
                                    mst_effect_kind kind, struct mst_eviction_victim *v)
{
    struct mst_effect *effect = mst_victim_effect(engine, kind, v);
    v->asked_id = e->last_asked_id = effect->id;
    if (!e->asked++)
        e->first_asked_id = effect->id;
    return effect;
}

bool mst_eviction_rehearse(struct mst_engine *engine, struct mst_eviction *e)
{
    if (!engine->rehearses || e->step != MST_EVICTION_NEW)
        return false;
    mst_assert(!e->sent && !e->asked);
    e->step = MST_EVICTION_REHEARSES;
    for (struct mst_eviction_victim *v = e->victims; v < e->victims + e->n; v++) {
        /* A pod whose binding can still be cancelled is not deleted. */
        if (!mst_eviction_same_pod(engine, v) || mst_engine_may_cancel_bind(engine, v->pod))
            continue;
        const struct mst_victim_job *job = mst_victim_job_once(engine, e, v);
        if (job || e->asked < REHEARSED_MAX)
            mst_eviction_ask(engine, e, MST_EFFECT_REHEARSAL, v)->victim_job = job;
    }
    return e->asked > 0;
}

bool mst_eviction_ask_answered(struct mst_engine *engine, struct mst_eviction *e,
                               const struct mst_event *event)
{
    const uint64_t id = event->effect_id;
    if (!e->asked || id < e->first_asked_id || id > e->last_asked_id)
        return false;
    struct mst_eviction_victim *v = e->victims;
    while (v < e->victims + e->n && v->asked_id != id)
        v++;
    if (v == e->victims + e->n)
        return false;
    v->asked_id = 0;
    e->asked--;
    if (e->step >= MST_EVICTION_UNTRACKS)
        mst_victim_tracking_answered(engine, e, v, event);
    else if (event->kind == MST_EVENT_EFFECT_FAILED)
        mst_eviction_fail(e, v, event->reason);
    return true;
}

/* A member's row may be another pod's by now. */
static bool is_void(const struct mst_cluster *c, struct mst_ref preemptor,
                    const struct mst_eviction_promise *promise)
{
    const struct mst_pod_row *p = &c->pods.v[promise->pod];
    const uint32_t node = mst_nodes_row(&c->nodes, promise->node);
    if (!p->live || p->deleting || node == MST_ROW_NONE)
        return true;
    if (mst_ref_is_group(preemptor) &&
        (p->assigned || mst_pod_root(c, promise->pod) != preemptor.row))
        return true;
    return !promise->withdrawn && mst_node_is_withdrawn(&c->nodes, node);
}

bool mst_eviction_is_stale(const struct mst_engine *engine, const struct mst_eviction *e)
{
    struct mst_ref preemptor = e->entity;
    if (!mst_preemptor_find(engine, &preemptor, e->ns, e->name, e->uid))
        return true;
    for (uint32_t i = 0; i < e->promise_count; i++)
        if (is_void(&engine->cluster, preemptor, &e->promises[i]))
            return true;
    return false;
}

static bool is_placed(const struct mst_engine *engine, const struct mst_eviction_victim *v)
{
    return !v->gone && mst_eviction_same_pod(engine, v) &&
           engine->cluster.pods.v[v->pod].node != MST_ROW_NONE;
}

/* A binding may have failed, for example. The pods of one unit follow each other. */
static bool has_half_placed_unit(const struct mst_engine *engine, const struct mst_eviction *e)
{
    for (const struct mst_eviction_victim *v = e->victims + 1; v < e->victims + e->n; v++)
        if (v->unit != MST_ROW_NONE && v->unit == v[-1].unit &&
            is_placed(engine, v) != is_placed(engine, v - 1))
            return true;
    return false;
}

bool mst_eviction_is_needed(struct mst_engine *engine, struct mst_eviction *e)
{
    struct mst_ref preemptor = e->entity;
    const uint32_t pod = e->promises[0].pod;
    const bool has_more_room = e->room_events != engine->room_events;
    e->room_events = engine->room_events;
    /* The preemptor would take the room that a gang has just left, and strand the rest of it. */
    if (!has_more_room || has_half_placed_unit(engine, e))
        return true;
    /* A job that has chosen victims again, although it seemed to fit, prefers their nodes. */
    if (engine->cluster.pods.v[pod].setbacks.seemed_to_fit)
        return true;
    bool needed = true;
    if (mst_preemptor_find(engine, &preemptor, e->ns, e->name, e->uid))
        MST_CALL_HOOKS(victims_needed, engine, preemptor, &needed);
    engine->cluster.pods.v[pod].setbacks.seemed_to_fit = !needed;
    return needed;
}
