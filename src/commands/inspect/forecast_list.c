/*
 * forecast_list.c - see forecast_list.h.
 */
#include "inspect/forecast_list.h"

#include "dra/cards.h"
#include "manifest/job_names.h"
#include "view/output.h"
#include "view/table.h"

static void add_podless(struct mst_diagnosis *d, const bool *listed, struct mst_forecast_list *list)
{
    for (uint32_t i = 0; i < d->holds.n; i++) {
        const struct mst_hold *hold = &d->holds.v[i];
        if (listed[i] || hold->layer >= MST_LAYER_TEAM_QUEUE || hold->deliberate || hold->dormant ||
            !mst_scope_has_job(&list->scope, hold->ns, hold->job))
            continue;
        list->jobs.v[list->jobs.n++] = (struct mst_listed_job){
            { .ns = hold->ns, .job = hold->job, .queue = hold->queue, .at_ns = MST_NEVER },
            hold->cause
        };
    }
}

struct mst_forecast_list mst_forecast_list(struct mst_diagnosis *d, struct mst_starts *starts,
                                           const struct mst_ns_scope *scope,
                                           struct mst_arena *arena)
{
    const mst_start_list all = mst_starts_by_job(starts);
    struct mst_forecast_list list = { .starts = starts, .scope = *scope };
    bool *listed = MST_NEW_N(arena, bool, d->holds.n + 1);
    list.jobs.v = MST_NEW_N(arena, struct mst_listed_job, all.n + d->holds.n + 1);
    for (uint32_t i = 0; i < 2 * all.n; i++) { /* The first round takes those with a time. */
        const struct mst_start *start = all.v[i < all.n ? i : i - all.n];
        const struct mst_hold *hold = mst_start_blocker(d, start);
        const bool timed = !hold && start->at_ns != MST_NEVER;
        const struct mst_hold *of_job = mst_hold_of_job(d, start->ns, start->job);
        if (timed != (i < all.n) || !mst_scope_has_job(scope, start->ns, start->job))
            continue;
        struct mst_listed_job *job = &list.jobs.v[list.jobs.n++];
        job->start = *start;
        job->start.at_ns = timed ? start->at_ns : MST_NEVER;
        job->note = hold    ? hold->cause
                    : timed ? mst_start_occasion(start, arena)
                            : mst_no_start_text(starts, start, MST_STR_NONE, arena);
        list.timed += timed;
        listed[hold ? hold - d->holds.v : d->holds.n] = true;
        listed[of_job ? of_job - d->holds.v : d->holds.n] = true;
    }
    add_podless(d, listed, &list);
    const struct mst_hold *named = scope->job.n ? mst_hold_of_job(d, scope->ns, scope->job) : NULL;
    if (named && named->layer == MST_LAYER_SUSPENDED)
        list.idle = named->cause;
    return list;
}

/* ---- the table ---- */

static void add_row(const struct mst_forecast_list *list, const struct mst_listed_job *job,
                    bool wide, struct mst_table *table)
{
    const struct mst_start *start = &job->start;
    const int64_t waited_s = mst_starts_summary(list->starts).now_s - start->since_s;
    const bool timed = start->at_ns != MST_NEVER;
    struct mst_arena *arena = &table->arena;
    mst_table_add(table, MST_STYLE_PLAIN, start->ns);
    mst_table_add(table, MST_STYLE_PLAIN, start->job);
    mst_table_add(table, MST_STYLE_PLAIN, start->queue);
    mst_table_add(table, MST_STYLE_PLAIN,
                  start->pods ? mst_cards_text(start->cards, arena) : MST_STR_NONE);
    mst_table_add(table, MST_STYLE_PLAIN,
                  !start->pods   ? MST_STR_NONE
                  : waited_s < 2 ? MST_STR("0s")
                                 : mst_wait_text(waited_s, arena));
    mst_table_add(table, timed ? MST_STYLE_GOOD : MST_STYLE_BAD,
                  timed ? mst_wait_text(mst_start_seconds(list->starts, start), arena)
                        : MST_STR("unknown"));
    mst_table_add(table, MST_STYLE_PLAIN, mst_start_time(start, arena));
    if (wide) {
        mst_table_addf(table, MST_STYLE_PLAIN, "%u", start->pods);
        mst_table_addf(table, MST_STYLE_PLAIN, "%d", start->priority);
    }
    mst_table_add(table, MST_STYLE_PLAIN, job->note);
}

