/*
 * accounting.h - what the jobs of a history have used within a period, singly and in totals.
 *
 * A job that still runs counts until its source ends. For a cluster that is now, for a file of
 * objects its latest time, and for Prometheus the time of the export. For Slurm it is the end of
 * Elapsed, or else the file's latest start or end. For the log it is the last line about a running
 * or ended job, which --until extends by at most a day.
 *
 * Invariants: the GPU hours and evictions of adjacent periods add up to those of their union.
 * Not here:   printing (accounting_print.h).
 */
#ifndef MST_ANALYSIS_ACCOUNTING_H
#define MST_ANALYSIS_ACCOUNTING_H

#include "accounts/accounts.h"
#include "trace/trace.h"

/* The end is not part of it. INT64_MIN and INT64_MAX leave a side open. */
struct mst_accounting_period {
    int64_t from_ms, until_ms;
};

struct mst_accounting_query {
    const char *ns, *job;             /* NULL: all */
    const char *users, *teams;        /* separated by commas; NULL: all */
    const struct mst_team_tree *tree; /* With it, `teams` also selects those below; may be NULL. */
    uint32_t results;                 /* a bit for each wanted mst_trace_result; 0: all */
    struct mst_accounting_period period;
    bool by_month, by_team, by_user, by_model;
};

/* The part of a job that lies in a period. */
struct mst_accounted_use {
    bool ran;
    double run_s, gpu_seconds;
    uint32_t evictions;
    double lost_gpu_seconds; /* of the attempts that those ended, also before the period */
    bool lacks_losses;       /* The source has an eviction without its loss. */
};

struct mst_accounted_job {
    const struct mst_trace_job *job;
    const struct mst_trace_record *record;
    struct mst_str ns, name, user, team, model; /* may be empty */
    int64_t start_ms, end_ms;                   /* of the whole job */
    bool shows_evictions;                       /* Otherwise the source may lack some. */
    struct mst_accounted_use use;
};

struct mst_accounted_total {
    int64_t month_ms; /* when the month begins */
    struct mst_str user, team,
        model; /* Like the month, these are set only if the query is by them. */
    uint32_t jobs, jobs_with_wait, evictions;
    uint32_t jobs_showing_evictions;
    double gpu_seconds, waits_s, lost_gpu_seconds;
    double weighted_gpu_seconds; /* only from the accounts */
    bool lacks_losses;           /* More may be lost. */
    double whole_gpu_seconds;    /* what `gpu_seconds` is a share of */
    uint32_t unfinished_jobs;
    double unfinished_gpu_seconds;
    int64_t unfinished_until_ms; /* the latest time that those jobs are known to have run */
};

#define MST_ACCOUNTING_OTHERS "(others)"
#define MST_ACCOUNTING_UNKNOWN "(unknown)" /* a model */

struct mst_accounting {
    const struct mst_trace *trace;
    const struct mst_accounts *accounts; /* If these are the source, the trace is empty. */
    bool has_others;             /* Users or teams that the query tells apart share a row. */
    bool lacks_users_models;     /* Some hours have a model only for their team. */
    bool only_own_teams;         /* The accounts are a namespace's copy. */
    const char *why_no_accounts; /* a sentence for the notes, or NULL */
    int64_t now_s;               /* of the cluster that has the accounts */
    struct mst_accounting_query query;
    MST_VEC(struct mst_accounted_job) jobs;     /* by submit time; none if totals are wanted */
    MST_VEC(struct mst_accounted_total) totals; /* by month, then the largest first */
    struct mst_accounted_total total;
};

static inline bool mst_period_has_month(struct mst_accounting_period period, int64_t month_s)
{
    return month_s * 1000 >= period.from_ms && month_s * 1000 < period.until_ms;
}

/* Returns false if the trace's times count from an unknown origin. */
bool mst_trace_has_dates(const struct mst_trace *trace);

static inline bool mst_accounting_wants_totals(const struct mst_accounting_query *query)
{
    return query->by_month || query->by_team || query->by_user || query->by_model;
}

/* The trace was read for accounting, and must outlive the result. */
struct mst_accounting mst_accounting_of(const struct mst_trace *trace,
                                        const struct mst_accounting_query *query);
/* Returns whether the period begins and ends with months of UTC, or is open. */
bool mst_period_has_whole_months(struct mst_accounting_period period);
/*
 * The query wants totals of whole months, and selects only by user and team. The accounts know
 * waits and losses only by team, and jobs and evictions not by model.
 */
struct mst_accounting mst_accounting_of_accounts(const struct mst_accounts *accounts,
                                                 const struct mst_accounting_query *query);
/* Asks the same source. */
struct mst_accounting mst_accounting_again(const struct mst_accounting *accounting,
                                           const struct mst_accounting_query *query);
/* Returns the part of the query's period that the source covers, which may be empty. */
struct mst_accounting_period mst_accounting_span(const struct mst_accounting *accounting);
/* Returns the seconds of the month that the accounts cover. */
int64_t mst_month_counted_s(const struct mst_accounts *accounts,
                            const struct mst_month_account *month);
/* Returns whether the month has models, waits, losses and the capacity for about all that time. */
bool mst_month_is_detailed(const struct mst_accounts *accounts,
                           const struct mst_month_account *month);
/* Takes `users` or `teams` of a query. */
bool mst_accounting_lists(struct mst_str name, const char *list);
void mst_accounting_done(struct mst_accounting *accounting);

#endif
