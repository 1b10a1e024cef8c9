/*
 * casualties.h - whether a gang below its minimum has lost a member, or has only grown.
 *
 * A release needs evidence of a loss. A minimum can rise in too many ways to watch for those.
 *
 * Since the gang was last whole, any of these is evidence:
 * - A bound member is gone, terminates or has lost its node.
 * - A member that existed at the gang's start was placed, and is pending again.
 * - A first pod is bound whose followers have never all been.
 * - A restart hold is stored, or a condition Broken without MST_SAYS_INTACT.
 * - A new leader finds a native PodGroup that was Running with at least the present minimum.
 * - All its groups are native and have generation 1, which not every API server sets.
 *
 * Not here: how much a gang has lost (losses.h).
 */
#ifndef MST_HEALTH_CASUALTIES_H
#define MST_HEALTH_CASUALTIES_H

#include "context/context.h"

/* Zero-initialised is valid. */
struct mst_casualties {
    MST_VEC(bool) groups;  /* by row: a member has left since the group was last whole */
    MST_VEC(uint8_t) pods; /* by row: what is known of a member beyond its object */
};
void mst_casualties_done(struct mst_casualties *all);

/* Records that the group has lost a member, or that no loss is known. */
void mst_casualties_set(struct mst_casualties *all, uint32_t group, bool any);
/* The pod has been given a node, by this leader or perhaps by the last one. */
void mst_casualties_pod_placed(struct mst_casualties *all, uint32_t pod);
bool mst_casualties_was_placed(const struct mst_casualties *all, uint32_t pod);
void mst_casualties_pod_removed(struct mst_casualties *all, const struct mst_engine *engine,
                                uint32_t pod);
/* Returns whether a bound leader still lacks followers that were due at its binding. */
bool mst_casualties_started_alone(const struct mst_engine *engine, uint32_t group);

/*
 * The group is whole, or has to start anew. Returns false, and forgets nothing, while
 * a binding is in flight. O(members).
 */
bool mst_casualties_forget(struct mst_casualties *all, const struct mst_cluster *cluster,
                           uint32_t group);
/* Returns whether a group below its minimum has lost a member, or has started without one. */
bool mst_casualties_any(struct mst_casualties *all, const struct mst_engine *engine,
                        uint32_t group);

#endif
