/*
 * returns_policy.c - keeps the records of Jobs, and tells the queue when a replacement's wait for
 * its predecessors begins or ends.
 *
 * PreEnqueue or PreBind holds such a pod (cluster/returning.h). No queueing hint covers that wait,
 * which also ends when a pod is overdue or its node is dead.
 * A new leader may even learn of the old pods last.
 */
#include "cluster/returning.h"
#include "cluster/tree.h"
#include "context/context.h"
#include "effects/job_log.h"
#include "effects/pre_bind.h"
#include "queue/queue_backlog.h"

struct mst_returns {
    struct mst_job_records records;
    struct mst_map unready_s; /* from a node's name to when it ceased to be ready */
    int64_t due_ns;           /* No victim on such a node is abandoned earlier. */
    int64_t near_ns;          /* No pod ceases to be `distant` earlier. */
};

/*
 * Room that is kept for a task idles, and may cost an eviction, so it is kept only this long.
 * That covers a grace period of an hour, with a minute for clocks that differ.
 */
constexpr int64_t NEAR_NS = 3660 * MST_NS_PER_S;

static void review_distance(struct mst_engine *engine, uint32_t row)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_job_pod *pod = mst_job_pod_of(c, row);
    if (!pod || pod->index == MST_JOB_NO_INDEX || !c->pods.v[row].deleting)
        return;
    const int64_t near_ns =
        mst_clamped_ns(c->pods.v[row].runtime.deleted_s, INT64_MAX / 2) - NEAR_NS;
    mst_job_records_set_distant(c, row, near_ns > engine->now_ns);
    if (pod->distant)
        engine->returns->near_ns = MST_MIN(engine->returns->near_ns, near_ns);
}

static void review_distances(struct mst_engine *engine)
{
    engine->returns->near_ns = INT64_MAX;
    for (uint32_t row = 0; row < engine->cluster.pods.n; row++)
        review_distance(engine, row);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)added;
    mst_job_records_pod_set(&engine->cluster, row, &pod->u.pod);
    review_distance(engine, row);
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    if (!p->assigned) /* A task's nomination decides whether it keeps its room while it waits. */
        mst_job_records_requeued(&engine->cluster, row);
    if (p->deleting && p->node != MST_ROW_NONE && engine->cluster.nodes.unready[p->node])
        engine->returns->due_ns = 0;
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

/* ---- dead nodes ---- */

/* A task that awaits its predecessor there may have to look for another node. */
static void review_placed(struct mst_engine *engine, uint32_t node)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t row = c->nodes.first_pod[node]; row != MST_ROW_NONE;
         row = c->pods.v[row].node_next) {
        const struct mst_job_pod *pod = mst_job_pod_of(c, row);
        if (pod && pod->role == MST_JOB_POD_PENDING && pod->job->counts[MST_JOB_POD_LEAVING])
            mst_group_log_add(&engine->returns->records.changed, row);
    }
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node, bool)
{
    struct mst_returns *s = engine->returns;
    const mst_sym name = engine->cluster.nodes.name[row];
    const bool known = mst_map_has(&s->unready_s, MST_KEY(name));
    if (!engine->cluster.nodes.unready[row]) {
        mst_map_delete(&s->unready_s, MST_KEY(name));
    } else if (!known) {
        const struct mst_time since =
            mst_condition_find(&node->conditions, "Ready")->last_transition;
        const int64_t now_s = engine->now_ns / MST_NS_PER_S;
        mst_map_set(&s->unready_s, MST_KEY(name),
                    (uint64_t)(since.set ? MST_MIN(since.unix_s, now_s) : now_s));
        s->due_ns = 0;
    }
    review_placed(engine, row);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    mst_map_delete(&engine->returns->unready_s, MST_KEY(engine->cluster.nodes.name[row]));
    review_placed(engine, row);
}

/* A victim on a dead node saves nothing, so it gets only the usual grace period. */
static void abandon_victims(struct mst_engine *engine, uint32_t node, int64_t unready_s)
{
    struct mst_cluster *c = &engine->cluster;
    for (uint32_t row = c->nodes.first_pod[node]; row != MST_ROW_NONE;
         row = c->pods.v[row].node_next) {
        struct mst_job_pod *pod = mst_job_pod_of(c, row);
        if (!pod || pod->role != MST_JOB_POD_LEAVING)
            continue;
        const struct mst_runtime *r = &c->pods.v[row].runtime;
        const int64_t due_ns = mst_overdue_from(MST_MAX(unready_s, r->deleted_s - r->long_grace_s));
        pod->abandoned = due_ns <= engine->now_ns;
        if (pod->abandoned)
            mst_job_records_recount(c, row);
        else
            engine->returns->due_ns = MST_MIN(engine->returns->due_ns, due_ns);
    }
}

static void review_nodes(struct mst_engine *engine)
{
    const struct mst_map_entry *e;
    engine->returns->due_ns = INT64_MAX;
    for (uint32_t at = 0; mst_map_next(&engine->returns->unready_s, &at, &e);) {
        mst_sym name;
        memcpy(&name, e->key, sizeof(name));
        abandon_victims(engine, mst_nodes_row(&engine->cluster.nodes, name), (int64_t)e->value);
    }
}

/* ---- the policy ---- */

static void wake(struct mst_engine *engine, uint32_t pod)
{
    const uint32_t first = engine->out->list.n;
    mst_pre_bind_wake(engine, pod);
    for (uint32_t i = first; i < engine->out->list.n; i++)
        engine->out->list.v[i].late = true;
}

/* PreEnqueue holds a group for any one member, so one that waits alone leaves the entity. */
static void review_queued(struct mst_engine *engine, uint32_t pod)
{
    const bool alone = mst_awaits_predecessor_alone(&engine->cluster, pod);
    bool gated;
    mst_queue_bench(engine->queue, pod, alone ? MST_SAYS_AWAITS_PREDECESSORS : NULL,
                    engine->now_ns);
    (void)mst_queue_store_of(engine->queue, pod, &gated);
    if (gated != mst_awaits_predecessors(&engine->cluster, pod))
        mst_queue_ask_again(engine->queue, pod, engine->now_ns);
}

static void poll(struct mst_engine *engine)
{
    if (engine->returns->due_ns <= engine->now_ns)
        review_nodes(engine);
    if (engine->returns->near_ns <= engine->now_ns)
        review_distances(engine);
    struct mst_group_log *changed = &engine->returns->records.changed;
    MST_EACH_ITEM (pod, changed->rows) {
        if (mst_queue_store_of(engine->queue, *pod, NULL) == MST_STORE_NONE)
            wake(engine, *pod);
        else
            review_queued(engine, *pod);
    }
    mst_group_log_clear(changed);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const struct mst_returns *s = engine->returns;
    return s->records.changed.rows.n ? now_ns : MST_MAX(MST_MIN(s->due_ns, s->near_ns), now_ns);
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
    engine->returns->due_ns = engine->returns->near_ns = INT64_MAX;
    engine->cluster.job_records = &engine->returns->records;
    return true;
}

static void done(struct mst_engine *engine)
{
    engine->cluster.job_records = NULL;
    mst_job_records_done(&engine->returns->records);
    mst_map_done(&engine->returns->unready_s);
    mst_free(engine->returns);
}

const struct mst_policy mst_returns_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .pod_finished = pod_finished,
    .node_set = node_set,
    .node_removed = node_removed,
    .other_object = other_object,
    .poll = poll,
    .check = check,
};
