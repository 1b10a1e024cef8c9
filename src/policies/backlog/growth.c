/*
 * growth.c - keeps the nodes that join or open for the gangs that wait, since more may follow.
 *
 * A node that joins shows no autoscaler, because people add and repair nodes too. Without a label,
 * a taint or the setting, a gang gains only the nodes that have just become usable.
 *
 * With team queues, a job can still lose its turn. Shares grow with each node, so the fair order
 * can change while nodes open. And if a standalone pod is first in that order while another team's
 * gang keeps the node, that team's older pods may pass the gang. A gang also loses its turn if a
 * spot node is replaced only after its restart hold has ended, and other jobs have taken its older
 * nodes.
 *
 * Invariants: a hold ends at most MST_KEEP_NS after its last node, and ALLOWANCE_NS after its
 *             first. Beyond that allowance, a gang's holds take one part in REST_FACTOR of
 *             its wait.
 * Not here:   when a node counts as opened (openings.c).
 */
#include "backlog/growth.h"

#include "base/time_text.h"
#include "effects/stored_text.h"

#define ALLOWANCE_NS (4 * MST_KEEP_NS)
enum { REST_FACTOR = 10 };

static void watch_leaders(struct mst_engine *engine)
{
    struct mst_growth *g = engine->growth;
    if (g->has_leaders)
        g->leaders_ns = MST_MIN(g->leaders_ns, engine->now_ns + MST_LEADER_PAUSE_NS);
}

/* ---- prospects ---- */

/* Among members with equally many accelerators, it prefers a placeholder. */
static uint32_t largest_member(const struct mst_engine *engine, const struct mst_popped *popped)
{
    uint32_t best = 0;
    int64_t most = 0;
    for (uint32_t i = 0; i < popped->pod_count; i++) {
        const int64_t cards = mst_queue_pod_cards(engine->queue, popped->pods[i]);
        if (!i || cards > most || (cards == most && !engine->cluster.pods.v[best].placeholder)) {
            most = cards;
            best = popped->pods[i];
        }
    }
    return best;
}

/* Returns whether the member could use the node if it were empty. */
static bool suits(const struct mst_cluster *c, const struct mst_need *need, uint32_t row)
{
    bool large = need->count && mst_need_allows(need, row);
    for (uint32_t k = 0; k < need->request_count && large; k++)
        large = c->nodes.allocatable[need->requests[k].resource][row] >= need->requests[k].amount;
    return large;
}

/*
 * Lone leaders could fill a node group that is at its maximum, and wait for each other for ever.
 * One whose followers never fit must not stop the scale-ups of other namespaces for good, though.
 */
static int64_t behind_until(const struct mst_engine *engine, const struct mst_waiter *w,
                            const struct mst_need *need)
{
    const struct mst_cluster *c = &engine->cluster;
    int64_t until_ns = 0;
    for (uint32_t i = 0; i < engine->backlog->waiters.n; i++) {
        const struct mst_waiter *other = engine->backlog->waiters.v[i];
        const int64_t bound_ns = mst_waiter_leader(engine, other).bound_ns;
        if (other == w || bound_ns == INT64_MAX)
            continue;
        const bool sibling = mst_ref_meta(c, other->entity).ns == mst_ref_meta(c, w->entity).ns;
        for (uint32_t pod = mst_tree_first_pod(c, other->entity.row); pod != MST_ROW_NONE;
             pod = mst_tree_next_pod(c, other->entity.row, pod))
            if (c->pods.v[pod].node != MST_ROW_NONE && suits(c, need, c->pods.v[pod].node))
                until_ns = sibling ? INT64_MAX : MST_MAX(until_ns, bound_ns + MST_NODES_DUE_NS);
    }
    return until_ns;
}

bool mst_node_is_added(const struct mst_engine *engine, const struct mst_waiter *w, uint32_t row)
{
    const struct mst_node_past *past = &engine->growth->nodes.v[row];
    return past->joined_ns > w->kept.failed_ns && !past->replaces;
}

/*
 * Adds the nodes that have opened for the gang. One that only returns helps no oversized gang, and
 * without an autoscaler none helps a gang that is far too large.
 */
