/*
 * row.c - one row of a trace becomes a job, a remark or an error.
 *
 * Source: sacct(1) of Slurm 22.05.
 */
#include <math.h>

#include "api/api.h"
#include "api/names.h"
#include "base/time_text.h"
#include "dra/gpus.h"
#include "trace/reader_internal.h"
#include "trace/results.h"

#define TYPED_GPU "gres/gpu:"

enum { SHOWN_BYTES_MAX = 60, MODELS_MAX = 100, DAY_MS = 86400000 };

static const mst_units resource_units[] = { MST_UNITS_NONE, MST_UNITS_CPU, MST_UNITS_BYTES };
/* Of one job. The sums over all jobs stay far from overflow. */
static const double amounts_max[] = { 1e6, 1e11, 1e18 };

struct row {
    struct mst_trace_reader *r;
    struct mst_trace_job job;
    double amounts[MST_TRACE_RESOURCES]; /* negative: not given */
    struct mst_str model;
    bool several_models, failed;
};

/* Empty without such a column. */
static struct mst_str cell(const struct row *row, mst_trace_field field)
{
    const struct mst_trace_source *source = &row->r->sources[field];
    return source->present ? row->r->csv.cells.v[source->column].text : MST_STR("");
}

/* Slurm stores no time as 0, and no limit or time as one of the two largest numbers of 32 bits. */
static bool is_unset(const struct row *row, mst_trace_field field)
{
    const bool raw = mst_trace_is_raw_slurm(row->r->trace);
    const bool moment = raw && field >= F_ELIGIBLE && field <= F_END;
    double value;
    if ((!moment && field != F_LIMIT) ||
        !mst_trace_bare_number(cell(row, field), row->r->notation.decimal, &value))
        return false;
    return value == UINT32_MAX || value == UINT32_MAX - 1 ||
           (moment && value == 0 && !mst_str_eq(cell(row, field), cell(row, F_SUBMIT)));
}

static bool has(const struct row *row, mst_trace_field field)
{
    return !mst_trace_is_missing(cell(row, field)) && !is_unset(row, field);
}

/* Reports `problem`, unless that is NULL or the row has an error already. True without one. */
static bool check(struct row *row, mst_trace_field field, const char *problem)
{
    if (problem && !row->failed) {
        struct mst_trace_reader *r = row->r;
        const uint32_t column = r->sources[field].column;
        const struct mst_csv_cell *at = &r->csv.cells.v[column];
        const struct mst_str shown = { at->text.p, MST_MIN(at->text.n, (size_t)SHOWN_BYTES_MAX) };
        const struct mst_str text = mst_trace_text(r, shown);
        MST_ODD_ROW(r, at->line, at->col, "column %.*s: \"%.*s%s\" %s",
                    MST_ARG(r->trace->columns.v[column].title), MST_ARG(text),
                    shown.n < at->text.n ? "..." : "", problem);
    }
    row->failed |= problem != NULL;
    return !problem;
}

static void assume(struct row *row, const char *text)
{
    mst_trace_remark(row->r->trace, text, false, row->job.line);
}

static void assume_either(struct row *row, const char *for_replay, const char *for_accounting)
{
    assume(row, mst_trace_wording(row->r, for_replay, for_accounting));
}

/* ---- rows that are no jobs ---- */

/* Returns the column of the row's first text if that says "total", else UINT32_MAX. */
static uint32_t total_column(const struct row *row)
{
    const struct mst_csv *csv = &row->r->csv;
    uint32_t i = 0;
    while (i + 1 < csv->cells.n && !csv->cells.v[i].text.n)
        i++;
    const struct mst_str first = csv->cells.v[i].text;
    return mst_trace_word_in(first, "total|totals|total:|sum|grand total") ? i : UINT32_MAX;
}

static bool is_total(const struct row *row)
{
    const uint32_t i = total_column(row);
    return i != UINT32_MAX && (!has(row, F_SUBMIT) || i == row->r->sources[F_SUBMIT].column);
}

