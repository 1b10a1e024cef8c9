/*
 * trace_internal.h - the runs of muster simulate --trace, once trace_run.c has read their input.
 */
#ifndef MST_TRACE_INTERNAL_H
#define MST_TRACE_INTERNAL_H

#include "analysis/playback.h"
#include "cli/setup.h"

struct variant {
    const char *label;
    struct mst_args args;
    struct mst_setup setup;
    struct mst_extender_client *client;
    struct mst_job_maker maker;
    int64_t move_cost_ns, checkpoint_ns;
    bool borrows_snapshot;
};

struct replay {
    const struct mst_args *args;
    const char *path;
    int64_t until_ns;
    struct mst_trace trace;
    uint32_t without_gpus, left_out;
    struct mst_outcome recorded;
    int64_t reruns;
    bool ends_at_once, shows_progress;
    mst_level_keys levels; /* The baseline's levels measure all runs. */
    struct variant *variants;
    struct mst_outcome *outcomes;
    uint32_t count;
    struct mst_live cluster; /* For --trace cluster, it has what the jobs run on. */
    struct mst_goal goal;
    struct mst_outcome **sizes; /* With --size-for, these are the runs by count of nodes. */
    struct mst_arena arena;
};

/*
 * Fills `outcomes`, on several cores. Reruns with other tie-breaks show how much of a difference
 * is chance. Returns an exit code.
 */
int mst_trace_play_variants(struct replay *r);
/* Runs one size of --size-for, after the variants. Returns an exit code. */
int mst_trace_play_size(const struct replay *r, struct variant *v, bool gives_up,
                        struct mst_outcome *out);

#endif
