/*
 * comparison.h - who waits less or longer in one run than in another, or than in the history.
 *
 * Invariants: both sides cover the same jobs, so that no run gains by failing to start some.
 * Not here:   the wording (verdict.c).
 */
#ifndef MST_ANALYSIS_COMPARISON_H
#define MST_ANALYSIS_COMPARISON_H

#include "analysis/outcome.h"

typedef enum { MST_WAITS_SAME, MST_WAITS_LESS, MST_WAITS_LONGER } mst_wait_trend;

/* Of a mean wait, over a run and its reruns. */
struct mst_wait_range {
    int64_t least_ms, most_ms;
};

/* The mean wait of a group of jobs. */
struct mst_wait_change {
    uint32_t jobs; /* that started on both sides */
    int64_t before_ms, after_ms;
    struct mst_wait_range before_range, after_range;
    int64_t chance_ms; /* how far the ranges reach towards each other; 0 without reruns */
    mst_wait_trend trend;
};

struct mst_comparison {
    const struct mst_outcome *before, *after;
    struct mst_wait_change all, sizes[MST_TRACE_SIZES];
    struct mst_wait_change *teams; /* as the trace's */
};

/* The result points into `arena`. */
struct mst_comparison mst_comparison_of(const struct mst_trace *trace,
                                        const struct mst_outcome *before,
                                        const struct mst_outcome *after, struct mst_arena *arena);

#endif
