/*
 * header.c - finds a trace's header and separator, and what each column means.
 *
 * Source: sacct(1) of Slurm 22.05, "Job Accounting Fields".
 */
#include "api/gpu_names.h"
#include "trace/reader_internal.h"

enum { HEADER_LINES_MAX = 50, TITLE_BYTES_MAX = 64, COLUMNS_MAX = 1000, FIELDS_MIN = 3 };

/* Titles without case and punctuation. '|' separates synonyms, and a space lower ranks. */
static const struct {
    const char *meaning;
    mst_units units;
    const char *titles;
} fields[FIELDS] = {
    [F_SUBMIT] = { "submit time", MST_UNITS_TIME,
                   "submit|submittime|submitted|submittedat|submittedtime|submitdate|submission|"
                   "submissiontime|timesubmit|arrival|arrivaltime|arrive|arriveat|arrives "
                   "created|createdat|creationtime|createtime|creationtimestamp|queued|queuedat "
                   "time|timestamp|date timesubmission" },
    [F_ELIGIBLE] = { "submit time where known", MST_UNITS_TIME,
                     "eligible|eligibletime timeeligible" },
    [F_START] = { "recorded start", MST_UNITS_TIME,
                  "start|starttime|started|startedat|timestart scheduledtime|scheduledat" },
    [F_END] = { "recorded end", MST_UNITS_TIME,
                "end|endtime|ended|endedat|timeend|finish|finishtime|finished|finishedat|"
                "completiontime|completedat deletiontime" },
    [F_DURATION] = { "run time", MST_UNITS_TIME,
                     "elapsedraw duration|runtime|runfor|elapsed|elapsedtime "
                     "estduration|estimatedduration timeelapsed wallclockused" },
    [F_LIMIT] = { "time limit", MST_UNITS_TIME,
                  "timelimit|maxruntime|walltimelimit|activedeadline timelimitraw "
                  "wallclockreq wallclockrequested walltimereq reqwalltime requestedwalltime" },
    [F_WAIT] = { "recorded wait", MST_UNITS_TIME, "recordedwait" },
    [F_GPUS] = { "GPUs", MST_UNITS_NONE,
                 "gpus|gpu|ngpus|numgpu|numgpus|gpunum|gpucount|gpurequest|requestedgpus "
                 "gpulimit gpusalloc allocgpus gpusreq gpusrequested reqgpus" },
    [F_CPU] = { "CPUs", MST_UNITS_CPU,
                "alloccpus ncpus cpu|cpus|cores|cpucores|vcpus|numcpu|numcpus|cpunum|cpucount|"
                "cpurequest|requestedcpus reqcpus|cpulimit "
                "cpusalloc processors cpusreq cpusrequested processorsreq numcores|ncores" },
    [F_MEMORY] = { "memory", MST_UNITS_BYTES,
                   "memory|mem|ram|memoryrequest|requestedmemory|reqmem memorylimit" },
    [F_PODS] = { "pods", MST_UNITS_NONE,
                 "pods|numpods|podcount|replicas|numreplicas|workers|numworkers|gangsize "
                 "workernum|workercount|nworkers|replicacount|replicanum|podnum "
                 "instances|numinstances|instancenum|instancecount|instnum" },
    [F_NODES] = { "pods", MST_UNITS_NONE,
                  "allocnodes nodes|nnodes|numnodes|nodenum|nodecount reqnodes "
                  "nodesalloc nodesreq nodesrequested requestednodes numhosts|nhosts|hostcount" },
    [F_PRIORITY] = { "priority", MST_UNITS_NONE, "priority|prio priorityclass|priorityclassname" },
    [F_TEAM] = { "team", MST_UNITS_NONE, "team account tenant project vc namespace queue group" },
    [F_USER] = { "user", MST_UNITS_NONE, "user username iduser" },
    [F_MODEL] = { "GPU model", MST_UNITS_NONE,
                  "gpumodel|gputype|gpuproduct|gpuspec acceleratortype|acceleratormodel" },
    [F_ID] = { "job name", MST_UNITS_NONE, "jobid jobidraw id job idjob name jobname" },
    [F_ALLOC_TRES] = { "resources per job", MST_UNITS_NONE, "alloctres tresalloc|tresallocated" },
    [F_REQ_TRES] = { "requested resources per job", MST_UNITS_NONE,
                     "reqtres tresreq|tresrequested" },
    [F_RESULT] = { "result", MST_UNITS_NONE, "result state jobstate status statecurrent" },
};

