/*
 * report_months.c - the report's use by month against the capacity, as a chart and a table.
 *
 * Both are means over the time that the source has of a month. A month that has begun, or whose
 * capacity is known only in part, can so be compared with the others.
 */
#include <math.h>

#include "analysis/report_internal.h"

enum { LABELS_MAX = 13 };

struct month {
    int64_t from_s;
    double seconds;  /* that the report covers */
    double capacity; /* in GPUs; NAN: unknown */
    bool estimated;  /* The capacity is that of a part of those seconds. */
    struct mst_accounted_figures figures;
    double bands[MST_PAGE_BANDS]; /* GPU seconds of the largest teams */
};
typedef MST_VEC(struct month) months;

static double mean_gpus(const struct month *month)
{
    return month->figures.gpu_hours * 3600 / month->seconds;
}

/* Returns NULL outside the report. The months are in order. */
static struct month *month_at(const months *list, int64_t from_s)
{
    constexpr double MEAN_MONTH_S = 365.2425 * 86400 / 12;
    const int64_t i = llround((double)(from_s - list->v[0].from_s) / MEAN_MONTH_S);
    return i >= 0 && i < list->n ? &list->v[i] : nullptr;
}

static void set_capacities(const struct mst_accounts *accounts, const months *list)
{
    MST_EACH_ITEM (stored, accounts->months) {
        struct month *month = month_at(list, (*stored)->from_s);
        double gpu_seconds = 0;
        MST_EACH_ITEM (model, (*stored)->capacity)
            gpu_seconds += model->gpu_seconds;
        if (!month || !(*stored)->detailed_s || gpu_seconds <= 0)
            continue;
        month->capacity = gpu_seconds / (double)(*stored)->detailed_s;
        month->estimated = !mst_month_is_detailed(accounts, *stored);
    }
}

static void set_uses(const struct mst_report *r, const struct mst_page_legend *legend,
                     const months *list)
{
    struct mst_accounting_query query = r->all;
    struct month *month;
    query.by_month = true;
    MST_AUTO(mst_accounting) whole = mst_accounting_again(r->teams, &query);
    MST_EACH_ITEM (total, whole.totals)
        if ((month = month_at(list, total->month_ms / 1000)))
            month->figures = mst_accounted_figures_of(&whole, total);
    query.by_team = true;
    MST_AUTO(mst_accounting) parts = mst_accounting_again(r->teams, &query);
    MST_EACH_ITEM (total, parts.totals)
        for (uint32_t i = 0; i < legend->count; i++)
            if (mst_str_eq(total->team, legend->teams[i]) &&
                (month = month_at(list, total->month_ms / 1000)))
                month->bands[i] += total->gpu_seconds;
}

static months months_of(const struct mst_report *r, const struct mst_page_legend *legend)
{
    months list = {};
    for (int64_t from_s = mst_month_start(r->span.from_ms / 1000);
         !list.n || from_s * 1000 < r->span.until_ms; from_s = mst_month_after(from_s)) {
        const int64_t ms = MST_MIN(mst_month_after(from_s) * 1000, r->span.until_ms) -
                           MST_MAX(from_s * 1000, r->span.from_ms);
        mst_vec_push(&list, (struct month){ from_s, (double)ms / 1000, (double)NAN,
                                            .figures.mean_wait_s = (double)NAN });
    }
    set_uses(r, legend, &list);
    if (r->teams->accounts)
        set_capacities(r->teams->accounts, &list);
    return list;
}

/* ---- the chart ---- */

/* Draws all teams if `bands` is 0. */
static void add_area(const struct mst_report *r, const months *list, uint32_t bands, double top)
{
    struct mst_page_step *steps = MST_NEW_N(r->arena, struct mst_page_step, list->n);
    for (uint32_t i = 0; i < list->n; i++) {
        const struct month *month = &list->v[i];
        double gpus = bands ? 0 : mean_gpus(month);
        for (uint32_t band = 0; band < bands; band++)
            gpus += month->bands[band] / month->seconds;
        steps[i] = (struct mst_page_step){ gpus / top, (i + 1.0) / list->n };
    }
    mst_page_area(bands, steps, list->n, r->out);
}

