/*
 * failures.c - why the pods of a job have failed, and jobs that have ended without their work.
 *
 * When one rank fails, its peers follow within seconds. Of such a wave, the pod with the most
 * telling end is quoted.
 *
 * Most telling is a pod that the cluster refused or stopped, then one with a reason such as
 * OOMKilled, then one that a signal killed, and otherwise the first to end.
 */
#include "api/refusal.h"
#include "api/unmodelled.h"
#include "base/time_text.h"
#include "codec/doc.h"
#include "controllers/failure_rules.h"
#include "diagnosis/queues_internal.h"
#include "diagnosis/refused.h"
#include "diagnosis/survival.h"
#include "manifest/job_names.h"
#include "manifest/stalls.h"

enum {
    RECENT_S = 3600, /* Older failures are reported only on request. */
    WAVE_S = 60,
    GRACE_S = 30,      /* Kubernetes' default */
    AFTERMATH_S = 600, /* NCCL's peers notice a lost rank only at its timeout. */
};

/* The runs of a CronJob fail independently, unlike the Jobs of a JobSet. */
static struct mst_str key_of(struct mst_diagnosis *d, const struct mst_meta *pod)
{
    const struct mst_owner owner = mst_owner_or_self("Pod", pod);
    struct mst_str job = mst_job_of_pod(d->scenario, pod);
    if (!job.n || mst_str_has_prefix(job, "cronjob/"))
        job = mst_owner_argument(&owner, &d->arena);
    return TEXT(d, "%s/%.*s", SYM_TEXT(d, pod->namespace_), MST_ARG(job));
}

static bool has_failed(const struct mst_diagnosis *d, const struct mst_object *pod)
{
    return pod->kind == MST_KIND_POD && mst_str_is(SYM_STR(d, pod->u.pod.status.phase), "Failed");
}

static void index_failures(struct mst_diagnosis *d)
{
    for (uint32_t i = 0; i < d->facts.loaded; i++) {
        const struct mst_object *pod = mst_facts_object(&d->facts, i);
        if (!mst_facts_stored(&d->facts, i) || !has_failed(d, pod))
            continue;
        const struct mst_str key = key_of(d, &pod->u.meta);
        uint64_t next = 0;
        (void)mst_map_get(&d->failures, key, &next);
        struct mst_job_failure *f = MST_NEW(&d->arena, struct mst_job_failure);
        *f = (struct mst_job_failure){ pod, mst_pod_end(d->scenario, pod, &d->arena),
                                       .next = (struct mst_job_failure *)(uintptr_t)next };
        mst_map_set(&d->failures, key, (uintptr_t)f);
    }
}

static void describe(struct mst_diagnosis *d, struct mst_job_failure *f)
{
    const struct mst_pod *pod = &f->pod->u.pod;
    const char *node = pod->spec.node_name > MST_SYM_EMPTY ? SYM_TEXT(d, pod->spec.node_name) : "";
    MST_AUTO(mst_buf) at = { 0 };
    mst_time_print(f->end.at_s, 0, &at);
    f->text =
        TEXT(d, "failed%s%s at %.*s: %s", *node ? " on " : "", node, MST_ARG(at), f->end.text.p);
    f->advice = TEXT(d, "%s; for details: %s",
                     mst_str_contains(f->end.brief, "OOMKilled")
                         ? "raise the container's memory limit, or make it use less"
                         : "correct what made it fail",
                     f->end.command.p);
    if (mst_pod_was_refused(d->syms, pod)) {
        const struct mst_refusal_text refusal = mst_refusal_describe(&d->facts, pod, &d->arena);
        f->text = refusal.cause;
        f->advice = mst_str_of(refusal.remedy);
    }
}

static bool tells_more(const struct mst_job_failure *a, const struct mst_job_failure *b)
{
    if (a->end.weight != b->end.weight)
        return a->end.weight > b->end.weight;
    return a->end.at_s != b->end.at_s ? a->end.at_s < b->end.at_s
                                      : mst_str_cmp(a->pod->u.meta.name, b->pod->u.meta.name) < 0;
}

/* A pod that was created after the first end of a wave belongs to the next one. */
static bool precedes(const struct mst_job_failure *a, const struct mst_job_failure *b)
{
    return a->end.at_s < b->pod->u.meta.created.unix_s || a->end.at_s < b->end.at_s - WAVE_S;
}

