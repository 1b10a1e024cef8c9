/*
 * trace_page.c - the summary of a trace's runs as HTML, with the style sheet of the web view.
 */
#include "analysis/trace_page.h"

#include <math.h>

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
        const char *style = classes[table->columns[column].right][cell->style == MST_STYLE_DIM];
        /* A phone has no heading, and shows the title above each value. */
        mst_buf_printf(out, "<td class=\"%s\" data-title=\"",
                       mst_str_is(cell->text, " ") ? "blank" : style);
        add_text(mst_str_of(table->columns[column].title), out);
        mst_buf_text(out, "\">");
        add_text(cell->text, out);
        mst_buf_text(out, "</td>");
        mst_buf_text(out, column + 1 < table->column_count ? "" : "</tr>\n");
    }
    mst_buf_text(out, "</tbody>\n</table>\n</section>\n");
}

static const char *class_of(mst_style style)
{
    if (style == MST_STYLE_GOOD)
        return "good";
    return style == MST_STYLE_BAD ? "bad" : "";
}

static void add_verdict(const struct mst_trace_view *view, struct mst_buf *out)
{
    mst_buf_text(out, "<section id=\"verdict\">\n<h2>Verdict</h2>\n");
    MST_EACH_ITEM (warning, view->warnings) {
        mst_buf_text(out, "<p class=\"caveat\">Warning: ");
        add_text(*warning, out);
        mst_buf_text(out, "</p>");
    }
    MST_EACH_ITEM (line, view->verdict)
        add_element(line->style == MST_STYLE_BOLD ? "h3" : "p", class_of(line->style), line->text,
                    out);
    mst_buf_text(out, "\n</section>\n");
    if (!view->notes.n)
        return;
    mst_buf_text(out, "<section>\n");
    MST_EACH_ITEM (note, view->notes)
        add_element("p", "dim", *note, out);
    mst_buf_text(out, "\n</section>\n");
}

/* ---- charts: all runs share their scales ---- */

struct scale {
    int64_t end_ms;
    double top[2]; /* running, waiting */
};

enum { ALL_JOBS = 0 };

static double gpu_ms(const struct mst_outcome_slice *slice, bool waiting)
{
    return waiting ? slice->waiting : slice->running;
}

/* The mean GPUs in a slice, of ALL_JOBS or of the first `bands`; negative after the run's end. */
static double level(const struct mst_outcome *run, int64_t slice, bool waiting, uint32_t bands)
{
    const int64_t ms = MST_MIN(run->slice_ms, run->end_ms - slice * run->slice_ms);
    if (ms <= 0)
        return -1;
    double sum = bands == ALL_JOBS ? gpu_ms(&run->slices[slice], waiting) : 0;
    for (uint32_t i = 0; i < bands; i++)
        sum += gpu_ms(&run->bands[i][slice], waiting);
    return sum / (double)ms;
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
            scale.top[k % 2] = MST_MAX(scale.top[k % 2], level(run, k / 2, k % 2, ALL_JOBS));
    }
    for (size_t k = 0; k < MST_COUNT(scale.top); k++) /* An even top has a whole middle. */
        scale.top[k] = 2 * ceil(round(scale.top[k]) / 2);
    return scale;
}

static void add_area(const struct mst_outcome *run, const struct scale *scale, bool waiting,
                     uint32_t bands, struct mst_buf *out)
{
    mst_buf_printf(out, "<path class=\"team%u\" d=\"M0 %d", bands, CHART_HEIGHT);
    for (int64_t i = 0; i < MST_OUTCOME_SLICES && level(run, i, waiting, bands) >= 0; i++) {
        const int64_t to_ms = MST_MIN((i + 1) * run->slice_ms, run->end_ms);
        mst_buf_printf(out, "V%.1fH%.1f",
                       CHART_HEIGHT * (1 - level(run, i, waiting, bands) / scale->top[waiting]),
                       CHART_WIDTH * (double)to_ms / (double)scale->end_ms);
    }
    mst_buf_printf(out, "V%dZ\"/>", CHART_HEIGHT);
}

