/*
 * trace_run.c - muster simulate --trace: reads the trace and every variant's input, then runs them.
 */
#include "cli/trace_run.h"

#include <math.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "analysis/gpu_jobs.h"
#include "analysis/trace_page.h"
#include "cli/trace_compare.h"
#include "cli/trace_internal.h"
#include "cluster/movable.h"
#include "config/gang_options.h"
#include "trace/values.h"

enum { SIZES_AROUND = 2, NODES_MAX = 5000, RERUNS = 3, RERUNS_MAX = 100 };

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
           mst_args_has(args, "movable") || mst_args_has(args, "move-cost") ||
           mst_args_has(args, "size-for") || mst_args_has(args, "all-jobs") ||
           mst_args_has(args, "reruns") || mst_args_has(args, "checkpoint-interval");
}

/* Each run of a comparison reads the manifests and the configuration anew. */
static bool reads_pipe_again(const struct mst_args *args, const struct mst_given *given)
{
    struct stat file;
    const bool again = mst_args_has(args, "compare") || mst_args_has(args, "size-for");
    if (!is_flag(given, "filename") && !is_flag(given, "config") && !is_flag(given, "queues"))
        return false;
    if (strcmp(given->value, "-") == 0)
        return again || has_value(args, "trace", "-");
    return again && stat(given->value, &file) == 0 && S_ISFIFO(file.st_mode);
}

static int check_flags(const struct mst_args *args)
{
    static const char *const others[] = { "replay", "record", "explain", "max-attempts" };
    if (!mst_args_has(args, "trace") &&
        (mst_args_has(args, "movable") || mst_args_has(args, "move-cost")))
        return mst_usage_error(args->command,
                               "flags --movable and --move-cost: need --trace FILE; in "
                               "manifests, annotate pods with " MST_ANN_MOVABLE ": \"true\"");
    if (!mst_args_has(args, "trace") && mst_args_has(args, "checkpoint-interval"))
        return mst_usage_error(args->command, "flag --checkpoint-interval: needs --trace FILE");
    if (!mst_args_has(args, "trace"))
        return mst_usage_error(args->command,
                               "flags --compare, --size-for, --reruns, --all-jobs, --trace-column "
                               "and --trace-format: need --trace FILE");
    for (size_t i = 0; i < MST_COUNT(others); i++)
        if (mst_args_has(args, others[i]))
            return mst_usage_error(args->command, "flag --%s: has no meaning with --trace",
                                   others[i]);
    if (has_value(args, "output", "effects"))
        return mst_usage_error(args->command,
                               "flag --trace: needs -o table, wide, json, yaml or html");
    for (uint32_t i = 0; i < args->given.n; i++)
        if (reads_pipe_again(args, &args->given.v[i]))
            return mst_usage_error(args->command,
                                   "flag --%s %s: a pipe can be read only once; save it to a file",
                                   args->given.v[i].flag->name, args->given.v[i].value);
    if (!mst_args_has(args, "nodes") && !mst_args_has(args, "filename") &&
        !has_value(args, "trace", "cluster") && !mst_setup_reads_cluster(args, false))
        return mst_usage_error(
            args->command,
            "flag --trace: needs a cluster to run on, as in --nodes " MST_NODE_SPEC_EXAMPLE
            " or -f nodes.yaml");
    return MST_EXIT_OK;
}

/* ---- input ---- */

/* The pods that run now would hold their GPUs through the whole history, so they are left out. */
static int read_cluster(struct replay *r, struct mst_buf *text)
{
    MST_AUTO(mst_live) live = { .wants_history = true };
    uint32_t count;
    const int code = mst_live_read(&live, r->args, NULL);
    if (code)
        return code;
    const struct mst_snapshot_document *pages = mst_snapshot_documents(live.snapshot, &count);
    r->cluster = (struct mst_live){ .read = true,
                                    .read_s = live.read_s,
                                    .snapshot = mst_snapshot_new_empty() };
    mst_trace_input_collect(live.snapshot, false, text);
    for (const struct mst_snapshot_document *page = pages; page < pages + count; page++) {
        if (mst_trace_page_lists(page, "priorityclasses|configmaps|queues|deviceclasses") ||
            (mst_trace_page_lists(page, "nodes|resourceslices") && !mst_args_has(r->args, "nodes")))
            mst_snapshot_add(r->cluster.snapshot, *page);
    }
    return MST_EXIT_OK;
}

static int read_trace(struct replay *r)
{
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_file source = { .path = mst_str_of(r->path) };
    if (strcmp(r->path, "cluster") == 0) {
        const int code = read_cluster(r, &text);
        if (code)
            return code;
        source.text = mst_buf_span(&text);
    }
    return mst_trace_input_read(r->args, &source, (struct mst_trace_options){ 0 }, &r->trace);
}