static const struct mst_job_failure *summarise(struct mst_diagnosis *d, struct mst_str key)
{
    uint64_t found = 0;
    (void)mst_map_get(&d->failures, key, &found);
    struct mst_job_failure *first = (struct mst_job_failure *)(uintptr_t)found, *newest = first;
    if (!first || first->summary)
        return first ? first->summary : NULL;
    for (struct mst_job_failure *f = first; f; f = f->next)
        newest = f->end.at_s > newest->end.at_s ? f : newest;
    struct mst_job_failure *best = newest;
    for (struct mst_job_failure *f = first; f; f = f->next)
        best = !precedes(f, newest) && tells_more(f, best) ? f : best;
    uint32_t count = 0;
    const struct mst_job_failure *oldest = best, *previous = NULL; /* Both ended like `best`. */
    for (const struct mst_job_failure *f = first; f; f = f->next, count++) {
        if (!precedes(f, best) || best->end.at_s - f->end.at_s >= RECENT_S ||
            !mst_str_eq(f->end.brief, best->end.brief))
            continue;
        oldest = f->end.at_s < oldest->end.at_s ? f : oldest;
        previous = !previous || f->end.at_s > previous->end.at_s ? f : previous;
    }
    describe(d, best);
    best->repeats = previous && precedes(oldest, previous) && !best->end.disrupted;
    best->recent = d->scenario->evidence.now_s - newest->end.at_s < RECENT_S;
    best->text = TEXT(d, "pod %.*s %s", MST_ARG(best->pod->u.meta.name), best->text.p);
    if (count > 1)
        APPEND(&d->arena, best->text, "; %u pods have failed%s", count,
               best->repeats ? ", at least three times in this way" : "");
    return first->summary = best;
}

const struct mst_job_failure *mst_recent_failure(struct mst_diagnosis *d,
                                                 const struct mst_meta *pod)
{
    const struct mst_job_failure *f =
        mst_map_count(&d->failures) ? summarise(d, key_of(d, pod)) : NULL;
    return f && f->recent ? f : NULL;
}

static const struct mst_job_failure *failure_of_hold(struct mst_diagnosis *d,
                                                     const struct mst_hold *hold)
{
    const struct mst_plan *plan = mst_hold_plan(d, hold);
    const struct mst_job_failure *own =
        summarise(d, TEXT(d, "%.*s/%.*s", MST_ARG(hold->ns), MST_ARG(hold->job)));
    return own || !plan ? own : summarise(d, key_of(d, &plan->head.meta));
}

/* The hold says that lost pods will be replaced, which does not help if they fail again. */
static void add_failure(struct mst_diagnosis *d, struct mst_hold *hold)
{
    const struct mst_job_failure *f = failure_of_hold(d, hold);
    if (!f || !f->recent || hold->why == MST_WHY_EVICTED)
        return;
    hold->check = "failed-pods";
    hold->passes = !f->repeats;
    hold->short_cause = TEXT(d, "%s: %s", hold->short_cause.p, f->end.brief.p);
    hold->cause = TEXT(d, "%s; %s", hold->cause.p, f->text.p);
    if (f->repeats)
        hold->advice = TEXT(d, "waiting is unlikely to help: %s", f->advice.p);
    else if (!f->end.disrupted)
        hold->advice = TEXT(d, "%s; if they fail again, %s", hold->advice.p, f->advice.p);
    hold->has_forecast |= f->repeats;
}

static void advise_survival(struct mst_diagnosis *d, const struct mst_plan *plan,
                            struct mst_hold *hold)
{
    const struct mst_str advice = mst_survival_advice(plan, &d->arena);
    if (advice.n)
        APPEND(&d->arena, hold->advice, "; %s", advice.p);
}

/* An eviction deletes the pods, and its Events last only an hour. */
static void suggest_eviction(struct mst_diagnosis *d, const struct mst_plan *plan,
                             struct mst_hold *hold)
{
    const struct mst_pod_exit evicted = { .disrupted = true };
    if (!plan->sets.n ||
        mst_failure_action_for(plan->sets.v->failure_rules, evicted) != MST_FAILURE_COUNT)
        return;
    hold->cause = TEXT(d,
                       "%s; no failed pod is left, so it may have been evicted, by a drain or as "
                       "the scheduler's log would show",
                       hold->cause.p);
    advise_survival(d, plan, hold);
}

/* How a workload reports that it has failed for good. */
struct verdict {
    bool failed;
    struct mst_str reason, message;
    int64_t at_s; /* 0: unknown */
};

