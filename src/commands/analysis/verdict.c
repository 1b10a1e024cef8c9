/*
 * verdict.c - see verdict.h.
 */
#include "analysis/verdict.h"

#include <math.h>

#include "base/sort.h"

enum { GROUPS_SHOWN = 2 }; /* in a line, of sizes and of teams each */

#define WARN(view, ...)                                                                            \
    mst_vec_push(&(view)->warnings, mst_arena_printf(&(view)->arena, __VA_ARGS__))
#define LINE(view, style, ...)                                                                     \
    mst_vec_push(&(view)->verdict, (struct mst_verdict_line){                                      \
                                       style, mst_arena_printf(&(view)->arena, __VA_ARGS__) })

static const char *duration(struct mst_trace_view *view, int64_t ms)
{
    return mst_trace_time_text(&view->arena, ms).p;
}

static bool has_warning(const struct mst_outcome *run, struct mst_str text)
{
    MST_EACH_ITEM (warning, run->warnings)
        if (mst_str_eq(*warning, text))
            return true;
    return false;
}

/* A warning appears once, and names its runs unless all have it. JSON has no short labels. */
static void warn_of_queues(struct mst_trace_view *view, const struct mst_trace_report *report,
                           uint32_t first, struct mst_str text)
{
    MST_AUTO(mst_buf) runs = { 0 };
    bool in_all = true;
    for (uint32_t i = 0; i < report->run_count; i++) {
        const struct mst_outcome *run = &report->runs[i];
        if (run->brief)
            continue;
        if (!has_warning(run, text)) {
            in_all = false;
            continue;
        }
        if (i < first)
            return;
        mst_buf_text(&runs, runs.n ? " and " : "");
        mst_buf_str(&runs, view->labels ? view->labels[i] : run->label);
    }
    if (in_all)
        WARN(view, "%s", text.p);
    else
        WARN(view, "in %.*s, %s", MST_ARG(runs), text.p);
}

void mst_verdict_warn(struct mst_trace_view *view, const struct mst_trace_report *report)
{
    const long long gpus = report->runs[0].capacity[MST_TRACE_GPUS]; /* 0 with DRA */
    const long long peak = report->recorded.peak_gpus;
    if (gpus && peak > gpus)
        WARN(view,
             "the history used %lld GPUs at once, and the nodes have %lld, so the comparison with "
             "it is unfair",
             peak, gpus);
    if (report->trace->lacks_eligible && report->recorded.waits.all.longest_ms)
        WARN(view, "the recorded waits include dependencies and holds, which favours the replay; "
                   "export Eligible too");
    if (report->trace->format == MST_TRACE_OBJECTS && report->comparison_count &&
        report->comparisons[0].all.trend == MST_WAITS_LESS)
        WARN(view, "the objects lack any pods that were evicted or deleted, which favours the "
                   "replay; Prometheus and muster's log have them");
    if (report->trace->has_kueue && !report->runs[0].queues)
        WARN(view, "the jobs ran under Kueue, and the replay ignores its quotas, which favours the "
                   "replay; write them as team queues for --queues");
    if (report->trace->lacks_gres)
        WARN(view, "no job has GPUs; AllocTRES lists them only if AccountingStorageTRES in "
                   "slurm.conf has gres/gpu");
    for (uint32_t i = 0; i < report->run_count; i++)
        if (!report->runs[i].brief)
            MST_EACH_ITEM (warning, report->runs[i].warnings)
                warn_of_queues(view, report, i, *warning);
}

static void add_goal(struct mst_trace_view *view, const struct mst_trace_report *report)
{
    const struct mst_goal *goal = report->goal;
    const char *answer = "no number of the first --nodes is enough";
    if (goal->fewest)
        answer = mst_arena_printf(&view->arena, "%u", goal->fewest).p;
    LINE(view, MST_STYLE_BOLD, "Fewest nodes on which %g%% of the jobs%s start within %s: %s",
         goal->percent, goal->jobs < report->trace->jobs.n ? " with GPUs" : "",
         duration(view, goal->wait_ms), answer);
}

