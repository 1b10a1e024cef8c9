/*
 * accounting_print.c - see accounting_print.h.
 */
#include "analysis/accounting_print.h"

#include <math.h>

#include "accounts/accounts_format.h"
#include "analysis/trace_print.h"
#include "base/time_text.h"
#include "manifest/job_names.h"
#include "trace/results.h"

struct printer {
    const struct mst_accounting *a;
    struct mst_sheet *sheet;
    bool table, narrow;
    struct mst_buf *notes;
    bool has_rows; /* The report takes only the notes. */
};

typedef void row_writer(struct mst_sheet *sheet, const struct mst_sheet_cell *cells, size_t count);

static double if_known(bool known, double value)
{
    return known ? value : (double)NAN;
}

/* A source that lacks evictions can show that there were some, but not that there were none. */
static double evictions_or_unknown(uint32_t count, bool complete)
{
    return if_known(count || complete, count);
}

static void put_job(const struct printer *p, const struct mst_accounted_job *row, row_writer *put)
{
    const struct mst_trace *trace = p->a->trace;
    const struct mst_trace_job *job = row->job;
    const mst_sheet_type moment = mst_trace_has_dates(trace) ? MST_SHEET_DATE : MST_SHEET_NUMBER;
    const bool without_pods = p->table && trace->format < MST_TRACE_OBJECTS;
    const bool seen = !row->record->ran_unseen;
    const bool ended = row->record->result != MST_TRACE_UNFINISHED;
    const struct mst_sheet_cell cells[] = {
        { "NAMESPACE", "namespace", .text = row->ns,
          .hidden = without_pods || (p->table && p->a->query.ns) },
        { "JOB", "job", .text = row->name },
        { "POD", "pod", .text = row->record->pod, .hidden = without_pods || p->narrow },
        { "USER", "user", .text = row->user },
        { "TEAM", "team", .text = row->team },
        { "GPUS", "gpus", MST_SHEET_NUMBER, .number = row->record->gpus },
        { "SUBMIT", "submit", moment, .number = (double)(trace->origin_ms + job->submit_ms) / 1000,
          .hidden = p->narrow },
        { "START", "start", moment, .number = if_known(seen, (double)row->start_ms / 1000) },
        { "END", "end", moment, .number = if_known(ended, (double)row->end_ms / 1000),
          .hidden = p->narrow },
        { "WAIT", "waitSeconds", MST_SHEET_SECONDS,
          .number = if_known(job->waited_ms >= 0, (double)job->waited_ms / 1000) },
        { "RUN", "runSeconds", MST_SHEET_SECONDS, .number = if_known(seen, row->use.run_s) },
        { "GPU-HOURS", "gpuHours", MST_SHEET_HOURS,
          .number = if_known(seen, row->use.gpu_seconds / 3600) },
        { "EVICTIONS", "evictions", MST_SHEET_NUMBER,
          .number = evictions_or_unknown(row->use.evictions, row->shows_evictions) },
        { "RESULT", "result", .text = mst_str_of(mst_trace_result_name(row->record->result)) },
    };
    put(p->sheet, cells, MST_COUNT(cells));
}

static double ratio(double part, double whole)
{
    return whole > 0 ? part / whole : (double)NAN;
}

struct mst_accounted_figures mst_accounted_figures_of(const struct mst_accounting *a,
                                                      const struct mst_accounted_total *total)
{
    const bool is_stored_row = a->accounts && total != &a->total;
    const bool only_hours = is_stored_row && a->query.by_model;
    const bool of_users = (a->accounts && a->query.users) || (is_stored_row && a->query.by_user);
    const bool has_evictions =
        a->accounts || (total->jobs && total->jobs_showing_evictions == total->jobs);
    const bool has_losses = total->lost_gpu_seconds > 0 || !total->lacks_losses;
    return (struct mst_accounted_figures){
        .jobs = if_known(!only_hours, total->jobs),
        .gpu_hours = total->gpu_seconds / 3600,
        .share = ratio(total->gpu_seconds, total->whole_gpu_seconds),
        .mean_wait_s = ratio(total->waits_s, total->jobs_with_wait),
        .evictions = evictions_or_unknown(total->evictions, has_evictions && !only_hours),
        .lost_gpu_hours =
            if_known(has_losses && !only_hours && !of_users, total->lost_gpu_seconds / 3600),
    };
}

struct mst_str mst_month_text(int64_t unix_s, struct mst_arena *arena)
{
    const struct mst_date date = mst_date_of(unix_s);
    return mst_arena_printf(arena, "%04d-%02d", (int)date.year, (int)date.month);
}

