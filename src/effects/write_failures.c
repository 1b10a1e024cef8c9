/*
 * write_failures.c - see write_failures.h.
 */
#include "effects/write_failures.h"

#include "cluster/tree.h"
#include "effects/effects.h"

/* The cause may be repaired without an event, so a suspension ends; each lasts twice as long. */
enum { FAILURES_MAX = 2, SUSPENSION_MIN_S = 300, DOUBLINGS_MAX = 8 };

void mst_write_failures_preempts(struct mst_engine *engine, struct mst_ref entity)
{
    struct mst_cluster *c = &engine->cluster;
    if (!mst_ref_is_group(entity)) {
        c->pods.v[entity.row].write_failures.preempted = true;
        return;
    }
    for (uint32_t pod = mst_tree_first_pod(c, entity.row); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, entity.row, pod))
        c->pods.v[pod].write_failures.preempted = true;
}

void mst_write_failures_add(struct mst_engine *engine, uint32_t pod, struct mst_str reason)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    struct mst_write_failures *f = &p->write_failures;
    /* A binding to a deleted node is withdrawn, and one of a bound pod is merely late. */
    if (!engine->config->behaviour.suspend_failing_preemptors || p->node == MST_ROW_NONE ||
        p->assigned)
        return;
    f->count += f->count < FAILURES_MAX;
    if (f->count < FAILURES_MAX || !f->preempted)
        return;
    const int64_t duration_s = (int64_t)SUSPENSION_MIN_S << f->suspensions;
    f->suspensions += f->suspensions < DOUBLINGS_MAX;
    f->preempted = false;
    f->resume_ns = engine->now_ns + duration_s * MST_NS_PER_S;
    mst_effect_event(engine, pod, true, MST_REASON_PREEMPTION_SUSPENDED, "Preempting",
                     mst_arena_printf(&engine->arena,
                                      "nothing more is evicted for this pod for %lld minutes, "
                                      "because its binding keeps failing: %.*s",
                                      (long long)(duration_s / 60), MST_ARG(reason)));
}
