/*
 * standby.c - holds for the losses that the last leader had no time to store.
 *
 * One drain can evict a member and the leader. A standby therefore makes stand-ins as the leader
 * does, but neither moves nor matches them, and drops them once the leader must have stored its
 * own.
 */
#include "health/health.h"
#include "restart/restart.h"
#include "restart/stored.h"

/* A Lease changes hands well within this time. */
#define HANDOVER_NS (60 * MST_NS_PER_S)

void mst_standby_review(struct mst_engine *engine)
{
    if (engine->restarts->restored)
        return;
    MST_EACH_OPEN_GANG (gang, engine) {
        if (!gang->holds.n)
            continue;
        if (!gang->keeps_nodes ||
            engine->now_ns >= gang->holds.v[gang->holds.n - 1].begun_ns + HANDOVER_NS)
            mst_restart_discard(engine, gang);
    }
    mst_restart_survey(engine);
}

bool mst_standby_yields(struct mst_engine *engine, struct mst_restart_gang *gang,
                        struct mst_str message)
{
    struct mst_stored_hold hold = { 0 };
    uint32_t stored = 0;
    while (mst_stored_next(&message, &hold))
        stored++;
    if (gang->holds.n > stored)
        return false;
    if (gang->holds.n)
        mst_restart_discard(engine, gang);
    return true;
}

static bool is_being_drained(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    if (pod >= engine->restarts->members.n)
        return false;
    const struct mst_restart_member *m = &engine->restarts->members.v[pod];
    return m->eligible && !m->gang && p->deleting && mst_str_is(p->disruption.status, "True") &&
           mst_str_is(p->disruption.reason, "EvictionByEvictionAPI") &&
           engine->now_ns - mst_clamped_ns(p->disruption.last_transition.unix_s, engine->now_ns) <
               HANDOVER_NS;
}

static uint32_t count_with_drained(const struct mst_cluster *c, uint32_t leaf, const void *ctx)
{
    const struct mst_engine *engine = ctx;
    uint32_t n = 0;
    for (uint32_t pod = c->groups.v[leaf].first_pod; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].group_next)
        n += mst_member_is_live(c, pod) || is_being_drained(engine, pod);
    return n;
}

static void adopt_gang(struct mst_engine *engine, uint32_t root)
{
    const struct mst_cluster *c = &engine->cluster;
    if (mst_entity_runs_singly(c, mst_group_ref(c, root)) ||
        !mst_tree_satisfied(c, root, count_with_drained, engine))
        return;
    struct mst_restart_gang *gang =
        mst_restart_gang_open(engine, c->groups.v[root].ns, c->groups.v[root].name);
    if (gang->whole || gang->holds.n)
        return;
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod)) {
        const uint32_t part =
            mst_restart_part_of(gang, mst_hash_text(c->groups.v[c->pods.v[pod].group].name));
        if (!is_being_drained(engine, pod) ||
            gang->parts.v[part].count >= gang->parts.v[part].minimum ||
            !mst_restart_adopt(engine, gang, part, pod))
            continue;
        gang->workload = engine->restarts->members.v[pod].workload;
        gang->replica = engine->restarts->members.v[pod].replica;
        gang->created = c->groups.v[root].created;
        gang->keeps_nodes = true;
        mst_restart_hold_add(engine, pod);
    }
}

void mst_standby_take_over(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    for (uint32_t pod = 0; pod < engine->restarts->members.n; pod++)
        if (is_being_drained(engine, pod) && mst_pod_root(c, pod) != MST_ROW_NONE)
            adopt_gang(engine, mst_pod_root(c, pod));
    MST_EACH_OPEN_GANG (gang, engine) {
        const uint32_t root = mst_adapted_root_row(c, gang->ns, gang->name);
        if (gang->holds.n && root != MST_ROW_NONE)
            mst_health_note_loss(engine, root);
    }
}
