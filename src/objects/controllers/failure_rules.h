/*
 * failure_rules.h - which rule of a Job's podFailurePolicy applies to a failed pod.
 */
#ifndef MST_FAILURE_RULES_H
#define MST_FAILURE_RULES_H

#include "controllers/plan.h"

/* Retries per index also keep the back-off short, which otherwise doubles with each evicted pod. */
#define MST_ADVICE_SURVIVE                                                                         \
    "to return within seconds of an eviction, a Job needs completionMode: Indexed with "           \
    "backoffLimitPerIndex: 6 and maxFailedIndexes: 0 instead of a backoffLimit, and a "            \
    "podFailurePolicy whose first rule ignores DisruptionTarget (docs/guide/run-a-job.md)"

struct mst_pod_exit {
    struct mst_str container; /* absent: all of the pod's containers */
    int64_t code;             /* 0 matches no rule */
    bool disrupted;           /* The pod has the condition DisruptionTarget. */
};

/* Returns the action of the first rule that matches. `rules` is an array, or NULL. */
mst_failure_action mst_failure_action_for(const struct mst_value *rules, struct mst_pod_exit end);

#endif