static void put_total(const struct printer *p, const struct mst_accounted_total *total,
                      row_writer *put)
{
    const struct mst_accounting_query *query = &p->a->query;
    const bool overall = total == &p->a->total, stored = p->a->accounts;
    const struct mst_value *weights = stored ? p->a->accounts->weights : nullptr;
    const bool lacks_waits = stored && (query->by_user || !p->a->total.jobs_with_wait);
    const struct mst_accounted_figures figures = mst_accounted_figures_of(p->a, total);
    const struct mst_str month = mst_month_text(total->month_ms / 1000, &p->sheet->scratch);
    const struct mst_sheet_cell cells[] = {
        { "MONTH", "month", .text = month, .hidden = overall || !query->by_month },
        { "TEAM", "team", .text = total->team, .hidden = overall || !query->by_team },
        { "USER", "user", .text = total->user, .hidden = overall || !query->by_user },
        { "MODEL", "model", .text = total->model, .hidden = overall || !query->by_model },
        { "JOBS", "jobs", MST_SHEET_NUMBER, .number = figures.jobs },
        { "GPU-HOURS", "gpuHours", MST_SHEET_HOURS, .number = figures.gpu_hours },
        { "SHARE", "share", MST_SHEET_SHARE, .number = figures.share, .hidden = overall },
        { "MEAN-WAIT", "meanWaitSeconds", MST_SHEET_SECONDS, .number = figures.mean_wait_s,
          .hidden = lacks_waits && p->table },
        { "EVICTIONS", "evictions", MST_SHEET_NUMBER, .number = figures.evictions },
        { "UNFINISHED", "unfinishedGPUHours", MST_SHEET_HOURS,
          .number = if_known(!stored, total->unfinished_gpu_seconds / 3600),
          .hidden = p->narrow || (stored && p->table) },
        { "LOST", "lostGPUHours", MST_SHEET_HOURS, .number = figures.lost_gpu_hours,
          .hidden = p->narrow },
        { "WEIGHTED", "weightedGPUHours", MST_SHEET_HOURS,
          .number = if_known(weights, total->weighted_gpu_seconds / 3600),
          .hidden = p->table && !(weights && weights->n) },
    };
    put(p->sheet, cells, MST_COUNT(cells));
}

static void put_rows(const struct printer *p)
{
    const struct mst_accounted_job blank = { .job = &(struct mst_trace_job){ 0 },
                                             .record = &(struct mst_trace_record){ 0 } };
    if (mst_accounting_wants_totals(&p->a->query))
        put_total(p, &(struct mst_accounted_total){ 0 }, mst_sheet_head);
    else
        put_job(p, &blank, mst_sheet_head);
    MST_EACH_ITEM (total, p->a->totals)
        put_total(p, total, mst_sheet_add);
    MST_EACH_ITEM (row, p->a->jobs)
        put_job(p, row, mst_sheet_add);
}

/* ---- notes ---- */

static void note(const struct printer *p, const char *text)
{
    if (p->sheet->format == MST_SHEET_JSON)
        mst_jw_text(&p->sheet->writer, text);
    else
        mst_buf_printf(p->notes, "%s\n", text);
}

static bool has_results(const struct mst_trace *trace)
{
    MST_EACH_ITEM (record, trace->records)
        if (record->result != MST_TRACE_UNKNOWN)
            return true;
    return false;
}

static void note_missing_columns(const struct printer *p)
{
    const struct mst_trace *trace = p->a->trace;
    const struct mst_accounting_query *query = &p->a->query;
    const bool has_teams = trace->teams.list.n > 1 || trace->teams.list.v[0].text.n;
    if (!trace->users.list.n && (query->by_user || query->users))
        note(p, "No column names the users; export User too, or add --trace-column user=TITLE");
    if (!has_teams && (query->by_team || query->teams))
        note(p, "No column names the teams; export Account too, or add --trace-column team=TITLE");
    if (trace->format == MST_TRACE_SACCT && p->a->total.jobs && !p->a->total.jobs_showing_evictions)
        note(p, "For results and evictions, export State too");
    if (query->results && !has_results(trace))
        note(p, "No job has a result, so --state selects none; the source needs a column State");
    if (trace->lacks_eligible)
        note(p, "The waits include dependencies and holds; export Eligible too");
    if (trace->lacks_gres)
        note(p, "No job has GPUs; Slurm records them only if AccountingStorageTRES has gres/gpu");
}

