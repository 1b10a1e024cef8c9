/*
 * setbacks.c - see setbacks.h.
 */
#include "effects/setbacks.h"

#include "cluster/tree.h"
#include "effects/effects.h"

static void report(struct mst_engine *engine, uint32_t pod, struct mst_setback_report what)
{
    engine->cluster.pods.v[pod].setbacks.failed_ns = engine->now_ns;
    MST_CALL_HOOKS(setback, engine, pod, &what);
}

void mst_setbacks_suspend(struct mst_engine *engine, uint32_t pod, struct mst_str cause)
{
    report(engine, pod,
           (struct mst_setback_report){ MST_SETBACK_EVICTIONS, .decisive = true, .why = cause });
}

void mst_setbacks_cannot_run(struct mst_engine *engine, uint32_t pod)
{
    report(engine, pod, (struct mst_setback_report){ MST_SETBACK_FALSE_STARTS, .decisive = true });
}

void mst_setbacks_preempts(struct mst_engine *engine, struct mst_ref entity)
{
    struct mst_cluster *c = &engine->cluster;
    if (!mst_ref_is_group(entity)) {
        c->pods.v[entity.row].setbacks.preempted = true;
        return;
    }
    MST_EACH_TREE_POD (pod, c, entity.row)
        c->pods.v[pod].setbacks.preempted = true;
}

static void report_unused_room(struct mst_engine *engine, uint32_t pod, mst_setback cause)
{
    const int64_t cleared_ns = engine->cluster.pods.v[pod].setbacks.cleared_ns;
    if (cleared_ns)
        report(engine, pod, (struct mst_setback_report){ cause, .began_ns = cleared_ns });
}

void mst_setbacks_evicted(struct mst_engine *engine, const uint32_t *pods, uint32_t n)
{
    bool reported = false; /* A group has one setback, whatever its size. */
    if (!engine->config->behaviour.suspend_failing_preemptors)
        return;
    for (uint32_t i = 0; i < n; i++) {
        struct mst_pod_row *p = &engine->cluster.pods.v[pods[i]];
        if (p->assigned || p->assumed)
            continue;
        if (!reported)
            report_unused_room(engine, pods[i], MST_SETBACK_EVICTIONS);
        reported |= p->setbacks.cleared_ns != 0;
        p->setbacks.cleared_ns = engine->now_ns;
    }
}

void mst_setbacks_pod_removed(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (!p->assigned && !p->assumed && !p->placeholder)
        report_unused_room(engine, pod, MST_SETBACK_GAVE_UP);
}

void mst_setbacks_write_failed(struct mst_engine *engine, uint32_t pod, struct mst_str reason)
{
    struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    /* A binding to a deleted node is withdrawn, and one of a bound pod is merely late. */
    if (p->node == MST_ROW_NONE || p->assigned || !p->setbacks.preempted)
        return;
    const struct mst_str why =
        mst_arena_printf(&engine->arena, "its binding keeps failing: %.*s", MST_ARG(reason));
    report(engine, pod,
           (struct mst_setback_report){
               MST_SETBACK_WRITES, .why = why,
               .began_ns = MST_MAX(p->setbacks.cleared_ns, p->setbacks.failed_ns) });
    p->setbacks.cleared_ns = 0; /* The pod has had its room. */
}