/* A `capacity` of 0 gets no line. */
static void add_chart(const struct mst_outcome *run, const struct scale *scale, bool waiting,
                      int64_t capacity, struct mst_buf *out)
{
    const double top = scale->top[waiting];
    mst_buf_printf(out,
                   "<svg viewBox=\"0 0 %d %d\" preserveAspectRatio=\"none\" role=\"img\" "
                   "aria-label=\"GPUs over time\">",
                   CHART_WIDTH, CHART_HEIGHT);
    add_area(run, scale, waiting, ALL_JOBS, out);
    for (uint32_t bands = run->charted.n; bands; bands--) /* Each area covers part of the last. */
        add_area(run, scale, waiting, bands, out);
    mst_buf_printf(out, "<path class=\"grid\" d=\"M0 %dH%d", CHART_HEIGHT / 2, CHART_WIDTH);
    for (int i = 1; i < AXIS_STEPS; i++)
        mst_buf_printf(out, "M%d 0V%d", CHART_WIDTH * i / AXIS_STEPS, CHART_HEIGHT);
    mst_buf_text(out, "\"/>");
    if (capacity)
        mst_buf_printf(out,
                       "<path class=\"capacity\" d=\"M0 %.1fH%d\"><title>%lld GPUs</title></path>",
                       CHART_HEIGHT * (1 - (double)capacity / top), CHART_WIDTH,
                       (long long)capacity);
    mst_buf_printf(
        out, "</svg><div class=\"scale\"><span>%.0f</span><span>%.0f</span><span>0</span></div>",
        top, top / 2);
}

/* Earlier times count from some origin, and later ones are a spreadsheet's days. */
static bool has_dates(const struct mst_trace *trace)
{
    const int64_t year = mst_date_of(trace->origin_ms / 1000).year;
    return year >= 1990 && year < 2070;
}

static void add_time_axis(const struct mst_trace *trace, int64_t end_ms, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    mst_buf_text(out, "<div class=\"lane\"><span></span><div class=\"ticks\">");
    for (int i = 0; i <= AXIS_STEPS; i++) {
        const int64_t ms = end_ms * i / AXIS_STEPS;
        struct mst_str text = mst_trace_time_text(&arena, ms);
        if (has_dates(trace)) {
            const struct mst_date d = mst_date_of((trace->origin_ms + ms) / 1000);
            text = mst_arena_printf(&arena, "%d-%02d-%02d\n%02d:%02d", (int)d.year, (int)d.month,
                                    (int)d.day, (int)d.hour, (int)d.minute);
        }
        add_element("span", "", text, out);
    }
    mst_buf_text(out, "</div></div>\n");
}

static void add_legend(const struct mst_trace_report *report, bool waiting, struct mst_buf *out)
{
    static const char *const classes[MST_OUTCOME_BANDS] = { "team1", "team2", "team3", "team4" };
    const struct mst_charted_teams *charted = &report->recorded.charted;
    mst_buf_text(out, "<p class=\"colours dim\">");
    for (uint32_t i = 0; i < charted->n; i++) {
        const struct mst_str name = report->trace->teams.list.v[charted->v[i]].text;
        add_element("span", classes[i], name.n ? name : MST_STR("(no team)"), out);
    }
    if (report->trace->teams.list.n > MST_OUTCOME_BANDS)
        add_element("span", "team0", MST_STR("other teams"), out);
    if (!waiting && report->runs[0].capacity[MST_TRACE_GPUS])
        add_element("span", "capacity", MST_STR("capacity of the simulated nodes"), out);
    mst_buf_text(out, "</p>\n");
}

static void add_charts(const struct mst_trace_report *report, const struct mst_trace_view *view,
                       struct mst_buf *out)
{
    const struct scale scale = scale_of(report);
    for (int waiting = 0; waiting < 2; waiting++) {
        if (scale.top[waiting] < 0.5)
            continue;
        mst_buf_printf(out, "<section>\n<h2>GPUs of %s jobs</h2>\n",
                       waiting ? "waiting" : "running");
        add_legend(report, waiting, out);
        for (uint32_t i = 0; lane(report, i); i++) {
            mst_buf_text(out, "<div class=\"lane\">");
            add_element("span", "", view->labels[i], out);
            const struct mst_outcome *nodes = &report->runs[i < report->run_count ? i : 0];
            add_chart(lane(report, i), &scale, waiting,
                      waiting ? 0 : nodes->capacity[MST_TRACE_GPUS], out);
            mst_buf_text(out, "</div>\n");
        }
        add_time_axis(report->trace, scale.end_ms, out);
        mst_buf_text(out, "</section>\n");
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
    mst_buf_text(out, "</header>\n<main class=\"trace\">\n");
    add_verdict(&view, out);
    add_charts(report, &view, out);
    for (uint32_t i = 0; i < view.section_count; i++)
        add_section(&view.sections[i], out);
    mst_buf_text(out, "</main>\n</body>\n</html>\n");
}