static void add_openings(struct mst_engine *engine, const struct mst_waiter *w,
                         const struct mst_need *need, struct mst_prospects *out)
{
    const struct mst_cluster *c = &engine->cluster;
    const int64_t after_ns = MST_MAX(w->kept.asks_ns, engine->now_ns - MST_KEEP_NS);
    int64_t judged_cpu = -1;
    bool repairable = false;
    struct mst_need all = w->park.need;
    all.pod = need->pod; /* The example of the parked need may be gone. */
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        struct mst_node_past *past = &engine->growth->nodes.v[row];
        if (past->opened_ns <= after_ns || !suits(c, need, row) ||
            !mst_need_room(need, c, row, NULL, 0))
            continue;
        const bool joined = past->joined_ns > w->kept.asks_ns;
        const bool due = joined && past->joined_ns <= w->kept.asks_ns + MST_NODES_DUE_NS;
        const bool gain = (joined && past->lost_ns <= w->kept.asks_ns) || (due && out->grows);
        if (!gain && !repairable && judged_cpu != c->nodes.allocatable[MST_RES_CPU][row]) {
            judged_cpu = c->nodes.allocatable[MST_RES_CPU][row];
            repairable = mst_repairs_may_suffice(engine, &w->park.need, row);
        }
        if ((!gain && !repairable) || (!out->grows && mst_need_is_far_off(engine, &all, row)))
            continue;
        past->kept = true;
        out->first_ns = MST_MIN(out->first_ns, past->opened_ns);
        out->last_ns = MST_MAX(out->last_ns, past->opened_ns);
        if (due && gain)
            out->bought_ns = MST_MAX(out->bought_ns, past->joined_ns);
    }
}

struct mst_prospects mst_prospects_of(struct mst_engine *engine, const struct mst_waiter *w)
{
    const struct mst_growth *g = engine->growth;
    const struct mst_cluster *c = &engine->cluster;
    struct mst_plan_trial trial;
    struct mst_need need;
    mst_plan_trial_begin(&trial, engine, w, true);
    (void)mst_need_init_pod(&need, &trial.placer, largest_member(engine, &trial.popped));
    need.entity = w->entity;
    struct mst_prospects out = { .first_ns = INT64_MAX,
                                 .grows = w->kept.grows == MST_GROWS_ALWAYS };
    bool any = false;
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        if (!suits(c, &need, row))
            continue;
        any = true;
        out.grows |= g->nodes.v[row].managed;
        out.enlarged |= mst_node_is_added(engine, w, row);
    }
    add_openings(engine, w, &need, &out);
    /* Its node group may be at zero, and then only the others can tell. */
    out.grows |= !any && g->managed;
    out.enlarged |= !any && g->newest_ns > w->kept.failed_ns;
    if (mst_waiter_leader(engine, w).alone_from_ns != INT64_MAX)
        out.behind_ns = behind_until(engine, w, &need);
    mst_need_done(&need);
    mst_plan_trial_end(&trial);
    return out;
}

bool mst_autoscaler_is_known(const struct mst_engine *engine)
{
    for (uint32_t i = 0; i < engine->config->profiles.n; i++)
        if (engine->gang_options[i].grows == MST_GROWS_ALWAYS)
            return true;
    return engine->provisioner || (engine->growth && engine->growth->managed);
}

/* ---- gangs ---- */

/* Returns a member that autoscalers buy for, or NULL. Those of a refused gang only keep nodes. */
static const struct mst_pod_row *visible_member(const struct mst_cluster *c, uint32_t root)
{
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->placeholder && !p->assigned && !p->assumed && p->known_profile &&
            p->nominated == MST_SYM_NONE && mst_str_is(p->scheduled.reason, "Unschedulable") &&
            !mst_str_contains(p->scheduled.message, MST_REQUEST_DECLINED))
            return p;
    }
    return NULL;
}

bool mst_waiter_asks(const struct mst_engine *engine, const struct mst_waiter *w)
{
    return w->kept.asks_ns && mst_waiter_find(engine, w->entity) &&
           !mst_queue_entity(engine->queue, w->entity).gated;
}

