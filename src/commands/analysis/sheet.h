/*
 * sheet.h - rows of typed values, written as a table, as CSV or as JSON objects.
 *
 * Invariants: a spreadsheet takes no text of the CSV for a formula.
 */
#ifndef MST_ANALYSIS_SHEET_H
#define MST_ANALYSIS_SHEET_H

#include "codec/json.h"
#include "view/table.h"

typedef enum { MST_SHEET_TABLE, MST_SHEET_CSV, MST_SHEET_JSON } mst_sheet_format;

typedef enum {
    MST_SHEET_TEXT,
    MST_SHEET_DATE, /* Unix time */
    MST_SHEET_NUMBER,
    MST_SHEET_SECONDS,
    MST_SHEET_HOURS,
    MST_SHEET_SHARE, /* from 0 to 1 */
} mst_sheet_type;

/* An empty text and NAN are unknown values. */
struct mst_sheet_cell {
    const char *title, *key; /* for the table, and for the other formats */
    mst_sheet_type type;
    struct mst_str text;
    double number;
    bool hidden;
};

struct mst_sheet {
    mst_sheet_format format;
    bool lacks_zones; /* The dates only count as UTC, so a table cannot convert them. */
    struct mst_json_writer writer; /* CSV goes to its buffer too. */
    struct mst_table table;
    struct mst_arena scratch;
};

/* Takes the columns from any row. All rows must hide the same cells. */
void mst_sheet_head(struct mst_sheet *sheet, const struct mst_sheet_cell *cells, size_t count);
void mst_sheet_add(struct mst_sheet *sheet, const struct mst_sheet_cell *cells, size_t count);
void mst_sheet_done(struct mst_sheet *sheet);

#endif
