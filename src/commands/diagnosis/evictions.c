/*
 * evictions.c - which attempt of a run evicts which pods, and what the cluster has evicted.
 */
#include "api/kinds.h"
#include "cluster/movable.h"
#include "cluster/tree.h"
#include "diagnosis/diagnosis_internal.h"
#include "diagnosis/risk.h"
#include "effects/effects.h"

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

/* ---- the past ---- */

static struct mst_str event_text(const struct mst_failure_event *event, struct mst_arena *arena)
{
    if (!event)
        return MST_STR_NONE;
    MST_AUTO(mst_buf) at = { 0 };
    if (event->at_s)
        mst_time_print(event->at_s, 0, &at);
    else
        mst_buf_text(&at, "an unknown time");
    return mst_arena_printf(arena, "at %.*s: %s", MST_ARG(at),
                            mst_evidence_quote(MST_STR(""), event->message, arena).p);
}

/* The workload's own Event has the run time. Other schedulers write only those of the pods. */
struct mst_str mst_last_eviction(const struct mst_diagnosis *d, uint32_t workload,
                                 struct mst_arena *arena)
{
    if (workload == MST_WORKLOAD_NONE)
        return MST_STR_NONE;
    const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, workload).plan;
    if (!plan)
        return MST_STR_NONE;
    const struct mst_evidence *all = &d->scenario->evidence;
    const struct mst_failure_event *own =
        mst_evidence_evicted(all, d->syms, mst_str_of(plan->kind->name), &plan->head.meta);
    return event_text(own ? own : mst_evidence_eviction(all, plan, 0), arena);
}

/* Finds the Event where the scheduler puts it, even if the input lacks that object. */
static const struct mst_failure_event *event_of_owner(const struct mst_diagnosis *d, uint32_t index)
{
    const struct mst_meta *pod = &d->server->served.v[index].object.u.meta;
    const uint32_t row = mst_cluster_pod(d->cluster, pod->namespace_, pod->name);
    if (row == MST_ROW_NONE)
        return NULL;
    const struct mst_object_name on =
        mst_workload_of(d->options.run->engine, mst_pod_entity(d->cluster, row));
    if (on.kind == MST_KIND_POD) /* On a pod, that reason is the kubelet's. */
        return NULL;
    const struct mst_meta owner = { .namespace_ = on.ns, .name = on.name, .uid = on.uid };
    return mst_evidence_evicted(&d->scenario->evidence, d->syms, mst_str_of(mst_kind_name(on.kind)),
                                &owner);
}

/* Events last an hour, but the Job controller's count stays on the pods that it has replaced. */
static struct mst_str hint_of_pods(const struct mst_diagnosis *d, mst_served_pods pods,
                                   struct mst_arena *arena)
{
    int64_t most = 0;
    MST_EACH_ITEM (index, pods) {
        const struct mst_str text =
            mst_meta_annotation(&d->server->served.v[*index].object.u.meta,
                                "batch.kubernetes.io/job-index-ignored-failure-count");
        int64_t count;
        if (text.n && mst_str_int64(text, &count))
            most = MST_MAX(most, count);
    }
    if (!most)
        return MST_STR_NONE;
    return mst_arena_printf(arena,
                            "possibly: its podFailurePolicy has ignored %lld failure%s of a pod; "
                            "the scheduler's log has each eviction",
                            (long long)most, most == 1 ? "" : "s");
}

struct mst_str mst_past_eviction_of(const struct mst_diagnosis *d, mst_served_pods pods,
                                    struct mst_arena *arena)
{
    if (!pods.n)
        return MST_STR_NONE;
    struct mst_str text = event_text(event_of_owner(d, pods.v[0]), arena);
    if (!text.n)
        text = mst_last_eviction(d, mst_diagnosis_workload_of(d, pods.v[0]), arena);
    return text.n ? text : hint_of_pods(d, pods, arena);
}
