/*
 * split.h - shows a split gang as the one PodGroup that its user has declared.
 *
 * An adapter splits an elastic gang into a tree of masters and workers, so that spare workers
 * cannot reach the minimum without rank 0, a master or a head. The row of that composite has
 * `split`, and the row of its child with the masters has `masters`.
 *
 * Invariants: only messages and reports use these functions; no decision does.
 */
#ifndef MST_SPLIT_H
#define MST_SPLIT_H

#include "cluster/tree.h"

#define MST_LACKS_MASTER "its master or rank 0 has no pod"

/* The row that users see in place of the group: the split gang above it, or else itself. */
uint32_t mst_shown_group(const struct mst_cluster *c, uint32_t group);

/* True for the masters and the workers of a split gang. */
static inline bool mst_group_is_hidden(const struct mst_cluster *c, uint32_t group)
{
    return mst_shown_group(c, group) != group;
}

/* True if users see this row as a PodGroup. */
static inline bool mst_is_shown_pod_group(const struct mst_cluster *c, uint32_t group)
{
    const struct mst_group_row *g = &c->groups.v[group];
    return (!g->composite || g->split) && !mst_group_is_hidden(c, group);
}

/* The row of mst_shown_group. A split gang is no composite there, and has its children's counts. */
struct mst_group_row mst_shown_row(const struct mst_cluster *c, uint32_t group);

/* As mst_in_tree, for the groups that users see. */
static inline bool mst_shown_in_tree(const struct mst_cluster *c, uint32_t group)
{
    const struct mst_group_row shown = mst_shown_row(c, group);
    return mst_in_tree(&shown);
}

/* The entity's kind, but MST_ENTITY_GROUP for a split gang. */
mst_entity_kind mst_shown_kind(const struct mst_cluster *c, struct mst_ref entity);

/* As mst_cluster_group_as, but a split gang is also found as a PodGroup. */
uint32_t mst_shown_group_named(const struct mst_cluster *c, bool composite, mst_sym ns,
                               struct mst_str name);

/* True if the group belongs to a split gang that has too few masters. */
bool mst_split_lacks_master(const struct mst_cluster *c, uint32_t group);

#endif