static bool is_resource(uint32_t field)
{
    return field >= F_GPUS && field <= F_MEMORY;
}

static bool has_tres(const struct mst_trace_reader *r)
{
    return r->sources[F_ALLOC_TRES].present || r->sources[F_REQ_TRES].present;
}

/* ---- one title ---- */

static struct mst_str normalise(struct mst_str title, char out[TITLE_BYTES_MAX])
{
    size_t n = 0;
    for (size_t i = 0; i < title.n && n < TITLE_BYTES_MAX; i++) {
        const char c = title.p[i], small = (char)(c | 0x20);
        if ((small >= 'a' && small <= 'z') || mst_is_digit(c))
            out[n++] = small;
    }
    return (struct mst_str){ out, n };
}

static bool same_title(struct mst_str a, struct mst_str b)
{
    char x[TITLE_BYTES_MAX], y[TITLE_BYTES_MAX];
    const struct mst_str plain = normalise(a, x);
    return mst_str_eq(a, b) || (plain.n && mst_str_eq(plain, normalise(b, y)));
}

/* Removes the first occurrence of `word`. */
static bool cut(char *text, size_t *n, const char *word)
{
    const size_t length = strlen(word);
    char *at = memmem(text, *n, word, length);
    if (at) {
        *n -= length;
        memmove(at, at + length, *n - (size_t)(at - text));
    }
    return at != NULL;
}

/* Whether `name` is one of the field's titles, with or without a unit after it. */
static bool match(uint32_t field, struct mst_str name, struct mst_trace_source *out)
{
    uint32_t rank = 1;
    for (const char *at = fields[field].titles; *at; rank += *at == ' ', at += *at != 0) {
        const struct mst_str title = { at, strcspn(at, "| ") };
        at += title.n;
        if (name.n < title.n || memcmp(name.p, title.p, title.n) != 0)
            continue;
        const struct mst_str suffix = { name.p + title.n, name.n - title.n };
        double unit = mst_trace_unit(fields[field].units, suffix);
        if (suffix.n && !unit && !(field <= F_END && mst_trace_word_in(suffix, "utc|epoch|unix")))
            continue;
        if (mst_str_is(title, "timelimitraw"))
            unit = 60e3;
        *out = (struct mst_trace_source){ .present = true, .rank = rank, .unit = unit };
        return true;
    }
    return false;
}

/* The field that a title names, or FIELDS. */
static uint32_t field_of(struct mst_str title, struct mst_trace_source *out)
{
    static const char *const per_pod[] = { "perpod", "perreplica", "perworker", "pernode" };
    char text[TITLE_BYTES_MAX];
    struct mst_str name = normalise(mst_is_whole_gpu(title) ? MST_STR("gpus") : title, text);
    mst_trace_scope scope = SCOPE_UNSTATED;
    if (name.n < 2 || text[0] <= '9') /* most cells of the rows that are searched */
        return FIELDS;
    if (cut(text, &name.n, "total") || cut(text, &name.n, "perjob"))
        scope = SCOPE_JOB;
    for (size_t i = 0; i < MST_COUNT(per_pod) && !scope; i++)
        if (cut(text, &name.n, per_pod[i]))
            scope = SCOPE_POD;
    for (uint32_t field = 0; field < FIELDS; field++) {
        if ((!scope || is_resource(field)) && match(field, name, out)) {
            out->scope = scope;
            return field;
        }
    }
    return FIELDS;
}

static bool split_rename(struct mst_str rename, struct mst_str *ret_name, struct mst_str *ret_title)
{
    const char *equals = memchr(rename.p, '=', rename.n);
    if (!equals)
        return false;
    *ret_name = (struct mst_str){ rename.p, (size_t)(equals - rename.p) };
    *ret_title = (struct mst_str){ equals + 1, rename.n - ret_name->n - 1 };
    return true;
}

/* The same after the user's renames, which outrank all titles. */
static uint32_t renamed_field_of(struct mst_str title, const struct mst_trace_options *options,
                                 struct mst_trace_source *out)
{
    struct mst_str name, renamed;
    for (uint32_t i = 0; i < options->rename_count; i++) {
        if (split_rename(options->renames[i], &name, &renamed) && same_title(renamed, title)) {
            const uint32_t field = field_of(name, out);
            out->rank = 0;
            return field;
        }
    }
    const uint32_t field = field_of(title, out);
    return field == F_RESULT && !options->accounting ? FIELDS : field;
}

