/*
 * lone_leaders.c - on a cluster that grows, starts a leader although its followers have no room.
 *
 * An autoscaler adds nothing for a leader that fits, and does not see placeholders. The followers
 * become pods only once the leader is bound. Without a sign of an autoscaler, a leader starts only
 * if a node may have been bought for it: it fits now, and would not without the added nodes.
 *
 * The whole gang must fit its quotas and its queue's limit, and have no open or refused
 * ProvisioningRequest. While its followers wait, no second leader starts alone whose followers
 * could use its node. That holds other namespaces back for at most 15 minutes.
 */
#include "backlog/growth.h"
#include "cluster/whatif.h"
#include "cycle/pool_passes.h"

struct mst_leader_view mst_waiter_leader(const struct mst_engine *engine,
                                         const struct mst_waiter *w)
{
    if (mst_waiter_is_pod(w) || !engine->cluster.groups.v[w->entity.row].adapted)
        return MST_NO_LEADER;
    const struct mst_entity_meta meta = mst_ref_meta(&engine->cluster, w->entity);
    return mst_adapters_leader(engine->adapters, meta.ns, meta.name);
}

/* Places the real members around the reservations ahead, without victims. */
static bool fits_in_pool(struct mst_engine *engine, const struct mst_waiter *w)
{
    struct mst_cluster *c = &engine->cluster;
    struct mst_whatif whatif = { .cluster = c };
    struct mst_plan_trial trial;
    mst_plan_trial_begin(&trial, engine, w, false);
    uint32_t *pods = MST_NEW_N(&engine->arena, uint32_t, trial.popped.pod_count);
    struct mst_popped real = { .entity = w->entity, .pods = pods };
    for (uint32_t i = 0; i < trial.popped.pod_count; i++) {
        const struct mst_pod_row *p = &c->pods.v[trial.popped.pods[i]];
        if (p->placeholder && c->groups.v[p->group].min_count > 1)
            mst_whatif_quorum(&whatif, p->group, c->groups.v[p->group].min_count - 1, 0);
        else if (!p->placeholder && !p->deleting)
            pods[real.pod_count++] = trial.popped.pods[i];
    }
    bool fits = false;
    if (real.pod_count) {
        struct mst_group_try t = mst_group_try_of(engine, &real);
        const struct mst_scope scope = { .required_only = true };
        *trial.placer.steps = trial.budget;
        const uint32_t savepoint = mst_txn_begin(c);
        mst_place(&trial.placer, &t, scope);
        fits = t.code == MST_SUCCESS;
        mst_placer_rollback(&trial.placer, scope, savepoint);
    }
    mst_whatif_done(&whatif);
    mst_plan_trial_end(&trial);
    return fits;
}

static bool may_start_alone(struct mst_engine *engine, const struct mst_waiter *w)
{
    bool allowed = mst_waiter_is_settled(&engine->cluster, w), fits = false;
    MST_CALL_HOOKS(may_reserve, engine, w->entity, &allowed); /* Its queue must admit all of it. */
    if (!allowed)
        return false;
    const struct mst_pool_list pools = mst_open_pools(engine, w->entity);
    for (uint32_t i = 0; i < pools.n && !fits; i++) {
        mst_pool_choose(engine, w->entity, pools.v[i]);
        fits = fits_in_pool(engine, w);
    }
    mst_pool_choose(engine, w->entity, MST_POOL_ANY);
    return fits;
}

static bool needs_added_nodes(struct mst_engine *engine, const struct mst_waiter *w)
{
    struct mst_whatif whatif = { .cluster = &engine->cluster };
    for (uint32_t row = 0; row < engine->cluster.nodes.count; row++)
        if (mst_node_is_added(engine, w, row))
            mst_whatif_fill(&whatif, row);
    const bool fits = may_start_alone(engine, w);
    mst_whatif_done(&whatif);
    return !fits;
}

int64_t mst_leaders_review(struct mst_engine *engine)
{
    struct mst_growth *g = engine->growth;
    const int64_t now_ns = engine->now_ns;
    struct mst_failed_plans seen = { 0 };
    int64_t next_ns = INT64_MAX;
    g->has_leaders = false;
    for (uint32_t i = 0; i < engine->backlog->waiters.n; i++) {
        const struct mst_waiter *w = engine->backlog->waiters.v[i];
        int64_t from_ns =
            mst_waiter_asks(engine, w) ? mst_waiter_leader(engine, w).alone_from_ns : INT64_MAX;
        const struct mst_entity_meta meta = mst_ref_meta(&engine->cluster, w->entity);
        if (from_ns == INT64_MAX || !mst_failed_plans_admit(&seen, meta.ns))
            continue;
        g->has_leaders = true;
        seen.ns[seen.n++] = meta.ns;
        const struct mst_queued_group queued = mst_queue_entity(engine->queue, w->entity);
        /* The whole gang may fit in the attempt that is due, and that leads to another review. */
        if (queued.active || queued.requeued ||
            (w->kept.grows != MST_GROWS_ALWAYS && g->newest_ns <= w->kept.failed_ns && !g->managed))
            continue;
        const struct mst_prospects p = mst_prospects_of(engine, w);
        if (!p.grows && !p.enlarged)
            continue;
        from_ns = MST_MAX(from_ns, p.behind_ns);
        from_ns = MST_MAX(from_ns, w->kept.asks_ns + MST_LEADER_PAUSE_NS);
        if (from_ns > now_ns) {
            next_ns = MST_MIN(next_ns, from_ns);
        } else if (may_start_alone(engine, w) && (p.grows || needs_added_nodes(engine, w))) {
            mst_adapters_start_alone(engine->adapters, meta.ns, meta.name, now_ns);
            return now_ns + MST_LEADER_PAUSE_NS;
        }
    }
    return next_ns;
}
