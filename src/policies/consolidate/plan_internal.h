/*
 * plan_internal.h - the state of one search for moves.
 */
#ifndef MST_CONSOLIDATE_PLAN_INTERNAL_H
#define MST_CONSOLIDATE_PLAN_INTERNAL_H

#include "cluster/tree.h"
#include "consolidate/estimates.h"
#include "consolidate/plan.h"

typedef MST_LIST(uint32_t) mst_pod_rows;

/* Pods that move together: one pod of the entity, or all (mst_pod_moves_with). */
struct mst_move_unit {
    struct mst_ref entity;
    mst_pod_rows pods;
    int64_t start_ns; /* of its newest pod */
    double size;      /* the job's pods that its requests amount to */
};

struct mst_mover {
    struct mst_engine *engine;
    struct mst_cluster *cluster;
    const struct mst_move_rules *rules;
    struct mst_placer placer;
    struct mst_estimates *estimates;
    int64_t steps;         /* left */
    struct mst_popped job; /* the members that it needs */
    MST_LIST(struct mst_move_unit) units;
    uint32_t *unit_of;       /* [pod]: index + 1; 0: it stays */
    mst_pod_rows leaving;    /* terminating pods that will be gone soon */
    const bool *full_queues; /* [team]; NULL without team queues */
    int64_t retry_ns;
};

/* ---- units.c ---- */

/* Fills `units`, `unit_of` and `leaving`. */
void mst_mover_find_units(struct mst_mover *m);

/* A node to clear for one member, and the order in which its units are taken. */
struct mst_clearance {
    uint32_t row, pods; /* `pods` and `size` are estimates of what has to move */
    double size;
    bool small_first;
};
/* Indices of the units with a pod on the node, in that order. */
mst_pod_rows mst_clearance_units(const struct mst_mover *m, struct mst_clearance clearance,
                                 uint32_t member);
/* Sets the estimates. False: the member's requests do not fit even without those units. */
bool mst_clearance_estimate(const struct mst_mover *m, struct mst_clearance *clearance,
                            uint32_t member);

#endif