static void note_reason(struct mst_engine *engine, struct mst_waiter *w)
{
    const struct mst_pod_row *p = visible_member(&engine->cluster, mst_waiter_root(w));
    const int64_t since_ns = mst_queue_entity(engine->queue, w->entity).since_ns;
    const bool inherited = !w->kept.failed_ns && since_ns < engine->backlog->takeover_ns &&
                           engine->now_ns < engine->backlog->takeover_ns + MST_MINUTE_NS;
    const int64_t from_ns = inherited ? since_ns : engine->now_ns;
    if (!w->kept.failed_ns)
        w->kept.failed_ns = from_ns;
    w->kept.grows = p ? engine->gang_options[p->profile].grows : MST_GROWS_NEVER;
    if (w->kept.grows == MST_GROWS_NEVER)
        w->kept.asks_ns = 0;
    else if (!w->kept.asks_ns)
        w->kept.asks_ns = from_ns;
    if (inherited && w->kept.asks_ns && engine->growth->opened_ns > w->kept.asks_ns)
        engine->growth->holds_ns = engine->now_ns;
}

static void attempt_ended(struct mst_engine *engine, struct mst_ref entity)
{
    if (!mst_ref_is_group(entity))
        return;
    struct mst_waiter *w = mst_waiter_find(engine, entity);
    if (w && !w->singly) {
        note_reason(engine, w);
        engine->growth->has_leaders |= mst_waiter_leader(engine, w).alone_from_ns != INT64_MAX;
    }
    watch_leaders(engine);
}

/* ---- holds ---- */

/* The order among the holders changes with it. */
static void set_mends(struct mst_engine *engine, struct mst_waiter *w, bool mends)
{
    if (w->kept.mends == mends)
        return;
    w->kept.mends = mends;
    engine->backlog->changed = true;
    mst_backlog_note_change(engine);
    mst_reservation_wake_others(engine, w);
    mst_waiter_requeue(engine, w);
}

void mst_reservation_await_nodes(struct mst_engine *engine, uint32_t root, bool ordered)
{
    if (ordered)
        mst_reservation_expedite(engine, root);
    struct mst_waiter *w = mst_waiter_find(engine, mst_group_ref(&engine->cluster, root));
    if (!w || (!w->kept.arriving_ns && w->kept.awaits_nodes == ordered))
        return;
    set_mends(engine, w, false);
    w->kept.arriving_ns = 0;
    w->kept.awaits_nodes = ordered;
    mst_reservation_plan_now(engine, w);
    if (!ordered)
        mst_reservation_wake_others(engine, w); /* they may be backfilled now */
}

/* Begins or renews a hold of new nodes, or with the time 0 ends it. */
static void keep_nodes(struct mst_engine *engine, struct mst_waiter *w, int64_t until_ns,
                       bool mends)
{
    if (until_ns) {
        if (!w->kept.new_only)
            mst_reservation_expedite(engine, mst_waiter_root(w));
        else if (!w->kept.arriving_ns || !mst_waiter_is_candidate(w))
            mst_waiter_requeue(engine, w);
        set_mends(engine, w, mends);
        w->kept.arriving_ns = until_ns;
        w->kept.awaits_nodes = true;
        mst_reservation_plan_now(engine, w);
        return;
    }
    mst_reservation_await_nodes(engine, mst_waiter_root(w), false);
    if (!w->kept.new_only || (w->reservation.plan.holds.n && !w->reservation.plan.partial))
        return;
    /* The kept nodes were all that it had, so no pause is due, and none is cut short. */
    if (mst_waiter_holds(w))
        mst_reservation_withdraw(engine, w, MST_RESERVING_WANTED);
    mst_plan_set_due(engine, w, MST_MAX(engine->now_ns, mst_reservation_ordinary_from(engine, w)));
}

/* Health gives a gang the place of its creation only if it needs no more than it has lost. */
static bool is_broken(const struct mst_engine *engine, const struct mst_waiter *w)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t root = mst_waiter_root(w);
    if (mst_queue_group(engine->queue, root).since_ns >
        mst_clamped_ns(c->groups.v[root].created.unix_s, INT64_MAX))
        return false;
    for (uint32_t g = root; g != MST_ROW_NONE; g = mst_tree_next(c, root, g))
        if (c->groups.v[g].scheduled_count)
            return true;
    return false;
}

