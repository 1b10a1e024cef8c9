/*
 * health_policy.c - the hooks of health.h.
 */
#include "context/context.h"
#include "health/health.h"

static bool init(struct mst_engine *engine)
{
    engine->health = mst_calloc(1, sizeof(*engine->health));
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_health_done(engine->health);
    mst_free(engine->health);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const int64_t review_ns = mst_deadlocks_deadline(engine, now_ns);
    return MST_MIN(mst_health_deadline(engine->health), review_ns);
}

static void poll(struct mst_engine *engine)
{
    mst_health_poll(engine);
    mst_deadlocks_poll(engine);
}

static void pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod,
                    bool added)
{
    (void)added;
    mst_health_pod_set(engine, row, &pod->u.pod);
}

static void group_set(struct mst_engine *engine, uint32_t row, const struct mst_object *group,
                      bool added)
{
    mst_health_group_set(engine, row, &group->u.group, added);
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    (void)node;
    if (added)
        mst_health_node_changed(engine, row);
}

static void pod_assumed(struct mst_engine *engine, uint32_t pod)
{
    if (engine->cluster.pods.v[pod].group != MST_ROW_NONE)
        mst_casualties_pod_placed(&engine->health->casualties, pod);
}

static void victim_spared(struct mst_engine *engine, uint32_t pod)
{
    mst_health_touch(engine, engine->cluster.pods.v[pod].group);
}

const struct mst_policy mst_health_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = pod_set,
    .pod_removed = mst_health_pod_removed,
    .pod_finished = mst_health_pod_finished,
    .success_watch = mst_health_successes_stale,
    .group_set = group_set,
    .group_removed = mst_health_group_removed,
    .gang_adapted = mst_health_adapted,
    .node_set = node_set,
    .node_removed = mst_health_node_changed,
    .pod_assumed = pod_assumed,
    .victim_spared = victim_spared,
    .take_over = mst_health_take_over,
    .poll = poll,
    .check = mst_health_check,
};
