/*
 * trace_run.c - muster simulate --trace: reads the trace and every variant's input, then runs them.
 */
#include "cli/trace_run.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "cli/setup.h"
#include "cli/trace_compare.h"
#include "cluster/movable.h"
#include "config/gang_options.h"
#include "trace/playback.h"
#include "trace/trace_page.h"
#include "view/output.h"

enum { PROGRESS_DELAY_MS = 100 };

struct variant {
    const char *label;
    struct mst_args args;
    struct mst_setup setup;
    struct mst_extender_client *client;
    struct mst_job_maker maker;
    int64_t move_cost_ns;
    bool borrows_snapshot;
};

struct replay {
    const struct mst_args *args;
    const char *path;
    int64_t until_ns;
    struct mst_trace trace;
    struct variant *variants;
    struct mst_outcome *outcomes;
    uint32_t count;
    struct mst_status_line progress;
    struct mst_arena arena;
};

static bool is_flag(const struct mst_given *given, const char *name)
{
    return strcmp(given->flag->name, name) == 0;
}

static bool has_value(const struct mst_args *args, const char *name, const char *value)
{
    for (uint32_t i = 0; i < args->given.n; i++)
        if (is_flag(&args->given.v[i], name) && strcmp(args->given.v[i].value, value) == 0)
            return true;
    return false;
}

bool mst_trace_wanted(const struct mst_args *args)
{
    return mst_args_has(args, "trace") || mst_args_has(args, "compare") ||
           mst_args_has(args, "trace-column") || mst_args_has(args, "trace-format") ||
           mst_args_has(args, "movable") || mst_args_has(args, "move-cost");
}

/* Each run of a comparison reads the manifests and the configuration anew. */
static bool reads_pipe_again(const struct mst_args *args, const struct mst_given *given)
{
    struct stat file;
    if (!is_flag(given, "filename") && !is_flag(given, "config") && !is_flag(given, "queues"))
        return false;
    if (strcmp(given->value, "-") == 0)
        return mst_args_has(args, "compare") || has_value(args, "trace", "-");
    return mst_args_has(args, "compare") && stat(given->value, &file) == 0 &&
           S_ISFIFO(file.st_mode);
}

static int check_flags(const struct mst_args *args)
{
    static const char *const others[] = { "replay", "record", "explain", "max-attempts" };
    if (!mst_args_has(args, "trace") &&
        (mst_args_has(args, "movable") || mst_args_has(args, "move-cost")))
        return mst_usage_error(args->command,
                               "flags --movable and --move-cost: need --trace FILE; in "
                               "manifests, annotate pods with " MST_ANN_MOVABLE ": \"true\"");
    if (!mst_args_has(args, "trace"))
        return mst_usage_error(
            args->command, "flags --compare, --trace-column and --trace-format: need --trace FILE");
    for (size_t i = 0; i < MST_COUNT(others); i++)
        if (mst_args_has(args, others[i]))
            return mst_usage_error(args->command, "flag --%s: has no meaning with --trace",
                                   others[i]);
    if (has_value(args, "output", "effects"))
        return mst_usage_error(args->command,
                               "flag --trace: needs -o table, wide, json, yaml or html");
    if ((has_value(args, "trace-format", "day-first") &&
         has_value(args, "trace-format", "month-first")) ||
        (has_value(args, "trace-format", "decimal-point") &&
         has_value(args, "trace-format", "decimal-comma")))
        return mst_usage_error(args->command,
                               "flag --trace-format: its values contradict each other");
    for (uint32_t i = 0; i < args->given.n; i++)
        if (reads_pipe_again(args, &args->given.v[i]))
            return mst_usage_error(args->command,
                                   "flag --%s %s: a pipe can be read only once; save it to a file",
                                   args->given.v[i].flag->name, args->given.v[i].value);
    if (!mst_args_has(args, "nodes") && !mst_args_has(args, "filename") &&
        !mst_setup_reads_cluster(args, false))
        return mst_usage_error(
            args->command,
            "flag --trace: needs a cluster to run on, as in --nodes " MST_NODE_SPEC_EXAMPLE
            " or -f nodes.yaml");
    return MST_EXIT_OK;
}

/* ---- input ---- */

