/*
 * spending.h - what a leader's accounts would tell the simulated scheduler, every five minutes.
 *
 * The count goes on from the spending that the input has, or else from zero. Any event can move
 * a timer of the engine by a second, so the engine gets only the counts that matter.
 *
 * Owns: the last count. Borrows the engine and the server.
 */
#ifndef MST_SIM_SPENDING_H
#define MST_SIM_SPENDING_H

#include "sim/apiserver.h"

struct mst_sim_spending;

/* Returns whether a queue may have an allocation at any time of the scenario. */
bool mst_scenario_has_allocations(const struct mst_scenario *scenario,
                                  const struct mst_config *config);

/* The engine must be new, and keep runs. Returns NULL if it does not; the others take that too. */
struct mst_sim_spending *mst_sim_spending_new(struct mst_engine *engine,
                                              struct mst_apiserver *server);
void mst_sim_spending_free(struct mst_sim_spending *spending);

/* Returns when the next count is due, or MST_NEVER. A run does not go on for it. */
int64_t mst_sim_spending_due(const struct mst_sim_spending *spending);
/* Counts until now. If that changes the queues, it tells the server's watcher and returns true. */
bool mst_sim_spending_count(struct mst_sim_spending *spending);
/*
 * Leaves out the counts that can change nothing, but not the last one before `end_ns`. No pod may
 * have started since the count before the last, or start before that end.
 */
void mst_sim_spending_skip(struct mst_sim_spending *spending, int64_t end_ns);
/* Tells the watcher of the last count in any case, as must happen before the queues are edited. */
void mst_sim_spending_tell(struct mst_sim_spending *spending);
/* How a queue has fared with its allocation. */
struct mst_allocation_fate {
    mst_sym queue;
    double used_s;    /* in the present period */
    double peak_s;    /* the most that it has used in one period */
    int64_t spent_ns; /* when it was first spent; 0: never */
    int64_t allocation_s;
};
typedef MST_LIST(const struct mst_allocation_fate) mst_allocation_fates;
/* For the end of a run: this counts until now, and no count may follow. */
mst_allocation_fates mst_sim_spending_fates(struct mst_sim_spending *spending);

/* Leaves the last count among the server's objects, where a dump finds it. */
void mst_sim_spending_store(struct mst_sim_spending *spending);

#endif
