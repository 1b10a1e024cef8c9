/*
 * spending.h - what a leader's accounts would tell the simulated scheduler, every five minutes.
 *
 * The count goes on from the spending that the input has, or else from zero.
 *
 * Owns: the text of the last count. Borrows the engine and the server.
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
/* Counts until now, and tells the server's watcher. */
void mst_sim_spending_count(struct mst_sim_spending *spending);
/* Leaves the last count among the server's objects, where a dump finds it. */
void mst_sim_spending_store(struct mst_sim_spending *spending);

#endif
