/*
 * accounting_print.h - the columns and the notes of muster history.
 */
#ifndef MST_ANALYSIS_ACCOUNTING_PRINT_H
#define MST_ANALYSIS_ACCOUNTING_PRINT_H

#include "analysis/accounting.h"
#include "analysis/sheet.h"

/* `ret_notes` gets a line for each thing that the source lacks. JSON has those lines itself. */
void mst_accounting_print(const struct mst_accounting *accounting, mst_sheet_format format,
                          bool wide, struct mst_buf *out, struct mst_buf *ret_notes);

#endif