static int read_trace(struct replay *r)
{
    const struct mst_args *args = r->args;
    MST_AUTO(mst_buf) text = { 0 };
    MST_AUTO(mst_diags) diags = { .file = mst_str_of(r->path) };
    struct mst_str *renames = MST_NEW_N(&r->arena, struct mst_str, args->given.n);
    struct mst_trace_options options = {
        .order = has_value(args, "trace-format", "day-first")     ? MST_ORDER_DAY_FIRST
                 : has_value(args, "trace-format", "month-first") ? MST_ORDER_MONTH_FIRST
                                                                  : MST_ORDER_UNKNOWN,
        .decimal = has_value(args, "trace-format", "decimal-point")   ? '.'
                   : has_value(args, "trace-format", "decimal-comma") ? ','
                                                                      : '\0',
        .renames = renames,
    };
    struct mst_err err;
    for (uint32_t i = 0; i < args->given.n; i++)
        if (is_flag(&args->given.v[i], "trace-column"))
            renames[options.rename_count++] = mst_str_of(args->given.v[i].value);
    if (mst_file_read(r->path, &text, &err)) {
        mst_print_error("muster simulate: flag --trace: %s%s\n", err.text,
                        err.rc == MST_ELIMIT ? "; export fewer columns or a shorter period" : "");
        return MST_EXIT_BAD_INPUT;
    }
    const bool ok = mst_trace_read(&r->trace, mst_buf_span(&text), &options, &diags);
    mst_diags_show(&diags);
    return ok ? MST_EXIT_OK : MST_EXIT_BAD_INPUT;
}

static int read_moves(struct variant *v)
{
    const char *gpus = mst_args_text(&v->args, "movable", NULL);
    char *end = NULL;
    v->move_cost_ns = 600 * MST_NS_PER_S;
    if (!mst_args_duration(&v->args, "move-cost", &v->move_cost_ns))
        return MST_EXIT_BAD_INPUT;
    if (!gpus)
        return MST_EXIT_OK;
    v->maker.movable_gpus = strcmp(gpus, "all") == 0 ? INT64_MAX : strtoll(gpus, &end, 10);
    if (v->maker.movable_gpus < 0 || end == gpus || (end && *end))
        return mst_usage_error(v->args.command,
                               "flag --movable %s: expected all or a number of GPUs", gpus);
    return MST_EXIT_OK;
}

/* Moves need both the marks and the configuration in one run. */
static void warn_of_no_moves(const struct replay *r)
{
    bool marked = false, configured = false;
    for (const struct variant *v = r->variants; v < r->variants + r->count; v++) {
        const bool on = mst_gang_options_of(&v->setup.config, 0).consolidate_after_ns != INT64_MAX;
        if (on && v->maker.movable_gpus >= 0)
            return;
        configured |= on;
        marked |= v->maker.movable_gpus >= 0 ||
                  (mst_args_has(&v->args, "move-cost") && !v->maker.teams.namespaces);
    }
    if (marked || configured)
        mst_print_error("muster simulate: warning: no job is moved unless a run has both --movable "
                        "and consolidateAfter in the GangScheduling arguments of its --config\n");
}

static int load(struct replay *r, struct variant *v)
{
    MST_AUTO(mst_diags) diags = { .file = mst_str_of(r->path) };
    const struct mst_live *first = &r->variants[0].setup.live;
    struct mst_err err;
    if (!mst_setup_init(&v->setup, &v->args))
        return MST_EXIT_BAD_INPUT;
    v->setup.nodes_suffice = true;
    v->borrows_snapshot = first->read; /* all variants start from the same cluster */
    if (v->borrows_snapshot)
        v->setup.live =
            (struct mst_live){ .read = true, .read_s = first->read_s, .snapshot = first->snapshot };
    const int code = mst_setup_load(&v->setup, &v->args, false);
    if (code)
        return code;
    if (mst_extender_client_new(&v->setup.config, &v->client, &err)) {
        mst_print_error("muster simulate: %s\n", err.text);
        return MST_EXIT_BAD_INPUT;
    }
    const bool ok =
        mst_job_maker_init(&v->maker, &r->trace, &v->setup.scenario, &v->setup.config, &diags);
    mst_diags_show(&diags);
    return ok ? read_moves(v) : MST_EXIT_BAD_INPUT;
}

/* Before any run, so that a mistake in the last variant costs no time. */
static int load_variants(struct replay *r)
{
    const struct mst_args *args = r->args;
    struct mst_err err;
    r->variants = MST_NEW_N(&r->arena, struct variant, args->given.n + 1);
    r->outcomes = MST_NEW_N(&r->arena, struct mst_outcome, args->given.n + 1);
    r->variants[r->count++] =
        (struct variant){ .label = mst_args_has(args, "compare") ? "baseline" : "simulated",
                          .args = *args };
    int code = load(r, r->variants);
    for (uint32_t i = 0; i < args->given.n && !code; i++) {
        if (!is_flag(&args->given.v[i], "compare"))
            continue;
        struct variant *v = &r->variants[r->count++];
        v->label = args->given.v[i].value;
        if (mst_compare_args(args, v->label, &r->arena, &v->args, &err))
            return mst_usage_error(args->command, "flag --compare %s: %s", v->label, err.text);
        if ((code = load(r, v)))
            mst_print_error("muster simulate: in --compare %s\n", v->label);
    }
    return code;
}

/* ---- runs ---- */

