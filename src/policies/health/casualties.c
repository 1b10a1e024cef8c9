/*
 * casualties.c - see casualties.h.
 */
#include "health/casualties.h"

#include "adapters/adapters.h"
#include "cluster/members.h"
#include "cluster/tree.h"

enum {
    PLACED = 1,  /* The pod has had a node, even if its binding has failed since. */
    WRITTEN_OFF, /* The gang has been whole without the pod. */
};

void mst_casualties_done(struct mst_casualties *all)
{
    mst_vec_done(&all->groups);
    mst_vec_done(&all->pods);
}

static uint8_t mark_of(const struct mst_casualties *all, uint32_t pod)
{
    return pod < all->pods.n ? all->pods.v[pod] : 0;
}

static void mark(struct mst_casualties *all, uint32_t pod, uint8_t value)
{
    while (all->pods.n <= pod)
        mst_vec_push(&all->pods, 0);
    all->pods.v[pod] = value;
}

void mst_casualties_set(struct mst_casualties *all, uint32_t group, bool any)
{
    while (all->groups.n <= group)
        mst_vec_push(&all->groups, false);
    all->groups.v[group] = any;
}

void mst_casualties_pod_placed(struct mst_casualties *all, uint32_t pod)
{
    mark(all, pod, PLACED);
}

bool mst_casualties_was_placed(const struct mst_casualties *all, uint32_t pod)
{
    return mark_of(all, pod) == PLACED;
}

static struct mst_leader_view leader_of(const struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_group_row *root = &c->groups.v[mst_group_root(c, group)];
    if (!root->adapted)
        return MST_NO_LEADER;
    return mst_adapters_leader(engine->adapters, root->ns, root->name);
}

bool mst_casualties_started_alone(const struct mst_engine *engine, uint32_t group)
{
    return leader_of(engine, group).started_alone;
}

/* A placeholder may stand for a follower that an edit has added. Its end is then no loss. */
static bool may_be_addition(const struct mst_engine *engine, const struct mst_pod_row *p)
{
    if (!p->placeholder || p->group == MST_ROW_NONE)
        return false;
    const struct mst_leader_view leader = leader_of(engine, p->group);
    return leader.bound_ns != INT64_MAX && !leader.started_alone;
}

void mst_casualties_pod_removed(struct mst_casualties *all, const struct mst_engine *engine,
                                uint32_t pod)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const uint8_t known = mark_of(all, pod);
    if (known)
        mark(all, pod, 0);
    if (known == WRITTEN_OFF || !(p->assigned || p->assumed) || may_be_addition(engine, p))
        return;
    for (uint32_t g = p->group, depth = 0; g != MST_ROW_NONE && depth < MST_TREE_DEPTH_MAX;
         g = c->groups.v[g].tree.parent, depth++)
        if (c->groups.v[g].known) /* Other rows are reused without a removal of the group. */
            mst_casualties_set(all, g, true);
}

/* A branch that its tree can do without still misses its own members, and remembers that. */
static void write_off(struct mst_casualties *all, const struct mst_cluster *c, uint32_t top,
                      uint32_t pod)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    const uint8_t known = mark_of(all, pod);
    if (known == WRITTEN_OFF || (!p->assigned && known != PLACED))
        return;
    for (uint32_t g = p->group; g != top; g = c->groups.v[g].tree.parent)
        mst_casualties_set(all, g, true);
    mark(all, pod, WRITTEN_OFF);
}

bool mst_casualties_forget(struct mst_casualties *all, const struct mst_cluster *c, uint32_t group)
{
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, group, pod))
        if (c->pods.v[pod].assumed && !c->pods.v[pod].assigned && !c->pods.v[pod].placeholder)
            return false;
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, group, pod)) {
        if (mst_member_is_live(c, pod))
            mark(all, pod, PLACED);
        else
            write_off(all, c, group, pod);
    }
    mst_casualties_set(all, group, false);
    return true;
}

/* The minimum of a native group changes only with its generation. */
static bool is_unedited(const struct mst_cluster *c, uint32_t top)
{
    for (uint32_t g = top; g != MST_ROW_NONE; g = mst_tree_next(c, top, g))
        if (c->groups.v[g].adapted || c->groups.v[g].generation != 1)
            return false;
    return true;
}

/* The failed binding of a member that came after the gang's start is no loss. */
static bool members_show_loss(const struct mst_casualties *all, const struct mst_engine *engine,
                              uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t start_ns = engine->now_ns, unbound_s = INT64_MAX;
    for (uint32_t pod = mst_tree_first_pod(c, group); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, group, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (mst_member_is_live(c, pod))
            start_ns = MST_MIN(start_ns, mst_runtime_start(c, pod, engine->now_ns));
        else if (p->assigned && mark_of(all, pod) != WRITTEN_OFF)
            return true;
        else if (mark_of(all, pod) == PLACED && !may_be_addition(engine, p))
            unbound_s = MST_MIN(unbound_s, p->created.unix_s);
    }
    return unbound_s <= start_ns / MST_NS_PER_S;
}

bool mst_casualties_any(struct mst_casualties *all, const struct mst_engine *engine, uint32_t group)
{
    if (group < all->groups.n && all->groups.v[group])
        return true;
    const bool any = is_unedited(&engine->cluster, group) || members_show_loss(all, engine, group);
    mst_casualties_set(all, group, any);
    return any;
}
