/*
 * plan_endings.c - reads the policies that end or restart a Job, a JobSet or a RayJob.
 *
 * A started RayJob fails if no new head runs within five minutes of a loss. If one does, K8sJobMode
 * submits the job again, up to submitterConfig.backoffLimit times, and in HTTPMode the attempt
 * fails. In SidecarMode it fails at once, and InteractiveMode fails after the five minutes. GCS
 * fault tolerance is not simulated.
 *
 * Not here: how they are applied (endings.c).
 * Source:   kubernetes v1.37, JobSet v0.13.0, KubeRay v1.8.0.
 */
#include "api/unmodelled.h"
#include "cel/cel.h"
#include "controllers/failure_rules.h"
#include "controllers/plan_internal.h"

/* ---- Job ---- */

bool mst_index_range_read(struct mst_str text, uint32_t total, struct mst_index_range *out)
{
    const char *dash = memchr(text.p, '-', text.n);
    const struct mst_str from = { text.p, dash ? (size_t)(dash - text.p) : text.n };
    const struct mst_str to = dash ? (struct mst_str){ dash + 1, text.n - from.n - 1 } : from;
    int64_t first, last;
    if (!mst_str_int64(from, &first) || !mst_str_int64(to, &last))
        return false;
    *out = (struct mst_index_range){ (uint32_t)first, (uint32_t)last };
    return (!dash || first < last) && last < total;
}

bool mst_plan_read_indexes(struct mst_arena *arena, struct mst_str text, uint32_t total,
                           struct mst_success_rule *rule)
{
    rule->indexes.v = MST_NEW_N(arena, struct mst_index_range, text.n / 2 + 1);
    size_t start = 0;
    for (size_t i = 0; i <= text.n; i++) {
        if (i < text.n && text.p[i] != ',')
            continue;
        struct mst_index_range range;
        if (!mst_index_range_read((struct mst_str){ text.p + start, i - start }, total, &range))
            return false;
        if (rule->indexes.n && range.first <= rule->indexes.v[rule->indexes.n - 1].last)
            return false;
        rule->indexes.v[rule->indexes.n++] = range;
        rule->count += range.last - range.first + 1;
        start = i + 1;
    }
    return true;
}

/* Returns false for a rule that nothing can meet, or that only another version understands. */
static bool read_success_rule(struct mst_planner *p, const struct mst_value *given, uint32_t total,
                              struct mst_success_rule *rule)
{
    const struct mst_str text = mst_value_text(given, "succeededIndexes");
    const uint32_t count = mst_plan_count(p, given, "succeededCount", UINT32_MAX);
    if (!text.p) {
        rule->indexes.v = MST_NEW(p->arena, struct mst_index_range);
        rule->indexes.v[rule->indexes.n++] = (struct mst_index_range){ 0, INT32_MAX };
        rule->count = count;
        return count <= total;
    }
    if (!mst_plan_read_indexes(p->arena, text, total, rule))
        return false;
    rule->count = MST_MIN(rule->count, count);
    return true;
}

void mst_plan_job_success(struct mst_planner *p, const struct mst_value *spec,
                          struct mst_pod_set *set)
{
    const struct mst_value *rules = mst_plan_list(p, spec, "successPolicy.rules");
    if (!rules->n || set->identity != MST_PODS_INDEXED)
        return;
    set->success_rules.v = MST_NEW_N(p->arena, struct mst_success_rule, rules->n);
    MST_EACH_ELEMENT (given, rules) {
        struct mst_success_rule rule = { 0 };
        if (read_success_rule(p, given, set->total, &rule))
            set->success_rules.v[set->success_rules.n++] = rule;
    }
}

/* ---- JobSet ---- */

