/*
 * trace_print.c - the notes and tables that summarise the runs of a trace.
 */
#include "analysis/trace_print.h"

#include <math.h>

#include "analysis/verdict.h"
#include "base/sort.h"
#include "base/time_text.h"
#include "codec/encoding.h"
#include "trace/gpu_models.h"

enum { TEAMS_SHOWN = 20, UNFIT_SHOWN = 5, LABEL_WIDTH = 24, REASON_WIDTH = 100 };

struct builder {
    struct mst_trace_view *view;
    const struct mst_trace_report *report;
    bool labelled; /* a group of jobs has several rows */
};

struct mst_str mst_trace_time_text(struct mst_arena *arena, int64_t ms)
{
    MST_AUTO(mst_buf) text = { 0 };
    const int64_t s = MST_MIN((ms + 500) / 1000, INT64_MAX / MST_NS_PER_S);
    mst_duration_print_short(s * MST_NS_PER_S, &text);
    return mst_arena_str(arena, mst_buf_span(&text));
}

struct mst_str mst_trace_remark_text(const struct mst_trace *trace,
                                     const struct mst_trace_remark *remark, struct mst_arena *arena)
{
    const char *unit = remark->skipped ? "record" : "job";
    const char *of_file = remark->file ? mst_arena_printf(arena, " of %s", remark->file).p : "";
    return mst_arena_printf(arena, "%s %u %s%s (%sline %u%s): %s",
                            remark->skipped ? "Skipped" : "In", remark->rows,
                            trace->format < MST_TRACE_OBJECTS ? "row" : unit,
                            mst_plural(remark->rows),
                            remark->rows == 1 ? "" : "first: ", remark->first_line, of_file,
                            remark->text);
}

#define NOTE(view, ...) mst_vec_push(&(view)->notes, mst_arena_printf(&(view)->arena, __VA_ARGS__))

/* ---- notes ---- */

static void note_columns(struct mst_trace_view *view, const struct mst_trace *trace, bool used)
{
    MST_AUTO(mst_buf) list = { 0 };
    for (uint32_t i = 0; i < trace->columns.n; i++) {
        const struct mst_trace_column *column = &trace->columns.v[i];
        if ((column->meaning.n > 0) != used || !column->title.n)
            continue;
        mst_buf_printf(&list, "%s%.*s", list.n ? ", " : "", MST_ARG(column->title));
        if (used && !mst_str_eq(column->title, column->meaning))
            mst_buf_printf(&list, " (%.*s)", MST_ARG(column->meaning));
    }
    if (list.n)
        NOTE(view, "%s: %.*s", used ? "Columns" : "Not used", MST_ARG(list));
}

static void add_labels(struct mst_trace_view *view, const struct mst_trace_report *report)
{
    view->labels = MST_NEW_N(&view->arena, struct mst_str, report->run_count + 1);
    view->labels[report->run_count] = report->recorded.label;
    view->labels[0] = MST_STR("simulated"); /* JSON's "baseline" reads as the present scheduler. */
    for (uint32_t i = 1; i < report->run_count; i++) {
        view->labels[i] = report->runs[i].label;
        if (view->labels[i].n <= LABEL_WIDTH)
            continue;
        view->labels[i] = mst_arena_printf(&view->arena, "run %u", i + 1);
        NOTE(view, "Run %u: %.*s", i + 1, MST_ARG(report->runs[i].label));
    }
}

static void note_teams(struct mst_trace_view *view, const struct mst_outcome *run,
                       struct mst_str where)
{
    enum { SHOWN = 5 };
    const uint32_t count = run->teams_without_queue_count;
    MST_AUTO(mst_buf) list = { 0 };
    for (uint32_t i = 0; i < count && i < SHOWN; i++) {
        const struct mst_str team = run->teams_without_queue[i];
        mst_buf_printf(&list, "%s%.*s", i ? ", " : "",
                       MST_ARG(team.n ? team : MST_STR("(no team)")));
    }
    if (count > SHOWN)
        mst_buf_printf(&list, " and %u more", count - SHOWN);
    if (count)
        NOTE(view, "Without a queue of their own%.*s, and so in the default queue: %.*s",
             MST_ARG(where), MST_ARG(list));
}

static const char *missing_model(struct mst_arena *arena, const char *model)
{
    const char *text = "no node has it, so run on any GPU";
    const struct mst_str value = mst_model_label_value(model, arena);
    if (!value.n)
        return text;
    return mst_arena_printf(arena, "%s; name it in --nodes with label:nvidia.com/gpu.product=%s",
                            text, value.p)
        .p;
}