static void print_terms(const struct mst_forecast_list *list, struct mst_buf *out)
{
    const struct mst_starts_summary summary = mst_starts_summary(list->starts);
    MST_AUTO(mst_arena) arena = { 0 };
    mst_buf_text(out, "\nThe times count from ");
    mst_time_print(summary.now_s, 0, out);
    mst_buf_text(out, ", and hold if no other job arrives.\n");
    if (summary.basis == MST_BASIS_DECLARED)
        mst_buf_text(out, "They follow from declared run times.\n");
    else if (summary.basis)
        mst_buf_printf(out, "They are %s.\n",
                       mst_basis_text(list->starts, summary.basis, &arena).p);
    if (summary.skips_extenders)
        mst_buf_text(out, "The extenders of the configuration were not asked.\n");
    if (!summary.stopped_s)
        return;
    mst_buf_text(out, "The forecast has stopped at ");
    mst_time_print(summary.stopped_s, 0, out);
    mst_buf_text(out, summary.spent == MST_SPENT_MEMORY ? ", because it has used up its memory.\n"
                                                        : "; --until makes it look further.\n");
}

void mst_forecast_list_print(const struct mst_forecast_list *list, bool wide, bool colours,
                             struct mst_buf *out)
{
    struct mst_column columns[] = {
        { "NAMESPACE", false, 0 }, { "JOB", false, 0 },  { "TEAM", false, 0 }, { "GPUS", true, 0 },
        { "TIME", true, 0 },       { "START", true, 0 }, { "AT", false, 0 },   { "PODS", true, 0 },
        { "PRIORITY", true, 0 },   { "NOTE", false, 0 },
    };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    if (!list->jobs.n) {
        if (list->idle.n)
            mst_buf_printf(out, "%.*s is %.*s\n", MST_ARG(list->scope.job), MST_ARG(list->idle));
        else if (list->scope.job.n)
            mst_buf_printf(out, "%.*s does not wait\n", MST_ARG(list->scope.job));
        else if (list->scope.all)
            mst_buf_text(out, "no job waits\n");
        else
            mst_buf_printf(out, "no job waits in namespace %.*s; -A looks in all\n",
                           MST_ARG(list->scope.ns));
        return;
    }
    if (!wide) {
        table.column_count -= 2;
        columns[table.column_count - 1] = (struct mst_column){ "NOTE", false, 100 };
    }
    MST_EACH_ITEM (job, list->jobs)
        add_row(list, job, wide, &table);
    mst_table_print(&table, colours, out);
    mst_table_done(&table);
    print_terms(list, out);
}

/* ---- JSON ---- */

static void job_json(const struct mst_forecast_list *list, const struct mst_listed_job *job,
                     struct mst_json_writer *w)
{
    const struct mst_start *start = &job->start;
    MST_AUTO(mst_arena) arena = { 0 };
    mst_jw_object_begin(w);
    mst_jw_put_str(w, "namespace", start->ns);
    mst_jw_put_str(w, "name", mst_job_own_name(start->job));
    mst_jw_put_str(w, "job", start->job);
    mst_jw_put_nonempty(w, "team", start->queue);
    if (start->pods) {
        mst_jw_put_int(w, "pods", start->pods);
        mst_jw_key(w, "gpus");
        mst_jw_raw(w, mst_cards_text(start->cards, &arena));
        mst_jw_put_int(w, "priority", start->priority);
        mst_jw_put_int(w, "waitedSeconds", mst_starts_summary(list->starts).now_s - start->since_s);
    }
    if (start->at_ns == MST_NEVER) {
        mst_jw_put_str(w, "reason", job->note);
    } else {
        const mst_strs after = mst_start_awaited(start, MST_STR_NONE, &arena);
        mst_jw_put_str(w, "expectedStart", mst_start_time(start, &arena));
        mst_jw_put_int(w, "startsInSeconds", mst_start_seconds(list->starts, start));
        mst_jw_put_str(w, "basis", mst_str_of(mst_basis_name(start->basis)));
        mst_jw_put_strs(w, "after", after.v, after.n);
    }
    mst_jw_object_end(w);
}

void mst_forecast_list_json(const struct mst_forecast_list *list, struct mst_json_writer *w)
{
    const struct mst_starts_summary summary = mst_starts_summary(list->starts);
    mst_jw_object_begin(w);
    mst_output_put_time(w, "now", summary.now_s);
    if (summary.stopped_s)
        mst_output_put_time(w, "stoppedAt", summary.stopped_s);
    mst_jw_put_str(w, "basis", mst_str_of(mst_basis_name(summary.basis)));
    mst_jw_put_int(w, "finishedJobs", summary.finished_jobs);
    mst_jw_put_array(w, "items");
    MST_EACH_ITEM (job, list->jobs)
        job_json(list, job, w);
    mst_jw_array_end(w);
    if (list->plan)
        mst_forecast_plan_json(list->plan, &list->scope, w);
    mst_jw_object_end(w);
}
