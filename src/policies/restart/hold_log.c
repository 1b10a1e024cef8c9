/*
 * hold_log.c - the lines "Hold began" and "Hold ended" of the log of decisions.
 */
#include <stdio.h>

#include "effects/job_log.h"
#include "restart/restart.h"

/* Returns NULL with the log off. The pod of a restored hold is made up, and names no job. */
static struct mst_logged_job *names_for_log(struct mst_engine *engine,
                                            const struct mst_restart_gang *gang, uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const bool restored = mst_str_has_prefix(c->pods.v[pod].name, ":");
    const uint32_t root = restored ? mst_adapted_root_row(c, gang->ns, gang->name) : MST_ROW_NONE;
    const uint32_t member = root == MST_ROW_NONE ? MST_ROW_NONE : mst_tree_first_pod(c, root);
    struct mst_logged_job *job = mst_logged_job_new(engine, member == MST_ROW_NONE ? pod : member);
    if (job && restored && member == MST_ROW_NONE)
        snprintf(job->job, sizeof(job->job), "podgroup/%.*s", MST_ARG(gang->name));
    if (job && (restored || gang->service)) { /* A service's gang may have holds of its own. */
        job->grouped = true;
        snprintf(job->part, sizeof(job->part), "%.*s", MST_ARG(gang->name));
    }
    return job;
}

void mst_hold_log_begin(struct mst_engine *engine, struct mst_restart_gang *gang, uint32_t pod)
{
    if (gang->log != MST_HOLD_LOG_NONE)
        return;
    gang->logged = names_for_log(engine, gang, pod);
    gang->logged_ns = engine->now_ns;
    gang->log = MST_HOLD_LOG_PENDING;
}

/* The first line waits for the cause, since a member that has succeeded has a hold until then. */
void mst_hold_log_update(struct mst_engine *engine, struct mst_restart_gang *gang)
{
    static const char *const reasons[MST_HOLD_ENDS] = {
        [MST_HOLD_WHOLE] = "Whole",
        [MST_HOLD_EVICTED] = "Evicted",
        [MST_HOLD_NOT_REPLACED] = "NotReplaced",
        [MST_HOLD_CREDIT_SPENT] = "HeldTooLong",
        [MST_HOLD_WORKLOAD_ENDED] = "WorkloadEnded",
        [MST_HOLD_VANISHED] = "Vanished",
        [MST_HOLD_OUTRANKED] = "Outranked",
        [MST_HOLD_OVER_LIMIT] = "QueueLimit",
        [MST_HOLD_OVER_QUOTA] = "ResourceQuota",
        [MST_HOLD_OUT_OF_TIME] = "DeadlinePassed",
        [MST_HOLD_STRANGERS] = "OtherPods",
        [MST_HOLD_SET_ASIDE] = "SetAside",
    };
    struct mst_logged_job *job = gang->logged;
    if (job && gang->holds.n > job->sum.pods) {
        job->sum = (struct mst_job_sum){ 0 };
        MST_EACH_RESTART_HOLD (h, gang)
            mst_job_sum_add(engine, &job->sum, h->stand_in.row);
    }
    if (gang->holds.n && gang->log == MST_HOLD_LOG_PENDING &&
        engine->now_ns >= gang->logged_ns + MST_RESTART_CAUSE_NS) {
        gang->log = MST_HOLD_LOG_BEGUN;
        if (job)
            mst_job_line(engine, "Hold began", job, MST_STR("PodsLost"), NULL, 0);
    }
    if (gang->holds.n)
        return;
    if (job && gang->log == MST_HOLD_LOG_BEGUN)
        MST_JOB_LINE(engine, "Hold ended", job, mst_str_of(reasons[gang->end]),
                     MST_KINT("heldSeconds", (engine->now_ns - gang->logged_ns) / MST_NS_PER_S));
    mst_free(job);
    gang->logged = NULL;
    gang->log = MST_HOLD_LOG_NONE;
}
