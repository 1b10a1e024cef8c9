/*
 * evictions.c - which attempt of a run evicts which pods, and what the cluster has evicted.
 */
#include "api/kinds.h"
#include "cluster/movable.h"
#include "cluster/tree.h"
#include "codec/doc.h"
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

struct mst_str mst_eviction_text(const struct mst_failure_event *event, struct mst_arena *arena)
{
    if (!event)
        return MST_STR_NONE;
    const struct mst_cause cause = { .kind = MST_WHY_EVICTED,
                                     .at_s = event->at_s,
                                     .detail =
                                         mst_evidence_quote(MST_STR(""), event->message, arena) };
    return mst_cause_occasion(&cause, arena);
}

/* The scheduler knows a TrainJob only by its JobSet, and a RayJob only by its RayCluster. */
static const struct mst_failure_event *event_of_child(const struct mst_diagnosis *d,
                                                      const struct mst_plan *plan)
{
    const char *kind = plan->kind->has_runtime ? "JobSet" : plan->kind->runs;
    const struct mst_meta child = {
        .namespace_ = plan->head.meta.namespace_,
        .name = plan->kind->has_runtime ? plan->head.meta.name
                                        : mst_value_text(plan->source, "status.rayClusterName"),
    };
    if (!kind || !child.name.n)
        return NULL;
    const struct mst_failure_event *event =
        mst_evidence_evicted(&d->scenario->evidence, d->syms, mst_str_of(kind), &child);
    const int64_t created_s = mst_evidence_time(plan->source, "metadata.creationTimestamp");
    return event && event->at_s >= created_s ? event : NULL;
}

/* The workload's own Event has the run time. Other schedulers write only those of the pods. */
const struct mst_failure_event *mst_last_eviction(const struct mst_diagnosis *d, uint32_t workload)
{
    if (workload == MST_WORKLOAD_NONE)
        return NULL;
    const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, workload).plan;
    if (!plan)
        return NULL;
    const struct mst_evidence *all = &d->scenario->evidence;
    const struct mst_failure_event *own =
        mst_evidence_evicted(all, d->syms, mst_str_of(plan->kind->name), &plan->head.meta);
    if (!own)
        own = event_of_child(d, plan);
    return own ? own : mst_evidence_eviction(all, plan, 0);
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
    struct mst_meta owner = { .namespace_ = on.ns, .name = on.name, .uid = on.uid };
    if (on.kind == MST_KIND_POD) /* A launcher gives a notebook's next pod the same name. */
        owner.uid = MST_STR_NONE;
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
                            "possibly, as by a drain: its podFailurePolicy has ignored %lld "
                            "failure%s of a pod; the scheduler's log has its own evictions",
                            (long long)most, most == 1 ? "" : "s");
}

struct mst_str mst_past_eviction_of(const struct mst_diagnosis *d, mst_served_pods pods,
                                    const struct mst_cause *marked, struct mst_arena *arena)
{
    const struct mst_failure_event *event = pods.n ? event_of_owner(d, pods.v[0]) : nullptr;
    if (!event && pods.n)
        event = mst_last_eviction(d, mst_diagnosis_workload_of(d, pods.v[0]));
    if (event) /* Only an Event names the preemptor. */
        return mst_eviction_text(event, arena);
    return marked && marked->kind ? mst_cause_occasion(marked, arena)
                                  : hint_of_pods(d, pods, arena);
}

void mst_note_leaving(const struct mst_diagnosis *d, uint32_t pod, struct mst_arena *arena,
                      struct mst_explanation *e)
{
    const struct mst_pod_row *p = &d->cluster->pods.v[pod];
    const struct mst_meta meta = { .namespace_ = p->ns, .name = p->name, .uid = p->uid };
    if (p->deleting && !e->situation.evicted.n)
        e->situation.evicted = mst_eviction_text(
            mst_evidence_evicted(&d->scenario->evidence, d->syms, MST_STR("Pod"), &meta), arena);
}

static struct mst_str advice_for_vanished(struct mst_diagnosis *d,
                                          const struct mst_failure_event *event)
{
    if (!mst_str_is(event->kind, "Pod"))
        return MST_STR("if it had not finished, create it anew; its controller or its TTL may have "
                       "deleted it after a failure");
    for (uint32_t i = 0; i < d->scenario->workload_count; i++) {
        const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, i).plan;
        if (plan && plan->head.meta.namespace_ == event->ns &&
            mst_plan_names_pod(plan, event->name))
            return TEXT(d, "ask about its job: muster explain -n %s %s", SYM_TEXT(d, event->ns),
                        mst_plan_job(plan, &d->arena).p);
    }
    return MST_STR("a pod without a controller does not return, so create it anew; a Job would "
                   "replace it by itself");
}

void mst_diagnosis_explain_vanished(struct mst_diagnosis *d, const struct mst_failure_event *event,
                                    struct mst_explanation *out)
{
    const struct mst_str cause =
        TEXT(d, "no longer exists; it was evicted %s", mst_eviction_text(event, &d->arena).p);
    *out = (struct mst_explanation){
        .ns = SYM_STR(d, event->ns),
        .name = event->name,
        .state = cause,
        .cause = cause,
        .short_cause = MST_STR("gone, after an eviction"),
        .situation = { .diagnosed = true,
                       .kind = event->kind,
                       .advice = advice_for_vanished(d, event) },
    };
}
