/*
 * fragility.c - see fragility.h.
 */
#include "diagnosis/fragility.h"

#include "api/unmodelled.h"
#include "cluster/returning.h"
#include "codec/doc.h"
#include "controllers/failure_rules.h"

enum { EXIT_ERROR = 1, EXIT_SIGKILL = 137, EXIT_SIGTERM = 143 };

bool mst_pod_has_peers(const struct mst_cluster *c, uint32_t pod)
{
    const uint32_t group = c->pods.v[pod].group;
    return group != MST_ROW_NONE && c->groups.v[group].policy == MST_POLICY_GANG &&
           c->groups.v[group].declared_min_count > 1;
}

static bool is_plain_job(const struct mst_plan *plan)
{
    const struct mst_owner *owner = mst_controlling_owner(&plan->head.meta);
    return mst_word_in(mst_workload_title(plan->kind), "Job CronJob") && plan->sets.n == 1 &&
           (!owner || mst_str_is(owner->kind, "CronJob"));
}

static bool is_final(mst_failure_action action)
{
    return action == MST_FAILURE_FATAL || action == MST_FAILURE_INDEX;
}

static mst_failure_action action_on(const struct mst_pod_set *set, int64_t code, bool disrupted)
{
    return mst_failure_action_for(set->failure_rules,
                                  (struct mst_pod_exit){ .code = code, .disrupted = disrupted });
}

bool mst_plan_is_job_set(const struct mst_plan *plan)
{
    return plan->sets.n && plan->sets.v->replicated_job.p;
}

/* One Job of a workload. */
struct job {
    const struct mst_plan *plan;
    const struct mst_pod_set *set;
    struct mst_index_failures worst;
    bool gang;
    uint32_t most; /* see struct mst_pod_loss */
    struct mst_arena *arena;
};

/* A way in which one eviction can fail a Job. */
struct risk {
    const char *why; /* NULL: there is none */
    struct mst_job_end end;
    bool worn; /* The cause is retries that have been used. */
};

static struct mst_job_end end_by_index(const struct job *job)
{
    return job->set->failed_indexes_max ? mst_end_failed_indexes : mst_end_max_failed_indexes;
}

static struct risk risk_of_policy(const struct job *job)
{
    const struct mst_pod_set *set = job->set;
    const int64_t code = is_final(action_on(set, EXIT_SIGTERM, true)) ? EXIT_SIGTERM : EXIT_SIGKILL;
    const mst_failure_action action = action_on(set, code, true);
    if (!is_final(action))
        return (struct risk){ 0 };
    struct risk risk = { .why = "its podFailurePolicy fails it on the exit code of an evicted pod",
                         .end = end_by_index(job) };
    if (is_final(set->on_disruption))
        risk.why = "an evicted pod fails its Job";
    const struct mst_pod_exit end = { MST_STR(""), code, .disrupted = true };
    if (action == MST_FAILURE_FATAL)
        risk.end = mst_end_by_policy(set->failure_rules, end, set->prefix, job->arena);
    return risk;
}

/* A peer can fail before the evicted pod has ended, so it counts whatever that pod's rule says. */
static long long counted_pods(const struct job *job)
{
    const struct mst_pod_set *set = job->set;
    const long long size = MST_MIN(set->parallelism, set->total);
    if (action_on(set, EXIT_SIGTERM, true) == MST_FAILURE_COUNT &&
        action_on(set, EXIT_SIGKILL, true) == MST_FAILURE_COUNT)
        return job->gang ? size : MST_MIN(size, (long long)job->most);
    if (!job->gang || action_on(set, EXIT_ERROR, false) == MST_FAILURE_IGNORE)
        return 0;
    return job->plan->sets.n > 1 ? size : size - 1; /* The evicted pod may be another Job's. */
}

static struct risk risk_of_limits(const struct job *job)
{
    const struct mst_pod_set *set = job->set;
    const struct mst_opt_int per_index = set->backoff_limit_per_index;
    const long long failures = counted_pods(job);
    if (failures <= 0)
        return (struct risk){ 0 };
    if (per_index.set && !per_index.value)
        return (struct risk){ "its backoffLimitPerIndex is 0", .end = end_by_index(job) };
    if (per_index.set && job->worst.failures >= per_index.value) {
        const struct mst_str why =
            mst_arena_printf(job->arena, "index %u has used up its backoffLimitPerIndex of %lld",
                             job->worst.index, (long long)per_index.value);
        return (struct risk){ why.p, end_by_index(job), .worn = true };
    }
    const long long left = (long long)set->backoff_limit - set->failures_used;
    if (left < 0 || failures <= left) /* Below zero, the Job has failed already. */
        return (struct risk){ 0 };
    const struct mst_str why =
        mst_arena_printf(job->arena,
                         "%lld pod%s may count as failed, and its backoffLimit allows %lld%s",
                         failures, mst_plural((uint32_t)failures), left,
                         set->failures_used ? " more" : "");
    return (struct risk){ why.p, .end = mst_end_backoff_limit };
}

