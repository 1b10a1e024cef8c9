/*
 * failure_rules.h - which rule of a Job's podFailurePolicy applies to a failed pod, and which
 * rule of a JobSet's failurePolicy to a failed Job.
 */
#ifndef MST_FAILURE_RULES_H
#define MST_FAILURE_RULES_H

#include "controllers/plan.h"

struct mst_pod_exit {
    struct mst_str container; /* absent: all of the pod's containers */
    int64_t code;             /* 0 matches no rule */
    bool disrupted;           /* The pod has the condition DisruptionTarget. */
};

/* Returns whether the rule is one for pods with DisruptionTarget. */
bool mst_rule_matches_disruption(const struct mst_value *rule);
/* Returns the action of the first rule that matches. `rules` is an array, or NULL. */
mst_failure_action mst_failure_action_for(const struct mst_value *rules, struct mst_pod_exit end);

/* The reason and message of a Job's condition Failed. */
struct mst_job_end {
    const char *reason, *message;
};
extern const struct mst_job_end mst_end_backoff_limit, mst_end_failed_indexes,
    mst_end_max_failed_indexes;
/* Returns the end of a Job whose `rules` give MST_FAILURE_FATAL for the pod "NAMESPACE/NAME". */
struct mst_job_end mst_end_by_policy(const struct mst_value *rules, struct mst_pod_exit end,
                                     struct mst_str pod, struct mst_arena *arena);

/* Returns whether an array of strings is empty or has the word. */
bool mst_rule_list_matches(const struct mst_value *list, struct mst_str word);
/* Returns the index of the first restart rule that matches, or the number of rules. */
uint32_t mst_restart_rule_find(const struct mst_plan *plan, const struct mst_pod_set *set,
                               struct mst_job_end end);
/* Returns that rule. Past the last one, the default is a counted restart of all Jobs. */
struct mst_restart_rule mst_restart_rule_at(const struct mst_plan *plan, uint32_t index);

#endif
