/*
 * report_page.c - see report_page.h.
 */
#include <math.h>
#include <strings.h>

#include "analysis/report_internal.h"
#include "base/time_text.h"

enum { USERS_MAX = 20 };

/* ---- pieces ---- */

void mst_report_table_add(struct mst_report_table *table, const struct mst_sheet_cell *cells,
                          size_t count, struct mst_page_row row)
{
    if (!table->rows.n)
        mst_sheet_head(&table->sheet, cells, count);
    mst_sheet_add(&table->sheet, cells, count);
    mst_vec_push(&table->rows, row);
}

void mst_report_table_finish(struct mst_report_table *table, struct mst_buf *out)
{
    bool has_bars = false;
    MST_EACH_ITEM (row, table->rows)
        has_bars |= !isnan(row->bar);
    if (table->rows.n)
        mst_page_table(&table->sheet.table, has_bars ? table->rows.v : nullptr, out);
    mst_sheet_done(&table->sheet);
    mst_vec_done(&table->rows);
}

void mst_report_heading(const struct mst_report *r, const char *title)
{
    mst_buf_text(r->out, "<section>\n");
    mst_page_element("h2", "", mst_str_of(title), r->out);
}

void mst_report_note(const struct mst_report *r, const char *text)
{
    mst_page_element("p", "dim", mst_str_of(text), r->out);
    mst_buf_char(r->out, '\n');
}

const char *mst_report_day(const struct mst_report *r, int64_t unix_s)
{
    return mst_arena_printf(r->arena, "%s-%02d", mst_month_text(unix_s, r->arena).p,
                            (int)mst_date_of(unix_s).day)
        .p;
}

/* The largest row, which is the first, has a full bar. */
static struct mst_page_row bar_of(const struct mst_accounting *a,
                                  const struct mst_accounted_total *total)
{
    return (struct mst_page_row){ .bar = total->gpu_seconds / a->totals.v[0].gpu_seconds };
}

/* ---- the summary ---- */

static struct mst_str headline(const struct mst_report *r)
{
    const struct mst_accounting_query *query = &r->all;
    const struct {
        const char *title, *value;
    } filters[] = { { "namespace", query->ns },
                    { "teams", query->teams },
                    { "users", query->users },
                    { "job", query->job } };
    MST_AUTO(mst_buf) text = {};
    mst_buf_text(&text, "GPU use");
    if (r->span.from_ms < r->span.until_ms && mst_trace_has_dates(r->teams->trace))
        mst_buf_printf(&text, " from %s to %s%s", mst_report_day(r, r->span.from_ms / 1000),
                       mst_report_day(r, (r->span.until_ms - 1) / 1000),
                       r->teams->trace->lacks_zones ? "" : " (UTC)");
    for (size_t i = 0; i < MST_COUNT(filters); i++)
        if (filters[i].value)
            mst_buf_printf(&text, "; %s: %s", filters[i].title, filters[i].value);
    if (query->results)
        mst_buf_text(&text, "; only jobs with the results of --state");
    return mst_arena_str(r->arena, mst_buf_span(&text));
}

static void add_summary(const struct mst_report *r)
{
    const struct mst_accounted_figures all = mst_accounted_figures_of(r->teams, &r->teams->total);
    const struct mst_sheet_cell cells[] = {
        { "GPU hours", .type = MST_SHEET_HOURS, .number = all.gpu_hours },
        { "Jobs", .type = MST_SHEET_NUMBER, .number = all.jobs },
        { "Mean wait", .type = MST_SHEET_SECONDS, .number = all.mean_wait_s },
        { "Evictions", .type = MST_SHEET_NUMBER, .number = all.evictions },
        { "Lost GPU hours", .type = MST_SHEET_HOURS, .number = all.lost_gpu_hours },
    };
    MST_AUTO(mst_sheet) sheet = {};
    mst_sheet_head(&sheet, cells, MST_COUNT(cells));
    mst_sheet_add(&sheet, cells, MST_COUNT(cells));
    mst_buf_text(r->out, "<dl class=\"tiles\">");
    for (size_t i = 0; i < MST_COUNT(cells); i++) {
        mst_buf_printf(r->out, "<div><dt>%s</dt>", cells[i].title);
        mst_page_element("dd", "", sheet.table.cells.v[i].text, r->out);
        mst_buf_text(r->out, "</div>");
    }
    mst_buf_text(r->out, "</dl>\n");
}

