/*
 * avoid.h - keeps pods off the nodes that have refused their like or on which those keep failing
 * (cluster/refusals.h), off those on which they would take a hold from another job, and off those
 * that maintenance makes doubtful (cluster/closing.h). A pod also avoids the nodes that lack its
 * ReadWriteOnce disk (cluster/disks.h), and after a drain those that an upgrade has yet to reach.
 *
 * A placement that uses such a node is repeated while those nodes appear full. If that places fewer
 * pods, a group gets back only as much of them as it needs, and a pod the older half, and so on.
 *
 * Invariants: only a success is repeated, so a refusal makes no pod wait or preempt.
 */
#ifndef MST_AVOID_H
#define MST_AVOID_H

#include "placement/placement.h"

/* Why a node is avoided, from the weakest reason to the strongest. */
typedef enum {
    MST_AVOID_OLD_KUBELET = 1,
    MST_AVOID_DOUBT,
    MST_AVOID_FAILURE, /* A job's own failures are no reason to take the hold of another. */
    MST_AVOID_DISK,
    MST_AVOID_HOLD,
    MST_AVOID_REFUSAL,
} mst_avoidance;

/* Does mst_placer_pick for a standalone pod on the whole cluster. */
void mst_pick_avoiding(const struct mst_placer *placer, uint32_t pod, struct mst_pick *out);

/* This is the part of mst_place that ignores refusals (placement.c). */
void mst_place_root(const struct mst_placer *placer, struct mst_group_try *t,
                    struct mst_scope scope);

/* Returns whether a placed member has had to take a node that it avoids for `least` or more. */
bool mst_uses_avoided_node(const struct mst_placer *placer, const struct mst_member *members,
                           uint32_t count, mst_avoidance least);

#endif
