/*
 * consolidate_internal.h - the state that the files of the policy share.
 */
#ifndef MST_CONSOLIDATE_INTERNAL_H
#define MST_CONSOLIDATE_INTERNAL_H

#include "backlog/stand_in.h"
#include "cluster/tree.h"
#include "consolidate/consolidate.h"
#include "consolidate/plan.h"
#include "context/context.h"

/* Capacity for a member of the job, or for the replacement of a moved pod. */
struct mst_move_hold {
    struct mst_stand_in stand_in; /* Its pod is the member, or the replacement once that exists. */
    uint64_t owner;               /* of the moved pod; 0 for a member */
    uint64_t job;                 /* See mst_restart_job_of. */
    uint32_t gang; /* The holds of pods that moved together share it; MST_ROW_NONE: it was alone. */
    bool anchored; /* A replacement in its gang has a node, which fixes the gang's domain. */
    bool over;     /* it is released in the next step */
};

struct mst_consolidation {
    /* The move in progress. */
    MST_VEC(struct mst_move_hold) holds;
    MST_VEC(uint32_t) victims; /* that are still on their nodes */
    int64_t deadline_ns;
    bool job_waits;
    uint64_t job_namespace; /* key of `namespaces` */
    bool vacated;           /* a victim has gone since the last step */
    bool unmatched;         /* Pods have come or gone since the holds were last matched to them. */

    /* Limits. */
    struct mst_pauses workloads, namespaces;
    MST_VEC(int64_t) moved_ns; /* for each pod of the last hour, oldest first */

    /* Planning. */
    bool changed;
    uint64_t budget_generation;
    int64_t earliest_ns, retry_ns;
    uint32_t next_job; /* Unless this is 0, a round was interrupted before that waiter. */
    int64_t round_steps;
    struct mst_move_counts counts;
};

/* ---- move.c ---- */

uint64_t mst_move_namespace_key(const struct mst_cluster *c, mst_sym ns);
/* Holds the capacity and evicts. No move may be in progress. */
void mst_move_begin(struct mst_engine *engine, struct mst_ref job,
                    const struct mst_move_plan *plan);
/* Holds the destinations of the last leader's move, and evicts the rest of its gangs. */
void mst_move_take_over(struct mst_engine *engine);
/* Releases the holds that are over or have expired, and activates who may fit now. */
void mst_move_settle(struct mst_engine *engine);
/* When mst_move_settle has something to do. */
int64_t mst_move_deadline(const struct mst_engine *engine, int64_t now_ns);

/* Hooks. */
void mst_move_pod_added(struct mst_engine *engine, uint32_t pod);
void mst_move_pod_assumed(struct mst_engine *engine, uint32_t pod);
void mst_move_pod_removed(struct mst_engine *engine, uint32_t pod);
void mst_move_victim_spared(struct mst_engine *engine, uint32_t pod);
void mst_move_trial_begins(struct mst_engine *engine, const struct mst_trial_scope *trial);
void mst_move_trial_ends(struct mst_engine *engine, const struct mst_trial_scope *trial);
void mst_move_check(struct mst_engine *engine);

#endif
