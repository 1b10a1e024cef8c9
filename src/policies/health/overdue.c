/*
 * overdue.c - see overdue.h.
 */
#include "health/overdue.h"

#include "backlog/backlog.h"
#include "cluster/job_records.h"
#include "cluster/node_index.h"
#include "cluster/tree.h"
#include "context/context.h"

struct mst_overdue {
    struct mst_map expected; /* the rows of the terminating pods that are not overdue yet */
    int64_t due_ns;          /* None of those is overdue earlier. */
};

static bool terminates(const struct mst_pod_row *p)
{
    return p->live && p->deleting && p->assigned && p->runtime.deleted_s > 0;
}

/* No event tells the jobs that have counted on the pod. */
static void requeue_nominees(struct mst_engine *engine, uint32_t node)
{
    struct mst_cluster *c = &engine->cluster;
    mst_nodes_restamp(&c->nodes, node);
    mst_backlog_recount_node(engine, node);
    uint32_t pod = mst_cluster_nominated_first(c, node);
    for (; pod != MST_ROW_NONE; pod = c->pods.v[pod].nominated_next)
        if (!mst_pod_stands_in(&c->pods.v[pod]))
            mst_queue_activate(engine->queue, mst_pod_entity(c, pod), engine->now_ns);
}

static void unmark(struct mst_cluster *c, uint32_t pod)
{
    if (!c->pods.v[pod].overdue)
        return;
    uint32_t at = 0;
    while (c->overdue.v[at] != pod)
        at++;
    c->overdue.v[at] = c->overdue.v[--c->overdue.n];
    c->pods.v[pod].overdue = false;
    mst_job_records_recount(c, pod);
    mst_node_entry_forget(c, c->pods.v[pod].node);
}

static void review(struct mst_engine *engine, uint32_t pod)
{
    struct mst_overdue *s = engine->overdue;
    struct mst_cluster *c = &engine->cluster;
    struct mst_pod_row *p = &c->pods.v[pod];
    if (!mst_termination_is_stuck(p->runtime.deleted_s, engine->now_ns)) {
        unmark(c, pod);
        mst_map_set(&s->expected, MST_KEY(pod), pod);
        s->due_ns = MST_MIN(s->due_ns, mst_overdue_from(p->runtime.deleted_s));
    } else if (!p->overdue) {
        p->overdue = true;
        mst_job_records_recount(c, pod);
        mst_node_entry_forget(c, p->node);
        mst_vec_push(&c->overdue, pod);
        if (p->node != MST_ROW_NONE)
            requeue_nominees(engine, p->node);
    }
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_overdue *s = engine->overdue;
    unmark(&engine->cluster, row);
    if (mst_map_count(&s->expected))
        mst_map_delete(&s->expected, MST_KEY(row));
    if (!mst_map_count(&s->expected))
        s->due_ns = INT64_MAX;
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)pod;
    if (terminates(&engine->cluster.pods.v[row]))
        review(engine, row);
    else if (!added)
        pod_removed(engine, row);
}

static void poll(struct mst_engine *engine)
{
    struct mst_overdue *s = engine->overdue;
    if (engine->now_ns < s->due_ns)
        return;
    MST_AUTO(mst_map) expected = s->expected;
    const struct mst_map_entry *e;
    *s = (struct mst_overdue){ .due_ns = INT64_MAX };
    for (uint32_t at = 0; mst_map_next(&expected, &at, &e);)
        review(engine, (uint32_t)e->value);
}

int64_t mst_overdue_deadline(const struct mst_engine *engine, int64_t now_ns)
{
    return engine->overdue ? MST_MAX(engine->overdue->due_ns, now_ns) : INT64_MAX;
}

static void check(struct mst_engine *engine)
{
    uint32_t count = 0;
    MST_EACH_ITEM (p, engine->cluster.pods) {
        if (!terminates(p))
            continue;
        count += p->overdue;
        mst_assert(p->overdue || engine->overdue->due_ns <= mst_overdue_from(p->runtime.deleted_s));
    }
    mst_assert(count == engine->cluster.overdue.n);
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.pass_overdue_pods)
        return false;
    engine->overdue = mst_calloc(1, sizeof(*engine->overdue));
    engine->overdue->due_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_map_done(&engine->overdue->expected);
    mst_free(engine->overdue);
}

const struct mst_policy mst_overdue_policy = {
    .init = init,
    .done = done,
    .deadline = mst_overdue_deadline,
    .pod_set = pod_set,
    .pod_removed = pod_removed,
    .poll = poll,
    .check = check,
};