/* ---- who gains and who loses ---- */

/* "45m", or "38m-59m" if other tie-breaks give other waits. */
static const char *range_text(struct mst_trace_view *view, struct mst_wait_range range)
{
    const char *least = duration(view, range.least_ms), *most = duration(view, range.most_ms);
    return strcmp(least, most) == 0 ? least
                                    : mst_arena_printf(&view->arena, "%s-%s", least, most).p;
}

static double total_ms(const struct mst_wait_change *change)
{
    return fabs((double)(change->after_ms - change->before_ms)) * change->jobs;
}

static int by_total(const void *a, const void *b, void *ctx)
{
    const struct mst_wait_change *changes = ctx;
    const double x = total_ms(&changes[*(const uint32_t *)a]);
    const double y = total_ms(&changes[*(const uint32_t *)b]);
    return (x < y) - (x > y);
}

/* Lists the sizes, or else the `teams`, that have the trend, with the greatest total first. */
static void list_groups(struct mst_trace_view *view, const struct mst_wait_change *changes,
                        const struct mst_trace_names *teams, mst_wait_trend trend,
                        struct mst_buf *out)
{
    const uint32_t count = teams ? teams->list.n : MST_TRACE_SIZES;
    uint32_t *order = MST_NEW_N(&view->arena, uint32_t, count), found = 0;
    for (uint32_t i = 0; i < count; i++)
        if (changes[i].trend == trend)
            order[found++] = i;
    mst_sort(order, found, sizeof(*order), by_total, (void *)(uintptr_t)changes);
    for (uint32_t i = 0; i < MST_MIN(found, (uint32_t)GROUPS_SHOWN); i++) {
        const uint32_t k = order[i];
        if (out->n)
            mst_buf_text(out, i ? ", " : "; ");
        if (!teams)
            mst_buf_printf(out, "%s%s GPU%s", i ? "" : "jobs of ", mst_trace_size_name(k),
                           mst_plural(k));
        else if (teams->list.v[k].text.n)
            mst_buf_printf(out, "team %s", teams->list.v[k].text.p);
        else
            mst_buf_text(out, "jobs without a team");
        mst_buf_printf(out, " (%s to %s)", range_text(view, changes[k].before_range),
                       range_text(view, changes[k].after_range));
    }
    if (found > GROUPS_SHOWN)
        mst_buf_printf(out, " and %u more", found - GROUPS_SHOWN);
}

static void add_groups(struct mst_trace_view *view, const struct mst_trace *trace,
                       const struct mst_comparison *c, mst_wait_trend trend)
{
    MST_AUTO(mst_buf) list = { 0 };
    list_groups(view, c->sizes, NULL, trend, &list);
    if (trace->teams.list.n > 1)
        list_groups(view, c->teams, &trace->teams, trend, &list);
    if (!list.n)
        return;
    if (trend == MST_WAITS_LESS)
        LINE(view, MST_STYLE_GOOD, "Wait less: %.*s", MST_ARG(list));
    else
        LINE(view, MST_STYLE_BAD, "Wait longer: %.*s", MST_ARG(list));
}

static void add_comparison(struct mst_trace_view *view, const struct mst_trace_report *report,
                           uint32_t i)
{
    static const char *const trends[] = { [MST_WAITS_SAME] = "no clear difference in the mean wait",
                                          [MST_WAITS_LESS] = "the mean wait falls",
                                          [MST_WAITS_LONGER] = "the mean wait rises" };
    const struct mst_comparison *c = &report->comparisons[i];
    const char *before = range_text(view, c->all.before_range);
    const char *after = range_text(view, c->all.after_range);
    const char *chance = "";
    if (!c->after->reruns.n)
        chance = "; not tested against chance";
    else if (strchr(before, '-') || strchr(after, '-'))
        chance = mst_arena_printf(&view->arena, " in %u runs", c->after->reruns.n + 1).p;
    LINE(view, MST_STYLE_BOLD, "From %s to %s: %s (%s to %s%s)",
         view->labels[i ? 0 : report->run_count].p, view->labels[i].p, trends[c->all.trend], before,
         after, chance);
    if (c->all.jobs < report->trace->jobs.n)
        LINE(view, MST_STYLE_PLAIN, "Compared: the %u of %u jobs with a start in both", c->all.jobs,
             report->trace->jobs.n);
    add_groups(view, report->trace, c, MST_WAITS_LESS);
    add_groups(view, report->trace, c, MST_WAITS_LONGER);
}

