/*
 * trace_play.c - plays the variants of a trace and their reruns, and shows their progress.
 */
#include "cli/trace_internal.h"

#include <sys/mman.h>

#include "analysis/outcome_bytes.h"
#include "cli/workers.h"
#include "view/status_line.h"

enum {
    PROGRESS_DELAY_MS = 100,
    WORKERS_MAX = 16, /* This bounds the memory, as in a small pod on a node with many cores. */
};

/* ---- one run ---- */

struct run {
    const struct replay *replay;
    struct variant *variant;
    struct mst_outcome *out;
    uint32_t rerun; /* from 1; 0: the first run of the variant */
    bool gives_up;
    const char *name;
    _Atomic uint32_t day, ended, running, waiting; /* for the status line; day 0: not begun */
};

static void show_progress(const struct run *run)
{
    const uint32_t jobs = run->replay->trace.jobs.n;
    if (run->day)
        mst_status_line_show("%s, day %u: %d%% of %u jobs ended, %u running, %u waiting", run->name,
                             run->day, (int)(run->ended * UINT64_C(100) / jobs), jobs, run->running,
                             run->waiting);
}

static void on_progress(void *ctx, const struct mst_outcome *so_far)
{
    struct run *run = ctx;
    const struct mst_setup *setup = &run->variant->setup;
    const int64_t passed_ns = *setup->now_ns - setup->scenario.start_s * MST_NS_PER_S;
    run->ended = so_far->finished + so_far->never_fit;
    run->running = so_far->running;
    run->waiting = so_far->waiting;
    run->day = (uint32_t)(passed_ns / MST_NS_PER_S / 86400) + 1;
    show_progress(run);
}

static struct mst_run_options options_of(const struct replay *r, struct variant *v, uint32_t rerun)
{
    return (struct mst_run_options){
        .scenario = &v->setup.scenario,
        .config = &v->setup.config,
        .registry = &v->setup.registry,
        .log = rerun ? NULL : mst_setup_log(&v->setup),
        .random_ties = v->setup.random_ties || rerun,
        .seed = (uint64_t)v->setup.seed + rerun,
        .until_ns = r->until_ns,
        .ends_at_once = r->ends_at_once,
        .send = mst_setup_send,
        .send_ctx = v->client,
    };
}

static mst_rc play(struct run *run, struct mst_err *err)
{
    const struct replay *r = run->replay;
    struct variant *v = run->variant;
    struct mst_outcome *out = run->out;
    const struct mst_job_teams *teams = &(r->sizes ? r->variants : v)->maker.teams; /* is kept */
    const struct mst_playback_options options = {
        .levels = r->levels,
        .goal = r->goal.jobs ? &r->goal : NULL,
        .gives_up = run->gives_up,
        .maker = &v->maker,
        .run = options_of(r, v, run->rerun),
        .move_cost_ns = v->move_cost_ns,
        .checkpoint_ns = v->checkpoint_ns,
        .ret_clock = &v->setup.now_ns,
        .on_progress = r->shows_progress ? on_progress : NULL,
        .ctx = run,
    };
    out->label = mst_str_of(v->label);
    out->charted = r->recorded.charted;
    out->queues = teams->namespaces != NULL;
    out->teams_without_queue = teams->unmatched.v;
    out->teams_without_queue_count = teams->unmatched.n;
    const mst_rc rc = mst_playback_run(&options, out, err);
    if (run->rerun || r->sizes) { /* These are many, and are not compared job by job. */
        mst_free(out->waits_ms);
        out->waits_ms = NULL;
    }
    return rc;
}

static int refuse(const struct mst_err *err)
{
    mst_print_error("muster simulate: %s\n", err->text);
    return MST_EXIT_BAD_INPUT;
}

int mst_trace_play_size(const struct replay *r, struct variant *v, bool gives_up,
                        struct mst_outcome *out)
{
    struct run run = { r, v, out, .gives_up = gives_up, .name = v->label };
    struct mst_err err;
    const mst_rc rc = play(&run, &err);
    mst_status_line_erase();
    return rc ? refuse(&err) : MST_EXIT_OK;
}

/* ---- the variants and their reruns ---- */

