/*
 * trial.h - brackets every run of placement for one entity: an attempt, a reservation's plan or a
 * preview. In between, the capacity that others hold is unavailable to it: the reservations that it
 * must respect, and the shared devices of nominated pods.
 */
#ifndef MST_TRIAL_H
#define MST_TRIAL_H

#include "context/protocol.h"
#include "dra/budget.h"

struct mst_trial_scope {
    mst_work_kind kind;
    const struct mst_popped *popped;
    uint64_t set_generation; /* of the nodes at its beginning; a preview may add and remove some */
    uint32_t next_start;     /* All but an attempt return the rotation of nodes to here. */
};

/* Outside of any transaction. Trials do not nest. */
struct mst_trial_scope mst_trial_begin(struct mst_engine *engine, mst_work_kind kind,
                                       const struct mst_popped *popped);
void mst_trial_end(struct mst_engine *engine, const struct mst_trial_scope *trial);

/*
 * Profile upstream: kube-scheduler looks a nominated pod up in its queue. A member of the group at
 * hand is not there, and an empty pod of priority 0 is added in its place.
 */
void mst_engine_find_ghosts(struct mst_engine *engine);
/* Updates the workload mix of each profile. Calls before the first step leave no trace. */
void mst_engine_observe(struct mst_engine *engine);

#endif
