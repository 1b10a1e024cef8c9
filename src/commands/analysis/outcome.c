/*
 * outcome.c - statistics of waits, and GPU use in slices that widen as a run gets longer.
 */
#include "analysis/outcome.h"

#include <math.h>

#include "base/sort.h"

static const struct {
    const char *name;
    int64_t gpus_max;
} sizes[MST_TRACE_SIZES] = { { "0", 0 },   { "1", 1 },     { "2-4", 4 },
                             { "5-8", 8 }, { "9-32", 32 }, { "33+", INT64_MAX } };

const char *mst_trace_size_name(uint32_t size)
{
    return sizes[size].name;
}

struct sample {
    int64_t wait_ms;
    uint32_t job;
};

/* While the samples go by in ascending order. */
struct tally {
    struct mst_waits waits;
    uint32_t seen;
    __int128 sum_ms;
};

/* The tallies are: all jobs, the sizes, the teams. */
static void tallies_of(const struct mst_trace_job *job, uint32_t out[3])
{
    uint32_t size = 0;
    while (job->amounts[MST_TRACE_GPUS] > sizes[size].gpus_max)
        size++;
    out[0] = 0;
    out[1] = 1 + size;
    out[2] = 1 + MST_TRACE_SIZES + job->team;
}

static int by_wait(const void *a, const void *b, void *ctx)
{
    const struct sample *x = a, *y = b;
    (void)ctx;
    return (x->wait_ms > y->wait_ms) - (x->wait_ms < y->wait_ms);
}

static void add(struct tally *tally, int64_t wait_ms)
{
    struct mst_waits *w = &tally->waits;
    tally->seen++;
    tally->sum_ms += wait_ms;
    if (tally->seen == (w->started + 1) / 2)
        w->median_ms = wait_ms;
    if (tally->seen == ((uint64_t)w->started * 99 + 99) / 100)
        w->p99_ms = wait_ms;
    if (tally->seen == w->started) {
        w->longest_ms = wait_ms;
        w->mean_ms = (int64_t)((tally->sum_ms + w->started / 2) / w->started);
    }
}

void mst_waits_summarise(const struct mst_trace *trace, const int64_t *waits_ms,
                         struct mst_arena *arena, struct mst_wait_summary *out)
{
    const uint32_t teams = trace->teams.list.n;
    struct tally *tallies = mst_calloc(1 + MST_TRACE_SIZES + teams, sizeof(*tallies));
    MST_VEC(struct sample) samples = { 0 };
    uint32_t of[3];
    for (uint32_t i = 0; i < trace->jobs.n; i++) {
        const struct mst_trace_job *job = &trace->jobs.v[i];
        tallies_of(job, of);
        for (size_t k = 0; k < MST_COUNT(of); k++) {
            tallies[of[k]].waits.gpu_hours +=
                mst_trace_job_cards(job) * (double)job->duration_ms / MST_MS_PER_HOUR;
            tallies[of[k]].waits.jobs++;
            tallies[of[k]].waits.started += waits_ms[i] >= 0;
        }
        if (waits_ms[i] >= 0)
            mst_vec_push(&samples, (struct sample){ waits_ms[i], i });
    }
    mst_sort(samples.v, samples.n, sizeof(*samples.v), by_wait, NULL);
    for (uint32_t i = 0; i < samples.n; i++) {
        tallies_of(&trace->jobs.v[samples.v[i].job], of);
        for (size_t k = 0; k < MST_COUNT(of); k++)
            add(&tallies[of[k]], samples.v[i].wait_ms);
    }
    out->all = tallies[0].waits;
    for (uint32_t i = 0; i < MST_TRACE_SIZES; i++)
        out->sizes[i] = tallies[1 + i].waits;
    out->teams = MST_NEW_N(arena, struct mst_waits, teams);
    for (uint32_t i = 0; i < teams; i++)
        out->teams[i] = tallies[1 + MST_TRACE_SIZES + i].waits;
    mst_vec_done(&samples);
    mst_free(tallies);
}

struct step {
    int64_t at_ms, gpus;
};

static int by_time(const void *a, const void *b, void *ctx)
{
    const struct step *x = a, *y = b;
    (void)ctx;
    if (x->at_ms != y->at_ms)
        return x->at_ms < y->at_ms ? -1 : 1;
    return (x->gpus > y->gpus) - (x->gpus < y->gpus);
}

/* A job's last minute does not count, since recorded times let it overlap with its successor. */
static int64_t recorded_peak(const struct mst_trace *trace)
{
    enum { OVERLAP_MS = 60000 };
    MST_VEC(struct step) steps = { 0 };
    int64_t held = 0, peak = 0;
    MST_EACH_ITEM (job, trace->jobs) {
        if (job->waited_ms < 0 || job->duration_ms - job->earlier_ms <= OVERLAP_MS)
            continue;
        const int64_t start_ms = job->submit_ms + job->waited_ms;
        const int64_t gpus = (int64_t)mst_trace_job_cards(job);
        mst_vec_push(&steps, (struct step){ start_ms + job->earlier_ms, gpus });
        mst_vec_push(&steps, (struct step){ start_ms + job->duration_ms - OVERLAP_MS, -gpus });
    }
    mst_sort(steps.v, steps.n, sizeof(*steps.v), by_time, NULL);
    for (uint32_t i = 0; i < steps.n; i++) {
        held += steps.v[i].gpus;
        peak = MST_MAX(peak, held);
    }
    mst_vec_done(&steps);
    return peak;
}

