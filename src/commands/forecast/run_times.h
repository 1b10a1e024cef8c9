/*
 * run_times.h - how long a pod will run, judged by what it declares and by the other jobs.
 *
 * A pod runs for the median time of the finished jobs that ran longer than it has so far. A
 * declared limit shrinks to the median part of theirs that such jobs used. With few finished jobs,
 * the ages of the running ones count too, but leave a job at least a tenth of its age. Jobs with
 * and without accelerators are kept apart.
 */
#ifndef MST_RUN_TIMES_H
#define MST_RUN_TIMES_H

#include "sim/run.h"

/* What a run time rests on, from the best to the worst. */
typedef enum {
    MST_BASIS_NONE,
    MST_BASIS_DECLARED,
    MST_BASIS_FINISHED,
    MST_BASIS_AGES,
} mst_basis;

typedef MST_VEC(int64_t) mst_samples;

/* Zero-initialised is valid. */
struct mst_run_times {
    struct mst_job_samples {
        mst_samples runs, parts; /* ascending; nanoseconds, and millionths of the limit */
        bool has_ages;
    } of[2]; /* without and with accelerators */
    uint32_t finished_jobs;
};

/* Takes the samples from a run that is loaded and has made no step. */
void mst_run_times_init(struct mst_run_times *times, struct mst_run *run);
void mst_run_times_done(struct mst_run_times *times);

struct mst_run_time {
    int64_t ns;      /* from its start; MST_NEVER: it is a service, or nothing tells */
    mst_basis basis; /* MST_BASIS_NONE if nothing tells */
};
/* `row` and `served` are the same pod, which has run for `age_ns`. */
struct mst_run_time mst_run_time_of(const struct mst_run_times *times, struct mst_run *run,
                                    uint32_t row, const struct mst_served *served, int64_t age_ns);

/* Returns when a finished pod ended, or 0 if its status does not tell. */
int64_t mst_pod_finished_s(const struct mst_object *pod);

#endif
