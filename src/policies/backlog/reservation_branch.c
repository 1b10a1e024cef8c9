/*
 * reservation_branch.c - what a tree of groups reserves for.
 *
 * A tree below its minimum reserves for that minimum. One that has reached it reserves for a branch
 * that has not, such as a child that was added later.
 */
#include "backlog/backlog_internal.h"

/* The first group after those below `top`, in the preorder of the root's tree. */
static uint32_t skip_branch(const struct mst_cluster *c, uint32_t root, uint32_t top)
{
    while (top != root && c->groups.v[top].tree.next == MST_ROW_NONE)
        top = c->groups.v[top].tree.parent;
    return top == root ? MST_ROW_NONE : c->groups.v[top].tree.next;
}

uint32_t mst_short_branch(const struct mst_cluster *c, uint32_t root, uint32_t after)
{
    uint32_t g = after == MST_ROW_NONE ? root : skip_branch(c, root, after);
    while (g != MST_ROW_NONE) {
        if (mst_tree_satisfied(c, g, NULL, NULL))
            g = mst_tree_next(c, root, g);
        else if (g == root || c->groups.v[g].tree.ready)
            return g;
        else
            g = skip_branch(c, root, g);
    }
    return g;
}

/* True if the attempt has placed no pod of the branch, and any reservation is for this branch. */
static bool is_left_waiting(const struct mst_cluster *c, const struct mst_waiter *w, uint32_t top)
{
    bool wanted = !mst_waiter_holds(w);
    for (uint32_t pod = mst_tree_first_pod(c, top); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, top, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (p->node != MST_ROW_NONE && !p->assigned && !p->assumed)
            return false;
        wanted = wanted || pod == w->reservation.plan.holds.v[0].pod;
    }
    return wanted;
}

bool mst_branch_still_waits(const struct mst_engine *engine, const struct mst_waiter *w)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t root = mst_waiter_root(w);
    const int64_t waited_ns =
        mst_backlog_now(engine) - mst_queue_entity(engine->queue, w->entity).since_ns;
    /* Only until its first plan: a branch that never fits must not keep its siblings ahead. */
    if (!mst_waiter_is_candidate(w) ||
        (!mst_waiter_holds(w) && waited_ns - MST_MINUTE_NS > w->args->after_ns))
        return false;
    uint32_t top = mst_short_branch(c, root, MST_ROW_NONE);
    if (top == root) /* it has just reached its minimum */
        return false;
    while (top != MST_ROW_NONE && !is_left_waiting(c, w, top))
        top = mst_short_branch(c, root, top);
    return top != MST_ROW_NONE;
}

struct mst_popped mst_short_members(const struct mst_cluster *c, const struct mst_popped *popped,
                                    struct mst_arena *arena)
{
    const uint32_t root = popped->entity.row;
    uint32_t top = mst_short_branch(c, root, MST_ROW_NONE);
    if (top == root || mst_entity_runs_singly(c, popped->entity))
        return *popped;
    bool *is_short = MST_NEW_N(arena, bool, c->groups.n);
    for (; top != MST_ROW_NONE; top = mst_short_branch(c, root, top))
        for (uint32_t g = top; g != MST_ROW_NONE; g = mst_tree_next(c, top, g))
            is_short[g] = true;
    uint32_t *pods = MST_NEW_N(arena, uint32_t, popped->pod_count), n = 0;
    for (uint32_t i = 0; i < popped->pod_count; i++)
        if (is_short[c->pods.v[popped->pods[i]].group])
            pods[n++] = popped->pods[i];
    return (struct mst_popped){ .entity = popped->entity, .pods = pods, .pod_count = n };
}
