/*
 * csv.h - splits delimited text into rows and cells, each with its position.
 *
 * Source: RFC 4180, with any line ending, and blanks around cells. With the separator '|', a quote
 *         that is not closed on its line is text, because sacct does not quote.
 */
#ifndef MST_CSV_H
#define MST_CSV_H

#include "base/mem.h"

struct mst_csv_cell {
    struct mst_str text; /* trimmed; valid until the next row */
    uint32_t line, col;
};

/* Zero-initialise, then set `rest` and `separator`. */
struct mst_csv {
    struct mst_str rest;
    char separator;
    bool loose_quotes; /* A quote that does not close in its cell is text, as after mysql -B. */
    uint32_t lines;    /* consumed */
    MST_VEC(struct mst_csv_cell) cells;
    bool bad_quote; /* in the last cell; the rest of its line was dropped */
    bool multiline; /* a cell of this row contains a line break */
    struct mst_arena arena;
};

/* Reads the next row, which has at least one cell. False at the end of the text. */
bool mst_csv_next(struct mst_csv *csv);
void mst_csv_done(struct mst_csv *csv);
/* Without surrounding spaces, tabs and no-break spaces, or trailing NULs. */
struct mst_str mst_csv_trim(struct mst_str text);

#endif
