/*
 * remedied.h - forecasts from an edited copy of the input, such as one after a remedy.
 *
 * Invariants: the input is not changed. A job that a remedy edits counts as submitted again, so it
 *             loses its age and reservation.
 */
#ifndef MST_FORECAST_REMEDIED_H
#define MST_FORECAST_REMEDIED_H

#include "forecast/starts.h"

struct mst_input_edit {
    /* May change `like`, and the documents and workloads of its scenario, which are copies. */
    void (*apply)(const void *ctx, struct mst_run_options *like, struct mst_arena *arena);
    const void *ctx;
    bool may_end_gang; /* A job that shrinks to one pod has no gang. */
};

/* Returns the seconds until the job starts, or MST_NEVER if it does not within the limits. */
int64_t mst_edited_wait(const struct mst_start *job, struct mst_input_edit edit,
                        struct mst_starts_options options);

/*
 * Charges the budget for mst_edited_wait with a remedy as the edit, and returns its result.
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
