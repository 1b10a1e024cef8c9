/*
 * evict_last.c - the last victim's turn has come: is its going still needed?
 *
 * Invariants: a unit goes whole; in profile upstream nobody is spared.
 */
#include "cluster/eligible.h"
#include "cluster/tree.h"
#include "cluster/victims.h"
#include "effects/evict_internal.h"

bool mst_eviction_same_pod(const struct mst_engine *engine, const struct mst_eviction_victim *v)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[v->pod];
    return p->live && mst_str_eq(p->uid, v->uid);
}

bool mst_eviction_preemptor_lives(const struct mst_engine *engine, const struct mst_eviction *e)
{
    return mst_ref_exists(&engine->cluster, e->entity, e->uid);
}

static void promise(const struct mst_cluster *c, struct mst_eviction *e, uint32_t pod,
                    uint32_t node)
{
    e->promises[e->promise_count++] =
        (struct mst_eviction_promise){ pod, c->nodes.name[node],
                                       .withdrawn = mst_node_is_withdrawn(&c->nodes, node) };
}

void mst_eviction_promises(const struct mst_engine *engine, struct mst_eviction *e,
                           const struct mst_preemption *preemption)
{
    const struct mst_cluster *c = &engine->cluster;
    uint32_t n = mst_ref_is_group(e->entity) ? preemption->nomination_count : 1;
    e->promises = MST_NEW_N(&e->arena, struct mst_eviction_promise, n);
    if (!mst_ref_is_group(e->entity)) {
        promise(c, e, e->entity.row, preemption->victims.node);
        return;
    }
    for (uint32_t i = 0; i < n; i++) {
        const struct mst_nomination *seat = &preemption->nominations[i];
        if (seat->node != MST_ROW_NONE)
            promise(c, e, seat->pod, seat->node);
    }
}

/* False: nothing can be said; a pod has gone or has found a place, or is promised another one. */
static bool read_promises(const struct mst_engine *engine, const struct mst_eviction *e,
                          struct mst_assignment *out)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t i = 0; i < e->promise_count; i++) {
        const struct mst_eviction_promise *p = &e->promises[i];
        const struct mst_pod_row *row = &c->pods.v[p->pod];
        if (!row->live || row->node != MST_ROW_NONE || row->status_nominated != p->node ||
            mst_nodes_row(&c->nodes, p->node) == MST_ROW_NONE || row->extenders)
            return false; /* nobody but an extender knows what it takes room for */
        out[i] =
            (struct mst_assignment){ .pod = p->pod, .node = mst_nodes_row(&c->nodes, p->node) };
    }
    return true;
}

/* The victims whose eviction is sent make room enough, as the cluster is now. */
static bool fits_already(struct mst_engine *engine, const struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    struct mst_assignment *seats =
        MST_NEW_N(&engine->arena, struct mst_assignment, e->promise_count);
    uint32_t *gone = MST_NEW_N(&engine->arena, uint32_t, e->sent), n = 0;
    if (!read_promises(engine, e, seats))
        return false;
    for (uint32_t i = 0; i < e->sent; i++)
        if (mst_eviction_same_pod(engine, &e->victims[i]) &&
            c->pods.v[e->victims[i].pod].node != MST_ROW_NONE)
            gone[n++] = e->victims[i].pod;
    const struct mst_framework *fw = &engine->frameworks[e->profile];
    struct mst_preempt x = mst_engine_preempt(engine, fw);
    const struct mst_placer placer = mst_engine_placer(engine, fw);
    return mst_preempt_fits(&x, &placer, seats, e->promise_count, gone, n);
}

/* Others of its unit are on their way out, or gone: a unit goes whole. */
static bool is_in_broken_unit(const struct mst_engine *engine, const struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_eviction_victim *last = &e->victims[e->n - 1];
    for (uint32_t i = 0; i < e->sent; i++)
        if (last->unit != MST_ROW_NONE && e->victims[i].unit == last->unit)
            return true;
    if (last->unit == MST_ROW_NONE || !mst_eviction_same_pod(engine, last))
        return false;
    /* The row in `last` may be free by now: a foreign gang's rows change with its layout. */
    const uint32_t unit = mst_pod_victim_unit(c, last->pod);
    if (unit == MST_ROW_NONE)
        return false;
    for (uint32_t pod = mst_tree_first_pod(c, unit); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, unit, pod))
        if (c->pods.v[pod].deleting)
            return true;
    return false;
}

/* Returns the group of a victim that was chosen as a spare member and is still there. */
static uint32_t group_of_spare(const struct mst_engine *engine, const struct mst_eviction_victim *v)
{
    if (v->gone || v->unit != MST_ROW_NONE || !mst_eviction_same_pod(engine, v))
        return MST_ROW_NONE;
    return engine->cluster.pods.v[v->pod].group;
}

/* `spared` maps a group to its number of such victims. Successes have lowered `min_count`. */
static uint32_t count_with_spared(const struct mst_cluster *c, uint32_t leaf, const void *spared)
{
    const struct mst_group_row *g = &c->groups.v[leaf];
    uint64_t count = 0;
    (void)mst_map_get(spared, MST_KEY(leaf), &count);
    return g->scheduled_count + (int64_t)count >= g->min_count ? (uint32_t)g->declared_min_count
                                                               : 0;
}

const bool *mst_eviction_orphans(const struct mst_engine *engine, struct mst_eviction *e)
{
    const struct mst_cluster *c = &engine->cluster;
    bool *orphans = MST_NEW_N(&e->arena, bool, e->n);
    MST_AUTO(mst_map) spared = { 0 };
    for (uint32_t i = 0; i < e->n; i++) {
        const uint32_t group = group_of_spare(engine, &e->victims[i]);
        uint64_t count = 0;
        if (group == MST_ROW_NONE)
            continue;
        (void)mst_map_get(&spared, MST_KEY(group), &count);
        mst_map_set(&spared, MST_KEY(group), count + 1);
    }
    for (uint32_t i = 0; i < e->n; i++) {
        const uint32_t group = group_of_spare(engine, &e->victims[i]);
        if (group == MST_ROW_NONE || e->move)
            continue;
        if (e->for_team || mst_whole_below_min(c, group))
            orphans[i] = !mst_tree_satisfied(c, group, count_with_spared, &spared);
        if (mst_whole_below_min(c, group))
            orphans[i] |=
                !mst_tree_satisfied(c, mst_group_root(c, group), count_with_spared, &spared);
    }
    return orphans;
}

bool mst_eviction_spares_last(struct mst_engine *engine, struct mst_eviction *e)
{
    if (!engine->config->behaviour.spare_last_victim || is_in_broken_unit(engine, e) ||
        mst_eviction_orphans(engine, e)[e->n - 1])
        return false;
    return !mst_eviction_preemptor_lives(engine, e) ||
           (e->n > 1 && !e->limited && fits_already(engine, e));
}
