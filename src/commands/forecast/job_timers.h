/*
 * job_timers.h - what a workload's controller does at a known time: it fails the job at the job's
 * own deadline, replaces lost pods after a back-off, and creates those that awaited a quota.
 */
#ifndef MST_FORECAST_JOB_TIMERS_H
#define MST_FORECAST_JOB_TIMERS_H

#include "sim/apiserver.h"

/* Unix times; 0: there is none. */
struct mst_job_timers {
    int64_t deadline_s, backoff_s;
    bool owes_pods; /* It is a Job with fewer pods than it asks for. */
};

/* Returns when the workload's own activeDeadlineSeconds fail it, or 0. */
int64_t mst_job_deadline_s(const struct mst_plan *plan, int64_t now_s);
/* Sets the timers in a loaded server, and returns them by workload. */
const struct mst_job_timers *mst_job_timers_start(struct mst_apiserver *server,
                                                  struct mst_arena *arena);

#endif