static void note_models(const struct printer *p)
{
    const struct mst_trace *trace = p->a->trace;
    if (trace->format == MST_TRACE_LOG && trace->models.list.n)
        return;
    if (trace->format == MST_TRACE_LOG)
        note(p, "The log names no GPU models; that needs nodes with a model, and a release after "
                "0.13.0");
    else if (trace->format == MST_TRACE_OBJECTS)
        note(p, "A job's GPU model is known if it selects one, or if the input has its Nodes");
    else if (trace->format == MST_TRACE_PROMETHEUS)
        note(p, "A job's GPU model is known only if a label of its pods names one");
    else if (!trace->models.list.n)
        note(p, "No column names the GPU models; export typed TRES such as gres/gpu:h100, or add "
                "--trace-column gpu_model=TITLE");
}

static void note_unfinished(const struct printer *p)
{
    MST_AUTO(mst_buf) text = { 0 };
    const struct mst_accounted_total *total = &p->a->total;
    mst_buf_printf(&text, "%.2f of the GPU hours belong to %u unfinished job%s",
                   total->unfinished_gpu_seconds / 3600, total->unfinished_jobs,
                   mst_plural(total->unfinished_jobs));
    if (mst_trace_has_dates(p->a->trace)) {
        mst_buf_text(&text, ", counted until ");
        mst_time_print(MST_MIN(total->unfinished_until_ms, p->a->query.period.until_ms) / 1000, 0,
                       &text);
    }
    mst_buf_char(&text, '\0');
    note(p, text.p);
}

#define NOTE(p, ...) note((p), mst_arena_printf(&(p)->sheet->scratch, __VA_ARGS__).p)

/* Release 0.12.0 kept no details, and a rollback to it leaves part of a month without them. */
static void note_details(const struct printer *p)
{
    const struct mst_accounts *accounts = p->a->accounts;
    MST_AUTO(mst_buf) lacking = {};
    MST_EACH_ITEM (month, accounts->months) {
        if (!mst_period_has_month(p->a->query.period, (*month)->from_s) ||
            mst_month_is_detailed(accounts, *month))
            continue;
        const struct mst_str name = mst_month_text((*month)->from_s, &p->sheet->scratch);
        if ((*month)->detailed_s)
            NOTE(p, "They have models, waits and lost hours for only %.0f%% of their time in %s.",
                 floor(100 * ratio((double)(*month)->detailed_s,
                                   (double)mst_month_counted_s(accounts, *month))),
                 name.p);
        else
            mst_buf_printf(&lacking, "%s%s", lacking.n ? ", " : "", name.p);
    }
    if (lacking.n)
        NOTE(p, "They have no models, waits or lost hours in %.*s.", MST_ARG(lacking));
}

static void note_accounts(const struct printer *p)
{
    const struct mst_accounts *accounts = p->a->accounts;
    const struct mst_accounting_period period = p->a->query.period;
    const int64_t until_s = accounts->until_ns / MST_NS_PER_S;
    NOTE(p, "From the scheduler's accounts of all namespaces, which run from %s to %s.",
         mst_time_text(accounts->since_ns / MST_NS_PER_S, &p->sheet->scratch).p,
         mst_time_text(until_s, &p->sheet->scratch).p);
    if (period.from_ms != INT64_MIN && period.from_ms < accounts->since_ns / MST_NS_PER_MS)
        note(p, "They lack the time before that; -f takes muster's log, and -f cluster the jobs "
                "that still exist.");
    if (p->a->now_s - until_s > MST_ACCOUNTS_SILENCE_NS / MST_NS_PER_S &&
        period.until_ms > until_s * 1000)
        note(p, "Warning: they have not been written since. The scheduler needs team queues, and "
                "its log tells if it cannot write the ConfigMap " MST_ACCOUNTS_NAME ".");
    MST_EACH_ITEM (gap, accounts->gaps)
        if (gap->until_s * 1000 > period.from_ms && gap->from_s * 1000 < period.until_ms)
            NOTE(p, "Warning: they were not kept from %s to %s, and lack what ended in that time.",
                 mst_time_text(gap->from_s, &p->sheet->scratch).p,
                 mst_time_text(gap->until_s, &p->sheet->scratch).p);
    const bool has_details = p->a->total.jobs_with_wait || p->a->total.lost_gpu_seconds > 0;
    if (p->a->query.by_model || (has_details && !p->a->query.by_user))
        note_details(p);
    const struct mst_str weights = mst_weights_text(accounts->weights, &p->sheet->scratch);
    if (weights.n && p->has_rows)
        NOTE(p, "Allocations go by the weighted hours, in which %s.", weights.p);
    if (p->a->lacks_users_models && (p->a->query.by_model || (weights.n && p->has_rows)))
        note(p, "Some hours have a model for their team, but are of an unknown one for their user, "
                "because a release before 0.14.0 counted them or their month had no room.");
    if (p->a->has_others)
        note(p, "A month has room for 1,000 users, so the smallest of a team share the "
                "row " MST_ACCOUNTING_OTHERS ". It can include hours of those who have a row.");
}