/* Older versions of Slurm give a job that is cancelled while it waits that time as its start. */
static bool got_no_allocation(const struct row *row)
{
    const struct mst_trace_reader *r = row->r;
    int64_t ms;
    if (!r->sources[F_ALLOC_TRES].present || has(row, F_ALLOC_TRES))
        return false;
    if (!r->sources[F_START].present || mst_str_eq(cell(row, F_START), cell(row, F_END)))
        return true;
    return !mst_trace_duration(cell(row, F_DURATION), &r->notation, 0, &ms) && !ms;
}

/* Databases write 0, -1 or the first day of 1970 for a start that did not happen. */
static bool start_is_placeholder(const struct row *row)
{
    const struct mst_trace_reader *r = row->r;
    const mst_trace_field from = has(row, F_ELIGIBLE) ? F_ELIGIBLE : F_SUBMIT;
    struct mst_moment start, submit;
    if (!has(row, F_START) ||
        mst_trace_moment(cell(row, F_START), &r->notation, r->sources[F_START].unit, &start) ||
        start.ms > (start.kind == MST_MOMENT_NUMBER ? 0 : DAY_MS))
        return false;
    return !mst_trace_moment(cell(row, from), &r->notation, r->sources[from].unit, &submit) &&
           start.ms < submit.ms;
}

/* Outside Slurm, an empty end may be a gap in the table, so a result must say that the job runs. */
static bool runs_without_run_time(const struct row *row)
{
    const struct mst_trace_reader *r = row->r;
    if (!r->accounting || has(row, F_DURATION) || has(row, F_END) || !has(row, F_START))
        return false;
    if (!has(row, F_RESULT))
        return r->notation.slurm && r->sources[F_END].present;
    return mst_trace_result_of(cell(row, F_RESULT), r->trace->format) == MST_TRACE_UNFINISHED;
}

static const char *why_skipped(const struct row *row)
{
    const struct mst_trace_source *s = row->r->sources;
    const struct mst_str id = cell(row, F_ID);
    if (row->r->notation.slurm) {
        const bool step = s[F_ID].present ? memchr(id.p, '.', id.n) != NULL
                                          : s[F_LIMIT].present && !cell(row, F_LIMIT).n;
        if (step && row->r->trace->format == MST_TRACE_SACCT)
            return "job step";
        /* Pending tasks of an array share a row, such as 12_[3-9]. */
        if (memchr(id.p, '[', id.n) || (s[F_START].present && !has(row, F_START)) ||
            got_no_allocation(row))
            return "never started";
    }
    if (is_total(row))
        return "total";
    if (mst_str_is(cell(row, s[F_PODS].present ? F_PODS : F_NODES), "0"))
        return "no pods or nodes";
    if (!has(row, F_SUBMIT) && !has(row, F_ELIGIBLE))
        return "no submit time";
    const bool has_run_time = has(row, F_DURATION) || (has(row, F_START) && has(row, F_END));
    if (!has_run_time && !runs_without_run_time(row))
        return "no run time";
    if (!has(row, F_DURATION) && start_is_placeholder(row))
        return "never started";
    return NULL;
}

/* ---- times ---- */

static int64_t read_moment(struct row *row, mst_trace_field field)
{
    struct mst_trace_reader *r = row->r;
    struct mst_moment moment;
    if (!check(row, field,
               mst_trace_moment(cell(row, field), &r->notation, r->sources[field].unit, &moment)))
        return 0;
    if (!r->has_moment)
        r->moment_kind = moment.kind;
    r->has_moment = true;
    const struct mst_str text = cell(row, field);
    r->cells_have_units |= text.p[text.n - 1] > '9';
    if (moment.kind != r->moment_kind)
        check(row, field,
              moment.kind == MST_MOMENT_NUMBER || r->moment_kind == MST_MOMENT_NUMBER
                  ? "mixes dates with numbers; write all times in one form"
                  : "mixes times with and without a zone; write all times in one form");
    return moment.ms;
}

static int64_t read_duration(struct row *row, mst_trace_field field)
{
    int64_t ms = 0;
    check(row, field,
          mst_trace_duration(cell(row, field), &row->r->notation, row->r->sources[field].unit,
                             &ms));
    return ms;
}

static bool still_runs(const struct row *row)
{
    return row->r->sources[F_END].present && !has(row, F_END);
}