/* A later run gets a note only where it differs from the first. */
static void note_models(struct mst_trace_view *view, const struct mst_trace_report *report,
                        uint32_t i)
{
    MST_EACH_ITEM (model, report->trace->models.list) {
        const ptrdiff_t k = model - report->trace->models.list.v;
        const bool found = report->runs[i].model_nodes[k] > 0;
        if (i && found == (report->runs[0].model_nodes[k] > 0))
            continue;
        NOTE(view, "GPU model %s, %u job%s%s%s: %s", model->text.p, model->jobs,
             mst_plural(model->jobs), i ? " in " : "", i ? view->labels[i].p : "",
             found ? "kept on its nodes" : missing_model(&view->arena, model->text.p));
    }
}

static void note_other_jobs(struct mst_trace_view *view, const struct mst_trace_report *report)
{
    const uint32_t count = report->without_gpus;
    if (report->left_out)
        NOTE(view, "Left out: %u job%s without GPUs; --all-jobs replays and counts such jobs too",
             count, mst_plural(count));
    else if (count && count < report->trace->jobs.n)
        NOTE(view, "The figures include %u job%s without GPUs", count, mst_plural(count));
}

static void add_notes(struct mst_trace_view *view, const struct mst_trace_report *report)
{
    const struct mst_trace *trace = report->trace;
    const bool table = trace->format < MST_TRACE_OBJECTS;
    note_other_jobs(view, report);
    if (table) {
        note_columns(view, trace, true);
        note_columns(view, trace, false);
    }
    MST_EACH_ITEM (remark, trace->remarks)
        mst_vec_push(&view->notes, mst_trace_remark_text(trace, remark, &view->arena));
    add_labels(view, report);
    for (uint32_t i = 0; i < report->run_count; i++) {
        const struct mst_outcome *run = &report->runs[i];
        const struct mst_str where =
            report->run_count > 1
                ? mst_arena_printf(&view->arena, " in %.*s", MST_ARG(view->labels[i]))
                : MST_STR("");
        if (run->brief)
            continue;
        note_teams(view, run, where);
        note_models(view, report, i);
        if (run->compact_key.n &&
            (!i || !mst_str_eq(run->compact_key, report->runs[0].compact_key)))
            NOTE(view,
                 "Compact share%s: the GPU hours of multi-node jobs that ran in the fewest domains "
                 "of %s",
                 i ? where.p : "", run->compact_key.p);
        if (!run->gangs)
            NOTE(view,
                 "Gang scheduling is off%.*s, so pods are placed one by one; the feature gate "
                 "GenericWorkload=true turns it on",
                 MST_ARG(where));
        if (run->partly_bound)
            NOTE(view,
                 "Partly bound until the end%.*s: %u job%s. Jobs that need those resources count "
                 "as never fitting, and not in the waits",
                 MST_ARG(where), run->partly_bound, mst_plural(run->partly_bound));
        if (run->other_gpus)
            NOTE(view, "Pods from outside the trace hold %lld GPU%s until the end%.*s",
                 (long long)run->other_gpus, mst_plural((uint64_t)run->other_gpus), MST_ARG(where));
    }
}

/* ---- the runs side by side ---- */

static struct mst_table *add_section(struct mst_trace_view *view, const char *title,
                                     const struct mst_column *columns, uint32_t count)
{
    struct mst_trace_section *section = &view->sections[view->section_count++];
    struct mst_column *kept = MST_NEW_N(&view->arena, struct mst_column, count);
    memcpy(kept, columns, count * sizeof(*kept));
    *section = (struct mst_trace_section){ title, { .columns = kept, .column_count = count } };
    return &section->table;
}

/* A figure with an absent value in every run is left out. */
struct figure {
    const char *name;
    struct mst_str value;
};

enum { FIGURES = 24 };

static struct mst_str number(struct mst_arena *arena, int64_t value, bool shown)
{
    return shown ? mst_arena_printf(arena, "%lld", (long long)value) : MST_STR_NONE;
}

static struct mst_str percent(struct mst_arena *arena, double share, bool shown)
{
    return shown && !isnan(share) ? mst_arena_printf(arena, "%.1f%%", 100 * share) : MST_STR_NONE;
}

