/*
 * trace_page.c - the summary of a trace's runs as HTML, with the style sheet of the web view.
 */
#include "trace/trace_page.h"

#include "base/time_text.h"
#include "codec/json.h"
#include "inspect/web_page.h"

enum { CHART_WIDTH = 1000, CHART_HEIGHT = 100, AXIS_STEPS = 4 };

static void add_text(struct mst_str text, struct mst_buf *out)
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

static void add_element(const char *tag, const char *classes, struct mst_str text,
                        struct mst_buf *out)
{
    mst_buf_printf(out, *classes ? "<%s class=\"%s\">" : "<%s%s>", tag, classes);
    add_text(text, out);
    mst_buf_printf(out, "</%s>", tag);
}

static void add_section(const struct mst_trace_section *section, struct mst_buf *out)
{
    static const char *const classes[2][2] = { { "", "dim" }, { "number", "number dim" } };
    const struct mst_table *table = &section->table;
    mst_assert(table->column_count);
    mst_buf_printf(out, "<section>\n<h2>%s</h2>\n<table>\n<thead><tr>", section->title);
    for (uint32_t i = 0; i < table->column_count; i++)
        add_element("th", classes[table->columns[i].right][0], mst_str_of(table->columns[i].title),
                    out);
    mst_buf_text(out, "</tr></thead>\n<tbody>\n");
    for (uint32_t i = 0; i < table->cells.n; i++) {
        const uint32_t column = i % table->column_count;
        const struct mst_cell *cell = &table->cells.v[i];
        mst_buf_text(out, column ? "" : "<tr>");
        add_element("td", classes[table->columns[column].right][cell->style == MST_STYLE_DIM],
                    cell->text, out);
        mst_buf_text(out, column + 1 < table->column_count ? "" : "</tr>\n");
    }
    mst_buf_text(out, "</tbody>\n</table>\n</section>\n");
}

/* ---- charts: all runs share their scales ---- */

struct scale {
    int64_t end_ms;
    double top[2]; /* running, waiting */
};

/* The mean number of GPUs in a slice; negative after the run's end. */
static double level(const struct mst_outcome *run, int64_t slice, bool waiting)
{
    const int64_t ms = MST_MIN(run->slice_ms, run->end_ms - slice * run->slice_ms);
    if (ms <= 0)
        return -1;
    return (waiting ? run->slices[slice].waiting : run->slices[slice].running) / (double)ms;
}

/* The lanes are the runs, and then the history if it records waits. Returns NULL after them. */
static const struct mst_outcome *lane(const struct mst_trace_report *report, uint32_t i)
{
    if (i < report->run_count)
        return &report->runs[i];
    return i == report->run_count && report->recorded.waits.all.started ? &report->recorded : NULL;
}

static struct scale scale_of(const struct mst_trace_report *report)
{
    struct scale scale = { .end_ms = 1 };
    for (uint32_t i = 0; lane(report, i); i++) {
        const struct mst_outcome *run = lane(report, i);
        scale.end_ms = MST_MAX(scale.end_ms, run->end_ms);
        scale.top[0] = MST_MAX(scale.top[0], (double)run->capacity[MST_TRACE_GPUS]);
        for (int k = 0; k < 2 * MST_OUTCOME_SLICES; k++)
            scale.top[k % 2] = MST_MAX(scale.top[k % 2], level(run, k / 2, k % 2));
    }
    return scale;
}

static void add_chart(const struct mst_outcome *run, const struct scale *scale, bool waiting,
                      struct mst_buf *out)
{
    mst_buf_printf(out,
                   "<svg viewBox=\"0 0 %d %d\" preserveAspectRatio=\"none\" role=\"img\" "
                   "aria-label=\"GPUs over time\"><path d=\"M0 %d",
                   CHART_WIDTH, CHART_HEIGHT, CHART_HEIGHT);
    for (int64_t i = 0; i < MST_OUTCOME_SLICES && level(run, i, waiting) >= 0; i++) {
        const int64_t to_ms = MST_MIN((i + 1) * run->slice_ms, run->end_ms);
        mst_buf_printf(out, "V%.1fH%.1f",
                       CHART_HEIGHT * (1 - level(run, i, waiting) / scale->top[waiting]),
                       CHART_WIDTH * (double)to_ms / (double)scale->end_ms);
    }
    mst_buf_printf(out, "V%dZ\"/></svg>", CHART_HEIGHT);
}

static void add_charts(const struct mst_trace_report *report, const struct mst_trace_view *view,
                       struct mst_buf *out)
{
    const struct scale scale = scale_of(report);
    for (int waiting = 0; waiting < 2; waiting++) {
        if (scale.top[waiting] < 0.5)
            continue;
        mst_buf_printf(out, "<section>\n<h2>GPUs of %s jobs, from 0 to %.0f</h2>\n",
                       waiting ? "waiting" : "running", scale.top[waiting]);
        for (uint32_t i = 0; lane(report, i); i++) {
            mst_buf_text(out, "<div class=\"lane\">");
            add_element("span", "", view->labels[i], out);
            add_chart(lane(report, i), &scale, waiting, out);
            mst_buf_text(out, "</div>\n");
        }
        mst_buf_text(out, "<div class=\"lane\"><span></span><div class=\"ticks\">");
        for (int i = 0; i <= AXIS_STEPS; i++) {
            mst_buf_text(out, "<span>");
            mst_duration_print_short(scale.end_ms * i / AXIS_STEPS / 1000 * MST_NS_PER_S, out);
            mst_buf_text(out, "</span>");
        }
        mst_buf_text(out, "</div></div>\n</section>\n");
    }
}

void mst_trace_page(const struct mst_trace_report *report, struct mst_buf *out)
{
    MST_AUTO(mst_trace_view) view = { 0 };
    mst_trace_view_init(&view, report);
    mst_buf_text(out, "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
                      "<meta http-equiv=\"Content-Security-Policy\" content=\"");
    mst_web_policy(false, out);
    mst_buf_printf(out,
                   "\">\n<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
                   "<link rel=\"icon\" href=\"data:,\">\n<title>muster</title>\n<style>%s</style>\n"
                   "</head>\n<body>\n<header><h1>muster</h1>",
                   mst_web_style);
    add_element("span", "", view.headline, out);
    mst_buf_text(out, "</header>\n<main class=\"trace\">\n<section>\n");
    for (uint32_t i = 0; i < view.notes.n; i++)
        add_element("p", "dim", view.notes.v[i], out);
    mst_buf_text(out, "\n</section>\n");
    for (uint32_t i = 0; i < view.section_count; i++) {
        add_section(&view.sections[i], out);
        if (!i)
            add_charts(report, &view, out);
    }
    mst_buf_text(out, "</main>\n</body>\n</html>\n");
}