static struct verdict verdict_of(const struct mst_plan *plan)
{
    /* RayJob, SparkApplication and Volcano's Job have a state instead of a condition. */
    static const struct {
        const char *state, *failed, *reason, *message, *time;
    } states[] = {
        { "status.jobDeploymentStatus", "Failed", "status.reason", "status.message",
          "status.endTime" },
        { "status.applicationState.state", "FAILED", NULL, "status.applicationState.errorMessage",
          "status.terminationTime" },
        { "status.state.phase", "Failed Aborted Terminated", "status.state.phase",
          "status.state.message", "status.state.lastTransitionTime" },
    };
    const struct mst_value *source = plan->source;
    const struct mst_value *c = mst_queue_condition(source, "Failed", "True");
    if (!c) /* A Job has FailureTarget while its last pods terminate. */
        c = mst_queue_condition(source, "FailureTarget", "True");
    if (c)
        return (struct verdict){ true, mst_value_text(c, "reason"), mst_value_text(c, "message"),
                                 mst_evidence_time(c, "lastTransitionTime") };
    for (size_t i = 0; plan->finished && i < MST_COUNT(states); i++) {
        if (!mst_word_in(mst_value_text(source, states[i].state), states[i].failed))
            continue;
        return (struct verdict){
            .failed = true,
            .reason = states[i].reason ? mst_value_text(source, states[i].reason) : MST_STR_NONE,
            .message = mst_value_text(source, states[i].message),
            .at_s = mst_evidence_time(source, states[i].time),
        };
    }
    return (struct verdict){ 0 };
}

/* Most jobs return from an eviction, so one that came well before the failure is not its cause. */
static bool led_to_failure(const struct mst_failure_event *eviction, const struct mst_plan *plan,
                           struct verdict verdict, const struct mst_job_failure *f)
{
    const bool has_returned = f && f->pod->u.meta.created.unix_s > eviction->at_s;
    if (has_returned || mst_str_is(verdict.reason, "DeadlineExceeded"))
        return false;
    int64_t grace_s = GRACE_S;
    MST_EACH_ITEM (set, plan->sets)
        grace_s =
            MST_MAX(grace_s, mst_value_int_at(set->pod, "spec.terminationGracePeriodSeconds", 0));
    return verdict.at_s - eviction->at_s - AFTERMATH_S <= grace_s;
}

/* The workload has ended, so no other layer's cause holds. */
static struct mst_hold *hold_for_ended(struct mst_diagnosis *d, uint32_t workload,
                                       const char *check)
{
    struct mst_hold *hold = mst_hold_for_workload(d, workload);
    hold->layer = MST_LAYER_NONE;
    (void)mst_hold_claim(hold, MST_LAYER_CREATION);
    hold->check = check;
    hold->uncreated = 0;
    hold->has_forecast = true;
    return hold;
}

static void check_failed(struct mst_diagnosis *d, uint32_t workload)
{
    const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, workload).plan;
    const struct verdict verdict = plan ? verdict_of(plan) : (struct verdict){ 0 };
    const int64_t age_s = d->scenario->evidence.now_s - verdict.at_s;
    if (!verdict.failed || (age_s >= RECENT_S && !d->options.named))
        return;
    struct mst_hold *hold = hold_for_ended(d, workload, "failed-job");
    const struct mst_job_failure *f = failure_of_hold(d, hold);
    const struct mst_str said = mst_evidence_quote(verdict.reason, verdict.message, &d->arena);
    hold->deliberate = !d->options.named;
    hold->short_cause = mst_evidence_quote(MST_STR("has failed"), verdict.reason, &d->arena);
    hold->cause = mst_evidence_quote(MST_STR("has failed"), said, &d->arena);
    hold->advice = MST_STR("it will not run again unless you create it anew");
    const struct mst_failure_event *eviction = mst_last_eviction(d, workload);
    const struct mst_str evicted = mst_eviction_text(eviction, &d->arena);
    if (eviction && led_to_failure(eviction, plan, verdict, f)) {
        hold->short_cause = TEXT(d, "%s, after an eviction", hold->short_cause.p);
        hold->cause = TEXT(d, "%s; it was evicted %s", hold->cause.p, evicted.p);
        if (f && !f->end.disrupted) /* A peer's crash may have followed from the eviction. */
            hold->cause = TEXT(d, "%s; %s", hold->cause.p, f->text.p);
        advise_survival(d, plan, hold);
        return;
    }
    hold->evicted = evicted;
    if (!f && mst_str_is(verdict.reason, "BackoffLimitExceeded"))
        suggest_eviction(d, plan, hold);
    if (!f)
        return;
    hold->short_cause = TEXT(d, "%s, after %s", hold->short_cause.p, f->end.brief.p);
    hold->cause = TEXT(d, "%s; %s", hold->cause.p, f->text.p);
    hold->advice = TEXT(d, "%s; first %s", hold->advice.p, f->advice.p);
}

