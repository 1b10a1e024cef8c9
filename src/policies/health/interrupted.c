/*
 * interrupted.c - see interrupted.h.
 */
#include "health/interrupted.h"

#include "cluster/members.h"
#include "cluster/tree.h"
#include "queue/queue_backlog.h"

/* Succeeded members count too. While a binding is retried, only spare members could go ahead. */
static uint32_t count_placed(const struct mst_cluster *c, uint32_t leaf, const void *ctx)
{
    (void)ctx;
    const struct mst_group_row *g = &c->groups.v[leaf];
    uint32_t n = (uint32_t)(g->declared_min_count - g->min_count);
    for (uint32_t pod = g->first_pod; pod != MST_ROW_NONE; pod = c->pods.v[pod].group_next) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        const mst_pod_state state = mst_pod_state_of(c, pod);
        n += state == MST_STATE_LIVE || (state == MST_STATE_PENDING && p->had_turn && !p->assumed);
    }
    return n;
}

void mst_interrupted_judge(struct mst_engine *engine, uint32_t root, uint32_t gang)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_queued_group queued = mst_queue_group(engine->queue, root);
    const bool was = c->groups.v[root].interrupted && queued.ahead;
    const bool is = gang != MST_ROW_NONE && mst_tree_satisfied(c, gang, count_placed, NULL);
    c->groups.v[root].interrupted = is;
    if (!queued.queued || is == was)
        return;
    mst_queue_set_ahead(engine->queue, root, is);
    if (queued.parked) /* Other reservations count against the gang now. */
        mst_queue_group_changed(engine->queue, root, engine->now_ns);
}

void mst_interrupted_recall(struct mst_engine *engine, uint32_t root)
{
    struct mst_cluster *c = &engine->cluster;
    int64_t start_ns = 0;
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod))
        if (mst_member_is_live(c, pod))
            start_ns = MST_MAX(start_ns, mst_runtime_start(c, pod, engine->now_ns));
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod)) {
        struct mst_pod_row *p = &c->pods.v[pod];
        p->had_turn = !p->assigned && p->created.unix_s <= start_ns / MST_NS_PER_S;
    }
}
