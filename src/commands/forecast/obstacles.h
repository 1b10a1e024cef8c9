/*
 * obstacles.h - the cordons and stuck jobs without which a job would fit.
 */
#ifndef MST_FORECAST_OBSTACLES_H
#define MST_FORECAST_OBSTACLES_H

#include "sim/run.h"

/* Returns "n1 is cordoned" or the like, or an absent span if the job does not fit without them. */
struct mst_str mst_obstacles_text(struct mst_run *run, struct mst_ref job, struct mst_arena *arena);

/* Returns the taints that an uncordon leaves. */
struct mst_taint_set mst_taints_uncordoned(const struct mst_syms *syms, struct mst_taint_set taints,
                                           struct mst_arena *arena);

#endif
