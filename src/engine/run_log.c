/*
 * run_log.c - counts the GPU seconds of each run, and writes its lines in the log of decisions.
 *
 * Every line between a start and an end says what the run has used and now holds. The log thus
 * gives the GPU hours of a job that still runs, or whose leader has stopped. A line also repeats
 * the run's last change of size, since the line of that change may have left the log.
 *
 * Source: docs/monitoring.md, "The log of decisions".
 */
#include "dra/cards.h"
#include "engine/runs_internal.h"

/* The pods of a job that ends mostly leave within this time, and then need no line of their own. */
#define LOSS_WAIT_NS (60 * MST_NS_PER_S)

void mst_run_count(struct mst_engine *engine, struct run *run, int64_t change)
{
    if (!change)
        return;
    mst_runs_log_losses(engine, engine->now_ns);
    mst_run_enter_use(engine, run, engine->now_ns);
    run->gpu_seconds = mst_run_gpu_seconds(run, engine->now_ns);
    run->counted_ns = engine->now_ns;
    run->held_cards += change;
    mst_assert(run->held_cards >= 0);
    if (change > 0 || !run->names || !run->started_ns)
        return;
    if (!run->loss.pods) {
        run->loss.due_ns = engine->now_ns + LOSS_WAIT_NS;
        mst_map_set(&engine->runs->shrunk, MST_KEY(run->id), (uintptr_t)run);
    }
    run->loss.pods++;
    run->loss.cards -= change;
}

void mst_run_forget_loss(struct mst_engine *engine, struct run *run)
{
    if (run->loss.pods)
        mst_map_delete(&engine->runs->shrunk, MST_KEY(run->id));
    run->loss = (struct loss){ 0 };
}

/* ---- lines ---- */

enum { PAIRS_MAX = 17 };

/* The keys of a line beyond those that all lines have. */
struct line {
    struct mst_log_pair pairs[PAIRS_MAX];
    size_t count;
    struct mst_arena texts;
};

static void add(struct line *line, struct mst_log_pair pair)
{
    mst_assert(line->count < PAIRS_MAX);
    line->pairs[line->count++] = pair;
}

static void line_done(struct line *line)
{
    mst_arena_done(&line->texts);
}

static void add_time(struct line *line, const char *key, int64_t at_ns)
{
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_log_pair pair = mst_job_time(key, at_ns / MST_NS_PER_S, &text);
    pair.str = mst_arena_str(&line->texts, pair.str);
    add(line, pair);
}

static void add_use(struct line *line, const struct run *run, int64_t at_ns)
{
    add(line, MST_KINT("ranSeconds", (at_ns - run->started_ns + MST_NS_PER_S / 2) / MST_NS_PER_S));
    add(line,
        MST_KINT("gpuSeconds", (int64_t)MST_MIN(mst_run_gpu_seconds(run, at_ns) + 0.5, 1e18)));
    if (!run->ended_ns)
        add(line, MST_KNUMBER("heldGPUs", mst_job_cost_text(run->held_cards, &line->texts)));
    if (run->found_ns)
        add_time(line, "foundAt", run->found_ns);
    if (run->resized_ns / MST_NS_PER_S > run->started_ns / MST_NS_PER_S) {
        add_time(line, "resizedAt", run->resized_ns);
        add(line, MST_KNUMBER("resizedTo", mst_job_cost_text(run->resized_cards, &line->texts)));
    }
}

static void note_resize(struct run *run)
{
    run->resized_ns = run->counted_ns;
    run->resized_cards = run->held_cards;
}

/* Names what the run's GPUs have been so far. An unknown model beside others is an empty name. */
static void add_models(struct line *line, const struct mst_engine *engine, const struct run *run)
{
    constexpr uint32_t named_max = 4;
    MST_AUTO(mst_buf) names = {};
    mst_models_cards models = {};
    MST_EACH_ITEM (held, run->held)
        mst_model_cards_add(&models, (struct model_cards){ .model = held->model });
    for (uint32_t i = 0; i < MST_MIN(models.n, named_max); i++)
        mst_buf_printf(&names, "%s%.*s", i ? "," : "",
                       MST_ARG(mst_sym_str(engine->syms, models.v[i].model)));
    mst_vec_done(&models);
    add(line, MST_KSTR("model", mst_arena_str(&line->texts, mst_buf_span(&names))));
}

