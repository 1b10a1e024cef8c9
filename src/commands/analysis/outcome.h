/*
 * outcome.h - what became of a trace's jobs in one run, and the statistics of their waits.
 *
 * Invariants: a wait is all the time between a job's submissions and its starts; only jobs that
 *             run or have ended count in the statistics.
 */
#ifndef MST_ANALYSIS_OUTCOME_H
#define MST_ANALYSIS_OUTCOME_H

#include "api/types.h"
#include "trace/trace.h"

#define MST_MS_PER_HOUR 3600e3

enum {
    MST_TRACE_SIZES = 6,
    MST_OUTCOME_SLICES = 256,
    MST_OUTCOME_BANDS = 4,        /* teams with a colour of their own in the charts */
    MST_OUTCOME_UNFIT_MAX = 1000, /* more are counted, not listed */
};

/* Percentiles by nearest rank. All 0 without a started job. */
struct mst_waits {
    uint32_t jobs, started;
    int64_t mean_ms, median_ms, p99_ms, longest_ms;
    double gpu_hours; /* of all the jobs, by their run times in the history */
};

struct mst_wait_summary {
    struct mst_waits all;
    struct mst_waits sizes[MST_TRACE_SIZES];
    struct mst_waits *teams; /* as the trace's */
};

/* A team's part of the outcome's figures of the same names. */
struct mst_team_costs {
    uint64_t evictions, moves;
    double lost_gpu_hours, owed_gpu_hours;
    uint32_t most_evictions;  /* of one job */
    uint32_t above_guarantee; /* the jobs that exceed the team's guarantee by themselves */
};

/* A queue that has an allocation. */
struct mst_allocation_outcome {
    struct mst_str queue;
    double hours, peak_hours; /* the second is the most that it has used in one period */
    int64_t spent_ms;         /* when it was first spent; negative: never */
};

struct mst_unfit_job {
    uint32_t job;
    struct mst_str reason;
};

/* GPU-milliseconds in one slice of time. */
struct mst_outcome_slice {
    double running, waiting;
};

/* The teams with the most GPU hours, largest first. */
struct mst_charted_teams {
    uint32_t v[MST_OUTCOME_BANDS], n;
};

/* So many percent of the jobs should wait at most so long. */
struct mst_goal {
    double percent;
    int64_t wait_ms;
    bool gpus_only; /* Jobs without GPUs do not count, unless there are no others. */
    uint32_t jobs, late_max, never_fit_max;
    uint32_t fewest; /* the smallest count of the first --nodes that meets the goal; 0: none */
};

/* Zero-initialised is valid and empty. outcome_bytes.c must know each pointer that it owns. */
struct mst_outcome {
    struct mst_str label; /* of the run, in a comparison */
    uint32_t nodes;
    bool gangs;                                /* the scheduler places a job's pods together */
    bool queues;                               /* team queues apply */
    const struct mst_str *teams_without_queue; /* borrowed */
    uint32_t teams_without_queue_count;
    uint32_t *model_nodes;       /* For each model of the trace, so many nodes have it. */
    struct mst_str gpu_resource; /* what the jobs' GPUs were requested as */
    int64_t capacity[MST_TRACE_RESOURCES];
    int64_t other_gpus; /* that pods of the manifests hold at the end */
    /* Requested share of the capacity, until the last submission and over the whole run. */
    double busy[MST_TRACE_RESOURCES], overall[MST_TRACE_RESOURCES];
    double useful_busy, useful_overall; /* the same for the GPUs of work that was not lost */
    int64_t peak_gpus; /* of a recorded history: the most that its jobs held at once */
    int64_t end_ms;
    uint32_t finished, running, waiting, unsubmitted; /* the last three: at `until` */
    uint32_t never_fit;
    uint32_t partly_bound;               /* of those: jobs that keep resources to the end */
    bool movable;                        /* jobs were marked so */
    uint64_t evictions, moves, attempts; /* the first two count jobs; a move is no eviction */
    double lost_gpu_hours, gpu_hours;    /* the second includes the first */
    int64_t checkpoint_ms;               /* the interval at which jobs saved their work; 0: never */
    double owed_gpu_hours;               /* see owed.h */
    bool has_queues;                     /* Without queues, no debt is measured. */
    struct mst_team_costs *costs;        /* by the trace's team; NULL for a history */
    MST_VEC(struct mst_str) warnings;    /* see guarantees.h */
    MST_LIST(struct mst_allocation_outcome) allocations;
    struct mst_str compact_key; /* The next two are measured at this level, if there is one. */
    double multi_node_gpu_hours, compact_gpu_hours;
    struct mst_wait_summary waits;
    int64_t *waits_ms;                       /* of each job, negative if it did not start */
    MST_VEC(struct mst_wait_summary) reruns; /* the waits with other tie-breaks */
    uint32_t late;       /* With a goal, so many of its jobs have waited too long or never fit. */
    bool gave_up, brief; /* A brief run appears only in the overview. */
    MST_VEC(struct mst_unfit_job) unfit; /* in the order of the trace */
    int64_t slice_ms;
    struct mst_outcome_slice slices[MST_OUTCOME_SLICES];
    struct mst_charted_teams charted;
    struct mst_outcome_slice bands[MST_OUTCOME_BANDS][MST_OUTCOME_SLICES]; /* their parts */
    struct mst_arena arena;
};

/* Returns NAN if no job of several nodes ran on a cluster with domains. */
double mst_outcome_compact_share(const struct mst_outcome *outcome);
/* The label of a size class in GPUs: "0", "1", "2-4", ... */
const char *mst_trace_size_name(uint32_t size);
/* `waits_ms` has one entry per job, negative if it did not start. `out` points into `arena`. */
void mst_waits_summarise(const struct mst_trace *trace, const int64_t *waits_ms,
                         struct mst_arena *arena, struct mst_wait_summary *out);
/* Fills an empty outcome with the waits that the file records, and with their jobs' GPUs. */
void mst_outcome_recorded(const struct mst_trace *trace, struct mst_outcome *out);

static inline double mst_outcome_useful_hours(const struct mst_outcome *outcome)
{
    return MST_MAX(outcome->gpu_hours - outcome->lost_gpu_hours, 0.0);
}

static inline bool mst_goal_is_met(const struct mst_goal *goal, const struct mst_outcome *outcome)
{
    return outcome->late <= goal->late_max && outcome->never_fit <= goal->never_fit_max;
}

/* So many GPUs ran and waited from `end_ms` to `to_ms`, which becomes the end. */
void mst_outcome_pass(struct mst_outcome *outcome, int64_t to_ms, int64_t running, int64_t waiting);
/* Adds a job that ran or waited from `from_ms` to the end to its team's band, if there is one. */
void mst_outcome_chart(struct mst_outcome *outcome, const struct mst_trace_job *job,
                       int64_t from_ms, bool running);
void mst_outcome_done(struct mst_outcome *outcome);

#endif