static void figures_of(const struct mst_trace_report *report, uint32_t i, struct mst_arena *arena,
                       struct figure *out)
{
    const bool replayed = i < report->run_count; /* A history records only waits and times. */
    const struct mst_outcome *run = replayed ? &report->runs[i] : &report->recorded;
    const struct mst_goal *goal = report->goal;
    const struct mst_waits *waits = &run->waits.all;
    const bool cut = run->running || run->waiting || run->unsubmitted;
    const bool gpus = run->capacity[MST_TRACE_GPUS] > 0;
    const mst_trace_resource main = gpus ? MST_TRACE_GPUS : MST_TRACE_CPU;
    const struct figure figures[FIGURES] = {
        { "Nodes", number(arena, run->nodes, replayed) },
        { "GPUs", number(arena, run->capacity[MST_TRACE_GPUS], replayed) },
        { "Jobs finished", number(arena, replayed ? run->finished : waits->started, true) },
        { "Jobs still running", number(arena, run->running, cut) },
        { "Jobs still waiting", number(arena, run->waiting, cut) },
        { "Jobs not yet submitted", number(arena, run->unsubmitted, cut) },
        { "Jobs that never fit", number(arena, run->never_fit, replayed) },
        { "Started in time",
          goal && replayed
              ? percent(arena, floor(1e3 * (goal->jobs - run->late) / goal->jobs) / 1e3, true)
              : MST_STR_NONE },
        { "Goal", goal && replayed ? mst_str_of(mst_goal_is_met(goal, run) ? "met" : "missed")
                                   : MST_STR_NONE },
        { "Mean wait", waits->started ? mst_trace_time_text(arena, waits->mean_ms) : MST_STR("") },
        { "Median wait",
          waits->started ? mst_trace_time_text(arena, waits->median_ms) : MST_STR("") },
        { "P99 wait", waits->started ? mst_trace_time_text(arena, waits->p99_ms) : MST_STR("") },
        { "GPU use until the last submission", percent(arena, run->busy[main], gpus) },
        { "Useful until the last submission", percent(arena, run->useful_busy, gpus) },
        { "GPU use until the end", percent(arena, run->overall[main], gpus) },
        { "Useful until the end", percent(arena, run->useful_overall, gpus) },
        { "CPU use until the last submission", percent(arena, run->busy[main], replayed && !gpus) },
        { "CPU use until the end", percent(arena, run->overall[main], replayed && !gpus) },
        { "Compact share", percent(arena, mst_outcome_compact_share(run), true) },
        { "Evictions", number(arena, (int64_t)run->evictions, replayed) },
        { "Moves", number(arena, (int64_t)run->moves, run->movable) },
        { "Lost GPU hours", run->lost_gpu_hours > 0
                                ? mst_arena_printf(arena, "%.1f (%.1f%%)", run->lost_gpu_hours,
                                                   100 * run->lost_gpu_hours / run->gpu_hours)
                                : number(arena, 0, replayed) },
        { "Owed GPU hours",
          run->has_queues ? mst_arena_printf(arena, "%.1f", run->owed_gpu_hours) : MST_STR_NONE },
        { "End", mst_trace_time_text(arena, run->end_ms) },
    };
    memcpy(out, figures, sizeof(figures));
}

static void add_overview(struct mst_trace_view *view, const struct mst_trace_report *report)
{
    const uint32_t runs = report->run_count + (report->recorded.waits.all.started > 0);
    struct mst_column *columns = MST_NEW_N(&view->arena, struct mst_column, runs + 1);
    struct figure *figures = MST_NEW_N(&view->arena, struct figure, (size_t)runs * FIGURES);
    columns[0].title = "RUN";
    for (uint32_t i = 0; i < runs; i++) {
        MST_AUTO(mst_buf) title = { 0 };
        mst_text_escape(view->labels[i], false, &title);
        columns[i + 1] =
            (struct mst_column){ mst_arena_str(&view->arena, mst_buf_span(&title)).p, true, 0 };
        figures_of(report, i, &view->arena, figures + (size_t)i * FIGURES);
    }
    struct mst_table *table = add_section(view, "Overview", columns, runs + 1);
    for (uint32_t k = 0; k < FIGURES; k++) {
        bool shown = false;
        for (uint32_t i = 0; i < runs; i++)
            shown |= figures[i * FIGURES + k].value.p != NULL;
        if (shown)
            mst_table_add(table, MST_STYLE_PLAIN, mst_str_of(figures[k].name));
        for (uint32_t i = 0; shown && i < runs; i++)
            mst_table_add(table, MST_STYLE_PLAIN, figures[i * FIGURES + k].value);
    }
}

