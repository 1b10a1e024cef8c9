/*
 * report_internal.h - what the sections of the monthly report share.
 */
#ifndef MST_ANALYSIS_REPORT_INTERNAL_H
#define MST_ANALYSIS_REPORT_INTERNAL_H

#include "analysis/accounting_print.h"
#include "analysis/page.h"
#include "analysis/report_page.h"

struct mst_report {
    const struct mst_accounting *teams;
    struct mst_accounting_query all;   /* the filters, without any `by` */
    struct mst_accounting_period span; /* It is not empty if the sections below are written. */
    struct mst_arena *arena;
    struct mst_buf *out;
};

/* Zero-initialised is valid. Its cells read as those of the command's tables. */
struct mst_report_table {
    struct mst_sheet sheet;
    MST_VEC(struct mst_page_row) rows;
};

void mst_report_table_add(struct mst_report_table *table, const struct mst_sheet_cell *cells,
                          size_t count, struct mst_page_row row);
/* Writes nothing if there are no rows. Frees the table. */
void mst_report_table_finish(struct mst_report_table *table, struct mst_buf *out);

/* Opens a section, which the caller closes. */
void mst_report_heading(const struct mst_report *r, const char *title);
/* Writes a paragraph, in which the text stays text. */
void mst_report_note(const struct mst_report *r, const char *text);
#define MST_REPORT_NOTE(r, ...) mst_report_note((r), mst_arena_printf((r)->arena, __VA_ARGS__).p)
/* As in "2026-03-04". */
const char *mst_report_day(const struct mst_report *r, int64_t unix_s);

/* These write a whole section. */
void mst_report_months(const struct mst_report *r);
void mst_report_allocations(const struct mst_report *r, const struct mst_report_queues *queues);

#endif
