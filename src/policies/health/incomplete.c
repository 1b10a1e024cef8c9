/*
 * incomplete.c - reports gangs that have some members bound, too few to run, and others pending.
 *
 * A binding cannot be undone, so such a gang wastes its nodes until an operator acts. One without
 * pending members is not reported: it looks the same as a job that is finishing.
 *
 * Invariants: engine->incomplete->check_ns is no later than that of any watched root group.
 * Not here:   the rights of a gang that has become Broken (health.c).
 */
#include "health/incomplete.h"

#include "cluster/aside.h"
#include "cluster/split.h"
#include "cluster/tree.h"
#include "effects/effects.h"
#include "health/health.h"
#include "queue/queue_backlog.h"

#define GRACE_NS INT64_C(10000000000) /* the first retries of a binding fit in */
#define REPEAT_NS (30 * GRACE_NS)

struct mst_incomplete {
    int64_t check_ns; /* INT64_MAX: no gang is watched */
};

/* The first pending member, or rather one that failed with an error. NULL: none is pending. */
static const struct mst_pod_row *blocker(const struct mst_cluster *c, uint32_t top)
{
    const struct mst_pod_row *first = NULL;
    for (uint32_t pod = mst_tree_first_pod(c, top); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, top, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        const mst_pod_state state = mst_pod_state_of(c, pod);
        if (state != MST_STATE_PENDING && state != MST_STATE_GATED)
            continue;
        if (mst_str_is(p->scheduled.reason, "SchedulerError"))
            return p;
        first = first ? first : p;
    }
    return first;
}

/* With the succeeded members that stand in for absent ones. */
static uint32_t live_or_succeeded(const struct mst_cluster *c, uint32_t leaf, const void *ctx)
{
    const struct mst_group_row *g = &c->groups.v[leaf];
    return mst_members_live(c, leaf, ctx) + (uint32_t)(g->declared_min_count - g->min_count);
}

/* The highest incomplete gang of a tree, or MST_ROW_NONE. */
static uint32_t find_incomplete(const struct mst_cluster *c, uint32_t root)
{
    if (c->groups.v[root].tree.root != root)
        return MST_ROW_NONE;
    for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g))
        if (c->groups.v[g].policy == MST_POLICY_GANG && mst_members_live(c, g, NULL) &&
            !mst_tree_satisfied(c, g, live_or_succeeded, NULL) && blocker(c, g))
            return g;
    return MST_ROW_NONE;
}

/* The pod failed or is held: starts to watch its gang, if that is below its minimum. */
static void watch(struct mst_engine *engine, uint32_t pod)
{
    const uint32_t root = mst_pod_root(&engine->cluster, pod);
    if (root == MST_ROW_NONE || mst_pod_is_aside(&engine->cluster, pod))
        return;
    struct mst_group_row *g = &engine->cluster.groups.v[root];
    const bool suspect = g->composite || (g->scheduled_count && g->scheduled_count < g->min_count);
    if (suspect)
        mst_health_touch(engine, engine->cluster.pods.v[pod].group);
    if (g->incomplete_check_ns || !suspect || !engine->config->behaviour.report_incomplete_gangs)
        return;
    g->incomplete_check_ns = engine->now_ns + GRACE_NS;
    engine->incomplete->check_ns = MST_MIN(engine->incomplete->check_ns, g->incomplete_check_ns);
}

static void report(struct mst_engine *engine, uint32_t group)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_group_row shown = mst_shown_row(c, group), *g = &shown;
    const struct mst_pod_row *p = blocker(c, group);
    mst_assert(p);
    const struct mst_str note =
        mst_arena_printf(&engine->arena,
                         "%u pod(s) bound, but %s (%lld) is not met; pod %.*s is pending%s%.*s",
                         mst_members_live(c, group, NULL),
                         g->composite ? "minGroupCount" : "minCount",
                         (long long)g->declared_min_count, MST_ARG(p->name),
                         p->scheduled.message.n ? ": " : "", MST_ARG(p->scheduled.message));
    mst_effect_group_event(engine, group, true, "GangIncomplete", "Scheduling", note);
}

/* Emits the event GangIncomplete for watched gangs that are due. O(1) when none is. */
static void report_due(struct mst_engine *engine)
{
    if (engine->now_ns < engine->incomplete->check_ns)
        return;
    engine->incomplete->check_ns = INT64_MAX;
    for (uint32_t root = 0; root < engine->cluster.groups.n; root++) {
        struct mst_group_row *g = &engine->cluster.groups.v[root];
        if (g->incomplete_check_ns && g->incomplete_check_ns <= engine->now_ns) {
            mst_focus_on(engine, mst_group_ref(&engine->cluster, root));
            const uint32_t gang = find_incomplete(&engine->cluster, root);
            g->incomplete_reported = gang != MST_ROW_NONE;
            g->incomplete_check_ns = g->incomplete_reported ? engine->now_ns + REPEAT_NS : 0;
            if (g->incomplete_reported)
                report(engine, gang);
        }
        if (g->incomplete_check_ns)
            engine->incomplete->check_ns =
                MST_MIN(engine->incomplete->check_ns, g->incomplete_check_ns);
    }
    mst_arena_reset(&engine->arena);
}

uint32_t mst_incomplete_count(const struct mst_cluster *cluster)
{
    uint32_t n = 0;
    for (uint32_t root = 0; root < cluster->groups.n; root++)
        n += cluster->groups.v[root].incomplete_reported &&
             find_incomplete(cluster, root) != MST_ROW_NONE;
    return n;
}

/*
 * The previous leader may have ended between two bindings of a gang. Its other members go first
 * within their priority, before anything else takes the capacity that was meant for them.
 * Priorities do not order team queues, so with those they go ahead of everything, for one attempt.
 */
static void take_over(struct mst_engine *engine)
{
    const int64_t oldest_ns = mst_queue_oldest(engine->queue);
    if (!engine->config->behaviour.repair_on_takeover || oldest_ns == INT64_MAX)
        return;
    for (uint32_t root = 0; root < engine->cluster.groups.n; root++) {
        if (!mst_queue_group(engine->queue, root).queued ||
            find_incomplete(&engine->cluster, root) == MST_ROW_NONE)
            continue;
        /* The last leader had judged this gang, so its start was not cut short. */
        if (mst_health_is_as_recorded(engine, root))
            continue;
        mst_queue_set_since(engine->queue, root, oldest_ns - 1);
        mst_queue_set_ahead(engine->queue, root);
        if (engine->cluster.victim_rule)
            mst_queue_set_first(engine->queue, root, true);
    }
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    (void)now_ns;
    return engine->incomplete->check_ns;
}

static bool init(struct mst_engine *engine)
{
    const struct mst_behaviour *behaviour = &engine->config->behaviour;
    if (!behaviour->report_incomplete_gangs && !behaviour->repair_on_takeover)
        return false;
    engine->incomplete = mst_calloc(1, sizeof(*engine->incomplete));
    engine->incomplete->check_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_free(engine->incomplete);
}

const struct mst_policy mst_incomplete_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_unscheduled = watch,
    .take_over = take_over,
    .poll = report_due,
};
