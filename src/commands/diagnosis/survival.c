/*
 * survival.c - see survival.h.
 */
#include "diagnosis/survival.h"

enum { BASE_RETRIES = 6 };

uint32_t mst_survival_retries(const struct mst_plan *plan)
{
    uint32_t retries = BASE_RETRIES;
    MST_EACH_ITEM (set, plan->sets)
        retries += MST_MIN(set->parallelism, set->total);
    return retries;
}

/* Retries per index also keep the back-off short, which otherwise doubles with each evicted pod. */
struct mst_str mst_survival_job_advice(uint32_t retries, struct mst_arena *arena)
{
    return mst_arena_printf(
        arena,
        "to return within seconds of an eviction, a Job needs completionMode: Indexed with "
        "backoffLimitPerIndex: %u (six, plus one for each pod) and maxFailedIndexes: 0 instead of "
        "a backoffLimit, and a podFailurePolicy whose first rule ignores DisruptionTarget "
        "(docs/guide/run-a-job.md)",
        retries);
}

struct mst_str mst_survival_job_set_advice(uint32_t retries, struct mst_arena *arena)
{
    return mst_arena_printf(arena,
                            "a JobSet, or the runtime of a TrainJob, needs a failurePolicy with "
                            "maxRestarts: %u (six, plus one for each pod) and rules that restart "
                            "it after an eviction (examples/pytorch/jobset.yaml)",
                            retries);
}