static void on_progress(void *ctx, const struct mst_outcome *so_far)
{
    struct replay *r = ctx;
    const uint64_t ended = so_far->finished + so_far->never_fit;
    const struct mst_setup *setup = &r->variants[so_far - r->outcomes].setup;
    const int64_t passed_ns = *setup->now_ns - setup->scenario.start_s * MST_NS_PER_S;
    mst_status_line_show(&r->progress,
                         "run %d of %u, day %d: %d%% of %u jobs ended, %u running, %u waiting",
                         (int)(so_far - r->outcomes) + 1, r->count,
                         (int)(passed_ns / MST_NS_PER_S / 86400) + 1,
                         (int)(ended * 100 / r->trace.jobs.n), r->trace.jobs.n, so_far->running,
                         so_far->waiting);
}

static int run_variant(struct replay *r, uint32_t i)
{
    struct variant *v = &r->variants[i];
    struct mst_err err;
    mst_status_line_init(&r->progress, PROGRESS_DELAY_MS);
    const struct mst_playback_options options = {
        .first = i ? &r->outcomes[0] : NULL,
        .maker = &v->maker,
        .run = {
            .scenario = &v->setup.scenario,
            .config = &v->setup.config,
            .registry = &v->setup.registry,
            .log = mst_setup_log(&v->setup),
            .random_ties = v->setup.random_ties,
            .seed = (uint64_t)v->setup.seed,
            .until_ns = r->until_ns,
            .ends_at_once = has_value(r->args, "deletions", "instant"),
            .send = v->setup.live.read ? mst_setup_send_no_bind : mst_setup_send,
            .send_ctx = v->client,
        },
        .move_cost_ns = v->move_cost_ns,
        .ret_clock = &v->setup.now_ns,
        .on_progress = r->progress.terminal && !v->setup.logging ? on_progress : NULL,
        .ctx = r,
    };
    r->outcomes[i].label = mst_str_of(v->label);
    r->outcomes[i].queues = v->maker.teams.namespaces != NULL;
    r->outcomes[i].teams_without_queue = v->maker.teams.unmatched.v;
    r->outcomes[i].teams_without_queue_count = v->maker.teams.unmatched.n;
    const mst_rc rc = mst_playback_run(&options, &r->outcomes[i], &err);
    mst_status_line_done(&r->progress);
    if (rc)
        mst_print_error("muster simulate: %s\n", err.text);
    return rc ? MST_EXIT_BAD_INPUT : MST_EXIT_OK;
}

static int print_report(struct replay *r)
{
    const char *format = mst_args_text(r->args, "output", "table");
    struct mst_trace_report report = { .file = mst_str_of(r->path),
                                       .trace = &r->trace,
                                       .runs = r->outcomes,
                                       .run_count = r->count,
                                       .wide = strcmp(format, "table") != 0 };
    MST_AUTO(mst_buf) out = { 0 };
    MST_AUTO(mst_buf) json = { 0 };
    struct mst_err err;
    mst_waits_recorded(&r->trace, &r->arena, &report.recorded);
    if (strcmp(format, "html") == 0)
        mst_trace_page(&report, &out);
    else if (strcmp(format, "json") == 0 || strcmp(format, "yaml") == 0)
        mst_trace_json(&report, format[0] == 'j' ? &out : &json);
    else
        mst_trace_print(&report, mst_colours_wanted(), &out);
    if (json.n && mst_output_yaml(mst_buf_span(&json), &out, &err)) {
        mst_print_error("muster simulate: %s\n", err.text);
        return MST_EXIT_FAILED;
    }
    int code = mst_print(&out);
    for (uint32_t i = 0; i < r->count && !code; i++)
        if (r->outcomes[i].never_fit || r->outcomes[i].waiting)
            code = MST_EXIT_PENDING;
    return code;
}

static void replay_done(struct replay *r)
{
    for (uint32_t i = r->count; i-- > 0;) {
        struct variant *v = &r->variants[i];
        if (v->borrows_snapshot)
            v->setup.live = (struct mst_live){ .read = false };
        mst_outcome_done(&r->outcomes[i]);
        mst_job_maker_done(&v->maker);
        mst_extender_client_free(v->client);
        mst_setup_done(&v->setup);
        if (i)
            mst_args_done(&v->args);
    }
    mst_trace_done(&r->trace);
    mst_arena_done(&r->arena);
}

int mst_trace_run(const struct mst_args *args)
{
    struct replay r = { .args = args,
                        .path = mst_args_text(args, "trace", NULL),
                        .until_ns = MST_NEVER };
    int code = check_flags(args);
    if (!code && !mst_args_duration(args, "until", &r.until_ns))
        code = MST_EXIT_BAD_INPUT;
    if (!code)
        code = read_trace(&r);
    if (!code)
        code = load_variants(&r);
    if (!code)
        warn_of_no_moves(&r);
    for (uint32_t i = 0; i < r.count && !code; i++)
        code = run_variant(&r, i);
    if (!code)
        code = print_report(&r);
    replay_done(&r);
    return code;
}