void mst_growth_restore(struct mst_engine *engine, struct mst_waiter *w, struct mst_stored_hold old)
{
    note_reason(engine, w);
    if (!w->kept.asks_ns || w->kept.awaits_nodes)
        return;
    /* Stored times are whole seconds, and the hold shows that the node came later. */
    w->kept.asks_ns -= w->kept.asks_ns == engine->growth->newest_ns;
    w->kept.awaits_nodes = true;
    w->kept.new_only = old.new_only;
    w->kept.mends = is_broken(engine, w);
    w->kept.had_none = !old.ordinary;
    w->reservation.expedited = !old.new_only || old.ordinary;
    /* A snapshot may be later than its newest timestamp. */
    w->kept.arriving_ns = engine->backlog->read_only
                              ? old.until_ns
                              : MST_MIN(old.until_ns, engine->now_ns + MST_KEEP_NS);
    w->kept.bought_ns = old.new_only ? 0 : w->kept.arriving_ns;
    w->kept.from_ns = old.nodes.n ? w->kept.arriving_ns - MST_KEEP_NS : w->kept.asks_ns + 1;
    mst_openings_restore(engine, old.nodes, w->kept.from_ns);
    engine->growth->holds_ns = engine->now_ns;
}

/* Returns when a hold from that time has used up what earlier ones have left of the allowance. */
static int64_t allowance_end(const struct mst_waiter *w, int64_t from_ns)
{
    return from_ns + ALLOWANCE_NS - MST_MAX(w->kept.rested_ns - from_ns, (int64_t)0) / REST_FACTOR;
}

/* Returns the end of the gang's hold, which may begin now. */
static int64_t renew_hold(struct mst_engine *engine, struct mst_waiter *w)
{
    mst_focus_on(engine, w->entity);
    const struct mst_prospects p = mst_prospects_of(engine, w);
    if (p.behind_ns > engine->now_ns)
        return 0;
    if (!p.last_ns ||
        (!w->kept.arriving_ns && allowance_end(w, p.first_ns) < p.first_ns + MST_KEEP_NS))
        return w->kept.arriving_ns;
    if (!w->kept.arriving_ns) {
        w->kept.from_ns = p.first_ns;
        w->kept.new_only = true;
        w->kept.had_none = !mst_waiter_holds(w);
    } else if (!mst_waiter_holds(
                   w)) { /* The time in which other gangs collected nodes is theirs. */
        w->kept.from_ns = MST_MAX(w->kept.from_ns, engine->backlog->collected_ns - MST_KEEP_NS);
    }
    w->kept.bought_ns = MST_MAX(w->kept.bought_ns, p.bought_ns + MST_KEEP_NS);
    w->kept.new_only &= !p.grows; /* A restart loses signs. */
    const int64_t end_ns = MST_MIN(p.last_ns + MST_KEEP_NS, allowance_end(w, w->kept.from_ns));
    return MST_MAX(w->kept.arriving_ns, end_ns);
}

static void review_holds(struct mst_engine *engine)
{
    struct mst_growth *g = engine->growth;
    const struct mst_backlog *b = engine->backlog;
    const int64_t now_ns = engine->now_ns;
    struct mst_failed_plans seen = { 0 };
    int64_t next_ns = INT64_MAX;
    for (uint32_t i = 0; i < b->waiters.n; i++) {
        struct mst_waiter *w = b->waiters.v[i];
        const mst_sym ns = w->ns;
        const bool was_new_only = w->kept.new_only;
        const bool opened = g->opened_ns > MST_MAX(w->kept.asks_ns, now_ns - MST_KEEP_NS);
        const bool ordered = w->kept.awaits_nodes && !w->kept.arriving_ns;
        int64_t until_ns = w->kept.arriving_ns;
        if (opened && !ordered && mst_waiter_asks(engine, w) && w->args->enabled &&
            mst_failed_plans_admit(&seen, ns)) {
            seen.ns[seen.n++] = ns;
            until_ns = renew_hold(engine, w);
        }
        if (until_ns <= now_ns && w->kept.arriving_ns) {
            w->kept.rested_ns = MST_MAX(w->kept.rested_ns, w->kept.from_ns) +
                                REST_FACTOR * MST_MAX(now_ns - w->kept.from_ns, (int64_t)0);
            keep_nodes(engine, w, 0, false);
        }
        if (until_ns <= now_ns)
            continue;
        mst_assert(until_ns <= now_ns + MST_KEEP_NS);
        w->kept.new_only |= w->kept.bought_ns <= now_ns;
        const bool mends = is_broken(engine, w);
        if (until_ns != w->kept.arriving_ns || w->kept.new_only != was_new_only ||
            mends != w->kept.mends || g->room_changed)
            keep_nodes(engine, w, until_ns, mends);
        mst_backlog_tidy(engine); /* The gang leaves its line, so the next one has a turn too. */
        next_ns =
            MST_MIN(next_ns, w->kept.new_only ? until_ns : MST_MIN(until_ns, w->kept.bought_ns));
    }
    g->holds_ns = next_ns;
    g->room_changed = false;
}

