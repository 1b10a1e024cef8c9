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
/* One line for each job: "job/NAMESPACE/train", or "job/train" if the query has a namespace. */
void mst_accounting_print_names(const struct mst_accounting *accounting, struct mst_buf *out);

#endif