/* ---- the header ---- */

static int count_fields(const struct mst_csv *csv, const struct mst_trace_options *options)
{
    uint32_t found = 0;
    struct mst_trace_source source;
    for (uint32_t i = 0; i < MST_MIN(csv->cells.n, (uint32_t)COLUMNS_MAX); i++)
        found |= 1U << renamed_field_of(csv->cells.v[i].text, options, &source);
    return __builtin_popcount(found & ~(1U << FIELDS));
}

/* Reads the line, and takes the separator, that name the most fields. Returns their number. */
static int find_header(struct mst_trace_reader *r, struct mst_str text,
                       const struct mst_trace_options *options)
{
    int best = 0;
    for (const char *separator = ",;\t|"; *separator; separator++) {
        MST_AUTO(mst_csv) csv = { .rest = text, .separator = *separator };
        struct mst_csv before = { .rest = text, .separator = *separator };
        while (csv.lines < HEADER_LINES_MAX && mst_csv_next(&csv)) {
            const int count = count_fields(&csv, options);
            if (count > best) {
                best = count;
                r->csv = before;
            }
            before.rest = csv.rest;
            before.lines = csv.lines;
        }
    }
    if (!best)
        return 0;
    MST_AUTO(mst_csv) above = { .rest = { text.p, text.n - r->csv.rest.n },
                                .separator = r->csv.separator };
    while (mst_csv_next(&above))
        if (above.cells.v[0].text.n || above.cells.v[above.cells.n - 1].text.n)
            mst_trace_remark(r->trace, "above the header", true, above.cells.v[0].line);
    return mst_csv_next(&r->csv) ? best : 0;
}

/* Beside a column of TRES, "gpus=1001" and "ignore=1001" refer to an id in its cells. */
static bool name_site_tres(struct mst_trace_reader *r, struct mst_str name, struct mst_str id)
{
    const bool gpus = mst_trace_word_in(name, "gpus|gpu");
    if (!has_tres(r) || !mst_trace_is_site_tres(id) || (!gpus && !mst_str_is(name, "ignore")))
        return false;
    MST_EACH_ITEM (known, r->site_tres) /* from an earlier file */
        if (known->id.p == id.p)
            return true;
    mst_vec_push(&r->site_tres, (struct mst_site_tres){ .id = id, .gpus = gpus });
    r->gpu_tres_given |= gpus;
    return true;
}

static void check_renames(struct mst_trace_reader *r, const struct mst_trace_options *options)
{
    for (uint32_t i = 0; i < options->rename_count; i++) {
        struct mst_str name, title;
        struct mst_trace_source source;
        const char *problem = "the header has no such title";
        const bool models = mst_str_is(options->renames[i], "ignore=gpu_model"); /* also in TRES */
        r->ignores_models |= models;
        if (!split_rename(options->renames[i], &name, &title) ||
            (!mst_str_is(name, "ignore") && field_of(name, &source) == FIELDS))
            problem = "expected NAME=TITLE, with a NAME such as submit, duration_min, pods, gpus, "
                      "cpu, memory_gib, priority, team, user or ignore";
        else if (name_site_tres(r, name, title) || models)
            problem = NULL;
        else
            for (uint32_t k = 0; k < r->csv.cells.n; k++)
                problem = same_title(title, r->csv.cells.v[k].text) ? NULL : problem;
        if (problem)
            mst_diag_add_at(r->diags, MST_DIAG_ERROR, r->csv.lines, 0, "--trace-column %.*s: %s",
                            MST_ARG(options->renames[i]), problem);
    }
}

/* Keeps what doubts.c needs to know of the columns that may stay unused. */
static void note_candidate(struct mst_trace_reader *r, uint32_t field,
                           const struct mst_trace_source *source)
{
    char text[TITLE_BYTES_MAX];
    const struct mst_str title = r->trace->columns.v[source->column].title,
                         name = normalise(title, text);
    if (field == F_TEAM && !mst_str_is(name, "queue") &&
        (!r->other_team.present || source->rank < r->other_team.rank))
        r->other_team = *source;
    if (field == FIELDS && source->rank && !r->gpu_title.n &&
        (mst_str_contains(name, "gpu") ||
         mst_trace_word_in(name, "gres|allocgres|reqgres|gresalloc|gresreq")))
        r->gpu_title = title;
}

