/*
 * playback.h - runs the jobs of a trace: submits each at its time, and acts as its controller.
 *
 * A job starts when all its pods are bound, and ends one run time later. If it loses a pod, its
 * other pods are deleted, and it is submitted again when all are gone.
 *
 * Without gang scheduling, a partly bound job keeps its resources, and jobs that it blocks to the
 * end count as never fitting. So do jobs above their queue's limit. A move is no eviction. A job
 * that is evicted past its time limit loses at most half of the time since its last start. Saving
 * and resuming take no time.
 *
 * Owns:       the objects of jobs that wait or run; of the others, only their wait.
 */
#ifndef MST_PLAYBACK_H
#define MST_PLAYBACK_H

#include "analysis/job_objects.h"
#include "analysis/outcome.h"
#include "sim/run.h"

typedef MST_LIST(struct mst_str) mst_level_keys;

struct mst_playback_options {
    mst_level_keys levels;       /* Unless it is empty, compactness is measured by these. */
    const struct mst_goal *goal; /* may be NULL */
    bool gives_up;               /* The run ends once it has missed the goal. */
    struct mst_job_maker *maker;
    struct mst_run_options run; /* without callbacks other than `send` */
    int64_t move_cost_ns;       /* the work that a moved job loses */
    int64_t checkpoint_ns;      /* the interval at which jobs save their work; 0: never */
    const int64_t **ret_clock;  /* points to the virtual time during the run, then is NULL */
    /* Now and then; may be NULL. `so_far` has the counts of jobs, and the time as `end_ms`. */
    void (*on_progress)(void *ctx, const struct mst_outcome *so_far);
    void *ctx;
};

/* Fails as a run with these options would, or else gives the keys of its compactLevels. */
mst_rc mst_playback_check(const struct mst_run_options *options, struct mst_arena *arena,
                          mst_level_keys *ret_levels, struct mst_err *err) MST_WARN_UNUSED;
/* Fills `out`, which is empty but for its label and teams. Errors: of mst_run_init. */
mst_rc mst_playback_run(const struct mst_playback_options *options, struct mst_outcome *out,
                        struct mst_err *err) MST_WARN_UNUSED;

#endif
