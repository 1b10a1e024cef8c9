/*
 * log_runs.h - joins the lines of the log of decisions into runs, and finds what each has used.
 *
 * A leader counts a run's GPU seconds, but the next one knows only the pods that it finds. Between
 * two lines of one leader, the difference of their counts is thus the use. Across a failover, and
 * after the last line, the use follows from the GPUs that the run held.
 */
#ifndef MST_TRACE_LOG_RUNS_H
#define MST_TRACE_LOG_RUNS_H

#include "trace/log_lines.h"
#include "trace/parts.h"

struct mst_log_event {
    mst_entry_kind kind;
    uint32_t all_pods;
    int64_t at_s;
    int64_t began_s;     /* the run's start, as far as the leader knows */
    int64_t found_s;     /* when that leader took the run over; 0: it did not, or is up to 0.7.0 */
    double gpu_seconds;  /* negative: absent */
    double held_gpus;    /* after the event; negative: absent */
    int64_t resized_s;   /* the last change of size before the event; 0: absent */
    double resized_gpus; /* held from then until the event */
    struct mst_str run;  /* "NAMESPACE GROUP POD" */
    struct mst_part *part;
};

/* The lists may have any order. */
struct mst_log_events {
    MST_VEC(struct mst_log_event) events;
    MST_VEC(struct mst_log_event) evictions; /* with only `at_s` and `run` */
    MST_VEC(int64_t) takeovers_s;            /* when leaders listed the jobs that ran */
};

static inline bool mst_log_event_adds_pods(const struct mst_log_event *e)
{
    return e->kind == MST_ENTRY_STARTED || e->kind == MST_ENTRY_EXTENDED;
}

/* Sorts the lists, and adds the parts of each run. */
void mst_log_runs_add(struct mst_parts *all, struct mst_log_events *log);

#endif
