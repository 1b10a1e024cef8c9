/*
 * reservation_choice.c - chooses among a waiter's plans: by pool, whole or in part, on its own
 * nodes or on others, and with or without the nodes that have just closed.
 *
 * A gang that awaits new nodes takes a plan for only some members if that holds more free capacity.
 * Without a sign of an autoscaler, it gets older nodes only by the ordinary rules.
 */
#include "backlog/facts.h"
#include "backlog/growth.h"
#include "cluster/closing.h"
#include "cluster/victims.h"
#include "cluster/whatif.h"
#include "cycle/pool_passes.h"
#include "rules/rules.h"

enum { LATER_STARTS_MAX = 3 };

/* A job that starts later also ends later, and may then outlast a node of its plan. */
static struct mst_str plan_in_time(const struct mst_plan_trial *trial, struct mst_waiter *w,
                                   bool partial, struct mst_start_plan *out)
{
    struct mst_cluster *c = &trial->engine->cluster;
    const struct mst_stay now = c->stay;
    struct mst_str reason = mst_plan_earliest(trial, w, partial, out);
    for (uint32_t round = 0; now.needed_s; round++) {
        struct mst_stay later = now;
        bool outlasts = false;
        out->valid_ns = 0; /* Time alone can change this plan. */
        later.needed_s +=
            out->start_ns / MST_NS_PER_S - mst_backlog_now(trial->engine) / MST_NS_PER_S;
        for (uint32_t i = 0; i < out->holds.n; i++)
            outlasts |= mst_closes_by(&c->nodes, mst_nodes_row(&c->nodes, out->holds.v[i].node),
                                      later.needed_s);
        if (!outlasts || round > LATER_STARTS_MAX)
            break;
        later.needed_s = round < LATER_STARTS_MAX ? later.needed_s : INT64_MAX;
        (void)mst_stay_set(c, later);
        mst_vec_done(&out->holds);
        reason = mst_plan_earliest(trial, w, partial, out);
    }
    return reason;
}

struct request {
    bool alone, partial, avoids_overdue, stays;
    bool reopens; /* The nodes that are expected back count as open. */
};

static struct mst_str plan_once(struct mst_engine *engine, struct mst_waiter *w, struct request how,
                                struct mst_start_plan *out)
{
    const struct mst_pool_list pools = mst_open_pools(engine, w->entity);
    struct mst_str reason = MST_STR_NONE;
    int64_t valid_ns = INT64_MAX; /* With time, any pool can become the best. */
    *out = (struct mst_start_plan){ 0 };
    for (uint32_t i = 0; i < pools.n; i++) {
        struct mst_plan_trial trial;
        struct mst_start_plan plan;
        mst_pool_choose(engine, w->entity, pools.v[i]);
        mst_plan_trial_begin(&trial, engine, w, how.alone);
        trial.avoids_overdue = how.avoids_overdue;
        trial.stays = how.stays;
        struct mst_whatif whatif = { .cluster = &engine->cluster };
        if (how.reopens)
            mst_outages_suppose_over(engine, &whatif);
        reason = plan_in_time(&trial, w, how.partial, &plan);
        mst_whatif_done(&whatif);
        mst_plan_trial_end(&trial);
        const bool better =
            !out->holds.n || (how.partial ? plan.holds.n > out->holds.n
                                          : plan.holds.n && plan.start_ns < out->start_ns);
        mst_vec_done(better ? &out->holds : &plan.holds);
        if (better)
            *out = plan;
        out->valid_ns = valid_ns = MST_MIN(valid_ns, plan.valid_ns);
    }
    mst_pool_choose(engine, w->entity, MST_POOL_ANY);
    return reason;
}

/* An overdue pod may never end, so only a job that has no other plan counts on it. */
static struct mst_str plan_whole(struct mst_engine *engine, struct mst_waiter *w,
                                 struct request how, struct mst_start_plan *out)
{
    how.avoids_overdue = engine->cluster.overdue.n > 0;
    const struct mst_str reason = plan_once(engine, w, how, out);
    if (out->holds.n || !how.avoids_overdue)
        return reason;
    struct mst_start_plan hopeful;
    how.avoids_overdue = false;
    const struct mst_str second_reason = plan_once(engine, w, how, &hopeful);
    if (hopeful.holds.n && !mst_rule_acts(engine->cluster.rules, MST_RULE_overdue_pod_awaited,
                                          hopeful.holds.v[0].pod)) {
        mst_vec_done(&hopeful.holds);
        return reason;
    }
    hopeful.valid_ns = MST_MIN(hopeful.valid_ns, out->valid_ns);
    mst_vec_done(&out->holds);
    *out = hopeful;
    return second_reason;
}

