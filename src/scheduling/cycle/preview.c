/*
 * preview.c - see preview.h.
 */
#include "cycle/preview.h"

#include "cluster/tree.h"
#include "cycle/partial_success.h"
#include "effects/extender_calls.h"

/* For pods that the queue would not pop, such as those whose PodGroup does not exist. */
static struct mst_popped pending_pods(struct mst_engine *engine, struct mst_ref entity)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_group_row *group = mst_ref_is_group(entity) ? &c->groups.v[entity.row] : NULL;
    const uint32_t first = group ? mst_tree_first_pod(c, entity.row) : entity.row;
    uint32_t size = 1, n = 0;
    for (uint32_t pod = first; group && pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, entity.row, pod))
        size++;
    uint32_t *pods = MST_NEW_N(&engine->arena, uint32_t, size);
    for (uint32_t pod = first; pod != MST_ROW_NONE;) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->assigned && !p->assumed && p->class_id != UINT32_MAX)
            pods[n++] = pod;
        pod = group ? mst_tree_next_pod(c, entity.row, pod) : MST_ROW_NONE;
    }
    return (struct mst_popped){ .entity = entity, .pods = pods, .pod_count = n };
}

/* The pods count as popped; see mst_engine_find_ghosts. */
static void set_ghosts(const struct mst_preview *preview, bool on)
{
    if (preview->engine->config->behaviour.nominees_keep_requests)
        return;
    for (uint32_t i = 0; i < preview->popped.pod_count; i++)
        preview->engine->cluster.pods.v[preview->popped.pods[i]].ghost = on;
}

void mst_preview_begin(struct mst_preview *preview, struct mst_engine *engine,
                       struct mst_ref entity)
{
    struct mst_cluster *c = &engine->cluster;
    mst_assert(c->txn_depth == 0);
    if (!engine->begun)
        mst_engine_observe(engine); /* later that would change what the next attempts decide */
    *preview = (struct mst_preview){
        .engine = engine,
        .entity = entity,
        .saved = { .rng = engine->rng,
                   .assumes_for_good = c->assumes_for_good,
                   .marks = engine->marks,
                   .stats = engine->stats,
                   .focus = engine->focus.entity },
    };
    struct mst_popped *popped = &preview->popped;
    bool held = true;
    if (mst_queue_look(engine->queue, &preview->entity, popped))
        (void)mst_queue_store_of(engine->queue, popped->pods[0], &held);
    else
        *popped = pending_pods(engine, entity);
    preview->ready = !held;
    c->assumes_for_good = false;
    engine->marks = NULL;
    engine->stats = NULL;
    engine->cycle++;
    const uint32_t profile = mst_popped_profile(c, popped);
    preview->placer = mst_engine_placer(engine, &engine->frameworks[profile]);
    struct mst_batch *batch = preview->placer.batch.batch;
    if (batch) {
        preview->saved.batch = *batch;
        *batch = mst_batch_copy(&preview->saved.batch);
    }
    mst_engine_find_ghosts(engine);
    set_ghosts(preview, true);
    preview->trial = mst_trial_begin(engine, MST_WORK_PREVIEW, popped);
    if (engine->evals.asks)
        mst_engine_begin_asks(engine, entity, popped->pod_count, true);
}

static void rehearse_pod(struct mst_preview *preview, mst_preempt_trials *trials,
                         struct mst_rehearsal *out)
{
    const uint32_t pod = preview->entity.row;
    if (preview->engine->cluster.pods.v[pod].deleting)
        return;
    mst_placer_pick(&preview->placer, pod, (struct mst_scope){ 0 }, &out->pick);
    out->complete = out->binds = out->pick.code == MST_SUCCESS;
    if (out->binds || out->pick.code == MST_WAIT)
        return;
    mst_pod_no_of(preview->engine, pod, preview->placer.fw, &out->pick, trials, &out->no);
    out->complete = out->no.preemption.code != MST_WAIT;
    out->evicts = out->no.asked && out->no.preemption.code == MST_SUCCESS;
}

static void rehearse_group(struct mst_preview *preview, struct mst_rehearsal *out)
{
    struct mst_engine *engine = preview->engine;
    struct mst_group_try *t = &out->group;
    struct mst_preemption *found = &out->no.preemption;
    *t = mst_group_try_of(engine, &preview->popped);
    out->refusal = mst_group_refusal(engine, t);
    if (out->refusal.p)
        return;
    mst_group_leave_out_deleting(engine, t);
    if (!t->member_count)
        return;
    if (!mst_group_preempts_first(engine, t, found)) {
        const struct mst_scope everywhere = { 0 };
        const uint32_t savepoint = mst_txn_begin(&engine->cluster);
        mst_place(&preview->placer, t, everywhere);
        mst_placer_rollback(&preview->placer, everywhere, savepoint);
        mst_group_nominations(engine, t);
        if (t->code == MST_UNSCHEDULABLE && !t->waits)
            mst_group_look_for_victims(engine, t, found);
    }
    if (t->waits)
        return;
    out->complete = true;
    for (uint32_t i = 0; i < t->member_count; i++)
        out->binds |= t->code == MST_SUCCESS && t->members[i].state == MST_MEMBER_PLACED;
    out->evicts = found->code == MST_SUCCESS && !found->ongoing;
}

void mst_preview_rehearse(struct mst_preview *preview, mst_preempt_trials *trials,
                          struct mst_rehearsal *out)
{
    mst_assert(preview->ready);
    *out = (struct mst_rehearsal){ .no.preemption.code = MST_UNSCHEDULABLE };
    if (mst_ref_is_group(preview->entity))
        rehearse_group(preview, out);
    else
        rehearse_pod(preview, trials, out);
}

void mst_preview_rewind(struct mst_preview *preview)
{
    preview->engine->rng = preview->saved.rng;
    preview->engine->steps = preview->placer.fw->budgets.attempt;
    preview->engine->evals.next_start = preview->trial.next_start;
    struct mst_batch *batch = preview->placer.batch.batch;
    if (batch) {
        mst_batch_done(batch);
        *batch = mst_batch_copy(&preview->saved.batch);
    }
}

bool mst_preview_end(struct mst_preview *preview, struct mst_effects *calls)
{
    struct mst_engine *engine = preview->engine;
    mst_assert(engine->cluster.txn_depth == 0);
    mst_preview_rewind(preview);
    struct mst_batch *batch = preview->placer.batch.batch;
    if (batch) {
        mst_batch_done(batch);
        *batch = preview->saved.batch;
    }
    set_ghosts(preview, false);
    mst_trial_end(engine, &preview->trial);
    engine->cluster.assumes_for_good = preview->saved.assumes_for_good;
    engine->marks = preview->saved.marks;
    engine->stats = preview->saved.stats;
    engine->focus.entity = preview->saved.focus; /* A later crash is not this job's. */
    engine->cycle--;
    mst_arena_reset(&engine->arena);

    calls->list.n = 0;
    mst_arena_reset(&calls->arena);
    if (!engine->evals.asks) /* The answers that have arrived are for another preview. */
        return true;
    if (!engine->asks.open) {
        mst_asks_end(&engine->asks);
        return true;
    }
    struct mst_effects *out = engine->out;
    engine->out = calls;
    mst_engine_send_asks(engine);
    engine->out = out;
    return false;
}