/* ---- waits ---- */

static struct mst_table *add_wait_section(const struct builder *b, const char *title,
                                          const char *key)
{
    struct mst_column columns[] = {
        { key, false, 0 },     { "JOBS", true, 0 },    { "GPU HOURS", true, 0 },
        { "RUN", false, 0 },   { "STARTED", true, 0 }, { "MEAN", true, 0 },
        { "MEDIAN", true, 0 }, { "P99", true, 0 },     { "LONGEST", true, 0 },
    };
    if (!b->labelled)
        memmove(columns + 3, columns + 4, sizeof(columns) - 4 * sizeof(*columns));
    return add_section(b->view, title, columns, MST_COUNT(columns) - !b->labelled);
}

/* One row per run for a size or a team, and one for the recorded waits. */
static void add_waits(const struct builder *b, struct mst_table *table, struct mst_str name,
                      bool team, uint32_t index)
{
    const struct mst_trace_report *report = b->report;
    for (uint32_t i = 0; i < report->run_count + (report->recorded.waits.all.started > 0); i++) {
        const bool recorded = i == report->run_count;
        const struct mst_wait_summary *summary =
            recorded ? &report->recorded.waits : &report->runs[i].waits;
        const struct mst_waits *waits = team ? &summary->teams[index] : &summary->sizes[index];
        const int64_t times[] = { waits->mean_ms, waits->median_ms, waits->p99_ms,
                                  waits->longest_ms };
        const mst_style style = recorded ? MST_STYLE_DIM : MST_STYLE_PLAIN;
        if (!waits->jobs)
            return;
        if (!recorded && report->runs[i].brief)
            continue;
        mst_table_add(table, MST_STYLE_PLAIN, i ? MST_STR(" ") : name);
        mst_table_add(table, MST_STYLE_PLAIN,
                      i ? MST_STR(" ") : number(&table->arena, waits->jobs, true));
        mst_table_add(table, MST_STYLE_PLAIN,
                      i ? MST_STR(" ") : mst_arena_printf(&table->arena, "%.1f", waits->gpu_hours));
        if (b->labelled)
            mst_table_add(table, style, b->view->labels[i]);
        mst_table_addf(table, style, "%u", waits->started);
        for (size_t k = 0; k < MST_COUNT(times); k++)
            mst_table_add(table, style,
                          waits->started ? mst_trace_time_text(&table->arena, times[k])
                                         : MST_STR(""));
    }
}

static int by_jobs(const void *a, const void *b, void *ctx)
{
    const struct mst_trace_report *report = ctx;
    const uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;
    const struct mst_waits *teams = report->recorded.waits.teams;
    if (teams[x].jobs != teams[y].jobs)
        return teams[x].jobs > teams[y].jobs ? -1 : 1;
    return mst_str_cmp(report->trace->teams.list.v[x].text, report->trace->teams.list.v[y].text);
}

static void add_teams(const struct builder *b)
{
    const struct mst_trace_names *teams = &b->report->trace->teams;
    if (teams->list.n == 1 && !teams->list.v[0].text.n)
        return;
    const uint32_t shown =
        b->report->wide ? teams->list.n : MST_MIN(teams->list.n, (uint32_t)TEAMS_SHOWN);
    uint32_t *order = MST_NEW_N(&b->view->arena, uint32_t, teams->list.n);
    for (uint32_t i = 0; i < teams->list.n; i++)
        order[i] = i;
    mst_sort(order, teams->list.n, sizeof(*order), by_jobs, (void *)(uintptr_t)b->report);
    struct mst_table *table = add_wait_section(b, "Waits by team", "TEAM");
    for (uint32_t i = 0; i < shown; i++)
        add_waits(b, table, teams->list.v[order[i]].text, true, order[i]);
    if (shown < teams->list.n)
        NOTE(b->view, "The %u largest of %u teams are shown; -o wide shows all", shown,
             teams->list.n);
}

/* ---- costs ---- */

struct payer {
    uint32_t team;
    double gpu_hours; /* lost and owed, in all runs */
};

static int by_cost(const void *a, const void *b, void *ctx)
{
    const struct payer *x = a, *y = b;
    if (x->gpu_hours != y->gpu_hours)
        return x->gpu_hours > y->gpu_hours ? -1 : 1;
    return by_jobs(&x->team, &y->team, ctx);
}

