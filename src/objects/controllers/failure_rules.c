/*
 * failure_rules.c - see failure_rules.h.
 *
 * Source: kubernetes v1.37 pkg/controller/job; JobSet v0.13.0.
 */
#include "controllers/failure_rules.h"

#include "api/unmodelled.h"
#include "cel/cel.h"
#include "codec/doc.h"

static mst_failure_action action_named(struct mst_str action)
{
    if (mst_str_is(action, "Ignore"))
        return MST_FAILURE_IGNORE;
    if (mst_str_is(action, "FailIndex"))
        return MST_FAILURE_INDEX;
    return mst_str_is(action, "FailJob") ? MST_FAILURE_FATAL : MST_FAILURE_COUNT;
}

static bool matches_code(const struct mst_value *rule, struct mst_pod_exit end)
{
    const struct mst_value *codes = mst_value_at(rule, "onExitCodes.values");
    const struct mst_str only = mst_value_text(rule, "onExitCodes.containerName");
    if (!end.code || !codes || codes->type != MST_ARRAY)
        return false;
    if (only.n && end.container.n && !mst_str_eq(only, end.container))
        return false;
    bool listed = false;
    int64_t n;
    MST_EACH_ELEMENT (value, codes)
        listed |= mst_value_int(value, &n) && n == end.code;
    return listed != mst_str_is(mst_value_text(rule, "onExitCodes.operator"), "NotIn");
}

bool mst_rule_matches_disruption(const struct mst_value *rule)
{
    const struct mst_value *patterns = mst_value_at(rule, "onPodConditions");
    if (!patterns || patterns->type != MST_ARRAY)
        return false;
    MST_EACH_ELEMENT (pattern, patterns)
        if (mst_str_is(mst_value_text(pattern, "type"), "DisruptionTarget") &&
            !mst_word_in(mst_value_text(pattern, "status"), "False Unknown"))
            return true;
    return false;
}

static bool matches(const struct mst_value *rule, struct mst_pod_exit end)
{
    return matches_code(rule, end) || (end.disrupted && mst_rule_matches_disruption(rule));
}

mst_failure_action mst_failure_action_for(const struct mst_value *rules, struct mst_pod_exit end)
{
    if (!rules)
        return MST_FAILURE_COUNT;
    MST_EACH_ELEMENT (rule, rules)
        if (matches(rule, end))
            return action_named(mst_value_text(rule, "action"));
    return MST_FAILURE_COUNT;
}

/* ---- failed Jobs ---- */

/* The patterns of a JobSet's rules are written for these messages of Kubernetes. */
const struct mst_job_end mst_end_backoff_limit = { "BackoffLimitExceeded",
                                                   "Job has reached the specified backoff limit" };
const struct mst_job_end mst_end_failed_indexes = { "FailedIndexes", "Job has failed indexes" };
const struct mst_job_end mst_end_max_failed_indexes = {
    "MaxFailedIndexesExceeded", "Job has exceeded the specified maximal number of failed indexes"
};

struct mst_job_end mst_end_by_policy(const struct mst_value *rules, struct mst_pod_exit end,
                                     struct mst_str pod, struct mst_arena *arena)
{
    mst_assert(mst_failure_action_for(rules, end) == MST_FAILURE_FATAL);
    const struct mst_value *rule = mst_value_first(rules);
    uint32_t index = 0;
    for (; !matches(rule, end); rule = mst_value_next(rule))
        index++;
    const struct mst_str cause =
        matches_code(rule, end)
            ? mst_arena_printf(arena, "Container %.*s for pod %.*s failed with exit code %lld",
                               MST_ARG(end.container), MST_ARG(pod), (long long)end.code)
            : mst_arena_printf(arena, "Pod %.*s has condition DisruptionTarget", MST_ARG(pod));
    const struct mst_str message =
        mst_arena_printf(arena, "%s matching FailJob rule at index %u", cause.p, index);
    return (struct mst_job_end){ "PodFailurePolicy", message.p };
}

bool mst_rule_list_matches(const struct mst_value *list, struct mst_str word)
{
    MST_EACH_ELEMENT (item, list)
        if (mst_str_eq(mst_value_text(item, ""), word))
            return true;
    return !list->n;
}

static bool matches_message(const struct mst_restart_rule *rule, const char *message)
{
    for (uint32_t i = 0; i < rule->patterns.n; i++)
        if (rule->patterns.v[i] && mst_cel_regex_matches(rule->patterns.v[i], mst_str_of(message)))
            return true;
    return !rule->patterns.n;
}

uint32_t mst_restart_rule_find(const struct mst_plan *plan, const struct mst_pod_set *set,
                               struct mst_job_end end)
{
    for (uint32_t i = 0; i < plan->restart_rules.n; i++) {
        const struct mst_restart_rule *rule = &plan->restart_rules.v[i];
        if (mst_rule_list_matches(rule->reasons, mst_str_of(end.reason)) &&
            mst_rule_list_matches(rule->targets, set->replicated_job) &&
            matches_message(rule, end.message))
            return i;
    }
    return plan->restart_rules.n;
}

struct mst_restart_rule mst_restart_rule_at(const struct mst_plan *plan, uint32_t index)
{
    return index < plan->restart_rules.n ? plan->restart_rules.v[index]
                                         : (struct mst_restart_rule){ 0 };
}