static void read_times(struct row *row)
{
    struct mst_trace_job *job = &row->job;
    job->submit_ms = read_moment(row, has(row, F_ELIGIBLE) ? F_ELIGIBLE : F_SUBMIT);
    const int64_t start_ms = has(row, F_START) ? read_moment(row, F_START) : 0;
    job->waited_ms = has(row, F_START) ? start_ms - job->submit_ms : -1;
    if (has(row, F_START) && job->waited_ms < 0)
        assume(row, "start before submit time, so no recorded wait");
    if (has(row, F_WAIT) && cell(row, F_WAIT).p[0] == '-')
        assume(row, "start before submit time, so no recorded wait");
    else if (has(row, F_WAIT))
        job->waited_ms = read_duration(row, F_WAIT);
    if (has(row, F_DURATION))
        job->duration_ms = read_duration(row, F_DURATION);
    else if (has(row, F_END))
        job->duration_ms = read_moment(row, F_END) - start_ms;
    if (job->duration_ms < 0)
        check(row, F_END, "is before the start; correct it, or add a column duration");
    else if (job->duration_ms > MST_DURATION_MAX_NS / MST_NS_PER_MS)
        check(row, F_END, "is over 100 years after the start; check the unit");
    if (still_runs(row))
        assume_either(row, "still running, replayed with the run time so far", NULL);
    if (row->r->accounting || !has(row, F_LIMIT) ||
        mst_trace_word_in(cell(row, F_LIMIT),
                          "unlimited|infinite|infinity|partition_limit|invalid"))
        return;
    /* Slurm lets jobs overrun a little; the recorded run time counts. */
    const int64_t limit_ms = read_duration(row, F_LIMIT);
    const int64_t limit_s = (MST_MAX(limit_ms, job->duration_ms) + 999) / 1000;
    job->limit_s = limit_ms && limit_s <= INT32_MAX ? (uint32_t)limit_s : 0;
    if (!limit_ms || limit_ms >= job->duration_ms)
        return;
    double number;
    const bool bare = row->r->trace->format != MST_TRACE_SWF && !row->r->sources[F_LIMIT].unit &&
                      mst_trace_bare_number(cell(row, F_LIMIT), row->r->notation.decimal, &number);
    assume(row, bare ? "time limit raised to the run time; if limits are minutes, add "
                       "--trace-column time_limit_min=TITLE"
                     : "time limit raised to the run time");
}

/* ---- resources ---- */

static uint32_t read_count(struct row *row, mst_trace_field field, struct mst_str text)
{
    double count = 0;
    if (check(row, field, mst_trace_amount(text, &row->r->notation, MST_UNITS_NONE, 0, &count)) &&
        (count < 1 || count > MST_TRACE_PODS_MAX || count != floor(count)))
        check(row, field, "must give a whole number from 1 to 100000");
    return row->failed ? 1 : (uint32_t)count;
}

/* Unless the user names the ids of GPUs, the only id of a file is taken for them. */
static bool counts_gpus(struct row *row, mst_trace_field field, struct mst_str id)
{
    struct mst_trace_reader *r = row->r;
    bool known = false, gpus = false;
    for (uint32_t i = 0; i < r->site_tres.n; i++) {
        if (mst_str_eq(r->site_tres.v[i].id, id)) {
            known = r->site_tres.v[i].seen = true;
            gpus = r->site_tres.v[i].gpus;
        }
    }
    if (known || r->gpu_tres_given || r->sources[F_GPUS].present)
        return gpus;
    struct mst_arena *arena = &r->trace->arena;
    if (r->gpu_tres_guess) {
        check(row, field,
              mst_arena_printf(
                  arena,
                  "has the id %.*s, and the file also %.*s; ids from 1001 differ by site, so find "
                  "gres/gpu with sacctmgr show tres, and add --trace-column gpus=ID",
                  MST_ARG(id), MST_ARG(r->site_tres.v[r->site_tres.n - 1].id))
                  .p);
        r->refused = true;
        return false;
    }
    r->gpu_tres_guess = mst_arena_printf(arena,
                                         "TRES %.*s read as GPUs; if sacctmgr show tres disagrees, "
                                         "add --trace-column ignore=%.*s",
                                         MST_ARG(id), MST_ARG(id))
                            .p;
    mst_vec_push(&r->site_tres, (struct mst_site_tres){ mst_arena_str(arena, id), true, true });
    return true;
}

