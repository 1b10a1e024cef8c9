/*
 * evictions.c - which attempt of a run evicts which pods, and what the cluster has evicted.
 */
#include "cluster/movable.h"
#include "diagnosis/diagnosis_internal.h"

static void on_effect(void *ctx, const struct mst_effect *effect, int64_t at_ns,
                      struct mst_str error)
{
    struct mst_victim_log *e = ctx;
    struct mst_apiserver *server = &e->run->server;
    (void)at_ns, (void)error;
    while (e->attempts.n <= effect->cycle)
        mst_vec_push(&e->attempts, (struct mst_logged_victim){ 0 });
    struct mst_logged_victim *attempt = &e->attempts.v[effect->cycle];
    if (effect->kind == MST_EFFECT_ATTEMPT)
        *attempt = (struct mst_logged_victim){ .kind = effect->object_kind,
                                               .ns = mst_arena_str(&e->arena, effect->ns),
                                               .name = mst_arena_str(&e->arena, effect->name) };
    const struct mst_served *victim =
        effect->kind == MST_EFFECT_EVICT && !mst_str_is(effect->condition.reason, MST_REASON_MOVED)
            ? mst_apiserver_find(server, MST_KIND_POD, effect->ns, effect->name)
            : NULL;
    if (!victim)
        return;
    attempt->victim = (uint32_t)(victim - server->served.v);
    mst_vec_push(&e->list, *attempt);
}

void mst_victim_log_run(struct mst_victim_log *evictions, struct mst_run *run)
{
    const struct mst_run_options options = run->options;
    mst_assert(!options.on_effect && !options.on_progress && !options.on_change);
    evictions->run = run;
    run->options.on_effect = on_effect;
    run->options.ctx = evictions;
    mst_run_go(run);
    run->options = options;
}

bool mst_victim_is_for(const struct mst_logged_victim *eviction, const struct mst_cluster *c,
                       struct mst_ref entity)
{
    const struct mst_entity_meta meta = mst_ref_meta(c, entity);
    return eviction->kind == mst_entity_api_kind(entity.kind) &&
           mst_str_eq(eviction->name, meta.name) &&
           mst_str_eq(eviction->ns, mst_sym_str(c->syms, meta.ns));
}

void mst_victim_log_done(struct mst_victim_log *evictions)
{
    mst_vec_done(&evictions->list);
    mst_vec_done(&evictions->attempts);
    mst_arena_done(&evictions->arena);
}

struct mst_str mst_last_eviction(const struct mst_diagnosis *d, uint32_t workload,
                                 struct mst_arena *arena)
{
    if (workload == MST_WORKLOAD_NONE)
        return MST_STR_NONE;
    const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, workload).plan;
    const struct mst_failure_event *last =
        plan ? mst_evidence_eviction(&d->scenario->evidence, plan, 0) : NULL;
    if (!last)
        return MST_STR_NONE;
    MST_AUTO(mst_buf) at = { 0 };
    mst_time_print(last->at_s, 0, &at);
    return mst_arena_printf(arena, "at %.*s: %s", MST_ARG(at),
                            mst_evidence_quote(MST_STR(""), last->message, arena).p);
}