void mst_growth_note_listed(struct mst_engine *engine, const struct mst_waiter *w)
{
    struct mst_growth *g = engine->growth;
    if (g && w->kept.asks_ns &&
        g->opened_ns > MST_MAX(w->kept.asks_ns, engine->now_ns - MST_KEEP_NS))
        g->holds_ns = engine->now_ns;
}

void mst_growth_poll(struct mst_engine *engine)
{
    struct mst_growth *g = engine->growth;
    const struct mst_backlog *b = engine->backlog;
    if (!g || b->read_only)
        return;
    if (b->nodes_changed)
        g->holds_ns = engine->now_ns;
    if (engine->asks.open)
        return;
    if (g->devices_stale)
        mst_openings_count_devices(engine);
    if (g->holds_ns <= engine->now_ns || g->room_changed)
        review_holds(engine);
    if (g->leaders_ns <= engine->now_ns)
        g->leaders_ns = mst_leaders_review(engine);
}

/* ---- the policy ---- */

static void row_set(struct mst_engine *engine, uint32_t row, const struct mst_object *object,
                    bool added)
{
    (void)row, (void)object, (void)added;
    watch_leaders(engine);
}

static void row_removed(struct mst_engine *engine, uint32_t row)
{
    (void)row;
    watch_leaders(engine);
}

/* A kubelet that returns first has to end the pods that were deleted while it was away. */
static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    struct mst_growth *g = engine->growth;
    const struct mst_pod_row *p = &engine->cluster.pods.v[row];
    watch_leaders(engine);
    if (!p->deleting || p->node == MST_ROW_NONE)
        return;
    const int64_t opened_ns = g->nodes.v[p->node].opened_ns;
    g->room_changed |= engine->now_ns < opened_ns + MST_KEEP_NS &&
                       mst_clamped_ns(p->runtime.deleted_s, INT64_MAX) <= opened_ns + MST_MINUTE_NS;
}

/* A gang that has just been passed must keep the rest of its nodes from the next job. */
static void pod_assumed(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_backlog *b = engine->backlog;
    (void)pod;
    for (uint32_t h = 0; b && h < b->holders.n; h++)
        engine->growth->room_changed |=
            b->holders.v[h]->kept.arriving_ns && b->holders.v[h]->reservation.plan.immediate;
}

static void node_set(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                     bool added)
{
    watch_leaders(engine);
    mst_openings_node_set(engine, row, node, added);
    engine->growth->devices_stale |= added; /* The slices may have come first. */
    if (added)
        mst_outages_node_added(engine, row, node);
}

static void node_removed(struct mst_engine *engine, uint32_t row)
{
    mst_openings_node_removed(engine, row);
    mst_outages_node_removed(engine, row);
}

static void inventory_changed(struct mst_engine *engine, mst_kind kind)
{
    (void)kind;
    engine->growth->devices_stale = true;
    engine->growth->inventory_ns = engine->begun ? engine->now_ns : 0;
}

static bool init(struct mst_engine *engine)
{
    if (!engine->config->behaviour.reserve_capacity)
        return false;
    engine->growth = mst_calloc(1, sizeof(*engine->growth));
    engine->growth->holds_ns = engine->growth->leaders_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_vec_done(&engine->growth->nodes);
    mst_vec_done(&engine->growth->lost);
    mst_outages_done(engine);
    mst_free(engine->growth);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    const int64_t due_ns = MST_MIN(engine->growth->holds_ns, engine->growth->leaders_ns);
    return mst_backlog_has_waiters(engine) && !engine->backlog->read_only && !engine->asks.open
               ? MST_MAX(due_ns, now_ns)
               : INT64_MAX;
}

const struct mst_policy mst_growth_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = row_set,
    .pod_removed = pod_removed,
    .group_set = row_set,
    .group_removed = row_removed,
    .node_set = node_set,
    .node_updated = mst_outages_node_updated,
    .node_removed = node_removed,
    .closure_changed = mst_openings_closure_changed,
    .inventory_changed = inventory_changed,
    .take_over = mst_openings_count_devices,
    .pod_assumed = pod_assumed,
    .attempt_ended = attempt_ended,
};
