/*
 * tree.h - places a CompositePodGroup: its children in order, each on a nested transaction.
 *
 * Invariants: an attempt has at most MST_TREE_DEPTH_MAX levels, which bounds every recursion
 *             over mst_group_try.children.
 */
#ifndef MST_PLACEMENT_TREE_H
#define MST_PLACEMENT_TREE_H

#include "cluster/tree.h"
#include "placement/placement.h"

/* The mst_placer.turn of a child that may place only what its minimum needs. */
#define MST_TURN_SPENT UINT32_MAX

/*
 * Sorts the members of a root composite into tree order and builds its children. The pods of one
 * PodGroup keep their order. A tree that is too deep gets no children.
 */
void mst_group_try_expand(const struct mst_cluster *cluster, struct mst_group_try *t,
                          struct mst_arena *arena);

/*
 * One pass over the children of a composite; later ones see the pods of earlier ones. Replaces
 * earlier results. A child that fails is rolled back and its placed members become
 * MST_MEMBER_DISCARDED; they count in t->placed only if `t` fails too. A child that is not reached
 * has code MST_SKIP.
 */
void mst_place_children(const struct mst_placer *placer, struct mst_group_try *t,
                        struct mst_scope scope);

/* Marks every group and member at or below `t` as not yet tried within `nodes`. */
void mst_group_try_reset(struct mst_group_try *t, const struct mst_node_set *nodes);

/* True if the group was evaluated and did not succeed. */
static inline bool mst_group_try_failed(const struct mst_group_try *t)
{
    return t->code != MST_SUCCESS && t->code != MST_SKIP;
}

/* The first child that failed, preferring one with pending pods; NULL if none failed. */
struct mst_group_try *mst_failed_child(const struct mst_group_try *t);

/* A deferred member gets no condition, which is right only if its group starts. */
static inline bool mst_member_has_own_reason(const struct mst_member *m)
{
    return m->state == MST_MEMBER_REJECTED && !mst_str_is(m->pick.message, MST_DEFERRED_TEXT);
}
/* Returns the first such member, or nullptr. */
const struct mst_member *mst_first_rejected(const struct mst_group_try *t);

/* The text of a group that failed, such as "3 of 4 required pods fit". A split gang counts pods. */
struct mst_str mst_failure_text(const struct mst_cluster *c, const struct mst_group_try *t,
                                struct mst_arena *arena);

/* Places one child, and rolls it back unless it succeeds. */
bool mst_place_child(const struct mst_placer *placer, struct mst_group_try *child,
                     struct mst_scope scope);

#endif