static const struct mst_value *read_targets(struct mst_planner *p, const struct mst_value *spec,
                                            const struct mst_value *policy)
{
    const struct mst_value *targets = mst_plan_list(p, policy, "targetReplicatedJobs");
    const struct mst_value *entries = mst_plan_list(p, spec, "replicatedJobs");
    MST_EACH_ELEMENT (target, targets) {
        const struct mst_str name = mst_plan_text(p, target, "");
        bool known = false;
        MST_EACH_ELEMENT (entry, entries)
            known |= mst_str_eq(mst_plan_text(p, entry, "name"), name);
        if (!known)
            mst_plan_fail(p, target, NULL,
                          mst_arena_printf(&p->scratch,
                                           "Invalid value: \"%.*s\": must name a replicated job",
                                           MST_ARG(name)));
    }
    return targets;
}

static struct mst_restart_rule read_restart_rule(struct mst_planner *p,
                                                 const struct mst_value *spec,
                                                 const struct mst_value *given)
{
    const struct mst_str action =
        mst_plan_choice(p, given, "action",
                        "FailJobSet RestartJobSet RestartJobSetAndIgnoreMaxRestarts RestartJob "
                        "RestartJobAndIgnoreMaxRestarts");
    struct mst_restart_rule rule = {
        .fatal = mst_str_is(action, "FailJobSet"),
        .uncounted =
            mst_word_in(action, "RestartJobSetAndIgnoreMaxRestarts RestartJobAndIgnoreMaxRestarts"),
        .only_job = mst_word_in(action, "RestartJob RestartJobAndIgnoreMaxRestarts"),
    };
    mst_plan_fields(
        p, given,
        "name action onJobFailureReasons onJobFailureMessagePatterns targetReplicatedJobs");
    rule.targets = read_targets(p, spec, given);
    rule.reasons = mst_plan_list(p, given, "onJobFailureReasons");
    MST_EACH_ELEMENT (reason, rule.reasons)
        (void)mst_plan_choice(p, reason, "",
                              "BackoffLimitExceeded DeadlineExceeded FailedIndexes "
                              "MaxFailedIndexesExceeded PodFailurePolicy");
    const struct mst_value *patterns = mst_plan_list(p, given, "onJobFailureMessagePatterns");
    rule.patterns.v = MST_NEW_N(p->arena, const void *, patterns->n);
    MST_EACH_ELEMENT (pattern, patterns) {
        struct mst_err err;
        const void *regex = mst_cel_regex_compile(p->arena, mst_plan_text(p, pattern, ""), &err);
        if (!regex) /* JobSet accepts such a pattern. */
            mst_plan_warn(p, pattern,
                          mst_arena_printf(&p->scratch, "never matches: %s", err.text).p);
        rule.patterns.v[rule.patterns.n++] = regex;
    }
    return rule;
}

static uint32_t counted_restarts(struct mst_planner *p)
{
    uint64_t count = mst_plan_count(p, p->plan->source, "status.restartsCountTowardsMax", 0);
    const struct mst_value *roles =
        mst_plan_list(p, p->plan->source, "status.replicatedJobsStatus");
    MST_EACH_ELEMENT (role, roles) {
        const struct mst_value *jobs = mst_plan_list(p, role, "jobRestartsCountTowardsMax");
        MST_EACH_ELEMENT (job, jobs)
            count += mst_plan_count(p, job, "", 0);
    }
    return (uint32_t)MST_MIN(count, (uint64_t)INT32_MAX);
}

static void read_job_set_success(struct mst_planner *p, const struct mst_value *spec)
{
    const struct mst_value *policy = mst_plan_get(p, spec, "successPolicy", MST_OBJECT);
    const struct mst_value *targets = read_targets(p, spec, policy);
    const bool any = mst_plan_either(p, policy, "operator", "All", "Any");
    mst_plan_fields(p, policy, "operator targetReplicatedJobs");
    if (!any && !targets->n) /* By default, the JobSet ends with its last pod. */
        return;
    uint32_t count = 0;
    for (uint32_t i = 0; i < p->drafts.n; i++) {
        struct mst_pod_set *set = &p->drafts.v[i]->set;
        set->success_target = mst_rule_list_matches(targets, set->replicated_job);
        count += set->success_target;
    }
    p->plan->successes_needed = any ? 1 : count;
}

