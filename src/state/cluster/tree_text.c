/*
 * tree_text.c - why a tree of groups cannot be scheduled, as far as its objects alone show that.
 */
#include "cluster/tree.h"

#include "cluster/split.h"

enum { NAMED_MAX = 4 }; /* groups listed in one message */

struct mst_str mst_group_key(const struct mst_cluster *cluster, uint32_t group,
                             struct mst_arena *arena)
{
    const struct mst_group_row *g = &cluster->groups.v[group];
    return mst_arena_printf(arena, "%s/%.*s/%.*s",
                            mst_entity_label(mst_group_ref(cluster, group).kind),
                            MST_ARG(mst_sym_str(cluster->syms, g->ns)), MST_ARG(g->name));
}

/* The member of the cycle with the lowest name, so that all groups below it report the same. */
static uint32_t cycle_start(const struct mst_group_row *groups, uint32_t group)
{
    uint32_t slow = group, fast = group;
    do {
        slow = groups[slow].tree.parent;
        fast = groups[groups[fast].tree.parent].tree.parent;
    } while (slow != fast);
    uint32_t start = slow;
    for (uint32_t at = groups[slow].tree.parent; at != slow; at = groups[at].tree.parent)
        if (mst_str_cmp(groups[at].name, groups[start].name) < 0)
            start = at;
    return start;
}

struct mst_str mst_tree_rootless_text(const struct mst_cluster *cluster, uint32_t group,
                                      struct mst_arena *arena)
{
    const struct mst_group_row *groups = cluster->groups.v;
    mst_assert(groups[group].known);
    mst_assert(groups[group].tree.root == MST_ROW_NONE);
    if (!groups[group].tree.cyclic) {
        const struct mst_str key =
            mst_group_key(cluster, groups[groups[group].tree.top].tree.parent, arena);
        return mst_arena_printf(arena, "%.*s not found in workload forest", MST_ARG(key));
    }
    MST_AUTO(mst_buf) path = { 0 };
    const uint32_t start = cycle_start(groups, group);
    uint32_t at = start, named = 0;
    do {
        mst_buf_printf(&path, "%.*s -> ", MST_ARG(groups[at].name));
        at = groups[at].tree.parent;
    } while (at != start && ++named < NAMED_MAX);
    return mst_arena_printf(arena, "cycle detected in hierarchy: %.*s%s%.*s",
                            MST_ARG(mst_buf_span(&path)), at == start ? "" : "... -> ",
                            MST_ARG(groups[start].name));
}

static struct mst_str split_unready_text(const struct mst_cluster *cluster, uint32_t group,
                                         struct mst_arena *arena)
{
    const struct mst_group_row g = mst_shown_row(cluster, group);
    if (mst_split_lacks_master(cluster, group))
        return MST_STR(MST_LACKS_MASTER);
    if (g.all_count >= g.min_count)
        return MST_STR("it has too few workers");
    return mst_arena_printf(arena, "it has only %u of its %lld required pods", g.all_count,
                            (long long)g.min_count);
}

struct mst_str mst_tree_unready_text(const struct mst_cluster *cluster, uint32_t group,
                                     struct mst_arena *arena)
{
    const struct mst_group_row *groups = cluster->groups.v, *g = &groups[group];
    if (g->split)
        return split_unready_text(cluster, group, arena);
    MST_AUTO(mst_buf) text = { 0 };
    mst_buf_printf(&text, "%u/%lld child groups ready", g->tree.ready_children,
                   (long long)g->min_count);
    uint32_t named = 0;
    for (uint32_t at = g->tree.first_child; at != MST_ROW_NONE && named < NAMED_MAX;
         at = groups[at].tree.next) {
        const struct mst_group_row shown = mst_shown_row(cluster, at), *child = &shown;
        if (mst_split_lacks_master(cluster, at))
            mst_buf_printf(&text, "%s%.*s: " MST_LACKS_MASTER, named++ ? ", " : ": ",
                           MST_ARG(child->name));
        else if (!child->tree.ready)
            mst_buf_printf(&text, "%s%.*s has %u/%lld %s", named++ ? ", " : ": ",
                           MST_ARG(child->name),
                           child->composite ? child->tree.ready_children : child->all_count,
                           (long long)child->min_count,
                           child->composite ? "child groups ready" : "pods");
    }
    const uint32_t unnamed = g->tree.child_count - g->tree.ready_children - named;
    if (unnamed)
        mst_buf_printf(&text, ", %u more not ready", unnamed);
    if (g->tree.child_count < g->min_count)
        mst_buf_printf(&text, "%s%lld not created yet", named ? ", " : ": ",
                       (long long)(g->min_count - g->tree.child_count));
    return mst_arena_str(arena, mst_buf_span(&text));
}

struct mst_str mst_tree_depth_error(const struct mst_cluster *cluster, uint32_t root,
                                    struct mst_arena *arena)
{
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(cluster, root, at)) {
        if (!cluster->groups.v[at].composite ||
            cluster->groups.v[at].tree.depth < MST_TREE_DEPTH_MAX)
            continue;
        const struct mst_str key = mst_group_key(cluster, at, arena);
        return mst_arena_printf(arena,
                                "hierarchy depth exceeds maximum allowed depth %d at \"%.*s\"",
                                MST_TREE_DEPTH_MAX, MST_ARG(key));
    }
    return MST_STR_NONE;
}