static struct mst_restart_rule rule_for(const struct job *job, struct risk risk)
{
    return mst_restart_rule_at(job->plan, mst_restart_rule_find(job->plan, job->set, risk.end));
}

/* Returns no risk if a JobSet would restart the Job. */
static struct risk after_restarts(const struct job *job, struct risk risk)
{
    const struct mst_plan *plan = job->plan;
    if (!risk.why || !mst_plan_is_job_set(plan))
        return risk;
    const struct mst_restart_rule rule = rule_for(job, risk);
    if (rule.fatal) {
        risk.why = mst_arena_printf(job->arena, "its failurePolicy fails it on %s, and %s",
                                    risk.end.reason, risk.why)
                       .p;
    } else if (rule.uncounted || plan->restarts_used < plan->restarts_max) {
        risk.why = NULL;
    } else if (plan->restarts_max) {
        risk.why =
            mst_arena_printf(job->arena, "it has used up its maxRestarts of %u", plan->restarts_max)
                .p;
        risk.worn = true;
    } else {
        risk.why = mst_arena_printf(job->arena, "its maxRestarts is 0, %s", risk.why).p;
    }
    return risk;
}

static bool asks_to_end(const struct job *job, struct risk by_policy)
{
    if (!is_final(job->set->on_disruption))
        return false;
    const struct mst_restart_rule rule =
        by_policy.why ? rule_for(job, by_policy) : (struct mst_restart_rule){ 0 };
    return rule.fatal || (!rule.uncounted && !job->plan->restarts_max);
}

static const char *why_once(mst_counting counting)
{
    if (counting == MST_COUNTS_ONCE)
        return "a single pod without retries or accelerators is not run twice";
    if (counting == MST_COUNTS_LAUNCHER)
        return "a single pod without retries is left to its launcher, which may retry it";
    return NULL;
}

/* `by_limits` is a risk that only a counted loss has. */
static struct mst_fragility name_occasion(struct risk by_limits, mst_loss_kind kind,
                                          mst_counting counting, struct mst_arena *arena)
{
    static const char *const occasions[MST_LOSS_KINDS] = {
        [MST_LOSS_TIME_LIMIT] = "past its time limit",
        [MST_LOSS_DRAIN] = "in a drain",
    };
    struct mst_fragility found = { by_limits.why, .worn = by_limits.worn };
    if (why_once(counting))
        return (struct mst_fragility){ why_once(counting), .once = true };
    if (counting == MST_COUNTS_NOT && occasions[kind])
        found.why = mst_arena_printf(arena, "%s, %s", occasions[kind], found.why).p;
    return found;
}

struct mst_fragility mst_fragility_of(const struct mst_diagnosis *d, uint32_t workload,
                                      struct mst_pod_loss loss, struct mst_arena *arena)
{
    const struct mst_reconciler *r = d->server->reconciler;
    const struct mst_plan *plan = mst_reconciler_status(r, workload).plan;
    struct mst_fragility found = { 0 };
    if (!plan || plan->finished || !(is_plain_job(plan) || mst_plan_is_job_set(plan)))
        return found;
    /* A JobSet counts the loss of only some pods just if it has a restart left to survive that. */
    const mst_counting counting = mst_eviction_counts(d->cluster, loss.pod, true);
    if (counting == MST_COUNTS_LAST)
        return (struct mst_fragility){ "it has no completions and a pod has succeeded, so "
                                       "Kubernetes replaces no other pod",
                                       .last = true };
    if (loss.kind == MST_LOSS_TIME_LIMIT && !mst_time_limit_counts(d->cluster, loss.pod))
        loss.kind = MST_LOSS_EVICTION;
    const bool counts = loss.kind != MST_LOSS_EVICTION || counting != MST_COUNTS_NOT;
    for (uint32_t i = 0; i < plan->sets.n; i++) {
        const struct job job = { .plan = plan,
                                 .set = &plan->sets.v[i],
                                 .worst = mst_reconciler_worst_index(r, workload, i),
                                 .gang = mst_pod_has_peers(d->cluster, loss.pod),
                                 .most = loss.most,
                                 .arena = arena };
        /* The rules of a podFailurePolicy also apply to a pod without the Job's finalizer. */
        const struct risk by_policy = risk_of_policy(&job);
        if (asks_to_end(&job, by_policy)) {
            found = (struct mst_fragility){ "its podFailurePolicy says so", .wanted = true };
            continue;
        }
        struct risk risk = after_restarts(&job, by_policy);
        if (risk.why)
            return (struct mst_fragility){ risk.why, .worn = risk.worn };
        if (counts)
            risk = after_restarts(&job, risk_of_limits(&job));
        if (risk.why)
            return name_occasion(risk, loss.kind, counting, arena);
        /* Its replacement comes only after the grace period, and no failure would show the loss. */
        if (job.set->work_queue && job.set->await_removal && job.set->parallelism > 1)
            found = (struct mst_fragility){ "it has no completions and replaces a pod only after "
                                            "its end, so once a pod succeeds, it completes "
                                            "without an evicted one",
                                            .last = true };
    }
    return found;
}