static void add_chart(const struct mst_report *r, const months *list, uint32_t bands)
{
    double top = 1;
    MST_EACH_ITEM (month, *list)
        top = fmax(top, fmax(mean_gpus(month), month->capacity)); /* which ignores NAN */
    top = mst_page_chart_top(top);
    mst_buf_text(r->out, "<div class=\"lane\">");
    mst_page_chart_begin(r->out);
    add_area(r, list, 0, top);
    for (; bands; bands--)
        add_area(r, list, bands, top);
    mst_page_grid(list->n, r->out);
    for (uint32_t i = 0; i < list->n; i++)
        if (!isnan(list->v[i].capacity))
            mst_page_capacity(list->v[i].capacity, top, (double)i / list->n, (i + 1.0) / list->n,
                              r->out);
    mst_page_chart_end(top, r->out);
    mst_buf_text(r->out, "</div>\n<div class=\"lane\"><div class=\"months\">");
    const uint32_t stride = (list->n + LABELS_MAX - 1) / LABELS_MAX;
    for (uint32_t i = 0; i < list->n; i++)
        mst_page_element("span", "",
                         i % stride == stride / 2 ? mst_month_text(list->v[i].from_s, r->arena)
                                                  : MST_STR(""),
                         r->out);
    mst_buf_text(r->out, "</div><span class=\"dim\">GPUs</span></div>\n");
}

/* ---- the table ---- */

static void add_table(const struct mst_report *r, const months *list, bool has_capacity)
{
    struct mst_report_table table = {};
    MST_EACH_ITEM (month, *list) {
        const struct mst_accounted_figures *f = &month->figures;
        const struct mst_sheet_cell cells[] = {
            { "MONTH",
              .text = mst_arena_printf(r->arena, "%s%s", mst_month_text(month->from_s, r->arena).p,
                                       month->estimated ? " *" : "") },
            { "JOBS", .type = MST_SHEET_NUMBER, .number = f->jobs },
            { "MEAN-WAIT", .type = MST_SHEET_SECONDS, .number = f->mean_wait_s },
            { "EVICTIONS", .type = MST_SHEET_NUMBER, .number = f->evictions },
            { "LOST", .type = MST_SHEET_HOURS, .number = f->lost_gpu_hours },
            { "GPU-HOURS", .type = MST_SHEET_HOURS, .number = f->gpu_hours },
            { "MEAN-GPUS", .type = MST_SHEET_HOURS, .number = mean_gpus(month) },
            { "CAPACITY", .type = MST_SHEET_HOURS, .number = month->capacity,
              .hidden = !has_capacity },
            { "USE", .type = MST_SHEET_SHARE, .number = mean_gpus(month) / month->capacity,
              .hidden = !has_capacity },
        };
        mst_report_table_add(&table, cells, MST_COUNT(cells),
                             (struct mst_page_row){ .bar = (double)NAN });
    }
    mst_report_table_finish(&table, r->out);
}

static void add_months(const struct mst_report *r)
{
    const struct mst_accounting *teams = r->teams;
    struct mst_page_legend legend = { .count = MST_MIN(teams->totals.n, (uint32_t)MST_PAGE_BANDS),
                                      .has_others = teams->totals.n > MST_PAGE_BANDS };
    for (uint32_t i = 0; i < legend.count; i++)
        legend.teams[i] = teams->totals.v[i].team;
    months list = months_of(r, &legend);
    bool estimates = false;
    MST_EACH_ITEM (month, list) {
        estimates |= month->estimated;
        if (!isnan(month->capacity))
            legend.capacity = "capacity of the cluster";
    }
    mst_page_legend(&legend, r->out);
    add_chart(r, &list, legend.count);
    add_table(r, &list, legend.capacity);
    if (!legend.capacity)
        mst_report_note(r, "The source does not say how many GPUs the cluster had.");
    if (estimates)
        mst_report_note(r, "* The capacity is known for only part of this month, and USE assumes "
                           "the same for the rest.");
    mst_vec_done(&list);
}

void mst_report_months(const struct mst_report *r)
{
    mst_report_heading(r, "Use by month");
    if (mst_trace_has_dates(r->teams->trace))
        add_months(r);
    else
        mst_report_note(r, "The source's times are no dates, so it has no months.");
    mst_buf_text(r->out, "</section>\n");
}