/* Adds the notes of the totals that are not in `seen` yet. */
static void add_notes(const struct mst_report *r, const struct mst_accounting *totals,
                      struct mst_map *seen)
{
    MST_AUTO(mst_buf) notes = {};
    mst_accounting_notes(totals, &notes);
    for (size_t at = 0; at < notes.n;) {
        const char *end = memchr(notes.p + at, '\n', notes.n - at);
        const struct mst_str line = { notes.p + at, (size_t)(end - notes.p) - at };
        if (mst_map_set(seen, line, 0))
            mst_report_note(r, mst_arena_str(r->arena, line).p);
        at += line.n + 1;
    }
}

/* ---- teams ---- */

static void add_teams(const struct mst_report *r)
{
    struct mst_report_table table = {};
    mst_report_heading(r, "Teams, their waits and their lost work");
    if (r->teams->accounts && r->all.users)
        mst_report_note(r, "The accounts know waits and lost hours by team, but not by user.");
    else
        MST_REPORT_NOTE(r,
                        "A wait counts %s. LOST is the GPU hours of evicted runs, even if a "
                        "checkpoint saved part of them. A dash is a figure that the source lacks.",
                        r->teams->accounts ? "until a job's first start"
                                           : "for all attempts of a job");
    if (r->teams->total.lacks_losses && r->teams->total.lost_gpu_seconds > 0)
        mst_report_note(r, "The source lacks the losses of some jobs, so LOST is a lower bound.");
    MST_EACH_ITEM (total, r->teams->totals) {
        const struct mst_accounted_figures f = mst_accounted_figures_of(r->teams, total);
        const struct mst_sheet_cell cells[] = {
            { "TEAM", .text = total->team },
            { "JOBS", .type = MST_SHEET_NUMBER, .number = f.jobs },
            { "MEAN-WAIT", .type = MST_SHEET_SECONDS, .number = f.mean_wait_s },
            { "EVICTIONS", .type = MST_SHEET_NUMBER, .number = f.evictions },
            { "LOST", .type = MST_SHEET_HOURS, .number = f.lost_gpu_hours },
            { "GPU-HOURS", .type = MST_SHEET_HOURS, .number = f.gpu_hours },
            { "SHARE", .type = MST_SHEET_SHARE, .number = f.share },
        };
        mst_report_table_add(&table, cells, MST_COUNT(cells), bar_of(r->teams, total));
    }
    mst_report_table_finish(&table, r->out);
    mst_buf_text(r->out, "</section>\n");
}

/* ---- models ---- */

struct model {
    struct mst_str name;
    struct mst_accounted_figures figures;
    double capacity_hours;
};
typedef MST_VEC(struct model) models;

/* As in the totals, names that differ only in case are one. */
static struct model *model_named(models *list, struct mst_str name)
{
    MST_EACH_ITEM (model, *list)
        if (strcasecmp(model->name.p, name.p) == 0)
            return model;
    mst_vec_push(list, (struct model){ .name = name });
    return &list->v[list->n - 1];
}

/* A model has hours only in the time for which it has a capacity. The unknown one has more. */
static bool add_capacities(const struct mst_report *r, models *list)
{
    const struct mst_accounts *accounts = r->teams->accounts;
    bool any = false;
    MST_EACH_ITEM (month, accounts->months) {
        if (!mst_period_has_month(r->all.period, (*month)->from_s))
            continue;
        MST_EACH_ITEM (of, (*month)->capacity) {
            if (of->model == MST_SYM_EMPTY)
                continue;
            const struct mst_str name = mst_sym_str(accounts->syms, of->model);
            model_named(list, name)->capacity_hours += of->gpu_seconds / 3600;
            any = true;
        }
    }
    return any;
}