static void add_shares(struct line *line, const struct mst_engine *engine,
                       const struct mst_job_sum *sum)
{
    const mst_sym resource = sum->partitions ? sum->partition : sum->sliced;
    const int64_t count = sum->partitions ? sum->partitions : sum->requested_cards / MST_CARD;
    if (resource)
        add(line, MST_KSTR("partitions", mst_arena_printf(&line->texts, "%s=%lld",
                                                          mst_sym_str(engine->syms, resource).p,
                                                          (long long)count)));
}

/* Any one line gives a history the user and the model of its job. */
static void add_identity(struct line *line, const struct mst_engine *engine, const struct run *run)
{
    add(line, MST_KSTR("user", mst_sym_str(engine->syms, run->origin.user)));
    add(line, MST_KSTR("launchedAs", mst_sym_str(engine->syms, run->origin.launched_as)));
    add_models(line, engine, run);
}

void mst_run_log_start(struct mst_engine *engine, struct run *run, struct mst_logged_job *job)
{
    MST_AUTO(line) line = { 0 };
    mst_run_forget_loss(engine, run);
    job->sum = run->fresh;
    add(&line, mst_job_waited(engine, &job->sum));
    add(&line, MST_KINT("priority", job->priority));
    add(&line, MST_KINT("milliCPU", job->sum.cpu));
    add(&line, MST_KINT("memoryBytes", job->sum.memory));
    add(&line, MST_KINT("gpuPods", job->sum.gpu_pods));
    add_identity(&line, engine, run);
    add_shares(&line, engine, &job->sum);
    if (job->never_preempts)
        add(&line, MST_KSTR("preemptionPolicy", MST_STR("Never")));
    add(&line, MST_KSTR("nodes", mst_buf_span(&run->nodes)));
    if (run->started_ns)
        add_use(&line, run, engine->now_ns);
    mst_job_line(engine, run->started_ns ? "Job extended" : "Job started", job,
                 mst_str_of(run->how), line.pairs, line.count);
    note_resize(run);
}

void mst_run_log_found(struct mst_engine *engine, struct run *run, struct mst_logged_job *job)
{
    MST_AUTO(line) line = { 0 };
    job->sum = run->most;
    job->at_ns = run->listed_ns;
    add_use(&line, run, run->listed_ns);
    add_identity(&line, engine, run);
    mst_job_line(engine, "Job found", job, MST_STR("Running"), line.pairs, line.count);
}

static void log_loss(struct mst_engine *engine, struct run *run)
{
    MST_AUTO(line) line = { 0 };
    struct mst_logged_job job = *run->names;
    job.sum = (struct mst_job_sum){ .pods = run->loss.pods, .cards = run->loss.cards };
    job.at_ns = run->counted_ns;
    add_use(&line, run, job.at_ns);
    add_identity(&line, engine, run);
    mst_job_line(engine, "Job shrank", &job, MST_STR("PodsLeft"), line.pairs, line.count);
    note_resize(run);
    mst_run_forget_loss(engine, run);
}

void mst_runs_log_losses(struct mst_engine *engine, int64_t until_ns)
{
    const struct mst_map_entry *entry;
    if (!mst_map_count(&engine->runs->shrunk))
        return;
    for (uint32_t i = 0; mst_map_next(&engine->runs->shrunk, &i, &entry);) {
        struct run *run = (struct run *)(uintptr_t)entry->value;
        if (run->loss.due_ns > until_ns)
            return;
        log_loss(engine, run);
    }
}

void mst_run_log_end(struct mst_engine *engine, struct run *run)
{
    MST_AUTO(line) line = { 0 };
    run->names->sum = run->most;
    run->names->at_ns = run->ended_ns;
    add_use(&line, run, run->ended_ns);
    add_identity(&line, engine, run);
    add(&line, MST_KSTR("jobUID", mst_str_of(run->names->uid)));
    add(&line, MST_KSTR("node", mst_sym_str(engine->syms, run->end.node)));
    if (run->end.exit_code)
        add(&line, MST_KINT("exitCode", run->end.exit_code));
    mst_job_line(engine, "Job ended", run->names, mst_sym_str(engine->syms, run->end.why),
                 line.pairs, line.count);
}