/* "cpu=16,gres/gpu:a100=4,gres/gpu=4,mem=208G,node=1". The untyped GPUs include the typed ones. */
static void read_tres(struct row *row, mst_trace_field field)
{
    static const char *const names[] = { "gres/gpu", "cpu|1", "mem|2" };
    const struct mst_notation notation = { .decimal = '.', .slurm = true };
    double typed = 0;
    for (struct mst_str rest = cell(row, field); rest.n && !row->failed;) {
        const char *comma = memchr(rest.p, ',', rest.n);
        const size_t n = comma ? (size_t)(comma - rest.p) : rest.n;
        const char *equals = memchr(rest.p, '=', n);
        if (!equals || rest.p[n - 1] == '+') {
            check(row, field,
                  "is not a whole list like cpu=8,mem=64G,node=1; export with sacct -P");
            return;
        }
        const struct mst_str name = mst_csv_trim((struct mst_str){ rest.p, equals - rest.p });
        const struct mst_str value = { equals + 1, (size_t)(rest.p + n - equals - 1) };
        double amount = 0;
        for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++)
            if (mst_trace_word_in(name, names[i]))
                check(row, field,
                      mst_trace_amount(value, &notation, resource_units[i], 0, &row->amounts[i]));
        const bool by_id = mst_trace_is_site_tres(name) && counts_gpus(row, field, name);
        if (by_id && row->r->gpu_tres_guess)
            assume(row, row->r->gpu_tres_guess);
        if (by_id || mst_str_has_prefix(name, TYPED_GPU))
            check(row, field, mst_trace_amount(value, &notation, MST_UNITS_NONE, 0, &amount));
        else if (mst_trace_word_in(name, "node|4"))
            row->job.pods = read_count(row, field, value);
        else if (mst_trace_word_in(name, "gres/shard|gres/mps"))
            assume_either(row, "shares of a GPU (shard or mps), replayed without them",
                          "shares of a GPU (shard or mps), which are not counted");
        if (amount && !by_id) {
            row->several_models = row->model.n > 0;
            row->model = (struct mst_str){ name.p + strlen(TYPED_GPU), name.n - strlen(TYPED_GPU) };
        }
        typed += amount;
        rest = (struct mst_str){ rest.p + n + !!comma, rest.n - n - !!comma };
    }
    row->several_models |= row->model.n && typed < row->amounts[MST_TRACE_GPUS];
    if (typed)
        row->amounts[MST_TRACE_GPUS] = MST_MAX(row->amounts[MST_TRACE_GPUS], typed);
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES; i++)
        if (row->amounts[i] > amounts_max[i])
            check(row, field, "is too large");
}

static void read_amount(struct row *row, mst_trace_resource resource)
{
    const mst_trace_field field = F_GPUS + resource;
    const struct mst_trace_source *source = &row->r->sources[field];
    struct mst_str text = cell(row, field);
    double amount = 0, times = source->scope == SCOPE_POD ? MST_MAX(row->job.pods, 1U) : 1;
    const char last = text.p[text.n - 1];
    /* Older versions end ReqMem in n (per node), c (per CPU) or ? (unset). */
    if (row->r->notation.slurm && field == F_MEMORY &&
        (last == 'n' || last == 'c' || last == '?')) {
        text.n--;
        times = last == 'c' ? row->amounts[MST_TRACE_CPU] / 1000 : MST_MAX(row->job.pods, 1U);
        if (times < 0)
            check(row, field, "is per CPU; export AllocTRES or NCPUS too");
    }
    check(row, field,
          mst_trace_amount(text, &row->r->notation, resource_units[resource], source->unit,
                           &amount));
    if (field == F_GPUS && amount != ceil(amount) && !row->r->accounting) {
        assume(row, "fraction of a GPU, rounded up");
        amount = ceil(amount);
    }
    if (amount * times > amounts_max[resource])
        check(row, field, "is too large; check the unit");
    if (source->scope == SCOPE_POD && !row->job.pods)
        row->job.pods = 1;
    row->amounts[resource] = amount * times;
}

