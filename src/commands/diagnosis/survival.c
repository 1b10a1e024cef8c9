/*
 * survival.c - see survival.h.
 */
#include "diagnosis/survival.h"

#include "api/unmodelled.h"
#include "codec/doc.h"
#include "controllers/job_prerequisites.h"
#include "diagnosis/fragility.h"

enum { BASE_RETRIES = 6 };

uint32_t mst_survival_retries(const struct mst_plan *plan)
{
    uint32_t retries = BASE_RETRIES;
    if (!plan->sets.n) /* A TrainJob that has ended is not expanded. */
        retries += (uint16_t)mst_value_int_at(plan->source, "spec.trainer.numNodes", 1);
    MST_EACH_ITEM (set, plan->sets)
        retries += MST_MIN(set->parallelism, set->total);
    return retries;
}

/* Retries per index also keep the back-off short, which otherwise doubles with each lost pod. */
struct mst_str mst_survival_job_advice(uint32_t retries, struct mst_arena *arena)
{
    return mst_arena_printf(
        arena,
        "to outlast a drain or a time limit, a Job needs completionMode: Indexed with "
        "backoffLimitPerIndex: %u (six, plus one for each pod) and maxFailedIndexes: 0 instead of "
        "a backoffLimit, and a podFailurePolicy whose first rule ignores DisruptionTarget "
        "(docs/run-a-job.md#recover-from-a-lost-pod)",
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

struct mst_str mst_survival_advice(const struct mst_plan *plan, struct mst_arena *arena)
{
    const struct mst_str kind = mst_workload_title(plan->kind);
    const struct mst_owner *owner = mst_controlling_owner(&plan->head.meta);
    if (mst_plan_is_job_set(plan) || plan->kind->has_runtime ||
        (owner && mst_str_is(owner->kind, "JobSet")))
        return mst_survival_job_set_advice(mst_survival_retries(plan), arena);
    if (mst_word_in(kind, "PyTorchJob TFJob JAXJob XGBoostJob PaddleJob"))
        return MST_STR("its operator replaces an evicted pod only with restartPolicy: OnFailure or "
                       "ExitCode");
    if (mst_str_is(kind, "RayJob"))
        return MST_STR("with a spec.backoffLimit, a RayJob starts again after losing its head");
    if (mst_str_is(kind, "SparkApplication"))
        return MST_STR("with restartPolicy.type: OnFailure and onFailureRetries, it starts again "
                       "after losing its driver");
    if (!mst_str_is(kind, "Job"))
        return MST_STR_NONE;
    if (plan->sets.n == 1 && plan->sets.v->work_queue &&
        mst_value_int_at(plan->source, "status.succeeded", 0) > 0)
        return MST_STR(MST_ADVICE_COMPLETIONS);
    if (plan->sets.n == 1 && plan->sets.v->total == 1 && !plan->sets.v->backoff_limit)
        return MST_STR(MST_ADVICE_ONE_POD);
    struct mst_job_prerequisites missing = { 0 };
    mst_job_prerequisites_add(&missing, plan);
    return mst_arena_printf(arena, "%s%s",
                            mst_survival_job_advice(mst_survival_retries(plan), arena).p,
                            mst_job_prerequisites_text(missing, arena).p);
}
