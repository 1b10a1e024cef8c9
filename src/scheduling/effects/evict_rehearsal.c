/*
 * evict_rehearsal.c - asks the API server whether victims can be deleted, before any of them is.
 *
 * A policy may protect a single pod, and the other victims would then be lost for nothing.
 *
 * Invariants: nothing of an eviction is sent or marked on an object while it is being rehearsed.
 *             The rest of a half-evicted unit and a release are not rehearsed, because each of
 *             their deletions frees capacity that no job can use.
 * Source:     spec/preemption.md 8.
 */
#include "effects/evict_internal.h"
#include "effects/pre_bind.h"

/* Beyond so many victims, one pod stands for its job, so that a large eviction is not slowed. */
enum { REHEARSED_MAX = 64 };

bool mst_eviction_rehearse(struct mst_engine *engine, struct mst_eviction *e)
{
    if (!engine->rehearses || e->rehearsed)
        return false;
    mst_assert(!e->sent && !e->rehearsals);
    e->rehearsed = true;
    for (struct mst_eviction_victim *v = e->victims; v < e->victims + e->n; v++) {
        /* A pod whose binding can still be cancelled is not deleted. */
        if (!mst_eviction_same_pod(engine, v) || mst_engine_may_cancel_bind(engine, v->pod))
            continue;
        const struct mst_victim_job *job = mst_victim_job_once(engine, e, v);
        if (!job && e->rehearsals >= REHEARSED_MAX)
            continue;
        struct mst_effect *effect = mst_victim_effect(engine, MST_EFFECT_REHEARSAL, v);
        effect->victim_job = job;
        v->rehearsal_id = effect->id;
        e->last_rehearsal_id = effect->id;
        if (!e->rehearsals++)
            e->first_rehearsal_id = effect->id;
    }
    return e->rehearsals > 0;
}

bool mst_eviction_rehearsal_answered(struct mst_eviction *e, const struct mst_event *event)
{
    const uint64_t id = event->effect_id;
    if (!e->rehearsals || id < e->first_rehearsal_id || id > e->last_rehearsal_id)
        return false;
    struct mst_eviction_victim *v = e->victims;
    while (v < e->victims + e->n && v->rehearsal_id != id)
        v++;
    if (v == e->victims + e->n)
        return false;
    v->rehearsal_id = 0;
    e->rehearsals--;
    if (event->kind == MST_EVENT_EFFECT_FAILED)
        mst_eviction_fail(e, v, event->reason);
    return true;
}