static void read_resources(struct row *row)
{
    static const char *const empty[] = { "no GPUs given, read as 0", "no CPUs given, read as 0",
                                         "no memory given, read as 0" };
    const struct mst_trace_source *s = row->r->sources;
    const mst_trace_field pods = s[F_PODS].present ? F_PODS : F_NODES;
    const mst_trace_field tres = has(row, F_ALLOC_TRES) ? F_ALLOC_TRES : F_REQ_TRES;
    if (has(row, tres))
        read_tres(row, tres);
    else if (s[F_ALLOC_TRES].present || s[F_REQ_TRES].present)
        assume(row, "no TRES given");
    if (!row->job.pods && has(row, pods))
        row->job.pods = read_count(row, pods, cell(row, pods));
    else if (!row->job.pods && s[pods].present)
        assume(row, "no number of pods given, read as the fewest possible");
    for (uint32_t i = 0; i < MST_TRACE_RESOURCES && !row->failed; i++) {
        if (row->amounts[i] < 0 && has(row, F_GPUS + i))
            read_amount(row, i);
        else if (row->amounts[i] < 0 && s[F_GPUS + i].present)
            assume(row, empty[i]);
        if (!row->failed)
            row->job.amounts[i] = llround(MST_MAX(row->amounts[i], 0.0));
    }
}

/* ---- names ---- */

/* Names that differ only in case are one, spelled like the first. */
static uint32_t intern(struct row *row, struct mst_trace_names *names, mst_trace_field field,
                       struct mst_str name)
{
    struct mst_trace_reader *r = row->r;
    const struct mst_str key = mst_trace_text(r, name);
    uint64_t index = names->list.n;
    for (size_t i = 0; i < key.n; i++)
        if (key.p[i] >= 'A' && key.p[i] <= 'Z')
            r->scratch.p[i] |= 0x20;
    if (!mst_map_get(&names->index, key, &index)) {
        const struct mst_csv_cell *at = &r->csv.cells.v[r->sources[field].column];
        mst_map_set(&names->index, key, index);
        const struct mst_str text = mst_arena_str(&r->trace->arena, mst_trace_text(r, name));
        mst_vec_push(&names->list, (struct mst_trace_name){ text, at->line, at->col, 0 });
    }
    return (uint32_t)index;
}

static void read_priority(struct row *row)
{
    const struct mst_str text = cell(row, F_PRIORITY);
    struct mst_str suffix;
    double value;
    if (!has(row, F_PRIORITY))
        return;
    if ((text.p[0] | 0x20) >= 'a' && (text.p[0] | 0x20) <= 'z') {
        row->job.priority_class = 1 + intern(row, &row->r->trace->classes, F_PRIORITY, text);
        return;
    }
    if (!check(row, F_PRIORITY, mst_trace_number(text, row->r->notation.decimal, &value, &suffix)))
        return;
    if (suffix.n || value != floor(value) || fabs(value) > MST_USER_PRIORITY_MAX)
        check(row, F_PRIORITY, "must be a whole number up to 1000000000, or name a PriorityClass");
    else
        row->job.priority = (int32_t)value;
}

/* Slurm's types of MIG partitions end in the profile: "1g.10gb", "nvidia_a100_3g.20gb". */
static bool read_partitions(struct row *row, struct mst_str model)
{
    struct mst_trace_job *job = &row->job;
    MST_AUTO(mst_buf) name = { 0 };
    const char *mark = memrchr(model.p, '_', model.n), *profile = mark ? mark + 1 : model.p;
    mst_buf_text(&name, MST_MIG_PREFIX);
    mst_buf_add(&name, profile, (size_t)(model.p + model.n - profile));
    const struct mst_str resource = mst_buf_span(&name);
    const int64_t count = job->amounts[MST_TRACE_GPUS],
                  milli = count * mst_gpu_of_resource(resource);
    if (!milli || !mst_str_contains(model, "g.") || !mst_name_ok(MST_NAME_LABEL_KEY, resource))
        return false;
    const uint32_t pods = MST_MAX(job->pods, 1U);
    const bool uniform = !row->several_models && count % pods == 0 && count / pods <= UINT16_MAX;
    if (row->r->accounting || !uniform) {
        assume(row, "MIG partitions, each counted as one GPU, as Slurm does");
        return true;
    }
    assume(row, MST_MIG_REMARK);
    job->pods = pods;
    job->partition = mst_trace_partition(row->r->trace, resource);
    job->partitions_per_pod = (uint16_t)(count / pods);
    job->amounts[MST_TRACE_GPUS] = (milli + MST_GPU - 1) / MST_GPU;
    job->unused_milli_gpus = (uint16_t)(job->amounts[MST_TRACE_GPUS] * MST_GPU - milli);
    return true;
}

