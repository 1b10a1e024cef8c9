/*
 * remedied.h - when a job would start after a remedy: a forecast from an edited copy of the input.
 *
 * Invariants: a job that is edited counts as submitted again, so it loses its age and reservation.
 */
#ifndef MST_FORECAST_REMEDIED_H
#define MST_FORECAST_REMEDIED_H

#include "forecast/starts.h"

/*
 * Returns the seconds until the start, or MST_NEVER if there is none within the limits.
 *
 * fix       a proposal (remedy/proposals.c) for the job, in `run`.
 * options   with a shared budget.
 */
int64_t mst_remedied_wait(struct mst_run *run, const struct mst_start *job,
                          const struct mst_fix *fix, const struct mst_starts_options *options);

/* Gives the spec what admission gives a pod that names no PriorityClass. */
void mst_take_default_class(const struct mst_scenario *scenario, struct mst_pod_spec *spec);

/* Returns a forecast in which no node is cordoned or has the taint of a fault. */
struct mst_starts *mst_healed_starts(const struct mst_starts_options *options,
                                     struct mst_arena *arena);

#endif
