/*
 * comparison.c - see comparison.h.
 */
#include "analysis/comparison.h"

#include <stdlib.h>

/* Recorded waits include rounding and the API server's delays, which no rerun shows. */
enum { TRIVIAL_MS = 60000, TRIVIAL_PERCENT = 2 };

/* Groups are numbered: all jobs, the sizes, the teams. */
enum { FIRST_SIZE = 1, FIRST_TEAM = FIRST_SIZE + MST_TRACE_SIZES };

static const struct mst_waits *waits_of(const struct mst_wait_summary *summary, uint32_t group)
{
    if (group >= FIRST_TEAM)
        return &summary->teams[group - FIRST_TEAM];
    return group ? &summary->sizes[group - FIRST_SIZE] : &summary->all;
}

/* Reruns cover all jobs, so their distances from the run are added to `mean_ms`. */
static struct mst_wait_range range_of(const struct mst_outcome *run, uint32_t group,
                                      int64_t mean_ms)
{
    struct mst_wait_range range = { mean_ms, mean_ms };
    const int64_t shift_ms = mean_ms - waits_of(&run->waits, group)->mean_ms;
    MST_EACH_ITEM (rerun, run->reruns) {
        const int64_t ms = MST_MAX(waits_of(rerun, group)->mean_ms + shift_ms, (int64_t)0);
        range.least_ms = MST_MIN(range.least_ms, ms);
        range.most_ms = MST_MAX(range.most_ms, ms);
    }
    return range;
}

/* The waits in `run` of the jobs that also started in `other`. */
static struct mst_wait_summary shared_waits(const struct mst_trace *trace,
                                            const struct mst_outcome *run,
                                            const struct mst_outcome *other,
                                            struct mst_arena *arena)
{
    struct mst_wait_summary summary;
    int64_t *waits_ms = mst_calloc(trace->jobs.n, sizeof(*waits_ms));
    for (uint32_t i = 0; i < trace->jobs.n; i++)
        waits_ms[i] = other->waits_ms[i] < 0 ? -1 : run->waits_ms[i];
    mst_waits_summarise(trace, waits_ms, arena, &summary);
    mst_free(waits_ms);
    return summary;
}

/* `shared` has the waits before and after. */
static struct mst_wait_change change_of(const struct mst_comparison *c,
                                        const struct mst_wait_summary *shared, uint32_t group)
{
    struct mst_wait_change change = {
        .jobs = waits_of(&shared[0], group)->started,
        .before_ms = waits_of(&shared[0], group)->mean_ms,
        .after_ms = waits_of(&shared[1], group)->mean_ms,
    };
    change.before_range = range_of(c->before, group, change.before_ms);
    change.after_range = range_of(c->after, group, change.after_ms);
    const bool falls = change.after_ms < change.before_ms;
    const int64_t clearance_ms = falls ? change.before_range.least_ms - change.after_range.most_ms
                                       : change.after_range.least_ms - change.before_range.most_ms;
    const int64_t gap_ms = llabs(change.after_ms - change.before_ms);
    const bool trivial = gap_ms < TRIVIAL_MS || gap_ms < change.before_ms / 100 * TRIVIAL_PERCENT;
    change.chance_ms = gap_ms - clearance_ms;
    if (!trivial && clearance_ms > 0)
        change.trend = falls ? MST_WAITS_LESS : MST_WAITS_LONGER;
    return change;
}

struct mst_comparison mst_comparison_of(const struct mst_trace *trace,
                                        const struct mst_outcome *before,
                                        const struct mst_outcome *after, struct mst_arena *arena)
{
    const struct mst_wait_summary shared[] = { shared_waits(trace, before, after, arena),
                                               shared_waits(trace, after, before, arena) };
    struct mst_comparison c = { .before = before, .after = after };
    c.all = change_of(&c, shared, 0);
    for (uint32_t i = 0; i < MST_TRACE_SIZES; i++)
        c.sizes[i] = change_of(&c, shared, FIRST_SIZE + i);
    c.teams = MST_NEW_N(arena, struct mst_wait_change, trace->teams.list.n);
    for (uint32_t i = 0; i < trace->teams.list.n; i++)
        c.teams[i] = change_of(&c, shared, FIRST_TEAM + i);
    return c;
}