static void read_model(struct row *row)
{
    const struct mst_str model = has(row, F_MODEL) ? cell(row, F_MODEL) : row->model;
    const bool accounting = row->r->accounting;
    if (row->model.n && read_partitions(row, row->model) && !accounting)
        return;
    if (!model.n || row->amounts[MST_TRACE_GPUS] <= 0 || row->r->ignores_models)
        return;
    if (accounting && (row->several_models || memchr(model.p, '|', model.n)))
        return;
    if (row->several_models)
        assume(row, "GPUs of several models, replayed on any");
    else if (!accounting && row->r->trace->models.list.n > MODELS_MAX)
        assume(row, "over 100 GPU models, so replayed on any");
    else
        row->job.model = 1 + intern(row, &row->r->trace->models, F_MODEL, model);
}

static void add_record(struct row *row)
{
    struct mst_trace *trace = row->r->trace;
    const struct mst_trace_job *job = &row->job;
    const bool has_start = has(row, F_START) && !start_is_placeholder(row);
    const int64_t start_ms = has_start ? read_moment(row, F_START)
                                       : job->submit_ms + MST_MAX(job->waited_ms, (int64_t)0);
    const mst_trace_result result = still_runs(row)
                                        ? MST_TRACE_UNFINISHED
                                        : mst_trace_result_of(cell(row, F_RESULT), trace->format);
    if (!has_start && job->waited_ms < 0 && trace->format < MST_TRACE_OBJECTS)
        assume(row, "no start time, so the job counts from its submission");
    row->job.record = trace->records.n;
    mst_vec_push(&trace->records,
                 (struct mst_trace_record){ .gpus = MST_MAX(row->amounts[MST_TRACE_GPUS], 0.0),
                                            .first_stint = trace->stints.n,
                                            .stint_count = 1,
                                            .result = result,
                                            .lacks_run_time = runs_without_run_time(row) });
    const bool evicted = result == MST_TRACE_EVICTED;
    mst_vec_push(&trace->stints, (struct mst_trace_stint){ start_ms, start_ms + job->duration_ms, 1,
                                                           evicted, .lost_work = evicted });
}

void mst_trace_row_read(struct mst_trace_reader *r)
{
    struct mst_trace *trace = r->trace;
    struct row row = { .r = r, .job.line = r->csv.cells.v[0].line, .amounts = { -1, -1, -1 } };
    const char *why = why_skipped(&row);
    if (why) {
        mst_trace_remark(trace, why, true, row.job.line);
        return;
    }
    read_times(&row);
    read_resources(&row);
    read_priority(&row);
    if (row.failed)
        return;
    const struct mst_str id = cell(&row, F_ID);
    if (r->notation.slurm && memchr(id.p, '+', id.n))
        assume_either(&row, "part of a heterogeneous job, replayed as a job of its own", NULL);
    if (!row.job.amounts[MST_TRACE_GPUS] && !row.job.amounts[MST_TRACE_CPU] &&
        !row.job.amounts[MST_TRACE_MEMORY])
        assume_either(&row, "the job requests nothing", NULL);
    if (total_column(&row) != UINT32_MAX)
        assume_either(&row,
                      "named like a row of totals, but replayed as a job; remove it if it is none",
                      "named like a row of totals, but counted as a job; remove it if it is none");
    row.job.team = intern(&row, &trace->teams, F_TEAM, cell(&row, F_TEAM));
    if (cell(&row, F_USER).n)
        row.job.user = 1 + intern(&row, &trace->users, F_USER, cell(&row, F_USER));
    read_model(&row);
    if (r->accounting)
        add_record(&row);
    row.job.id = (uint32_t)trace->ids.n;
    mst_buf_str(&trace->ids, mst_trace_text(r, id));
    mst_buf_char(&trace->ids, '\0');
    mst_vec_push(&trace->jobs, row.job);
}