/* Lists the teams that have a cost in some run, the highest first. Returns their number. */
static uint32_t find_payers(const struct mst_trace_report *report, struct payer *out)
{
    const double least_shown = 0.05;
    uint32_t count = 0;
    for (uint32_t team = 0; team < report->trace->teams.list.n; team++) {
        double hours = 0;
        bool pays = false;
        for (uint32_t i = 0; i < report->run_count; i++) {
            if (report->runs[i].brief)
                continue;
            const struct mst_team_costs *costs = &report->runs[i].costs[team];
            hours += costs->lost_gpu_hours + costs->owed_gpu_hours;
            pays |= costs->evictions || costs->moves || costs->owed_gpu_hours >= least_shown;
        }
        if (pays)
            out[count++] = (struct payer){ team, hours };
    }
    mst_sort(out, count, sizeof(*out), by_cost, (void *)(uintptr_t)report);
    return count;
}

static void add_payer(const struct builder *b, struct mst_table *table, uint32_t team)
{
    const struct mst_trace_report *report = b->report;
    for (uint32_t i = 0; i < report->run_count; i++) {
        const struct mst_outcome *run = &report->runs[i];
        if (run->brief)
            continue;
        mst_table_add(table, MST_STYLE_PLAIN,
                      i ? MST_STR(" ") : report->trace->teams.list.v[team].text);
        mst_table_add(table, MST_STYLE_PLAIN, b->view->labels[i]);
        mst_table_addf(table, MST_STYLE_PLAIN, "%llu",
                       (unsigned long long)run->costs[team].evictions);
        mst_table_addf(table, MST_STYLE_PLAIN, "%.1f", run->costs[team].lost_gpu_hours);
        if (run->has_queues)
            mst_table_addf(table, MST_STYLE_PLAIN, "%.1f", run->costs[team].owed_gpu_hours);
        else
            mst_table_add(table, MST_STYLE_PLAIN, MST_STR_NONE);
    }
}

static void add_costs(const struct builder *b)
{
    static const struct mst_column columns[] = {
        { "TEAM", false, 0 },          { "RUN", false, 0 },           { "EVICTIONS", true, 0 },
        { "LOST GPU HOURS", true, 0 }, { "OWED GPU HOURS", true, 0 },
    };
    const uint32_t teams = b->report->trace->teams.list.n;
    struct payer *payers = MST_NEW_N(&b->view->arena, struct payer, teams);
    const uint32_t count = find_payers(b->report, payers);
    if (teams < 2 || !count)
        return;
    const uint32_t shown = b->report->wide ? count : MST_MIN(count, (uint32_t)TEAMS_SHOWN);
    struct mst_table *table = add_section(b->view, "Costs by team", columns, MST_COUNT(columns));
    for (uint32_t i = 0; i < shown; i++)
        add_payer(b, table, payers[i].team);
    if (shown < count)
        NOTE(b->view, "The %u highest of %u teams' costs are shown; -o wide shows all", shown,
             count);
}

static void add_allocations(const struct builder *b)
{
    static const struct mst_column columns[] = {
        { "RUN", false, 0 },
        { "QUEUE", false, 0 },
        { "ALLOCATION", true, 0 },
        { "MOST USED IN A PERIOD", true, 0 },
        { "FIRST SPENT AFTER", true, 0 },
    };
    struct mst_table *table = NULL;
    for (uint32_t i = 0; i < b->report->run_count; i++) {
        const struct mst_outcome *run = &b->report->runs[i];
        if (run->brief || !run->allocations.n)
            continue;
        if (!table)
            table = add_section(b->view, "Allocations, in GPU hours", columns, MST_COUNT(columns));
        MST_EACH_ITEM (a, run->allocations) {
            mst_table_add(table, MST_STYLE_PLAIN,
                          a == run->allocations.v ? b->view->labels[i] : MST_STR(" "));
            mst_table_add(table, MST_STYLE_PLAIN, a->queue);
            mst_table_addf(table, MST_STYLE_PLAIN, "%.1f", a->hours);
            mst_table_addf(table, MST_STYLE_PLAIN, "%.1f", a->peak_hours);
            mst_table_add(table, MST_STYLE_PLAIN,
                          a->spent_ms < 0 ? MST_STR_NONE
                                          : mst_trace_time_text(&b->view->arena, a->spent_ms));
        }
    }
}

/* ---- the whole ---- */

