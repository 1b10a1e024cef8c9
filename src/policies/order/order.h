/*
 * order.h - the policies that give the line (queue/turn.h) its ages and its head start.
 */
#ifndef MST_ORDER_H
#define MST_ORDER_H

#include "context/context.h"

/* These derive what a leader's first step would, for a command that reads a snapshot. */
void mst_ages_load(struct mst_engine *engine);
void mst_small_jobs_load(struct mst_engine *engine);

/* What a workload's object says about the age of its pods. */
struct mst_submission {
    int64_t at_s; /* The job began then; 0: each pod counts by itself. */
    int64_t size; /* the pods that a batch job runs at once; 0 for other kinds */
    bool array;   /* Each pod has its own age all the same. */
};
struct mst_submission mst_submission_of(const struct mst_object *workload);

#endif
