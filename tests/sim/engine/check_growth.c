/*
 * check_growth.c - holds of new nodes are bounded, and a gang is hidden only behind another.
 */
#include "backlog/growth.h"
#include "fit.h"
#include "members.h"
#include "share/purchases.h"

enum { KEEP_S = 600, ALLOWANCE_S = 2400 };

/* A node also opens when its mark for maintenance expires. */
static int64_t opened_at(const struct sim *s, int node)
{
    const bool expired =
        s->world.nodes[node].closes_s && !sim_closes_within(&s->world, node, INT64_MAX);
    const int64_t expiry_s = s->world.nodes[node].closes_s + s->world.horizon_s;
    return MST_MAX(s->opened_s[node], expired ? expiry_s : 0);
}

/* Without an autoscaler, a gang keeps only nodes that have opened lately, and during its wait. */
static void check_kept_nodes(struct sim *s, struct mst_str name)
{
    const struct mst_cluster *c = &s->engine->cluster;
    for (uint32_t h = 0; h < s->engine->backlog->holders.n; h++) {
        const struct mst_waiter *holder = s->engine->backlog->holders.v[h];
        if (!mst_str_eq(mst_ref_meta(c, holder->entity).name, name))
            continue;
        /* A new leader goes on with the stored nodes, and may date the wait later. */
        const int64_t waits_ns = holder->failed_ns < s->engine->backlog->takeover_ns
                                     ? MST_MIN(holder->failed_ns, holder->kept_from_ns)
                                     : holder->failed_ns;
        const int64_t from_s = MST_MAX(waits_ns / SIM_SECOND, s->now / SIM_SECOND - ALLOWANCE_S);
        for (uint32_t k = 0; k < holder->plan.holds.n; k++) {
            const struct mst_member_hold *hold = &holder->plan.holds.v[k];
            for (int i = 0; i < SIM_NODES; i++)
                if ((holder->plan.partial || hold->kept) && s->world.nodes[i].live &&
                    hold->node == sim_node_sym(&s->world, i) && opened_at(s, i) < from_s)
                    sim_fail(s, "%.*s keeps the older node n%d", MST_ARG(name), i);
        }
    }
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    const struct sim_world *w = &s->world;
    s->counts[SIM_COUNT_DEFERRED] += e->kind == MST_EFFECT_POD_STATUS &&
                                     mst_str_contains(e->condition.message, MST_NO_MORE_NODES);
    if (e->kind == MST_EFFECT_BIND && !s->first_bound)
        s->first_bound = sim_index(e->name) + 1;
    if (e->kind != MST_EFFECT_GROUP_STATUS || !e->condition_set || w->orders.n)
        return;
    const bool all = mst_str_has_prefix(e->condition.message, "waiting for provisioned nodes");
    if (!all && !mst_str_contains(e->condition.message, "kept until "))
        return;
    if (all && !w->always_grows)
        sim_fail(s, "%.*s mistakes whether the cluster has an autoscaler", MST_ARG(e->name));
    if (!all)
        check_kept_nodes(s, e->name);
    s->counts[SIM_COUNT_NEW_NODES_HELD]++;
    int64_t last_s = w->grows ? w->newest_node_s : 0;
    for (int i = 0; i < SIM_NODES; i++)
        last_s = all ? last_s : MST_MAX(last_s, opened_at(s, i));
    if (mst_message_time(e->condition.message, all ? "held until " : "kept until ", INT64_MAX) >
        (last_s + KEEP_S + 1) * SIM_SECOND)
        sim_fail(s, "%.*s holds nodes that are not new", MST_ARG(e->name));
}

static bool is_deferred(const struct sim_pod *p)
{
    return sim_waits(p) && p->cond.set && mst_str_contains(p->cond.c.message, MST_NO_MORE_NODES);
}

static void rest(struct sim *s, enum sim_stage stage)
{
    const struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS && stage == SIM_LATE; i++) {
        if (!is_deferred(&w->pods[i]))
            continue;
        bool behind = false;
        for (int k = 0; k < SIM_PODS; k++) {
            const struct sim_pod *o = &w->pods[k];
            behind |= o->live && o->group != SIM_NONE && !sim_together(w, i, k) &&
                      !is_deferred(o) && (sim_waits(o) || sim_placeholders_max(s, o->group));
        }
        if (!behind)
            sim_fail(s, "p%d is hidden from autoscalers, although no other gang waits", i);
    }
}

const struct sim_check sim_check_growth = { .effect = effect, .rest = rest };