uint32_t mst_start_plan_free_count(const struct mst_start_plan *plan)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < plan->holds.n; i++)
        count += plan->holds.v[i].free;
    return count;
}

/* ---- an owner's nodes ---- */

bool mst_waiter_is_owner(const struct mst_cluster *c, const struct mst_waiter *w)
{
    return c->victim_rule && !w->kept.awaits_nodes &&
           mst_rights_of(c, w->entity) >= MST_RIGHTS_ENTITLED &&
           c->victim_rule->has_owners(c->victim_rule->ctx);
}

static bool has_same_nodes(const struct mst_start_plan *a, const struct mst_start_plan *b)
{
    bool same = a->holds.n == b->holds.n;
    for (uint32_t i = 0; i < a->holds.n && same; i++)
        same = a->holds.v[i].node == b->holds.v[i].node;
    return same;
}

/*
 * An owner moves only to keep its first estimate, or if its nodes give no plan. Borrowers gain
 * cover one by one, so other nodes always seem to be free sooner, and none would ever drain.
 */
static struct mst_str plan_steadily(struct mst_engine *engine, struct mst_waiter *w,
                                    struct request how, struct mst_start_plan *out)
{
    const struct mst_str reason = plan_whole(engine, w, how, out);
    const int64_t first_ns = w->reservation.first_ns;
    /* The condition stores whole seconds. */
    if (!first_ns || how.alone || !out->holds.n || out->immediate ||
        out->start_ns / MST_NS_PER_S <= first_ns / MST_NS_PER_S ||
        has_same_nodes(out, &w->reservation.plan) || !mst_waiter_is_owner(&engine->cluster, w))
        return reason;
    struct mst_start_plan staying;
    how.stays = true;
    how.avoids_overdue = out->avoids_overdue;
    (void)plan_once(engine, w, how, &staying);
    staying.valid_ns = out->valid_ns = MST_MIN(staying.valid_ns, out->valid_ns);
    const bool stays =
        staying.holds.n &&
        mst_rule_acts(engine->cluster.rules, MST_RULE_owner_drains_nodes, staying.holds.v[0].pod);
    mst_vec_done(stays ? &out->holds : &staying.holds);
    if (stays)
        *out = staying;
    return reason;
}

/* ---- nodes that have just closed ---- */

/* Returns the start for which the job has reserved all its nodes, or 0 if it has not. */
static int64_t reserved_start(const struct mst_engine *engine, const struct mst_waiter *w)
{
    if (mst_waiter_holds(w))
        return w->reservation.plan.partial ? 0 : w->reservation.plan.start_ns;
    if (!mst_waiter_has_reservation(w))
        return 0;
    const struct mst_reserved_message m = mst_reserved_message_of(&engine->cluster, w->entity);
    return mst_message_time(m.prose, MST_SAYS_ESTIMATE, w->reservation.limit_ns);
}

static bool misses_start(const struct mst_engine *engine, const struct mst_start_plan *plan,
                         int64_t start_ns)
{
    return !plan->holds.n || plan->start_ns > MST_MAX(start_ns, engine->now_ns) + MST_MINUTE_NS;
}

/* Marks the holds on closed nodes as not free. Returns when the first such node is due, or 0. */
static int64_t mark_closed(const struct mst_engine *engine, struct mst_start_plan *plan)
{
    int64_t first_ns = 0;
    MST_EACH_ITEM (hold, plan->holds) {
        const int64_t end_ns = mst_outage_end(engine, hold->node);
        if (!end_ns)
            continue;
        hold->free = false;
        if (!first_ns || end_ns < first_ns)
            first_ns = end_ns;
    }
    return first_ns;
}

/* Returns how many members the plan has on open nodes with room. */
static uint32_t open_free_count(const struct mst_engine *engine, const struct mst_start_plan *plan)
{
    uint32_t count = 0;
    MST_EACH_ITEM (hold, plan->holds)
        count += hold->free && !mst_outage_end(engine, hold->node);
    return count;
}