static void add_unfit(const struct builder *b)
{
    const struct mst_trace_report *report = b->report;
    const struct mst_column columns[] = {
        { "RUN", false, 0 },
        { "LINE", true, 0 },
        { "JOB", false, 0 },
        { "GPUS", true, 0 },
        { "REASON", false, report->wide ? 0 : REASON_WIDTH },
    };
    const bool single = report->run_count == 1;
    struct mst_table *table = NULL;
    bool more = false;
    for (uint32_t i = 0; i < report->run_count; i++) {
        const struct mst_outcome *run = &report->runs[i];
        if (run->brief)
            continue;
        const uint32_t shown =
            report->wide ? run->unfit.n : MST_MIN(run->unfit.n, (uint32_t)UNFIT_SHOWN);
        more |= shown < run->never_fit;
        for (uint32_t k = 0; k < shown; k++) {
            const struct mst_trace_job *job = &report->trace->jobs.v[run->unfit.v[k].job];
            if (!table)
                table = add_section(b->view, "Jobs that never fit", columns + single,
                                    MST_COUNT(columns) - single);
            if (!single)
                mst_table_add(table, MST_STYLE_PLAIN, b->view->labels[i]);
            mst_table_addf(table, MST_STYLE_PLAIN, "%u", job->line);
            mst_table_add(table, MST_STYLE_PLAIN, mst_trace_job_id(report->trace, job));
            mst_table_addf(table, MST_STYLE_PLAIN, "%lld", (long long)job->amounts[MST_TRACE_GPUS]);
            mst_table_add(table, MST_STYLE_BAD, run->unfit.v[k].reason);
        }
    }
    if (more)
        NOTE(b->view, "The first %d jobs that never fit are shown%s",
             report->wide ? MST_OUTCOME_UNFIT_MAX : UNFIT_SHOWN,
             report->wide ? "" : "; -o wide shows more");
}

void mst_trace_view_init(struct mst_trace_view *view, const struct mst_trace_report *report)
{
    const struct mst_trace *trace = report->trace;
    const struct builder b = { view, report,
                               report->run_count > 1 || report->recorded.waits.all.started };
    *view = (struct mst_trace_view){ 0 };
    const struct mst_str span =
        mst_trace_time_text(&view->arena, trace->jobs.v[trace->jobs.n - 1].submit_ms);
    view->headline =
        mst_arena_printf(&view->arena, "%.*s: %u job%s, submitted over %.*s", MST_ARG(report->file),
                         trace->jobs.n, mst_plural(trace->jobs.n), MST_ARG(span));
    add_notes(view, report);
    add_overview(view, report);
    struct mst_table *table = add_wait_section(&b, "Waits by job size", "GPUS");
    for (uint32_t i = 0; i < MST_TRACE_SIZES; i++)
        add_waits(&b, table, mst_str_of(mst_trace_size_name(i)), false, i);
    add_teams(&b);
    add_costs(&b);
    add_allocations(&b);
    add_unfit(&b);
    mst_verdict_add(view, report);
}

void mst_trace_view_done(struct mst_trace_view *view)
{
    for (uint32_t i = 0; i < view->section_count; i++)
        mst_table_done(&view->sections[i].table);
    mst_vec_done(&view->warnings);
    mst_vec_done(&view->verdict);
    mst_vec_done(&view->notes);
    mst_arena_done(&view->arena);
}

void mst_trace_print(const struct mst_trace_report *report, bool colours, struct mst_buf *out)
{
    MST_AUTO(mst_trace_view) view = { 0 };
    mst_trace_view_init(&view, report);
    mst_styled(out, colours, MST_STYLE_BOLD, view.headline);
    mst_buf_char(out, '\n');
    MST_EACH_ITEM (warning, view.warnings) {
        mst_styled(out, colours, MST_STYLE_BAD, MST_STR("Warning: "));
        mst_text_escape(*warning, false, out);
        mst_buf_char(out, '\n');
    }
    MST_EACH_ITEM (line, view.verdict) {
        mst_buf_text(out, line->style == MST_STYLE_BOLD ? "" : "  ");
        mst_styled(out, colours, line->style, line->text);
        mst_buf_char(out, '\n');
    }
    if (view.notes.n)
        mst_buf_char(out, '\n');
    for (uint32_t i = 0; i < view.notes.n; i++) {
        mst_text_escape(view.notes.v[i], false, out);
        mst_buf_char(out, '\n');
    }
    for (uint32_t i = 0; i < view.section_count; i++) {
        mst_buf_char(out, '\n');
        if (i)
            mst_buf_printf(out, "%s:\n", view.sections[i].title);
        mst_table_print(&view.sections[i].table, colours, out);
    }
}
