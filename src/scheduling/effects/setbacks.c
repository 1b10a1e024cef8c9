/*
 * setbacks.c - see setbacks.h.
 */
#include "effects/setbacks.h"

#include "cluster/tree.h"
#include "effects/effects.h"

/* The cause may be repaired without an event, so a suspension ends; each lasts twice as long. */
enum { FAILURES_MAX = 2, PREEMPTIONS_MAX = 3, SUSPENSION_MIN_S = 300, DOUBLINGS_MAX = 8 };

static void suspend(struct mst_engine *engine, uint32_t pod, mst_setback setback,
                    struct mst_str cause)
{
    struct mst_setbacks *s = &engine->cluster.pods.v[pod].setbacks;
    const int64_t duration_s = (int64_t)SUSPENSION_MIN_S << s->suspensions;
    s->suspensions += s->suspensions < DOUBLINGS_MAX;
    s->preempted = false;
    s->cause = setback;
    s->resume_ns = engine->now_ns + duration_s * MST_NS_PER_S;
    mst_effect_event(engine, pod, true, MST_REASON_PREEMPTION_SUSPENDED, "Preempting",
                     mst_arena_printf(&engine->arena,
                                      "nothing more is evicted for this pod for %lld minutes, "
                                      "because %.*s",
                                      (long long)(duration_s / 60), MST_ARG(cause)));
}

void mst_setbacks_suspend(struct mst_engine *engine, uint32_t pod, struct mst_str cause)
{
    suspend(engine, pod, MST_SETBACK_EVICTIONS, cause);
}

void mst_setbacks_preempts(struct mst_engine *engine, struct mst_ref entity)
{
    struct mst_cluster *c = &engine->cluster;
    if (!mst_ref_is_group(entity)) {
        c->pods.v[entity.row].setbacks.preempted = true;
        return;
    }
    for (uint32_t pod = mst_tree_first_pod(c, entity.row); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, entity.row, pod))
        c->pods.v[pod].setbacks.preempted = true;
}

void mst_setbacks_evicted(struct mst_engine *engine, const uint32_t *pods, uint32_t n)
{
    uint32_t first = MST_ROW_NONE; /* one member suspends its group */
    if (!engine->config->behaviour.suspend_failing_preemptors)
        return;
    for (uint32_t i = 0; i < n; i++) {
        struct mst_pod_row *p = &engine->cluster.pods.v[pods[i]];
        struct mst_setbacks *s = &p->setbacks;
        if (p->assigned || p->assumed)
            continue;
        s->preemptions += s->preemptions < PREEMPTIONS_MAX;
        if (s->preemptions == PREEMPTIONS_MAX && first == MST_ROW_NONE)
            first = pods[i];
    }
    if (first != MST_ROW_NONE)
        suspend(engine, first, MST_SETBACK_EVICTIONS,
                MST_STR("victims were evicted for it repeatedly and it has not started yet"));
}

void mst_setbacks_write_failed(struct mst_engine *engine, uint32_t pod, struct mst_str reason)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    struct mst_setbacks *s = &p->setbacks;
    /* A binding to a deleted node is withdrawn, and one of a bound pod is merely late. */
    if (!engine->config->behaviour.suspend_failing_preemptors || p->node == MST_ROW_NONE ||
        p->assigned)
        return;
    s->preemptions = 0; /* it got its node; from here on the failures are counted */
    s->write_failures += s->write_failures < FAILURES_MAX;
    if (s->write_failures == FAILURES_MAX && s->preempted)
        suspend(engine, pod, MST_SETBACK_WRITES,
                mst_arena_printf(&engine->arena, "its binding keeps failing: %.*s",
                                 MST_ARG(reason)));
}
