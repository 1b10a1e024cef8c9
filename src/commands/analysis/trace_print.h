/*
 * trace_print.h - the summary of one or several runs of a trace, as tables and as JSON.
 */
#ifndef MST_ANALYSIS_PRINT_H
#define MST_ANALYSIS_PRINT_H

#include "analysis/comparison.h"
#include "view/table.h"

struct mst_trace_report {
    struct mst_str file;
    const struct mst_trace *trace;
    const struct mst_outcome *runs;
    uint32_t run_count;
    struct mst_outcome recorded; /* No job has started if the file has no start times. */
    /* One for each run but those of a sizing: the first with the history, others with the first. */
    const struct mst_comparison *comparisons;
    uint32_t comparison_count;
    uint32_t without_gpus;       /* jobs of the file */
    uint32_t left_out;           /* all of those, or none */
    const struct mst_goal *goal; /* may be NULL */
    bool wide;                   /* all teams, and all listed jobs that never fit */
};

struct mst_trace_section {
    const char *title;
    struct mst_table table;
};

/* A bold line is a heading for the lines after it. */
struct mst_verdict_line {
    mst_style style;
    struct mst_str text;
};

/* What the terminal and the page both show. Zero-initialised is valid and empty. */
struct mst_trace_view {
    struct mst_str headline;
    MST_VEC(struct mst_str) warnings; /* why the verdict may mislead, and faults of the queues */
    MST_VEC(struct mst_verdict_line) verdict;
    struct mst_str *labels;        /* of the runs, then "recorded"; a long one becomes a number */
    MST_VEC(struct mst_str) notes; /* how the file was read, and what limits the figures */
    struct mst_trace_section sections[6];
    uint32_t section_count;
    struct mst_arena arena;
};

void mst_trace_view_init(struct mst_trace_view *view, const struct mst_trace_report *report);
void mst_trace_view_done(struct mst_trace_view *view);

/* A duration for people, in whole seconds. */
struct mst_str mst_trace_time_text(struct mst_arena *arena, int64_t ms);

/* As in "Skipped 2 rows (first: line 7): never started". */
struct mst_str mst_trace_remark_text(const struct mst_trace *trace,
                                     const struct mst_trace_remark *remark,
                                     struct mst_arena *arena);

/* The view as text. */
void mst_trace_print(const struct mst_trace_report *report, bool colours, struct mst_buf *out);
/* Every figure, also those that the tables leave out. */
void mst_trace_json(const struct mst_trace_report *report, struct mst_buf *out);

#endif
