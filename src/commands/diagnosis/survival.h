/*
 * survival.h - the advice that lets a Job or a JobSet survive the evictions that it counts.
 */
#ifndef MST_DIAGNOSIS_SURVIVAL_H
#define MST_DIAGNOSIS_SURVIVAL_H

#include "controllers/plan.h"

#define MST_ADVICE_ONE_POD                                                                         \
    "if a Job of one pod may run twice, give it a backoffLimit above 0; if a launcher has made "   \
    "it, turn on that launcher's retries instead"

/* doctor's name for a Job that Kubernetes has completed without some of its pods */
#define MST_CHECK_CUT_SHORT "cut-short-job"
#define MST_ADVICE_COMPLETIONS                                                                     \
    "when you next create the Job, set its completions to its parallelism"

/* Returns the retries to recommend. An upgrade drains each pod's node, which fails its peers. */
uint32_t mst_survival_retries(const struct mst_plan *plan);
struct mst_str mst_survival_job_advice(uint32_t retries, struct mst_arena *arena);
struct mst_str mst_survival_job_set_advice(uint32_t retries, struct mst_arena *arena);
/* Returns the advice for a workload that an eviction has ended, or an absent span. */
struct mst_str mst_survival_advice(const struct mst_plan *plan, struct mst_arena *arena);

#endif