static void assign_columns(struct mst_trace_reader *r, const struct mst_trace_options *options)
{
    struct mst_trace *trace = r->trace;
    uint32_t rivals[FIELDS] = { 0 };
    while (!r->csv.cells.v[r->csv.cells.n - 1].text.n)
        if (!--r->csv.cells.n)
            return;
    for (uint32_t i = 0; i < r->csv.cells.n; i++) {
        const struct mst_str title = mst_trace_text(r, r->csv.cells.v[i].text);
        struct mst_trace_source source = { .rank = 1 };
        const uint32_t field = renamed_field_of(title, options, &source);
        mst_vec_push(&trace->columns,
                     (struct mst_trace_column){ .title = mst_arena_str(&trace->arena, title) });
        source.column = i;
        note_candidate(r, field, &source);
        if (source.rank && r->csv.separator == '|' && mst_str_is(title, "TotalCPU"))
            continue; /* in sacct, a time */
        if (field < FIELDS &&
            (!r->sources[field].present || source.rank < r->sources[field].rank)) {
            r->sources[field] = source;
            rivals[field] = 0;
        } else if (field < FIELDS && source.rank == r->sources[field].rank) {
            rivals[field] = i;
        }
    }
    for (uint32_t field = 0; field < FIELDS; field++) {
        if (!rivals[field])
            continue;
        const struct mst_str second = trace->columns.v[rivals[field]].title;
        mst_diag_add_at(r->diags, MST_DIAG_ERROR, r->csv.lines, r->csv.cells.v[rivals[field]].col,
                        "the columns \"%.*s\" and \"%.*s\" both give the %s; remove one, or add "
                        "--trace-column ignore=TITLE",
                        MST_ARG(trace->columns.v[r->sources[field].column].title), MST_ARG(second),
                        fields[field].meaning);
    }
}

static bool has_title(const struct mst_trace_reader *r, const char *titles)
{
    char text[TITLE_BYTES_MAX];
    for (uint32_t i = 0; i < r->csv.cells.n; i++)
        if (mst_trace_word_in(normalise(r->csv.cells.v[i].text, text), titles))
            return true;
    return false;
}

/* The titles of sacct count only without punctuation, since other files have job_id or n_cpus. */
static mst_trace_format format_of_header(const struct mst_trace_reader *r)
{
    bool id = false, own = false, common = false, elapsed = false;
    if (has_title(r, "timesubmit") && has_title(r, "idjob|tresalloc|tresreq|nodesalloc|cpusreq"))
        return MST_TRACE_SLURM_TABLE;
    for (uint32_t i = 0; i < r->csv.cells.n; i++) {
        const struct mst_str title = r->csv.cells.v[i].text;
        id |= mst_trace_word_in(title, "jobid|jobidraw");
        own |= mst_trace_word_in(title, "alloccpus|reqcpus|reqmem|elapsedraw");
        common |= mst_trace_word_in(title, "ncpus|nnodes");
        elapsed |= r->csv.separator == '|' && mst_str_is(title, "Elapsed");
    }
    const bool sacct =
        id + own + common + elapsed >= 2 || (own && has_title(r, "elapsed|timelimit"));
    return sacct || has_tres(r) ? MST_TRACE_SACCT : MST_TRACE_CSV;
}

static void require(struct mst_trace_reader *r, bool present, const char *what, const char *name)
{
    if (present)
        return;
    if (r->trace->format == MST_TRACE_SACCT)
        mst_diag_add_at(r->diags, MST_DIAG_ERROR, r->csv.lines, 0,
                        "no column gives the %s; export with " MST_SACCT_COMMAND, what);
    else
        mst_diag_add_at(r->diags, MST_DIAG_ERROR, r->csv.lines, 0,
                        "no column gives the %s; title one \"%s\", or add --trace-column %s=TITLE",
                        what, name, name);
}

