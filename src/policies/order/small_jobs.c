/*
 * small_jobs.c - derives the head start of jobs that are smaller than a node from the cluster.
 *
 * All jobs have the present value, so a new leader needs no memory.
 */
#include "backlog/backlog.h"
#include "base/sort.h"
#include "order/order.h"
#include "packing/accelerators.h"
#include "queue/queue_backlog.h"

#define WEEK_NS (MST_NS_PER_S * 7 * 24 * 3600)
#define LEAST_NS (300 * MST_NS_PER_S)

struct mst_small_jobs {
    const struct mst_framework *fw; /* the first profile without smallJobsFirst */
    struct mst_head_start current;
    int64_t due_ns;
};

static int by_size(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    return *(const int32_t *)a - *(const int32_t *)b;
}

/* Half of the accelerators are in nodes of at most this size. Returns 0 if there are none. */
static int64_t node_size(const struct mst_cluster *c, const struct mst_framework *fw)
{
    const struct mst_accelerators kinds = mst_accelerators_find(c, mst_framework_accelerators(fw));
    MST_AUTO(mst_arena) arena = { 0 };
    int32_t *sizes = MST_NEW_N(&arena, int32_t, c->nodes.count);
    int64_t total = 0, smaller = 0;
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        for (uint32_t i = 0; i < kinds.n; i++)
            sizes[row] = MST_MAX(sizes[row], mst_accelerator_cards(c, &kinds.v[i], row).total);
        total += sizes[row];
    }
    mst_sort(sizes, c->nodes.count, sizeof(*sizes), by_size, NULL);
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        smaller += sizes[row];
        if (2 * smaller >= total)
            return (int64_t)sizes[row] * MST_CARD;
    }
    return 0;
}

/* A week is halved until it is nearest to the wanted time, so the line is seldom reordered. */
static struct mst_head_start head_start_now(struct mst_engine *engine,
                                            const struct mst_framework *fw)
{
    const __int128 scale_ns = mst_time_scale(engine);
    const __int128 wanted_ns = 4 * scale_ns * scale_ns / fw->reservation.horizon_ns;
    const int64_t cards = wanted_ns < LEAST_NS ? 0 : node_size(&engine->cluster, fw);
    int64_t ns = cards ? WEEK_NS : 0;
    while (ns > wanted_ns * 1414 / 1000)
        ns /= 2;
    return (struct mst_head_start){ ns, cards };
}

void mst_small_jobs_load(struct mst_engine *engine)
{
    struct mst_small_jobs *s = engine->small_jobs;
    if (!s)
        return;
    const struct mst_head_start next = head_start_now(engine, s->fw);
    s->due_ns = mst_time_scale_due(engine);
    if (next.ns != s->current.ns || next.cards != s->current.cards)
        mst_backlog_set_head_start(engine, &next);
    s->current = next;
}

static bool has_line(const struct mst_engine *engine)
{
    return mst_backlog_has_waiters(engine) || mst_queue_has_stopped(engine->queue);
}

/* The line can begin late in a step that does nothing else, so the next step is a later one. */
static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    return has_line(engine) ? MST_MAX(engine->small_jobs->due_ns, now_ns + 1) : INT64_MAX;
}

static void poll(struct mst_engine *engine)
{
    if (has_line(engine) && engine->small_jobs->due_ns <= engine->now_ns)
        mst_small_jobs_load(engine);
}

static bool init(struct mst_engine *engine)
{
    for (uint32_t i = 0; engine->config->behaviour.fair_turns && i < engine->framework_count; i++) {
        if (engine->frameworks[i].reservation.delay_set)
            continue;
        engine->small_jobs = mst_calloc(1, sizeof(*engine->small_jobs));
        engine->small_jobs->fw = &engine->frameworks[i];
        return true;
    }
    return false;
}

static void done(struct mst_engine *engine)
{
    mst_free(engine->small_jobs);
}

const struct mst_policy mst_small_jobs_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .take_over = mst_small_jobs_load,
    .poll = poll,
};
