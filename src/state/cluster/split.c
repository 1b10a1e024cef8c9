/*
 * split.c - see split.h.
 */
#include "cluster/split.h"

/* Adapters make no cycles, so the walk ends. */
uint32_t mst_shown_group(const struct mst_cluster *c, uint32_t group)
{
    const struct mst_group_row *groups = c->groups.v;
    while (groups[group].tree.parent != MST_ROW_NONE && groups[groups[group].tree.parent].split)
        group = groups[group].tree.parent;
    return group;
}

struct mst_group_row mst_shown_row(const struct mst_cluster *c, uint32_t group)
{
    const uint32_t top = mst_shown_group(c, group);
    struct mst_group_row shown = c->groups.v[top];
    if (!shown.split)
        return shown;
    shown.composite = false;
    shown.min_count = shown.declared_min_count = 0;
    for (uint32_t at = top; at != MST_ROW_NONE; at = mst_tree_next(c, top, at)) {
        const struct mst_group_row *g = &c->groups.v[at];
        if (g->composite)
            continue;
        shown.min_count += g->min_count;
        shown.declared_min_count += g->declared_min_count;
        shown.member_count += g->member_count;
        shown.all_count += g->all_count;
        shown.scheduled_count += g->scheduled_count;
        shown.unassigned_count += g->unassigned_count;
    }
    return shown;
}

mst_entity_kind mst_shown_kind(const struct mst_cluster *c, struct mst_ref entity)
{
    /* The holder of a restart may have no row. */
    const bool is_tree = entity.kind == MST_ENTITY_COMPOSITE && entity.row != MST_ROW_NONE;
    return is_tree && c->groups.v[entity.row].split ? MST_ENTITY_GROUP : entity.kind;
}

uint32_t mst_shown_group_named(const struct mst_cluster *c, bool composite, mst_sym ns,
                               struct mst_str name)
{
    const uint32_t tree = mst_cluster_composite(c, ns, name);
    if (composite || (tree != MST_ROW_NONE && c->groups.v[tree].split))
        return tree;
    return mst_cluster_group(c, ns, name);
}

bool mst_split_lacks_master(const struct mst_cluster *c, uint32_t group)
{
    const uint32_t top = mst_shown_group(c, group);
    if (!c->groups.v[top].split)
        return false;
    for (uint32_t at = top; at != MST_ROW_NONE; at = mst_tree_next(c, top, at))
        if (c->groups.v[at].masters && !c->groups.v[at].tree.ready)
            return true;
    return false;
}