/* Replaces a plan that an outage has spoilt by one that expects the closed nodes back. */
static void await_closed_nodes(struct mst_engine *engine, struct mst_waiter *w, bool alone,
                               struct mst_start_plan *plan)
{
    if (!mst_outages_any(engine))
        return;
    const int64_t start_ns = reserved_start(engine, w);
    if (!start_ns || !misses_start(engine, plan, start_ns))
        return;
    /* Nodes that close one after another share the time of the first. */
    const int64_t earlier_ns = w->reservation.plan.outage_ns;
    if (earlier_ns && earlier_ns <= engine->now_ns)
        return;
    const int64_t drain_ns = w->reservation.drain_ns;
    struct mst_start_plan hopeful;
    (void)plan_steadily(engine, w, (struct request){ .alone = alone, .reopens = true }, &hopeful);
    const int64_t end_ns = mark_closed(engine, &hopeful);
    const bool helps = end_ns && misses_start(engine, plan, hopeful.start_ns);
    /* If the outage lasted, the job would miss a free node that it had left to later jobs. */
    const bool forgoes = open_free_count(engine, &hopeful) < open_free_count(engine, plan);
    if (!helps || forgoes ||
        !mst_rule_acts(engine->cluster.rules, MST_RULE_closed_node_awaited,
                       hopeful.holds.v[0].pod)) {
        w->reservation.drain_ns = drain_ns;
        mst_vec_done(&hopeful.holds);
        return;
    }
    hopeful.outage_ns = earlier_ns ? MST_MIN(earlier_ns, end_ns) : end_ns;
    hopeful.review_ns = MST_MIN(hopeful.review_ns, hopeful.outage_ns);
    hopeful.valid_ns = 0;      /* Time alone can change which plan is better. */
    hopeful.immediate = false; /* A failed attempt does not show that waiting is futile. */
    mst_vec_done(&plan->holds);
    *plan = hopeful;
}

/* ---- new nodes ---- */

/* Sets `kept` of the holds, and returns how many have it. */
static uint32_t mark_kept(const struct mst_engine *engine, const struct mst_waiter *w,
                          struct mst_start_plan *plan)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < plan->holds.n; i++) {
        struct mst_member_hold *hold = &plan->holds.v[i];
        const uint32_t row = mst_nodes_row(&engine->cluster.nodes, hold->node);
        hold->kept = hold->free && mst_waiter_keeps(engine, w, row);
        count += hold->kept;
    }
    return count;
}

/* Older nodes are hidden only if they were chosen, because that costs every cached verdict. */
static void plan_part(struct mst_engine *engine, struct mst_waiter *w, bool alone,
                      struct mst_start_plan *out)
{
    const struct request how = { .alone = alone, .partial = true };
    (void)plan_once(engine, w, how, out);
    if (!mst_waiter_keeps_new_only(w) || mark_kept(engine, w, out) == out->holds.n)
        return;
    struct mst_whatif whatif = { .cluster = &engine->cluster };
    for (uint32_t row = 0; row < engine->cluster.nodes.count; row++)
        if (!mst_waiter_keeps(engine, w, row))
            mst_whatif_fill(&whatif, row);
    mst_vec_done(&out->holds);
    (void)plan_once(engine, w, how, out);
    mst_whatif_done(&whatif);
    (void)mark_kept(engine, w, out);
}

struct mst_str mst_reservation_plan(struct mst_engine *engine, struct mst_waiter *w, bool alone,
                                    struct mst_start_plan *out)
{
    const struct mst_str reason = plan_steadily(engine, w, (struct request){ .alone = alone }, out);
    await_closed_nodes(engine, w, alone, out);
    if (!w->kept.awaits_nodes || out->immediate)
        return reason;
    struct mst_start_plan part;
    plan_part(engine, w, alone, &part);
    const int64_t from_ns = mst_reservation_ordinary_from(engine, w);
    const bool early = mst_waiter_keeps_new_only(w) && out->holds.n &&
                       mst_backlog_now(engine) < from_ns &&
                       (!mst_waiter_holds(w) || w->reservation.plan.partial);
    if (early) {
        part.review_ns = from_ns;
        part.premature = !part.holds.n;
    } else if (part.holds.n <= mst_start_plan_free_count(out)) {
        out->ordinary = mst_waiter_keeps_new_only(w);
        if (out->ordinary)
            (void)mark_kept(engine, w, out);
        mst_vec_done(&part.holds);
        return reason;
    }
    mst_vec_done(&out->holds);
    *out = part;
    out->partial = true;
    out->immediate = false;
    return reason;
}
