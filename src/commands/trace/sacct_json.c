/*
 * sacct_json.c - turns each job of `sacct --json` into the cells that the row reader takes.
 *
 * Invariants: only one job is parsed at a time.
 * Source:     Slurm's plugins openapi/dbv0.0.37 and 38 (21.08, 22.05), and data_parser/v0.0.39 to
 *             45 (23.02 to 26.05).
 */
#include "codec/json.h"
#include "trace/reader_internal.h"

enum { JOB_ID, START };

/* Each title is the path of a member. The first ones are in the order of the constants above. */
const char mst_sacct_json_titles[] =
    "job_id,time.start,time.submission,time.eligible,time.end,time.elapsed,time.limit,"
    "tres.allocated,tres.requested,account,user,group,partition,qos,priority,state.current";

/* Returns NULL for no value. Since 23.02, a number may be {"set", "infinite", "number"}. */
static const struct mst_value *member(const struct mst_value *v, struct mst_str path)
{
    while (v && path.n) {
        char key[16] = { 0 };
        const char *dot = memchr(path.p, '.', path.n);
        const size_t n = dot ? (size_t)(dot - path.p) : path.n;
        mst_assert(n < sizeof(key));
        v = mst_value_get(v, memcpy(key, path.p, n));
        path = (struct mst_str){ path.p + n + !!dot, path.n - n - !!dot };
    }
    const struct mst_value *set = mst_value_get(v, "set"), *infinite = mst_value_get(v, "infinite");
    if ((set && set->type == MST_FALSE) || (infinite && infinite->type == MST_TRUE))
        return NULL;
    if (mst_value_get(v, "number"))
        v = mst_value_get(v, "number");
    return v && v->type != MST_NULL ? v : NULL;
}

/* A value of another type becomes the name of its type, which the row reader then reports. */
static struct mst_str text_of(const struct mst_value *v)
{
    if (v && (v->type == MST_STRING || v->type == MST_NUMBER))
        return mst_value_str(v);
    return mst_str_of(v ? mst_value_type_name(v) : "");
}

/* Returns 0 unless the member is a whole number of 32 bits. */
static long long count_at(const struct mst_value *job, const char *path)
{
    const struct mst_value *v = member(job, mst_str_of(path));
    int64_t n;
    return v && mst_value_int(v, &n) && n > 0 && n <= UINT32_MAX ? n : 0;
}

/* Writes the list as sacct -P does. */
static struct mst_str tres_text(struct mst_trace_reader *r, const struct mst_value *list)
{
    r->scratch.n = 0;
    MST_EACH_ELEMENT (tres, list) {
        const struct mst_str type = text_of(member(tres, MST_STR("type")));
        const struct mst_str kind = type.n ? type : text_of(member(tres, MST_STR("id")));
        const struct mst_str name = text_of(member(tres, MST_STR("name")));
        const struct mst_str count = text_of(member(tres, MST_STR("count")));
        mst_buf_printf(&r->scratch, "%s%.*s%s%.*s=%.*s", r->scratch.n ? "," : "", MST_ARG(kind),
                       name.n ? "/" : "", MST_ARG(name), MST_ARG(count));
    }
    return list->n ? mst_arena_str(&r->csv.arena, mst_buf_span(&r->scratch)) : text_of(NULL);
}

/* Up to 22.05.7, Slurm writes the eligible time as time.start, which would hide every wait. */
static void correct_start(struct mst_trace_reader *r, const struct mst_value *job)
{
    const long long given = count_at(job, "time.start"), elapsed = count_at(job, "time.elapsed");
    const long long start = count_at(job, "time.end") - elapsed - count_at(job, "time.suspended");
    if (!elapsed || given != count_at(job, "time.eligible") || start <= given)
        return;
    r->csv.cells.v[START].text = mst_arena_printf(&r->csv.arena, "%lld", start);
    mst_trace_remark(r->trace,
                     "time.start repeats time.eligible, read as the end less the run time", false,
                     r->csv.cells.v[JOB_ID].line);
}

