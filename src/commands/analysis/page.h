/*
 * page.h - the pieces of an HTML report without scripts, with the style sheet of the web view.
 *
 * Invariants: whatever comes as a struct mst_str or in a table stays text.
 */
#ifndef MST_ANALYSIS_PAGE_H
#define MST_ANALYSIS_PAGE_H

#include "view/table.h"

void mst_page_begin(struct mst_str headline, const char *classes, struct mst_buf *out);
void mst_page_end(struct mst_buf *out);
void mst_page_text(struct mst_str text, struct mst_buf *out);
void mst_page_element(const char *tag, const char *classes, struct mst_str text,
                      struct mst_buf *out);

/* How a row is drawn. */
struct mst_page_row {
    double bar; /* from 0 to 1; NAN: none */
    uint32_t depth;
    bool over;
};

/* With `rows`, of which there is one for each of the table's, a last column has their bars. */
void mst_page_table(const struct mst_table *table, const struct mst_page_row *rows,
                    struct mst_buf *out);

/* ---- charts of GPUs over time, whose positions are from 0 to 1 ---- */

enum { MST_PAGE_BANDS = 4 }; /* teams with a colour of their own */

struct mst_page_legend {
    struct mst_str teams[MST_PAGE_BANDS];
    uint32_t count;
    bool has_others;
    const char *capacity; /* NULL: there is no such line */
};

/* A step begins where the last one has ended. */
struct mst_page_step {
    double height, end;
};

void mst_page_legend(const struct mst_page_legend *legend, struct mst_buf *out);
/* Returns the GPUs at the top of a chart that must show so many. */
double mst_page_chart_top(double gpus);
void mst_page_chart_begin(struct mst_buf *out);
/* The band 0 is that of the other teams. A later area covers an earlier one. */
void mst_page_area(uint32_t band, const struct mst_page_step *steps, uint32_t count,
                   struct mst_buf *out);
void mst_page_grid(uint32_t columns, struct mst_buf *out);
void mst_page_capacity(double gpus, double top, double from, double to, struct mst_buf *out);
void mst_page_chart_end(double top, struct mst_buf *out);

#endif
