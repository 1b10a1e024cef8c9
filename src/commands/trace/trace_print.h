/*
 * trace_print.h - the summary of one or several runs of a trace, as tables and as JSON.
 */
#ifndef MST_TRACE_PRINT_H
#define MST_TRACE_PRINT_H

#include "trace/outcome.h"
#include "view/table.h"

struct mst_trace_report {
    struct mst_str file;
    const struct mst_trace *trace;
    const struct mst_outcome *runs;
    uint32_t run_count;
    struct mst_outcome recorded; /* No job has started if the file has no start times. */
    const struct mst_goal *goal; /* may be NULL */
    bool wide;                   /* all teams, and all listed jobs that never fit */
};

struct mst_trace_section {
    const char *title;
    struct mst_table table;
};

/* What the terminal and the page both show. Zero-initialised is valid and empty. */
struct mst_trace_view {
    struct mst_str headline;
    struct mst_str *labels;        /* of the runs, then "recorded"; a long one becomes a number */
    MST_VEC(struct mst_str) notes; /* how the file was read, and what limits the figures */
    struct mst_trace_section sections[4];
    uint32_t section_count;
    struct mst_arena arena;
};

void mst_trace_view_init(struct mst_trace_view *view, const struct mst_trace_report *report);
void mst_trace_view_done(struct mst_trace_view *view);

/* The view as text. */
void mst_trace_print(const struct mst_trace_report *report, bool colours, struct mst_buf *out);
/* Every figure, also those that the tables leave out. */
void mst_trace_json(const struct mst_trace_report *report, struct mst_buf *out);

#endif
