/*
 * evict_untrack.c - removes the Job's finalizer from victims, so that they use none of its retries.
 *
 * All victims lose it before the first is deleted, because their peers may crash at once. The patch
 * is the one that sets DisruptionTarget, so the eviction takes no further request.
 *
 * After a conflict, the writer reads the pod and patches again, so a pod that has just succeeded
 * keeps its finalizer and is not deleted. If the patch is refused, or conflicts more than ten
 * times, the pod is evicted with the finalizer.
 *
 * A success may meanwhile have ended an open-ended Job's making of pods. Its victims then get the
 * finalizer back in a second step, or the Job would complete without them and without a failure.
 *
 * Invariants: a victim that is `untracked` counts in its pod's `untracked_by`.
 * Not here:   which Jobs keep the finalizer (cluster/returning.h); how a pod that stays gets it
 *             back (returns/retracking.c).
 */
#include "cluster/returning.h"
#include "effects/effects.h"
#include "effects/evict_internal.h"
#include "rules/rules.h"

enum { OVERLAP_S = 5 };

/* The controller of a suspended Job is about to delete the pod itself, and would not count that. */
static bool is_given_up(const struct mst_cluster *c, uint32_t row)
{
    const struct mst_job_pod *pod = mst_job_pod_of(c, row);
    if (!pod)
        return false;
    const struct mst_job_terms terms = mst_job_terms_of(pod);
    return terms.known && !terms.active && !terms.delegated;
}

bool mst_victim_is_excused(const struct mst_engine *engine, const struct mst_eviction *e,
                           const struct mst_eviction_victim *v)
{
    const struct mst_cluster *c = &engine->cluster;
    const bool expired = c->pods.v[v->pod].clock.expired;
    /* Otherwise a job that hangs, or that cannot finish within its limit, would return for ever. */
    if ((e->release && !e->repairs) || (expired && mst_time_limit_counts(c, v->pod)))
        return false;
    const mst_counting counting = mst_victim_counts(c, v->pod);
    if (counting == MST_COUNTS_LAST)
        return !mst_rule_acts(c->rules, MST_RULE_last_pods_count, v->pod);
    return (counting == MST_COUNTS_NOT || is_given_up(c, v->pod)) &&
           (!expired || mst_rule_acts(c->rules, MST_RULE_filler_uses_no_retry, v->pod)) &&
           mst_rule_acts(c->rules, MST_RULE_eviction_uses_no_retry, v->pod);
}

bool mst_eviction_is_ours(const struct mst_engine *engine, struct mst_str why)
{
    for (uint32_t i = 0; i < engine->framework_count; i++) {
        const struct mst_str name = engine->frameworks[i].scheduler_name;
        if (why.n > name.n && why.p[name.n] == ':' &&
            mst_str_eq((struct mst_str){ why.p, name.n }, name))
            return true;
    }
    return false;
}

/* After two minutes, Kubernetes resets a stale condition to False, without a reason. */
static bool has_our_mark(const struct mst_engine *engine, const struct mst_cond *disruption)
{
    if (mst_str_is(disruption->status, "False"))
        return !disruption->reason.n;
    return mst_reason_returns(disruption->reason) &&
           mst_eviction_is_ours(engine, disruption->message);
}

bool mst_pod_lacks_tracking(const struct mst_engine *engine, uint32_t row)
{
    const struct mst_job_pod *pod = mst_job_pod_of(&engine->cluster, row);
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    return pod && !pod->tracked && pod->version && !p->deleting &&
           has_our_mark(engine, &p->disruption);
}

/* The watch may not show yet that a pod has got the finalizer back. */
static bool may_be_tracked(const struct mst_engine *engine, uint32_t row)
{
    const struct mst_job_pod *pod = mst_job_pod_of(&engine->cluster, row);
    return pod && pod->version && !engine->cluster.pods.v[row].deleting &&
           (pod->tracked || mst_pod_lacks_tracking(engine, row));
}

/*
 * Evictions that share a victim could overlap for ever, each held up by a request that hangs. So a
 * later one waits until the earlier one has ended, and the pod has had its finalizer back.
 */
static bool would_prolong_untracking(const struct mst_engine *engine, const struct mst_eviction *e)
{
    const int64_t long_ago_s = mst_effect_time(engine).unix_s - OVERLAP_S;
    for (const struct mst_eviction_victim *v = e->victims; v < e->victims + e->n; v++)
        if (mst_eviction_same_pod(engine, v) && mst_pod_lacks_tracking(engine, v->pod) &&
            mst_job_pod_of(&engine->cluster, v->pod)->untracked_by &&
            engine->cluster.pods.v[v->pod].disruption.last_transition.unix_s < long_ago_s)
            return true;
    return false;
}

