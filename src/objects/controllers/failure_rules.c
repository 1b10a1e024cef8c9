/*
 * failure_rules.c - see failure_rules.h.
 *
 * Source: kubernetes v1.37 pkg/controller/job.
 */
#include "controllers/failure_rules.h"

#include "api/unmodelled.h"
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

static bool matches_disruption(const struct mst_value *rule)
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

mst_failure_action mst_failure_action_for(const struct mst_value *rules, struct mst_pod_exit end)
{
    if (!rules)
        return MST_FAILURE_COUNT;
    MST_EACH_ELEMENT (rule, rules)
        if (matches_code(rule, end) || (end.disrupted && matches_disruption(rule)))
            return action_named(mst_value_text(rule, "action"));
    return MST_FAILURE_COUNT;
}