static void read_job(struct mst_trace_reader *r, const struct mst_value *job)
{
    r->csv.cells.n = 0;
    for (uint32_t i = 0; i < r->trace->columns.n; i++) {
        const struct mst_str path = r->trace->columns.v[i].title;
        const struct mst_value *v = member(job, path), *at = v ? v : job;
        const bool tres = v && v->type == MST_ARRAY && mst_str_has_prefix(path, "tres.");
        if (v && v->type == MST_ARRAY && v->n && mst_str_is(path, "state.current"))
            v = mst_value_first(v); /* Flags follow the state. */
        const struct mst_csv_cell cell = { tres ? tres_text(r, v) : text_of(v), at->line, at->col };
        mst_vec_push(&r->csv.cells, cell);
    }
    if (count_at(job, "het.job_id"))
        r->csv.cells.v[JOB_ID].text =
            mst_arena_printf(&r->csv.arena, "%lld+%lld", count_at(job, "het.job_id"),
                             count_at(job, "het.job_offset"));
    correct_start(r, job);
    mst_trace_row_read(r);
}

/* This and the next function return false after a syntax error, and for JSON of another kind. */
static bool read_jobs(struct mst_trace_reader *r, struct mst_json *js)
{
    if (mst_json_next(js) != MST_TOKEN_ARRAY_BEGIN)
        return false;
    while (!r->refused) {
        const struct mst_value *job;
        const mst_token token = mst_json_next(js);
        if (token != MST_TOKEN_OBJECT_BEGIN)
            return token == MST_TOKEN_ARRAY_END;
        mst_arena_reset(&r->csv.arena);
        if (mst_json_value(js, &r->csv.arena, NULL, &job, NULL) ||
            !mst_value_get(mst_value_get(job, "time"), "submission"))
            return false;
        read_job(r, job);
    }
    return false;
}

static bool read_export(struct mst_trace_reader *r, struct mst_json *js)
{
    bool found = false;
    if (mst_json_next(js) != MST_TOKEN_OBJECT_BEGIN)
        return false;
    while (mst_json_next(js) == MST_TOKEN_KEY) {
        const struct mst_value *errors;
        if (mst_str_is(js->text, "jobs")) {
            if (!read_jobs(r, js))
                return false;
            found = true;
        } else if (!mst_str_is(js->text, "errors")) {
            mst_json_skip(js);
        } else if (!mst_json_value(js, &r->csv.arena, NULL, &errors, NULL) &&
                   errors->type == MST_ARRAY && errors->n) {
            mst_diag_add(r->diags, MST_DIAG_WARNING, errors,
                         "sacct reported errors here, so jobs may be missing");
        }
    }
    return found && !js->err.rc;
}

/* The exports of several periods may follow each other. */
bool mst_trace_next_export(struct mst_json *js)
{
    const struct mst_json last = *js;
    if (mst_json_next(js) == MST_TOKEN_END)
        return false;
    mst_json_init(js, (struct mst_str){ last.at, (size_t)(last.end - last.at) }, last.arena);
    js->line = last.line;
    js->line_begin = last.line_begin;
    return true;
}

void mst_sacct_json_read(struct mst_trace_reader *r, struct mst_str text)
{
    struct mst_json js;
    mst_json_init(&js, text, &r->csv.arena);
    while (read_export(r, &js))
        if (!mst_trace_next_export(&js))
            return;
    if (js.err.rc)
        mst_diag_add_at(r->diags, MST_DIAG_ERROR, 0, 0, MST_DAMAGED_JSON, js.err.text);
    else if (!r->refused)
        mst_diag_add_at(
            r->diags, MST_DIAG_ERROR, js.token_line, js.token_col,
            "this JSON is not from sacct --json, whose list \"jobs\" gives "
            "time.submission for each; convert other JSON to CSV, as in: jq -r "
            "'\"submit,duration,gpus\", (.[] | [.submit, .duration, .gpus] | @csv)' FILE");
}
