/*
 * run_stops.c - a terminating pod on a dead node leaves its run at the end of its grace period.
 *
 * No kubelet confirms the end of such a pod, so its object stays until someone deletes the Node.
 *
 * Invariants: a stop needs no step at its time. Whatever comes next settles it first, as of then.
 */
#include "base/sort.h"
#include "engine/runs_internal.h"

static int64_t end_of_grace(const struct mst_pod_row *p)
{
    return p->deleting ? mst_clamped_ns(p->runtime.deleted_s, INT64_MAX / 2) : 0;
}

int64_t mst_run_pod_stop(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (!p->deleting)
        return 0;
    uint64_t ready_ns = 0;
    (void)mst_map_get(&engine->runs->ready_ns, MST_KEY(p->node_name), &ready_ns);
    const bool is_dead = p->node == MST_ROW_NONE || engine->cluster.nodes.unready[p->node];
    /* A node that came back too late revives nothing, or a new leader would count the pod again. */
    return is_dead || (int64_t)ready_ns > end_of_grace(p) ? end_of_grace(p) : 0;
}

void mst_runs_note_readiness(struct mst_engine *engine, uint32_t row, const struct mst_node *node)
{
    const mst_sym name = engine->cluster.nodes.name[row];
    const struct mst_condition *ready =
        node ? mst_condition_find(&node->conditions, "Ready") : nullptr;
    if (ready && ready->last_transition.set)
        mst_map_set(&engine->runs->ready_ns, MST_KEY(name),
                    (uint64_t)mst_clamped_ns(ready->last_transition.unix_s, engine->now_ns));
    else
        mst_map_delete(&engine->runs->ready_ns, MST_KEY(name));
}

/* Anyone can give pods a nodeName. Those that overfill their node hold nothing until they run. */
static bool awaits_refusal(const struct mst_cluster *c, const struct mst_pod_row *p)
{
    if (p->start_time.set || mst_pod_binding_time(p).set || p->node == MST_ROW_NONE)
        return false;
    MST_EACH_ITEM (a, mst_cluster_usage(c, p->usage)->amounts)
        if (c->nodes.requested[a->resource][p->node] > c->nodes.allocatable[a->resource][p->node])
            return true;
    return false;
}

bool mst_pod_can_run(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    return p->live && p->assigned && p->known_profile && !p->placeholder && !awaits_refusal(c, p);
}

bool mst_run_pod_has_stopped(const struct mst_engine *engine, uint32_t pod)
{
    const int64_t stop_ns = mst_run_pod_stop(engine, pod);
    return stop_ns && stop_ns <= engine->now_ns;
}

static void note_stop(struct mst_runs *all, int64_t stop_ns)
{
    all->stop_ns = all->stop_ns ? MST_MIN(all->stop_ns, stop_ns) : stop_ns;
}

void mst_run_plan_stop(struct mst_engine *engine, uint32_t pod, bool node_goes)
{
    struct mst_runs *all = engine->runs;
    if (pod >= all->members.n || !all->members.v[pod].run || !all->members.v[pod].confirmed)
        return;
    struct member *m = &all->members.v[pod];
    m->stop_ns =
        node_goes ? end_of_grace(&engine->cluster.pods.v[pod]) : mst_run_pod_stop(engine, pod);
    if (!m->stop_ns)
        return;
    m->stop_ns = MST_MAX(m->stop_ns, engine->now_ns);
    note_stop(all, m->stop_ns);
}

static int by_stop(const void *a, const void *b, void *ctx)
{
    const struct member *members = ctx;
    const uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;
    const int order = mst_order(members[x].stop_ns, members[y].stop_ns);
    return order ? order : mst_order(x, y);
}

void mst_runs_settle(struct mst_engine *engine, int64_t until_ns)
{
    struct mst_runs *all = engine->runs;
    if (!all->stop_ns || all->stop_ns > until_ns)
        return;
    MST_VEC(uint32_t) due = {};
    all->stop_ns = 0;
    for (uint32_t pod = 0; pod < all->members.n; pod++) {
        const struct member *m = &all->members.v[pod];
        if (!m->run || !m->stop_ns)
            continue;
        if (m->stop_ns <= until_ns)
            mst_vec_push(&due, pod);
        else
            note_stop(all, m->stop_ns);
    }
    mst_sort(due.v, due.n, sizeof(*due.v), by_stop, all->members.v);
    const int64_t now_ns = engine->now_ns;
    MST_EACH_ITEM (pod, due) {
        engine->now_ns = all->members.v[*pod].stop_ns; /* Only this policy's code sees that. */
        mst_run_leave(engine, *pod);
    }
    engine->now_ns = now_ns;
    mst_vec_done(&due);
}