static void choose_jobs(struct replay *r)
{
    const uint32_t with_gpus = mst_gpu_jobs_count(&r->trace);
    r->without_gpus = r->trace.jobs.n - with_gpus;
    if (with_gpus && !mst_args_has(r->args, "all-jobs")) {
        mst_gpu_jobs_keep(&r->trace);
        r->left_out = r->without_gpus;
    }
    mst_outcome_recorded(&r->trace, &r->recorded);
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

static bool read_checkpoints(struct variant *v)
{
    if (!mst_args_duration(&v->args, "checkpoint-interval", &v->checkpoint_ns))
        return false;
    if (!v->checkpoint_ns || v->checkpoint_ns >= MST_NS_PER_S)
        return true;
    mst_usage_error(
        v->args.command,
        "flag --checkpoint-interval %s: expected at least 1s, as in 30m, or 0s for no checkpoints",
        mst_args_text(&v->args, "checkpoint-interval", ""));
    return false;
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
                        "and consolidateAfter in the GangScheduling arguments of its --config, "
                        "whose evictions must allow Move\n");
}

static int load(struct replay *r, struct variant *v)
{
    MST_AUTO(mst_diags) diags = { .file = mst_str_of(r->path) };
    const struct mst_live *first = r->cluster.read ? &r->cluster : &r->variants[0].setup.live;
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
    if (mst_compare_configure(&v->setup, &v->args, &err) ||
        mst_extender_client_new(&v->setup.config, &v->client, &err)) {
        mst_print_error("muster simulate: %s\n", err.text);
        return MST_EXIT_BAD_INPUT;
    }
    const bool ok =
        mst_job_maker_init(&v->maker, &r->trace, &v->setup.scenario, &v->setup.config, &diags);
    mst_diags_show(&diags);
    return ok && read_checkpoints(v) ? read_moves(v) : MST_EXIT_BAD_INPUT;
}

