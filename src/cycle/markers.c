/*
 * markers.c - see markers.h.
 */
#include "cycle/markers.h"

#include "cluster/tree.h"
#include "cycle/engine_internal.h"
#include "cycle/reservation.h"

static void check_priority(struct mst_engine *engine, uint32_t pod)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (!p->assigned || p->group == MST_ROW_NONE || !c->groups.v[p->group].known ||
        c->groups.v[p->group].adapted)
        return;
    const uint32_t top = c->groups.v[p->group].tree.top;
    struct mst_group_row *g = &c->groups.v[top];
    if (g->priority_reported || mst_group_lends_priority(c, g) || p->priority >= g->priority)
        return;
    g->priority_reported = true;
    mst_effect_group_event(
        engine, top, true, "GroupPriorityIgnored", "Scheduling",
        mst_arena_printf(&engine->arena,
                         "priority %d does not protect pod %.*s, whose own priority is %d: give "
                         "the pods the group's priorityClassName",
                         g->priority, MST_ARG(p->name), p->priority));
}

void mst_markers_check_pod(struct mst_engine *engine, uint32_t pod)
{
    if (engine->begun)
        check_priority(engine, pod);
}

void mst_markers_check_group(struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, group, pod))
        mst_markers_check_pod(engine, pod);
}

void mst_markers_take_over(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t group = 0; group < c->groups.n; group++) {
        if (!c->groups.v[group].known)
            continue;
        mst_reservation_check_runtime(engine, mst_group_ref(c, group), 0);
        mst_health_report_annotation(engine, group);
    }
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        if (!c->pods.v[pod].live)
            continue;
        if (!c->pods.v[pod].assigned)
            mst_reservation_check_runtime(engine, mst_pod_ref(pod), 0);
        check_priority(engine, pod);
    }
}