void mst_plan_job_set_endings(struct mst_planner *p, const struct mst_value *spec)
{
    struct mst_plan *plan = p->plan;
    const struct mst_value *policy = mst_plan_get(p, spec, "failurePolicy", MST_OBJECT);
    const struct mst_value *rules = mst_plan_list(p, policy, "rules");
    mst_plan_fields(p, policy, "maxRestarts restartStrategy rules");
    plan->restarts_max = mst_plan_count(p, policy, "maxRestarts", 0);
    plan->restarts_used = counted_restarts(p);
    plan->restart_rules.v = MST_NEW_N(p->arena, struct mst_restart_rule, rules->n);
    plan->restart_rules.n = 0;
    MST_EACH_ELEMENT (rule, rules)
        plan->restart_rules.v[plan->restart_rules.n++] = read_restart_rule(p, spec, rule);
    read_job_set_success(p, spec);
}

/* ---- RayJob ---- */

static void keep_at_most(struct mst_planner *p, uint32_t first_set, uint32_t seconds)
{
    for (uint32_t i = first_set; i < p->drafts.n; i++)
        p->drafts.v[i]->set.kept_s = MST_MIN(p->drafts.v[i]->set.kept_s, seconds);
}

static void read_deletion(struct mst_planner *p, const struct mst_value *rule, uint32_t after_s)
{
    const struct mst_str policy =
        mst_plan_choice(p, rule, "policy", "DeleteCluster DeleteWorkers DeleteSelf DeleteNone");
    if (!mst_str_is(policy, "DeleteNone"))
        keep_at_most(p, mst_str_is(policy, "DeleteWorkers") ? 1 : 0, after_s);
}

/* A lost head cannot report the jobStatus FAILED, which onFailure and other rules wait for. */
static void read_ray_cleanup(struct mst_planner *p)
{
    const struct mst_value *strategy = mst_plan_get(p, p->spec, "deletionStrategy", MST_OBJECT);
    const struct mst_value *rules = mst_plan_list(p, strategy, "deletionRules");
    for (uint32_t i = 0; i < p->drafts.n; i++)
        p->drafts.v[i]->set.kept_s = MST_KEPT_FOREVER;
    if (mst_plan_flag(p, p->spec, "shutdownAfterJobFinishes") && !strategy)
        keep_at_most(p, 0, mst_plan_count(p, p->spec, "ttlSecondsAfterFinished", 0));
    MST_EACH_ELEMENT (rule, rules)
        if (mst_str_is(mst_plan_text(p, rule, "condition.jobDeploymentStatus"), "Failed"))
            read_deletion(p, rule, mst_plan_count(p, rule, "condition.ttlSeconds", 0));
}

void mst_plan_ray_job_endings(struct mst_planner *p, struct mst_str mode)
{
    struct mst_plan *plan = p->plan;
    plan->restarts_max = mst_plan_count(p, p->spec, "backoffLimit", 0);
    plan->restarts_used = mst_plan_count(p, plan->source, "status.failed", 0);
    plan->submitted =
        mst_str_is(mst_plan_text(p, plan->source, "status.jobDeploymentStatus"), "Running");
    read_ray_cleanup(p);
    if (mst_str_is(mode, "SidecarMode")) {
        plan->head_loss = MST_HEAD_FAILS_AT_ONCE;
        p->drafts.v[0]->set.kept_s = 0; /* KubeRay does not replace this head. */
    } else if (mst_str_is(mode, "HTTPMode")) {
        plan->head_loss = MST_HEAD_FAILS_ON_RETURN;
    } else if (mst_str_is(mode, "InteractiveMode")) {
        plan->head_loss = MST_HEAD_TIMES_OUT;
    } else {
        plan->head_loss = MST_HEAD_RESUBMITS;
    }
}
