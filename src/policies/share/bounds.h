/*
 * bounds.h - how much a queue can claim from a rival, and keeps against it.
 *
 * Two leaves meet at a level, which is the depth of their lowest common ancestor. There, a queue
 * has its own guarantee or, if that is more, what the others leave of the guarantee of an ancestor
 * below the common one. So level 0 gives the most, and an only child has all that its parent has.
 *
 * Invariants: when a leaf's bounds change, so does the generation of its account.
 */
#ifndef MST_SHARE_BOUNDS_H
#define MST_SHARE_BOUNDS_H

#include "share/ledger.h"

struct mst_rules;

/* A bound is a guarantee, changed by these bits, plus MST_BOUNDS times the level. */
enum {
    MST_BOUND_GUARANTEE = 0,
    MST_BOUND_SHARE = 1,     /* The queue keeps its share too. */
    MST_BOUND_OUTRANKED = 2, /* The rival has priority, so a shortage cuts the guarantee. */
    MST_BOUND_BACKED = 4,    /* The guarantee counts only as far as its ancestors' back it. */
    MST_BOUND_OWN = MST_BOUND_SHARE | MST_BOUND_BACKED, /* the bound within a leaf */
    MST_BOUNDS = 8,
};
typedef uint32_t mst_bound;

static inline mst_bound mst_bound_at(mst_bound bits, uint32_t level)
{
    return bits % MST_BOUNDS + MST_BOUNDS * level;
}

/* Returns the child of the two queues' lowest common ancestor that has the first below it. */
uint32_t mst_team_branch(const struct mst_team_tree *tree, uint32_t team, uint32_t other);
uint32_t mst_level_between(const struct mst_team_tree *tree, uint32_t a, uint32_t b);
/* O(depth). */
int64_t mst_bound_amount(const struct mst_ledger *l, uint32_t team, mst_bound bound,
                         uint32_t counter);
/* Returns the guarantee that the queue shares with none outside it. */
int64_t mst_own_guarantee(const struct mst_ledger *l, uint32_t team, uint32_t counter);
/*
 * Returns the amount from which the cluster keeps what queues do not lend: the capacity, or the sum
 * of the guarantees if that is larger.
 * Source: Kueue v0.19.2, pkg/cache/scheduler/resource_node.go, which knows only the quotas.
 */
int64_t mst_unlent_whole(const struct mst_ledger *l, const struct mst_rules *rules,
                         uint32_t counter);
/*
 * Returns whether non-preemptible pods are checked against the queue's mst_own_guarantee. A parent
 * needs that only if its children's guarantees exceed its own.
 */
bool mst_team_bounds_fixed(const struct mst_ledger *l, uint32_t team);

#endif
