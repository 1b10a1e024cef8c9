/*
 * accounting_print.h - the columns and the notes of muster history.
 */
#ifndef MST_ANALYSIS_ACCOUNTING_PRINT_H
#define MST_ANALYSIS_ACCOUNTING_PRINT_H

#include "analysis/accounting.h"
#include "analysis/sheet.h"

/*
 * `ret_notes` gets a table's sum, and a line for each thing that the source lacks. JSON has all
 * that itself.
 */
void mst_accounting_print(const struct mst_accounting *accounting, mst_sheet_format format,
                          bool wide, struct mst_buf *out, struct mst_buf *ret_notes);
/* Appends only what the source lacks, as one line for each thing. */
void mst_accounting_notes(const struct mst_accounting *accounting, struct mst_buf *out);

/* The figures of a total. NAN is one that the source lacks. */
struct mst_accounted_figures {
    double jobs, gpu_hours, share, mean_wait_s, evictions, lost_gpu_hours;
};
struct mst_accounted_figures mst_accounted_figures_of(const struct mst_accounting *accounting,
                                                      const struct mst_accounted_total *total);
/* As in "2026-03". */
struct mst_str mst_month_text(int64_t unix_s, struct mst_arena *arena);

/* One line for each job: "job/NAMESPACE/train", or "job/train" if the query has a namespace. */
void mst_accounting_print_names(const struct mst_accounting *accounting, struct mst_buf *out);

#endif