/* ---- one run ---- */

static void add_alone(struct mst_trace_view *view, const char *label, const struct mst_waits *waits)
{
    if (waits->started)
        LINE(view, MST_STYLE_BOLD, "%s: the mean wait is %s, and the longest %s", label,
             duration(view, waits->mean_ms), duration(view, waits->longest_ms));
    else
        LINE(view, MST_STYLE_BOLD, "%s: no job starts", label);
}

static void add_losses(struct mst_trace_view *view, const struct mst_outcome *run)
{
    const unsigned long long stops = run->evictions + run->moves;
    if (run->never_fit)
        LINE(view, MST_STYLE_BAD, "Never fit: %u job%s", run->never_fit,
             mst_plural(run->never_fit));
    if (run->waiting)
        LINE(view, MST_STYLE_BAD, "Still waiting: %u job%s", run->waiting,
             mst_plural(run->waiting));
    if (!stops) {
        LINE(view, MST_STYLE_PLAIN, "Lost work: none");
        return;
    }
    const char *assumption = run->evictions ? ", assuming no checkpoints" : "";
    if (run->checkpoint_ms)
        assumption = mst_arena_printf(&view->arena, ", assuming a checkpoint every %s",
                                      duration(view, run->checkpoint_ms))
                         .p;
    const char *hours = "";
    if (run->lost_gpu_hours > 0)
        hours = mst_arena_printf(&view->arena, "%.1f GPU hours (%.1f%%) in ", run->lost_gpu_hours,
                                 100 * run->lost_gpu_hours / run->gpu_hours)
                    .p;
    LINE(view, MST_STYLE_BAD, "Lost work: %s%llu %s%s%s", hours, stops,
         run->moves ? "interruption" : "eviction", mst_plural(stops), assumption);
}

static void add_main_loser(struct mst_trace_view *view, const struct mst_trace_names *teams,
                           const struct mst_outcome *run)
{
    if (teams->list.n < 2 || run->lost_gpu_hours <= 0)
        return;
    const struct mst_team_costs *most = run->costs;
    for (uint32_t i = 1; i < teams->list.n; i++)
        if (run->costs[i].lost_gpu_hours > most->lost_gpu_hours)
            most = &run->costs[i];
    const struct mst_str name = teams->list.v[most - run->costs].text;
    const char *repeats = "";
    if (most->most_evictions > 1)
        repeats = mst_arena_printf(&view->arena, ", and one of its jobs is evicted %u times",
                                   most->most_evictions)
                      .p;
    LINE(view, MST_STYLE_BAD, "Team %s bears %.0f%% of that%s", name.n ? name.p : "(no team)",
         100 * most->lost_gpu_hours / run->lost_gpu_hours, repeats);
}

void mst_verdict_add(struct mst_trace_view *view, const struct mst_trace_report *report)
{
    mst_verdict_warn(view, report);
    if (report->goal)
        add_goal(view, report);
    for (uint32_t i = 0; i < report->comparison_count; i++) {
        if (report->comparisons[i].all.jobs)
            add_comparison(view, report, i);
        else
            add_alone(view, view->labels[i].p, &report->runs[i].waits.all);
        add_losses(view, &report->runs[i]);
        add_main_loser(view, &report->trace->teams, &report->runs[i]);
    }
}
