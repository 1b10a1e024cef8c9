/*
 * order.h - the policies that give the line (queue/turn.h) its ages and its head start.
 */
#ifndef MST_ORDER_H
#define MST_ORDER_H

#include "context/context.h"

/* These derive what a leader's first step would, for a command that reads a snapshot. */
void mst_ages_load(struct mst_engine *engine);
void mst_small_jobs_load(struct mst_engine *engine);

/* Returns the second from which the workload's pods count, or 0 if each counts by itself. */
int64_t mst_workload_submitted_s(const struct mst_object *workload);

#endif