/* Before any run, so that a mistake in the last variant costs no time. */
static int load_variants(struct replay *r)
{
    const struct mst_args *args = r->args;
    struct mst_err err;
    r->variants = MST_NEW_N(&r->arena, struct variant, args->given.n + 1);
    r->outcomes = MST_NEW_N(&r->arena, struct mst_outcome, args->given.n + 2 + 2 * SIZES_AROUND);
    r->variants[r->count++] =
        (struct variant){ .label = mst_args_has(args, "compare") || r->goal.jobs ? "baseline"
                                                                                 : "simulated",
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

static void variant_done(struct variant *v)
{
    if (v->borrows_snapshot)
        v->setup.live = (struct mst_live){ .read = false };
    mst_job_maker_done(&v->maker);
    mst_extender_client_free(v->client);
    mst_setup_done(&v->setup);
}

/* ---- sizing ---- */

static int read_goal(struct replay *r, const char *text)
{
    struct mst_goal *goal = &r->goal;
    struct mst_str rest;
    if (mst_trace_number(mst_str_of(text), '.', &goal->percent, &rest) || rest.n < 3 ||
        !mst_str_has_prefix(rest, "%:") || goal->percent <= 0 || goal->percent > 100 ||
        mst_trace_duration(mst_str_of(rest.p + 2), &(struct mst_notation){ .decimal = '.' }, 0,
                           &goal->wait_ms) ||
        !mst_args_has(r->args, "nodes") || mst_args_has(r->args, "until"))
        return mst_usage_error(r->args->command,
                               "flag --size-for %s: expected a share and a wait, as in 90%%:2h, "
                               "with --nodes and without --until",
                               text);
    goal->jobs = mst_gpu_jobs_count(&r->trace);
    goal->gpus_only = goal->jobs > 0;
    goal->jobs = goal->gpus_only ? goal->jobs : r->trace.jobs.n;
    goal->late_max = (uint32_t)floor(goal->jobs * (100 - goal->percent) / 100 + 1e-6);
    goal->never_fit_max = UINT32_MAX;
    return MST_EXIT_OK;
}

/* Returns whether so many nodes meet the goal. Unless `whole`, a run stops once it has missed. */
static bool try_size(struct replay *r, uint32_t count, bool whole, int *code)
{
    struct mst_outcome **out = &r->sizes[count];
    if (!*code && (!*out || (whole && (*out)->gave_up))) {
        struct variant v = { .label = mst_arena_printf(&r->arena, "nodes=%u", count).p };
        struct mst_err err;
        const mst_rc rc = mst_compare_args(r->args, v.label, &r->arena, &v.args, &err);
        mst_assert(rc == MST_OK);
        if (*out)
            mst_outcome_done(*out);
        *out = MST_NEW(&r->arena, struct mst_outcome);
        *code = load(r, &v);
        *code = *code ? *code : mst_trace_play_size(r, &v, !whole, *out);
        variant_done(&v);
        mst_args_done(&v.args);
    }
    return !*code && mst_goal_is_met(&r->goal, *out);
}

/* Waits can grow with the cluster, so the search ends only where smaller sizes miss too. */
static int find_size(struct replay *r)
{
    uint32_t missed = 0, met = 0, guess = r->outcomes[0].nodes;
    int code = MST_EXIT_OK;
    r->sizes = MST_NEW_N(&r->arena, struct mst_outcome *, NODES_MAX + SIZES_AROUND + 1);
    MST_EACH_ITEM (job, r->trace.jobs) /* Each pod can have a node of its own. */
        met = MST_MIN(met + mst_job_pod_count(&r->variants[0].maker, job), (uint32_t)NODES_MAX);
    if (!try_size(r, met, true, &code))
        return code;
    r->goal.never_fit_max = r->sizes[met]->never_fit; /* No size may win by dropping large jobs. */
    while (met - missed > 1) {
        const uint32_t count = MST_MIN((missed + met) / 2, MST_MAX(guess, 2 * missed));
        *(try_size(r, count, met - missed <= 2 * SIZES_AROUND, &code) ? &met : &missed) = count;
    }
    for (uint32_t count = met - 1; count && count + SIZES_AROUND >= met; count--)
        met = try_size(r, count, true, &code) ? count : met;
    for (uint32_t count = met + 1; count <= met + SIZES_AROUND; count++)
        try_size(r, count, true, &code);
    r->goal.fewest = met;
    return code;
}

/* ---- the end ---- */

static const struct mst_comparison *compare_runs(struct replay *r)
{
    struct mst_comparison *all = MST_NEW_N(&r->arena, struct mst_comparison, r->count);
    for (uint32_t i = 0; i < r->count; i++)
        all[i] = mst_comparison_of(&r->trace, i ? r->outcomes : &r->recorded, &r->outcomes[i],
                                   &r->arena);
    return all;
}

static int print_report(struct replay *r)
{
    const char *format = mst_args_text(r->args, "output", "table");
    struct mst_trace_report report = { .file = mst_str_of(r->path),
                                       .trace = &r->trace,
                                       .runs = r->outcomes,
                                       .run_count = r->count,
                                       .recorded = r->recorded,
                                       .comparisons = compare_runs(r),
                                       .comparison_count = r->count,
                                       .without_gpus = r->without_gpus,
                                       .left_out = r->left_out,
                                       .goal = r->sizes ? &r->goal : NULL,
                                       .wide = strcmp(format, "table") != 0 };
    MST_AUTO(mst_buf) out = { 0 };
    const int fewest = (int)r->goal.fewest;
    for (int count = MST_MAX(fewest - SIZES_AROUND, 1); fewest && count <= fewest + SIZES_AROUND;
         count++) {
        r->sizes[count]->brief = count != fewest;
        r->outcomes[report.run_count++] = *r->sizes[count]; /* The copy is not freed. */
    }
    if (strcmp(format, "html") == 0)
        mst_trace_page(&report, &out);
    else if (mst_wants_json(r->args))
        mst_trace_json(&report, &out);
    else
        mst_trace_print(&report, mst_colours_wanted(), &out);
    int code = mst_print_answer(r->args, &out, nullptr);
    for (uint32_t i = 0; i < r->count && !code; i++)
        if (r->outcomes[i].never_fit || r->outcomes[i].waiting || (r->sizes && !fewest))
            code = MST_EXIT_PENDING;
    return code;
}

static void replay_done(struct replay *r)
{
    for (uint32_t i = r->count; i-- > 0;) {
        mst_outcome_done(&r->outcomes[i]);
        variant_done(&r->variants[i]);
        if (i)
            mst_args_done(&r->variants[i].args);
    }
    for (uint32_t count = 0; count <= NODES_MAX + SIZES_AROUND; count++)
        if (r->sizes && r->sizes[count])
            mst_outcome_done(r->sizes[count]);
    mst_outcome_done(&r->recorded);
    mst_live_done(&r->cluster);
    mst_trace_done(&r->trace);
    mst_arena_done(&r->arena);
}

int mst_trace_run(const struct mst_args *args)
{
    struct replay r = { .args = args,
                        .path = mst_args_text(args, "trace", NULL),
                        .ends_at_once = has_value(args, "deletions", "instant"),
                        .until_ns = MST_NEVER };
    int code = check_flags(args);
    if (!code && !mst_args_duration(args, "until", &r.until_ns))
        code = MST_EXIT_BAD_INPUT;
    if (!mst_wants_json(args))
        r.reruns = RERUNS; /* Scripts read the figures, and would only be slowed. */
    if (!code && !mst_args_number(args, "reruns", 0, RERUNS_MAX, &r.reruns))
        code = MST_EXIT_BAD_INPUT;
    if (!code)
        code = read_trace(&r);
    if (!code)
        choose_jobs(&r);
    if (!code && mst_args_has(args, "size-for"))
        code = read_goal(&r, mst_args_text(args, "size-for", ""));
    if (!code)
        code = load_variants(&r);
    if (!code)
        warn_of_no_moves(&r);
    if (!code)
        code = mst_trace_play_variants(&r);
    if (!code && r.goal.jobs)
        code = find_size(&r);
    if (!code)
        code = print_report(&r);
    replay_done(&r);
    return code;
}
