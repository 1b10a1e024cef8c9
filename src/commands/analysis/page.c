/*
 * page.c - see page.h.
 */
#include "analysis/page.h"

#include <math.h>

#include "codec/json.h"
#include "inspect/web_page.h"

enum { CHART_WIDTH = 1000, CHART_HEIGHT = 100, DEPTH_MAX = 3 };

void mst_page_text(struct mst_str text, struct mst_buf *out)
{
    MST_AUTO(mst_buf) clean = { 0 };
    mst_utf8_clean(text, &clean);
    for (size_t i = 0; i < clean.n; i++) {
        if (clean.p[i] == '<' || clean.p[i] == '>' || clean.p[i] == '&' || clean.p[i] == '"')
            mst_buf_printf(out, "&#%d;", clean.p[i]);
        else
            mst_buf_char(out, clean.p[i]);
    }
}

void mst_page_element(const char *tag, const char *classes, struct mst_str text,
                      struct mst_buf *out)
{
    mst_buf_printf(out, *classes ? "<%s class=\"%s\">" : "<%s%s>", tag, classes);
    mst_page_text(text, out);
    mst_buf_printf(out, "</%s>", tag);
}

void mst_page_begin(struct mst_str headline, const char *classes, struct mst_buf *out)
{
    mst_buf_text(out, "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
                      "<meta http-equiv=\"Content-Security-Policy\" content=\"");
    mst_web_policy(false, out);
    mst_buf_printf(out,
                   "\">\n<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
                   "<link rel=\"icon\" href=\"data:,\">\n<title>muster</title>\n<style>%s</style>\n"
                   "</head>\n<body>\n<header><h1>muster</h1>",
                   mst_web_style);
    mst_page_element("span", "", headline, out);
    mst_buf_printf(out, "</header>\n<main class=\"%s\">\n", classes);
}

void mst_page_end(struct mst_buf *out)
{
    mst_buf_text(out, "</main>\n</body>\n</html>\n");
}

/* ---- tables ---- */

static const char *const CELL_CLASSES[2][2] = { { "", "dim" }, { "number", "number dim" } };

static void add_cell(const struct mst_column *column, const struct mst_cell *cell,
                     struct mst_buf *out)
{
    const char *style = CELL_CLASSES[column->right][cell->style == MST_STYLE_DIM];
    /* A phone has no heading, and shows the title above each value. */
    mst_buf_printf(out, "<td class=\"%s\" data-title=\"",
                   mst_str_is(cell->text, " ") ? "blank" : style);
    mst_page_text(mst_str_of(column->title), out);
    mst_buf_text(out, "\">");
    mst_page_text(cell->text, out);
    mst_buf_text(out, "</td>");
}

/* The page's policy forbids the attribute `style`, so a bar is a drawing. */
static void add_bar(double length, struct mst_buf *out)
{
    mst_buf_text(out, "<td class=\"bar\">");
    if (!isnan(length))
        mst_buf_printf(out,
                       "<svg aria-hidden=\"true\"><rect width=\"%.1f%%\" height=\"100%%\"/></svg>",
                       100 * MST_MIN(length, 1.0));
    mst_buf_text(out, "</td>");
}

void mst_page_table(const struct mst_table *table, const struct mst_page_row *rows,
                    struct mst_buf *out)
{
    const uint32_t columns = table->column_count;
    mst_assert(columns);
    mst_buf_text(out, "<table>\n<thead><tr>");
    for (uint32_t i = 0; i < columns; i++)
        mst_page_element("th", CELL_CLASSES[table->columns[i].right][0],
                         mst_str_of(table->columns[i].title), out);
    mst_buf_printf(out, "%s</tr></thead>\n<tbody>\n", rows ? "<th class=\"bar\"></th>" : "");
    for (uint32_t row = 0; row < table->cells.n / columns; row++) {
        if (rows)
            mst_buf_printf(out, "<tr class=\"depth%u%s\">",
                           MST_MIN(rows[row].depth, (uint32_t)DEPTH_MAX),
                           rows[row].over ? " over" : "");
        else
            mst_buf_text(out, "<tr>");
        for (uint32_t i = 0; i < columns; i++)
            add_cell(&table->columns[i], &table->cells.v[row * columns + i], out);
        if (rows)
            add_bar(rows[row].bar, out);
        mst_buf_text(out, "</tr>\n");
    }
    mst_buf_text(out, "</tbody>\n</table>\n");
}

/* ---- charts ---- */

void mst_page_legend(const struct mst_page_legend *legend, struct mst_buf *out)
{
    static const char *const classes[MST_PAGE_BANDS] = { "team1", "team2", "team3", "team4" };
    mst_buf_text(out, "<p class=\"colours dim\">");
    for (uint32_t i = 0; i < legend->count; i++)
        mst_page_element("span", classes[i],
                         legend->teams[i].n ? legend->teams[i] : MST_STR("(no team)"), out);
    if (legend->has_others)
        mst_page_element("span", "team0", MST_STR("other teams"), out);
    if (legend->capacity)
        mst_page_element("span", "capacity", mst_str_of(legend->capacity), out);
    mst_buf_text(out, "</p>\n");
}

/* An even top has a whole middle. */
double mst_page_chart_top(double gpus)
{
    return 2 * ceil(gpus / 2);
}

void mst_page_chart_begin(struct mst_buf *out)
{
    mst_buf_printf(out,
                   "<svg viewBox=\"0 0 %d %d\" preserveAspectRatio=\"none\" role=\"img\" "
                   "aria-label=\"GPUs over time\">",
                   CHART_WIDTH, CHART_HEIGHT);
}

void mst_page_area(uint32_t band, const struct mst_page_step *steps, uint32_t count,
                   struct mst_buf *out)
{
    mst_buf_printf(out, "<path class=\"team%u\" d=\"M0 %d", band, CHART_HEIGHT);
    for (const struct mst_page_step *step = steps; step < steps + count; step++)
        mst_buf_printf(out, "V%.1fH%.1f", CHART_HEIGHT * (1 - step->height),
                       CHART_WIDTH * step->end);
    mst_buf_printf(out, "V%dZ\"/>", CHART_HEIGHT);
}

void mst_page_grid(uint32_t columns, struct mst_buf *out)
{
    mst_buf_printf(out, "<path class=\"grid\" d=\"M0 %dH%d", CHART_HEIGHT / 2, CHART_WIDTH);
    for (uint32_t i = 1; i < columns; i++)
        mst_buf_printf(out, "M%.4g 0V%d", (double)CHART_WIDTH * i / columns, CHART_HEIGHT);
    mst_buf_text(out, "\"/>");
}

void mst_page_capacity(double gpus, double top, double from, double to, struct mst_buf *out)
{
    mst_buf_printf(out,
                   "<path class=\"capacity\" d=\"M%.4g %.1fH%.4g\"><title>%.0f GPUs</title></path>",
                   CHART_WIDTH * from, CHART_HEIGHT * (1 - gpus / top), CHART_WIDTH * to, gpus);
}

void mst_page_chart_end(double top, struct mst_buf *out)
{
    mst_buf_printf(
        out, "</svg><div class=\"scale\"><span>%.0f</span><span>%.0f</span><span>0</span></div>",
        top, top / 2);
}