static int by_gpu_hours(const void *a, const void *b, void *ctx)
{
    const struct mst_waits *teams = ctx;
    const double x = teams[*(const uint32_t *)a].gpu_hours,
                 y = teams[*(const uint32_t *)b].gpu_hours;
    return (x < y) - (x > y);
}

static void choose_charted(struct mst_outcome *out, uint32_t team_count)
{
    if (team_count < 2)
        return;
    uint32_t *order = MST_NEW_N(&out->arena, uint32_t, team_count);
    for (uint32_t i = 0; i < team_count; i++)
        order[i] = i;
    mst_sort(order, team_count, sizeof(*order), by_gpu_hours, out->waits.teams);
    out->charted.n = MST_MIN(team_count, (uint32_t)MST_OUTCOME_BANDS);
    memcpy(out->charted.v, order, out->charted.n * sizeof(*order));
}

void mst_outcome_recorded(const struct mst_trace *trace, struct mst_outcome *out)
{
    int64_t *waits_ms = mst_calloc(trace->jobs.n, sizeof(*waits_ms));
    MST_EACH_ITEM (job, trace->jobs) {
        waits_ms[job - trace->jobs.v] = job->waited_ms;
        if (job->waited_ms >= 0)
            mst_outcome_pass(out, job->submit_ms + job->waited_ms + job->duration_ms, 0, 0);
    }
    mst_waits_summarise(trace, waits_ms, &out->arena, &out->waits);
    out->label = MST_STR("recorded");
    out->waits_ms = waits_ms;
    out->peak_gpus = recorded_peak(trace);
    choose_charted(out, trace->teams.list.n);
    const int64_t end_ms = out->end_ms;
    MST_EACH_ITEM (job, trace->jobs) { /* The slices have their final width now. */
        if (job->waited_ms < 0)
            continue;
        out->end_ms = job->submit_ms;
        mst_outcome_pass(out, out->end_ms + job->waited_ms, 0, job->amounts[MST_TRACE_GPUS]);
        mst_outcome_chart(out, job, job->submit_ms, false);
        mst_outcome_pass(out, out->end_ms + job->duration_ms, job->amounts[MST_TRACE_GPUS], 0);
        mst_outcome_chart(out, job, job->submit_ms + job->waited_ms, true);
    }
    out->end_ms = end_ms;
}

static void merge_pairs(struct mst_outcome_slice *v)
{
    for (size_t i = 0; i < MST_OUTCOME_SLICES / 2; i++)
        v[i] = (struct mst_outcome_slice){ v[2 * i].running + v[2 * i + 1].running,
                                           v[2 * i].waiting + v[2 * i + 1].waiting };
    memset(v + MST_OUTCOME_SLICES / 2, 0, sizeof(*v) * MST_OUTCOME_SLICES / 2);
}

/* Adds so many GPUs to the slices `v`, from `at_ms` to the outcome's end. */
static void fill(const struct mst_outcome *outcome, struct mst_outcome_slice *v, int64_t at_ms,
                 int64_t running, int64_t waiting)
{
    while (at_ms < outcome->end_ms) {
        const int64_t i = at_ms / outcome->slice_ms;
        const int64_t ms = MST_MIN(outcome->end_ms, (i + 1) * outcome->slice_ms) - at_ms;
        v[i].running += (double)running * (double)ms;
        v[i].waiting += (double)waiting * (double)ms;
        at_ms += ms;
    }
}

void mst_outcome_pass(struct mst_outcome *outcome, int64_t to_ms, int64_t running, int64_t waiting)
{
    const int64_t from_ms = outcome->end_ms;
    if (!outcome->slice_ms)
        outcome->slice_ms = 1000;
    while (to_ms > outcome->slice_ms * MST_OUTCOME_SLICES) {
        merge_pairs(outcome->slices);
        for (uint32_t i = 0; i < outcome->charted.n; i++)
            merge_pairs(outcome->bands[i]);
        outcome->slice_ms *= 2;
    }
    outcome->end_ms = MST_MAX(from_ms, to_ms);
    fill(outcome, outcome->slices, from_ms, running, waiting);
}

void mst_outcome_chart(struct mst_outcome *outcome, const struct mst_trace_job *job,
                       int64_t from_ms, bool running)
{
    const int64_t gpus = job->amounts[MST_TRACE_GPUS];
    for (uint32_t i = 0; i < outcome->charted.n; i++)
        if (outcome->charted.v[i] == job->team)
            fill(outcome, outcome->bands[i], from_ms, running ? gpus : 0, running ? 0 : gpus);
}

double mst_outcome_compact_share(const struct mst_outcome *outcome)
{
    return outcome->multi_node_gpu_hours > 0
               ? outcome->compact_gpu_hours / outcome->multi_node_gpu_hours
               : NAN;
}

void mst_outcome_done(struct mst_outcome *outcome)
{
    mst_free(outcome->waits_ms);
    mst_vec_done(&outcome->reruns);
    mst_vec_done(&outcome->unfit);
    mst_vec_done(&outcome->warnings);
    mst_arena_done(&outcome->arena);
}
