/*
 * waiter.c - what depends on the kind of a waiting entity. Only groups wait so far.
 *
 * Not here: a group's need (placement/need.h) and its placement (reservation_plan.c).
 */
#include "backlog/backlog_internal.h"
#include "effects/effects.h"

uint32_t mst_waiter_root(const struct mst_waiter *w)
{
    mst_assert(mst_ref_is_group(w->entity));
    return w->entity.row;
}

bool mst_waiter_lacks_minimum(const struct mst_cluster *c, const struct mst_waiter *w)
{
    return mst_short_branch(c, mst_waiter_root(w), MST_ROW_NONE) != MST_ROW_NONE;
}

bool mst_waiter_is_settled(const struct mst_cluster *c, const struct mst_waiter *w)
{
    const uint32_t root = mst_waiter_root(w);
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod))
        if (c->pods.v[pod].nominated != MST_SYM_NONE || c->pods.v[pod].evictions)
            return false;
    return true;
}

void mst_waiter_requeue(struct mst_engine *engine, const struct mst_waiter *w)
{
    mst_queue_group_changed(engine->queue, mst_waiter_root(w), engine->now_ns);
}

const struct mst_cond *mst_waiter_condition(const struct mst_cluster *c, const struct mst_waiter *w)
{
    const struct mst_group_row *g = &c->groups.v[mst_waiter_root(w)];
    return g->known ? &g->reserved : NULL;
}

void mst_waiter_set_condition(struct mst_engine *engine, const struct mst_waiter *w,
                              struct mst_cond next)
{
    const uint32_t root = mst_waiter_root(w);
    mst_effect_group_condition(engine, root, MST_COND_RESERVED,
                               &engine->cluster.groups.v[root].reserved, next);
}

void mst_waiter_event(struct mst_engine *engine, const struct mst_waiter *w, bool warning,
                      const char *reason, struct mst_str note)
{
    mst_effect_group_event(engine, mst_waiter_root(w), warning, reason, "Scheduling", note);
}
