/*
 * returns_policy.c - keeps the records of Jobs, and tells the queue when a replacement's wait for
 * its predecessors begins or ends.
 *
 * PreEnqueue holds such a pod (cluster/returning.h). No queueing hint covers that wait, which also
 * ends when a pod becomes overdue. A new leader may even learn of the old pods last.
 */
#include "cluster/returning.h"
#include "cluster/tree.h"
#include "context/context.h"
#include "effects/job_log.h"
#include "queue/queue_backlog.h"

struct mst_returns {
    struct mst_job_records records;
};

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)added;
    mst_job_records_pod_set(&engine->cluster, row, &pod->u.pod);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    mst_job_records_pod_remove(&engine->cluster, row);
}

static void pod_finished(struct mst_engine *engine, const struct mst_pod *pod)
{
    mst_job_records_pod_finished(&engine->cluster, pod);
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    mst_job_records_object(&engine->cluster, object, exists);
}

/* PreEnqueue holds a group for any one member, so one that waits alone leaves the entity. */
static void review(struct mst_engine *engine, uint32_t pod)
{
    if (mst_queue_store_of(engine->queue, pod, NULL) == MST_STORE_NONE)
        return;
    const mst_predecessors awaited = mst_predecessors_of(&engine->cluster, pod);
    mst_queue_bench(engine->queue, pod,
                    awaited == MST_AWAITS_OWN_INDEX ? MST_SAYS_AWAITS_PREDECESSORS : NULL,
                    engine->now_ns);
    bool gated;
    (void)mst_queue_store_of(engine->queue, pod, &gated);
    if (gated != (awaited != MST_AWAITS_NONE))
        mst_queue_ask_again(engine->queue, pod, engine->now_ns);
}

static void poll(struct mst_engine *engine)
{
    struct mst_group_log *changed = &engine->returns->records.changed;
    MST_EACH_ITEM (pod, changed->rows)
        review(engine, *pod);
    mst_group_log_clear(changed);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    return engine->returns->records.changed.rows.n ? now_ns : INT64_MAX;
}

static void check(struct mst_engine *engine)
{
    mst_job_records_check(&engine->cluster);
}

static bool has_accelerator(const void *ctx, uint32_t pod)
{
    const struct mst_engine *engine = ctx;
    const int64_t cards = mst_job_pod_cards(engine, pod);
    return cards && cards > mst_queue_pod_ports(engine->queue, pod);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.evicted_jobs_return)
        return false;
    engine->returns = mst_calloc(1, sizeof(*engine->returns));
    engine->returns->records.has_accelerator = has_accelerator;
    engine->returns->records.ctx = engine;
    engine->cluster.job_records = &engine->returns->records;
    return true;
}

static void done(struct mst_engine *engine)
{
    engine->cluster.job_records = NULL;
    mst_job_records_done(&engine->returns->records);
    mst_free(engine->returns);
}

const struct mst_policy mst_returns_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .pod_finished = pod_finished,
    .other_object = other_object,
    .poll = poll,
    .check = check,
};