/* Drops the columns that others override, and settles what the resources refer to. */
static void settle(struct mst_trace_reader *r)
{
    struct mst_trace_source *s = r->sources;
    const bool sacct = r->trace->format == MST_TRACE_SACCT;
    r->notation.slurm = sacct || mst_trace_is_raw_slurm(r->trace);
    if (mst_trace_is_raw_slurm(r->trace) && !s[F_LIMIT].unit)
        s[F_LIMIT].unit = 60e3;
    /* A name neither marks a step nor identifies a repeated job. */
    if (r->notation.slurm && s[F_ID].rank)
        s[F_ID].present = has_title(r, "jobid|jobidraw|id|job|idjob");
    s[F_WAIT].present &= !s[F_START].present;
    /* Slurm's priority orders its queue. As a pod's priority it would make every job preempt. */
    if ((r->notation.slurm && s[F_PRIORITY].rank) || r->accounting)
        s[F_PRIORITY].present = false;
    if (!r->other_team.present)
        r->other_team = s[F_USER];
    /* In a replay without teams, each user is one. */
    if (!s[F_TEAM].present && s[F_USER].rank && !r->accounting) {
        s[F_TEAM] = s[F_USER];
        s[F_USER].present = false;
    }
    s[F_NODES].present &= !s[F_PODS].present;
    s[F_END].present &= s[F_START].present && (!s[F_DURATION].present || r->notation.slurm);
    for (uint32_t field = F_ELIGIBLE; field <= F_END; field++)
        s[field].unit = s[field].unit ? s[field].unit : s[F_SUBMIT].unit;
    for (uint32_t field = F_GPUS; field <= F_MEMORY; field++)
        if (!s[field].scope)
            s[field].scope = s[F_PODS].present ? SCOPE_POD : SCOPE_JOB;
    require(r, s[F_SUBMIT].present || s[F_ELIGIBLE].present, "submit time", "submit");
    require(r, s[F_DURATION].present || s[F_END].present, "run time", "duration");
    require(r, s[F_GPUS].present || s[F_CPU].present || s[F_MEMORY].present || has_tres(r),
            "GPUs, CPUs or memory", "gpus");
    if (sacct && has_tres(r) && !s[F_LIMIT].present)
        require(r, s[F_ID].present, "JobID, which tells jobs from their steps", "id");
}

static void describe(struct mst_trace_reader *r)
{
    for (uint32_t field = 0; field < FIELDS; field++) {
        const struct mst_trace_source *source = &r->sources[field];
        if (!source->present)
            continue;
        struct mst_trace_column *column = &r->trace->columns.v[source->column];
        column->meaning = mst_arena_printf(&r->trace->arena, "%s%s", fields[field].meaning,
                                           !is_resource(field)          ? ""
                                           : source->scope == SCOPE_POD ? " per pod"
                                                                        : " per job");
        if (field == F_LIMIT && mst_trace_is_raw_slurm(r->trace) && source->unit == 60e3)
            column->meaning = MST_STR("time limit in minutes");
        if (field == F_GPUS && mst_is_whole_gpu(column->title))
            r->trace->gpu_resource = column->title;
    }
}

static bool read_titles(struct mst_trace_reader *r, const struct mst_trace_options *options)
{
    const uint32_t errors = r->diags->error_count;
    assign_columns(r, options);
    check_renames(r, options);
    if (r->trace->format == MST_TRACE_CSV)
        r->trace->format = format_of_header(r);
    r->csv.loose_quotes = r->trace->format == MST_TRACE_SLURM_TABLE && r->csv.separator == '\t';
    settle(r);
    describe(r);
    return r->diags->error_count == errors;
}

bool mst_trace_header_read(struct mst_trace_reader *r, struct mst_str text,
                           const struct mst_trace_options *options)
{
    const char *problem = text.n ? mst_trace_binary_advice(text) : "the file is empty";
    /* A row of another format may resemble a header by a value such as "gpu". */
    if (!problem && find_header(r, text, options) < FIELDS_MIN)
        problem = mst_trace_text_advice(text);
    if (!problem && r->csv.cells.n < 2)
        problem = "no header found; the first line must name the columns, as in "
                  "submit,duration,pods,gpus";
    if (problem)
        mst_diag_add_at(r->diags, MST_DIAG_ERROR, 0, 0, "%s", problem);
    return !problem && read_titles(r, options);
}

bool mst_trace_header_set(struct mst_trace_reader *r, mst_trace_format format, const char *titles,
                          const struct mst_trace_options *options)
{
    r->trace->format = format;
    r->notation.decimal = '.';
    r->csv = (struct mst_csv){ .rest = mst_str_of(titles), .separator = ',' };
    mst_csv_next(&r->csv);
    r->csv.lines = 0;
    return read_titles(r, options);
}