static void ask(struct mst_engine *engine, struct mst_eviction *e, struct mst_eviction_victim *v,
                mst_tracking change)
{
    struct mst_job_pod *pod = mst_job_pod_of(&engine->cluster, v->pod);
    struct mst_effect *effect = mst_eviction_ask(engine, e, MST_EFFECT_TRACKING, v);
    mst_victim_set_condition(engine, e, v, effect);
    effect->tracking = change;
    effect->version = pod->version;
    /* Either way, the policy that restores finalizers must leave the pod to this eviction. */
    pod->untracked_by += !v->untracked;
    v->job_name = engine->cluster.pods.v[v->pod].runtime.job;
    v->untracked = true;
    v->survives = false;
}

static void untrack(struct mst_engine *engine, struct mst_eviction *e)
{
    e->step = MST_EVICTION_UNTRACKS;
    for (struct mst_eviction_victim *v = e->victims; v < e->victims + e->n; v++) {
        mst_assert(!v->untracked);
        if (!mst_eviction_same_pod(engine, v) || !may_be_tracked(engine, v->pod) ||
            !mst_victim_is_excused(engine, e, v))
            continue;
        /* By its turn, the pod could be bound, and would then be deleted with the finalizer. */
        if (!mst_victim_cancel_bind(engine, e, v))
            ask(engine, e, v, MST_UNTRACK);
    }
}

/* An earlier eviction or leader may have removed the finalizer too. */
static void retrack(struct mst_engine *engine, struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    e->step = MST_EVICTION_RETRACKS;
    for (struct mst_eviction_victim *v = e->victims; v < e->victims + e->n; v++) {
        if (v->gone || !mst_eviction_same_pod(engine, v))
            continue;
        if ((v->untracked || mst_pod_lacks_tracking(engine, v->pod)) &&
            mst_victim_counts(c, v->pod) == MST_COUNTS_LAST &&
            mst_rule_acts(c->rules, MST_RULE_last_pods_count, v->pod))
            ask(engine, e, v, MST_RETRACK);
    }
}

bool mst_eviction_untrack(struct mst_engine *engine, struct mst_eviction *e)
{
    if (!engine->rehearses || e->step == MST_EVICTION_RETRACKS)
        return false;
    mst_assert(!e->sent && !e->asked);
    if (e->step != MST_EVICTION_UNTRACKS) {
        if (would_prolong_untracking(engine, e)) {
            e->retry_ns = engine->now_ns + MST_NS_PER_S;
            return true;
        }
        untrack(engine, e);
    }
    if (!e->asked)
        retrack(engine, e);
    return e->asked > 0;
}

void mst_victim_end_untracking(struct mst_engine *engine, struct mst_eviction_victim *v)
{
    if (!v->untracked)
        return;
    v->untracked = false;
    if (!mst_eviction_same_pod(engine, v))
        return;
    /* A pod that has changed its Job meanwhile has a new count. */
    struct mst_job_pod *pod = mst_job_pod_of(&engine->cluster, v->pod);
    if (pod && pod->untracked_by && !--pod->untracked_by)
        MST_CALL_HOOKS(untracking_ended, engine, v->pod);
}

static void report_refusal(struct mst_engine *engine, const struct mst_eviction *e,
                           const struct mst_eviction_victim *v, struct mst_str reason)
{
    const bool removes = e->step == MST_EVICTION_UNTRACKS;
    if (removes && engine->untracking_refused)
        return;
    engine->untracking_refused |= removes;
    mst_log(engine->log, 0,
            removes ? "The API server refuses to remove a Job's finalizer, so evictions use the "
                      "Job's retries"
                    : "The API server refuses to restore a Job's finalizer, so the Job will "
                      "complete without this pod",
            MST_KSTR("namespace", mst_sym_str(engine->syms, v->ns)), MST_KSTR("pod", v->name),
            MST_KSTR("err", reason));
}

void mst_victim_tracking_answered(struct mst_engine *engine, struct mst_eviction *e,
                                  struct mst_eviction_victim *v, const struct mst_event *event)
{
    const bool failed = event->kind == MST_EVENT_EFFECT_FAILED;
    /* A pod that has ended keeps its result. It counts as a victim until the watch agrees. */
    if (event->gone) {
        v->gone = true;
        v->marked = false;
        if (e->step == MST_EVICTION_UNTRACKS && mst_str_is(event->body, MST_ANSWER_SUCCEEDED))
            mst_job_records_success(&engine->cluster, v->ns, v->job_name);
    } else if (failed && !event->survives) {
        /* An outage must not decide the Job's fate, so the eviction is tried again. */
        mst_eviction_fail(e, v, event->reason);
    } else if (failed) {
        mst_victim_end_untracking(engine, v); /* Its deletion will set the condition alone. */
        report_refusal(engine, e, v, event->reason);
    }
}