static void put_notes(const struct printer *p)
{
    const struct mst_trace *trace = p->a->trace;
    if (p->a->accounts) {
        note_accounts(p);
        return;
    }
    if (p->a->why_no_accounts)
        note(p, p->a->why_no_accounts);
    if (p->a->why_no_accounts && p->a->query.ns)
        NOTE(p, "Only the namespace %s counts here; -A reads all.", p->a->query.ns);
    if (trace->format == MST_TRACE_OBJECTS) {
        note(p, "Objects lack the jobs and pods that were deleted, and so most evictions. A job "
                "without a queue label has its namespace as its team.");
        note(p, "For full figures, give muster's log to -f.");
    }
    if (trace->jobs.n)
        note_missing_columns(p);
    if (trace->jobs.n && p->a->query.by_model)
        note_models(p);
    if (p->a->total.unfinished_jobs)
        note_unfinished(p);
    if (!trace->jobs.n && !trace->remarks.n)
        note(p, "Warning: no record of a job was recognised in the input");
    MST_EACH_ITEM (remark, trace->remarks)
        note(p, mst_trace_remark_text(trace, remark, &p->sheet->scratch).p);
}

/* ---- the whole ---- */

static void put_json(const struct printer *p)
{
    struct mst_json_writer *w = &p->sheet->writer;
    mst_jw_object_begin(w);
    mst_jw_put_array(w, mst_accounting_wants_totals(&p->a->query) ? "totals" : "jobs");
    put_rows(p);
    mst_jw_array_end(w);
    mst_jw_key(w, "total");
    put_total(p, &p->a->total, mst_sheet_add);
    if (p->a->accounts) {
        mst_jw_put_object(w, "accounts");
        mst_jw_put_text(
            w, "since",
            mst_time_text(p->a->accounts->since_ns / MST_NS_PER_S, &p->sheet->scratch).p);
        mst_jw_put_text(
            w, "until",
            mst_time_text(p->a->accounts->until_ns / MST_NS_PER_S, &p->sheet->scratch).p);
        mst_jw_object_end(w);
    }
    mst_jw_put_array(w, "notes");
    put_notes(p);
    mst_jw_array_end(w);
    mst_jw_object_end(w);
    mst_buf_char(w->out, '\n');
}

static void put_table(const struct printer *p, struct mst_buf *out)
{
    const struct mst_accounting *a = p->a;
    if (a->total.jobs || a->totals.n) {
        mst_table_print(&p->sheet->table, mst_colours_wanted(), out);
        mst_buf_printf(p->notes, "\n%u job%s, %.2f GPU hours\n", a->total.jobs,
                       mst_plural(a->total.jobs), a->total.gpu_seconds / 3600);
        return;
    }
    mst_buf_text(p->notes, "no jobs found");
    if (a->query.ns)
        mst_buf_printf(p->notes, " in namespace %s", a->query.ns);
    if (a->trace->jobs.n)
        mst_buf_printf(p->notes, "; the filters leave out %u", a->trace->jobs.n);
    mst_buf_char(p->notes, '\n');
}

void mst_accounting_print(const struct mst_accounting *accounting, mst_sheet_format format,
                          bool wide, struct mst_buf *out, struct mst_buf *ret_notes)
{
    MST_AUTO(mst_sheet) sheet = { .format = format,
                                  .lacks_zones = accounting->trace->lacks_zones,
                                  .writer = { .out = out, .indent = 2 } };
    const bool table = format == MST_SHEET_TABLE;
    const struct printer p = { accounting, &sheet, table, table && !wide, ret_notes, true };
    if (format == MST_SHEET_JSON) {
        put_json(&p);
        return;
    }
    put_rows(&p);
    if (table)
        put_table(&p, out);
    put_notes(&p);
}

void mst_accounting_notes(const struct mst_accounting *accounting, struct mst_buf *out)
{
    MST_AUTO(mst_sheet) sheet = { .format = MST_SHEET_TABLE };
    put_notes(&(struct printer){ accounting, &sheet, .notes = out });
}

void mst_accounting_print_names(const struct mst_accounting *accounting, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) listed = { 0 }; /* The tasks of an array have a row each. */
    MST_EACH_ITEM (row, accounting->jobs) {
        const bool qualified = row->ns.n && !accounting->query.ns && strchr(row->name.p, '/');
        const struct mst_str name =
            qualified ? mst_job_qualified(row->name, row->ns, &arena) : row->name;
        if (!mst_map_set(&listed, name, 0))
            continue;
        mst_styled(out, false, MST_STYLE_PLAIN, name);
        mst_buf_char(out, '\n');
    }
}
