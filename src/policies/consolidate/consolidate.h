/*
 * consolidate.h - the policy that moves running pods when only fragmentation blocks a waiting job.
 *
 * One move is in progress at a time. It evicts the pods of a plan (plan.h), and holds the job's
 * nodes and the destinations with stand-ins (cluster/movable.h) until the pods arrive or its
 * deadline passes.
 *
 * engine->consolidation is NULL unless a profile sets consolidateAfter.
 *
 * The first job in line that qualifies is served. It must be admitted by its queue, wait behind no
 * reservation of higher priority, and gain nothing from preemption or from pods that terminate.
 * With standalonePods off, only groups qualify. Moved pods stay in their node pool.
 */
#ifndef MST_CONSOLIDATE_H
#define MST_CONSOLIDATE_H

#include "consolidate/pauses.h"
#include "context/protocol.h"

typedef enum {
    MST_MOVE_STARTED,   /* the job did */
    MST_MOVE_WITHDRAWN, /* one of its pods was deleted */
    MST_MOVE_REFUSED,   /* an eviction failed */
    MST_MOVE_EXPIRED,
} mst_move_end;
enum { MST_MOVE_ENDS = MST_MOVE_EXPIRED + 1 };

/* Since the engine began. */
struct mst_move_counts {
    uint64_t pods, ended[MST_MOVE_ENDS];
};
struct mst_move_counts mst_move_counts_of(const struct mst_engine *engine);

/* No further move begins: for commands that explain a moment, where a plan is a remedy. */
void mst_consolidation_suspend(struct mst_engine *engine);
/* Whether a move is in progress, or may begin as time passes. */
bool mst_consolidation_may_act(const struct mst_engine *engine);
/* The workloads that have been moved lately; NULL if the policy is off. */
const struct mst_pauses *mst_consolidation_pauses(const struct mst_engine *engine);

#endif