/*
 * A Job without `completions` replaces no pod after its first success, and says Complete when none
 * is left. A successPolicy ends a Job early by design, so there only a known eviction is news.
 */
static void check_cut_short(struct mst_diagnosis *d, uint32_t workload)
{
    const struct mst_plan *plan = mst_reconciler_status(d->server->reconciler, workload).plan;
    if (!plan || plan->sets.n != 1 || !mst_str_is(mst_workload_title(plan->kind), "Job"))
        return;
    const struct mst_value *end = mst_queue_condition(plan->source, "Complete", "True");
    if (!end) /* Its victims may still be terminating. */
        end = mst_queue_condition(plan->source, "SuccessCriteriaMet", "True");
    const struct mst_pod_set *set = plan->sets.v;
    const long long succeeded = mst_value_int_at(plan->source, "status.succeeded", 0);
    if (!end || succeeded <= 0 || succeeded >= set->total)
        return;
    const struct mst_failure_event *eviction = mst_last_eviction(d, workload);
    const int64_t age_s =
        d->scenario->evidence.now_s - mst_evidence_time(end, "lastTransitionTime");
    const bool is_news = eviction && set->work_queue && age_s < RECENT_S;
    if (!is_news && !(d->options.named && (eviction || set->work_queue)))
        return;
    struct mst_hold *hold = hold_for_ended(d, workload, MST_CHECK_CUT_SHORT);
    hold->deliberate = true;
    hold->short_cause =
        TEXT(d, "complete, but only %lld of %u pods succeeded", succeeded, set->total);
    hold->cause = TEXT(d, "is %s: %s", hold->short_cause.p,
                       set->work_queue ? "a Job without completions replaces no pod after its "
                                         "first success"
                                       : "its successPolicy needs no more");
    if (eviction)
        APPEND(&d->arena, hold->cause, "; it was evicted %s",
               mst_eviction_text(eviction, &d->arena).p);
    else if (!failure_of_hold(d, hold))
        hold->cause = TEXT(d, "%s; the scheduler's log would show an eviction", hold->cause.p);
    hold->advice =
        TEXT(d, "check its results%s", set->work_queue ? "; " MST_ADVICE_COMPLETIONS : "");
}

void mst_find_failures(struct mst_diagnosis *d)
{
    if (d->options.simulation)
        return;
    index_failures(d);
    MST_EACH_ITEM (hold, d->holds)
        if (hold->layer == MST_LAYER_CREATION && hold->passes)
            add_failure(d, hold);
    mst_find_stuck(d);
    for (uint32_t i = 0; i < d->scenario->workload_count; i++) {
        check_failed(d, i);
        check_cut_short(d, i);
    }
}

bool mst_diagnosis_explain_ended(struct mst_diagnosis *d, uint32_t index,
                                 struct mst_explanation *out)
{
    const struct mst_object *pod = mst_facts_object(&d->facts, index);
    if (!pod || !mst_served_finished(d->server, &d->server->served.v[index]))
        return false;
    struct mst_job_failure f = { pod, .end.brief = MST_STR("succeeded"),
                                 .text = MST_STR("has succeeded") };
    if (has_failed(d, pod)) {
        f.end = mst_pod_end(d->scenario, pod, &d->arena);
        describe(d, &f);
    }
    *out = (struct mst_explanation){
        .ns = SYM_STR(d, pod->u.meta.namespace_),
        .name = pod->u.meta.name,
        .job = mst_job_of_pod(d->scenario, &pod->u.meta),
        .state = f.text,
        .cause = f.text,
        .short_cause = f.end.brief,
        .situation = { .diagnosed = true, .kind = MST_STR("Pod"), .advice = f.advice },
    };
    /* A pod that saves its work at SIGTERM may end with exit code 0. */
    out->situation.evicted = mst_eviction_text(mst_evidence_evicted(&d->scenario->evidence, d->syms,
                                                                    MST_STR("Pod"), &pod->u.meta),
                                               &d->arena);
    return true;
}