/* Takes the baseline's levels. After this check, no run of a variant can fail. */
static int check_variants(struct replay *r)
{
    for (struct variant *v = r->variants; v < r->variants + r->count; v++) {
        const struct mst_run_options options = options_of(r, v, 0);
        mst_level_keys levels;
        struct mst_err err;
        if (mst_playback_check(&options, &r->arena, &levels, &err))
            return refuse(&err);
        if (v == r->variants)
            r->levels = levels;
    }
    return MST_EXIT_OK;
}

static void play_checked(struct run *run)
{
    const mst_rc rc = play(run, NULL);
    mst_assert(rc == MST_OK);
}

static void run_task(void *ctx, uint32_t task, struct mst_buf *out)
{
    struct run *run = (struct run *)ctx + task;
    play_checked(run);
    mst_outcome_pack(&run->replay->trace, run->out, out);
}

static void take_result(void *ctx, uint32_t task, struct mst_str result)
{
    const struct run *run = (struct run *)ctx + task;
    mst_outcome_unpack(&run->replay->trace, result, run->out);
}

static void on_wait(void *ctx, uint32_t task)
{
    show_progress((struct run *)ctx + task);
}

/* Logs would mix, and an extender would get the calls of several clusters at once. */
static bool must_take_turns(const struct replay *r)
{
    for (const struct variant *v = r->variants; v < r->variants + r->count; v++)
        if (v->setup.logging || v->setup.config.extenders.n)
            return true;
    return false;
}

static int play_all(struct run *runs, uint32_t count)
{
    const uint32_t cores = MST_MIN(mst_workers_cores(), (uint32_t)WORKERS_MAX);
    const uint32_t width = must_take_turns(runs->replay) ? 1 : MST_MIN(count, cores);
    if (width == 1) {
        for (uint32_t i = 0; i < count; i++)
            play_checked(&runs[i]);
        return MST_EXIT_OK;
    }
    const struct mst_tasks tasks = { .count = count,
                                     .width = width,
                                     .run = run_task,
                                     .take = take_result,
                                     .on_wait = on_wait,
                                     .ctx = runs };
    struct mst_err err;
    uint32_t failed;
    if (mst_workers_run(&tasks, &failed, &err) == MST_OK)
        return MST_EXIT_OK;
    mst_print_error("muster simulate: %s (%s): %s\n", runs[failed].name,
                    runs[failed].variant->label, err.text);
    return MST_EXIT_FAILED;
}

/* Of a rerun, only the summary of the waits stays, in the outcome of the variant's first run. */
static void keep_waits(const struct run *rerun)
{
    struct mst_outcome *first = (rerun - rerun->rerun)->out;
    struct mst_wait_summary waits = rerun->out->waits;
    const uint32_t teams = rerun->replay->trace.teams.list.n;
    waits.teams = MST_NEW_N(&first->arena, struct mst_waits, teams);
    for (uint32_t i = 0; i < teams; i++)
        waits.teams[i] = rerun->out->waits.teams[i];
    mst_vec_push(&first->reruns, waits);
}

int mst_trace_play_variants(struct replay *r)
{
    const bool compared = r->count > 1 || r->recorded.waits.all.started;
    const uint32_t each = 1 + (compared ? (uint32_t)r->reruns : 0), count = r->count * each;
    int code = check_variants(r);
    if (code)
        return code;
    /* The workers write their progress into this memory. */
    struct run *runs = mmap(NULL, count * sizeof(*runs), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (runs == MAP_FAILED) {
        mst_print_error("muster simulate: out of memory for %u runs\n", count);
        return MST_EXIT_FAILED;
    }
    for (uint32_t i = 0; i < count; i++)
        runs[i] = (struct run){
            .replay = r,
            .variant = &r->variants[i / each],
            .out = i % each ? MST_NEW(&r->arena, struct mst_outcome) : &r->outcomes[i / each],
            .rerun = i % each,
            .name = mst_arena_printf(&r->arena, "run %u of %u", i + 1, count).p,
        };
    r->shows_progress = mst_status_line_begin(PROGRESS_DELAY_MS) && !r->variants->setup.logging;
    code = play_all(runs, count);
    mst_status_line_erase();
    for (const struct run *run = runs; run < runs + count; run++) {
        if (run->rerun && !code)
            keep_waits(run);
        if (run->rerun)
            mst_outcome_done(run->out);
    }
    munmap(runs, count * sizeof(*runs));
    return code;
}