static void add_models(const struct mst_report *r, const struct mst_accounting *totals)
{
    struct mst_report_table table = {};
    models list = {};
    MST_EACH_ITEM (total, totals->totals)
        mst_vec_push(&list, (struct model){ total->model,
                                            .figures = mst_accounted_figures_of(totals, total) });
    const bool has_capacity = totals->accounts && add_capacities(r, &list);
    MST_EACH_ITEM (model, list) {
        const double capacity = model->capacity_hours > 0 ? model->capacity_hours : (double)NAN;
        const double use = model->figures.gpu_hours / capacity;
        const struct mst_sheet_cell cells[] = {
            { "MODEL", .text = model->name },
            { "GPU-HOURS", .type = MST_SHEET_HOURS, .number = model->figures.gpu_hours },
            { "SHARE", .type = MST_SHEET_SHARE, .number = model->figures.share },
            { "CAPACITY-HOURS", .type = MST_SHEET_HOURS, .number = capacity,
              .hidden = !has_capacity },
            { "USE", .type = MST_SHEET_SHARE, .number = use, .hidden = !has_capacity },
        };
        const struct mst_page_row row = { .bar = has_capacity ? use : model->figures.share };
        mst_report_table_add(&table, cells, MST_COUNT(cells), row);
    }
    mst_report_table_finish(&table, r->out);
    mst_vec_done(&list);
}

/* ---- users ---- */

static void add_users(const struct mst_report *r, const struct mst_accounting *totals)
{
    struct mst_report_table table = {};
    const uint32_t shown = MST_MIN(totals->totals.n, (uint32_t)USERS_MAX);
    mst_report_heading(r, "The largest users");
    if (shown < totals->totals.n)
        MST_REPORT_NOTE(r, "These are %u of %u; muster history --by user lists all.", shown,
                        totals->totals.n);
    for (uint32_t i = 0; i < shown; i++) {
        const struct mst_accounted_total *total = &totals->totals.v[i];
        const struct mst_accounted_figures f = mst_accounted_figures_of(totals, total);
        const struct mst_sheet_cell cells[] = {
            { "USER", .text = total->user },
            { "JOBS", .type = MST_SHEET_NUMBER, .number = f.jobs },
            { "GPU-HOURS", .type = MST_SHEET_HOURS, .number = f.gpu_hours },
            { "SHARE", .type = MST_SHEET_SHARE, .number = f.share },
        };
        mst_report_table_add(&table, cells, MST_COUNT(cells), bar_of(totals, total));
    }
    mst_report_table_finish(&table, r->out);
    mst_buf_text(r->out, "</section>\n");
}

/* ---- the whole ---- */

static void add_sections(const struct mst_report *r, const struct mst_report_queues *queues)
{
    const struct mst_accounting *teams = r->teams;
    struct mst_accounting_query by_model = r->all, by_user = r->all;
    by_model.by_model = true;
    by_user.by_user = !teams->only_own_teams;
    by_user.by_team = teams->only_own_teams;
    MST_AUTO(mst_accounting) of_models = mst_accounting_again(teams, &by_model);
    MST_AUTO(mst_accounting) of_users = mst_accounting_again(teams, &by_user);
    MST_AUTO(mst_map) seen = {};
    mst_buf_text(r->out, "<section>\n");
    if (teams->totals.n)
        add_summary(r);
    else
        mst_page_element("p", "caveat", MST_STR("No jobs were found."), r->out);
    if (teams->only_own_teams)
        mst_page_element("p", "caveat",
                         MST_STR("You may not read the scheduler's accounts, so this has only "
                                 "your namespace's teams, and no users."),
                         r->out);
    add_notes(r, teams, &seen);
    add_notes(r, &of_models, &seen);
    add_notes(r, &of_users, &seen);
    mst_buf_text(r->out, "</section>\n");
    if (r->span.from_ms >= r->span.until_ms)
        return;
    if (teams->totals.n)
        mst_report_months(r);
    mst_report_allocations(r, queues);
    if (!teams->totals.n)
        return;
    add_teams(r);
    mst_report_heading(r, "GPU models");
    add_models(r, &of_models);
    mst_buf_text(r->out, "</section>\n");
    if (by_user.by_user && (teams->accounts || teams->trace->users.list.n))
        add_users(r, &of_users);
}

void mst_report_page(const struct mst_accounting *teams, const struct mst_report_queues *queues,
                     struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = {};
    struct mst_report r = { teams, teams->query, mst_accounting_span(teams), &arena, out };
    r.all.by_team = false;
    mst_page_begin(headline(&r), "trace report", out);
    add_sections(&r, queues);
    mst_page_end(out);
}
