/*
 * failure.c - see failure.h.
 */
#include "effects/failure.h"

#include "cluster/tree.h"
#include "context/counts.h"
#include "effects/effects.h"
#include "effects/evict.h"

bool mst_engine_skip_deleting(struct mst_engine *engine, uint32_t pod)
{
    /* A victim is pending if its binding failed after it was chosen. */
    if (!engine->cluster.pods.v[pod].deleting && !engine->cluster.pods.v[pod].evictions)
        return false;
    struct mst_str key = mst_engine_pod_key(engine, &engine->arena, pod);
    mst_effect_event(engine, pod, true, "FailedScheduling", "Scheduling",
                     mst_arena_printf(&engine->arena, "skip schedule deleting pod: %.*s",
                                      MST_ARG(key)));
    mst_queue_pod_scheduled(engine->queue, pod);
    return true;
}

uint64_t mst_wording_of(struct mst_str text)
{
    uint64_t sum = 0;
    for (size_t begin = 0, end; begin < text.n; begin = end + 1) {
        for (end = begin; end < text.n && !strchr(" ,.:;(", text.p[end]);)
            end++;
        if (end > begin && (text.p[begin] < '0' || text.p[begin] > '9'))
            sum += mst_hash(text.p + begin, end - begin);
    }
    return sum;
}

/* Each start in a sweep fails all its waiting members again, which is no news to them. */
static bool renew_member_event(struct mst_engine *engine, uint32_t pod, struct mst_str note)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    const uint64_t wording = mst_wording_of(note);
    if (wording == p->failure_event.wording && engine->now_ns < p->failure_event.due_ns)
        return false;
    p->failure_event.wording = wording;
    p->failure_event.due_ns = engine->now_ns + MST_EVENT_RENEWAL_NS;
    return true;
}

void mst_engine_fail_pod(struct mst_engine *engine, uint32_t pod, bool member,
                         const struct mst_failure *failure)
{
    bool gated;
    const bool late = mst_queue_store_of(engine->queue, pod, &gated) == MST_STORE_NONE;
    mst_count_failed(engine, pod, failure->error, late);
    if (member)
        mst_queue_member_failed(engine->queue, pod, failure->slots, 0, engine->now_ns);
    else
        mst_queue_pod_failed(engine->queue, pod, failure->slots, 0, engine->now_ns);
    if (failure->nominated == MST_NNN_CLEAR)
        mst_cluster_nominate(&engine->cluster, pod, MST_SYM_NONE);
    else if (failure->nominated == MST_NNN_SET)
        mst_cluster_nominate(&engine->cluster, pod, failure->node);
    if (mst_str_is(failure->message, MST_DEFERRED_TEXT))
        return;
    struct mst_pod_report report = { .note = failure->message,
                                     .message = failure->message,
                                     .reason =
                                         failure->error ? "SchedulerError" : "Unschedulable" };
    MST_CALL_HOOKS(pod_failing, engine, pod, failure, &report);
    mst_eviction_report_refusal(engine, pod, failure, &report);
    if (!report.silent && member && !failure->error && engine->config->behaviour.report_causes_once)
        report.silent = !renew_member_event(engine, pod, report.note);
    if (!report.silent)
        mst_effect_event(engine, pod, true, "FailedScheduling", "Scheduling", report.note);
    if (report.reason)
        mst_effect_pod_status(engine, pod, report.reason, report.message, failure->nominated,
                              failure->node);
}

void mst_engine_refuse_group(struct mst_engine *engine, uint32_t group, struct mst_str message)
{
    const bool composite = engine->cluster.groups.v[group].composite;
    mst_effect_group_status(engine, group, false,
                            composite ? "CompositePodGroupError" : "PodGroupError", message);
}

void mst_tree_refuse_groups(struct mst_engine *engine, uint32_t root, struct mst_str message)
{
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(&engine->cluster, root, at))
        mst_engine_refuse_group(engine, at, message);
}

void mst_tree_fail_groups(struct mst_engine *engine, uint32_t root, const char *reason,
                          struct mst_str message)
{
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(&engine->cluster, root, at))
        mst_effect_group_status(engine, at, false, reason, message);
}
