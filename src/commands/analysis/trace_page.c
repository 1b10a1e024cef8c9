/*
 * trace_page.c - the summary of a trace's runs as HTML, with the style sheet of the web view.
 */
#include "analysis/trace_page.h"

#include <math.h>

#include "analysis/page.h"
#include "base/time_text.h"

enum { AXIS_STEPS = 4 };
static_assert((int)MST_OUTCOME_BANDS == MST_PAGE_BANDS);

static void add_section(const struct mst_trace_section *section, struct mst_buf *out)
{
    mst_buf_printf(out, "<section>\n<h2>%s</h2>\n", section->title);
    mst_page_table(&section->table, nullptr, out);
    mst_buf_text(out, "</section>\n");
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
        mst_page_text(*warning, out);
        mst_buf_text(out, "</p>");
    }
    MST_EACH_ITEM (line, view->verdict)
        mst_page_element(line->style == MST_STYLE_BOLD ? "h3" : "p", class_of(line->style),
                         line->text, out);
    mst_buf_text(out, "\n</section>\n");
    if (!view->notes.n)
        return;
    mst_buf_text(out, "<section>\n");
    MST_EACH_ITEM (note, view->notes)
        mst_page_element("p", "dim", *note, out);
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
    for (size_t k = 0; k < MST_COUNT(scale.top); k++)
        scale.top[k] = mst_page_chart_top(round(scale.top[k]));
    return scale;
}

static void add_area(const struct mst_outcome *run, const struct scale *scale, bool waiting,
                     uint32_t bands, struct mst_buf *out)
{
    struct mst_page_step steps[MST_OUTCOME_SLICES];
    uint32_t n = 0;
    for (; n < MST_OUTCOME_SLICES && level(run, n, waiting, bands) >= 0; n++) {
        const int64_t to_ms = MST_MIN((n + 1) * run->slice_ms, run->end_ms);
        steps[n] = (struct mst_page_step){ level(run, n, waiting, bands) / scale->top[waiting],
                                           (double)to_ms / (double)scale->end_ms };
    }
    mst_page_area(bands, steps, n, out);
}

/* A `capacity` of 0 gets no line. */
static void add_chart(const struct mst_outcome *run, const struct scale *scale, bool waiting,
                      int64_t capacity, struct mst_buf *out)
{
    const double top = scale->top[waiting];
    mst_page_chart_begin(out);
    add_area(run, scale, waiting, ALL_JOBS, out);
    for (uint32_t bands = run->charted.n; bands; bands--) /* Each area covers part of the last. */
        add_area(run, scale, waiting, bands, out);
    mst_page_grid(AXIS_STEPS, out);
    if (capacity)
        mst_page_capacity((double)capacity, top, 0, 1, out);
    mst_page_chart_end(top, out);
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
        mst_page_element("span", "", text, out);
    }
    mst_buf_text(out, "</div></div>\n");
}

static void add_legend(const struct mst_trace_report *report, bool waiting, struct mst_buf *out)
{
    const struct mst_charted_teams *charted = &report->recorded.charted;
    struct mst_page_legend legend = { .count = charted->n,
                                      .has_others =
                                          report->trace->teams.list.n > MST_OUTCOME_BANDS };
    for (uint32_t i = 0; i < charted->n; i++)
        legend.teams[i] = report->trace->teams.list.v[charted->v[i]].text;
    if (!waiting && report->runs[0].capacity[MST_TRACE_GPUS])
        legend.capacity = "capacity of the simulated nodes";
    mst_page_legend(&legend, out);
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
            mst_page_element("span", "", view->labels[i], out);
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
    mst_page_begin(view.headline, "trace", out);
    add_verdict(&view, out);
    add_charts(report, &view, out);
    for (uint32_t i = 0; i < view.section_count; i++)
        add_section(&view.sections[i], out);
    mst_page_end(out);
}
