/*
 * reservation_restore.c - takes waiting times and reservations from the conditions, for a new
 * leader and for a command that reads a snapshot.
 */
#include "backlog/facts.h"
#include "backlog/growth.h"

static int64_t failed_since(const struct mst_cond *cond, int64_t max_ns)
{
    const bool failed = mst_cond_is_wait(cond) && cond->last_transition.set;
    return failed ? mst_clamped_ns(cond->last_transition.unix_s, max_ns) : max_ns;
}

/* The first round plans again, and so keeps clear of the stored nodes of the other teams. */
static void restore_nodes(struct mst_engine *engine, struct mst_waiter *w, int64_t max_ns)
{
    struct mst_backlog *b = engine->backlog;
    struct mst_start_plan *plan = &w->reservation.plan;
    const struct mst_reserved_message m = mst_reserved_message_of(&engine->cluster, w->entity);
    const int64_t start_ns = mst_message_time(m.prose, MST_SAYS_ESTIMATE, max_ns);
    const bool stale = !start_ns || w->reservation.limit_ns <= engine->now_ns ||
                       w->reservation.state != MST_RESERVING_RESTORED || w->kept.awaits_nodes;
    struct mst_popped popped;
    if (stale || !engine->cluster.victim_rule || b->holders.n == MST_RESERVATIONS_MAX ||
        !mst_queue_look(engine->queue, &w->entity, &popped))
        return;
    mst_reserved_nodes_read(&engine->cluster, &popped, m.facts[MST_FACT_NODES], plan);
    if (!plan->holds.n)
        return;
    plan->start_ns = start_ns;
    w->reservation.first_ns = mst_message_time(m.facts[MST_FACT_FIRST], "", max_ns);
    plan->patience_ns = w->args->assumed_runtime_ns;
    w->reservation.members_key = mst_reservation_members_key(engine, w);
    mst_reservation_set_state(engine, w, MST_RESERVING_HELD);
    b->index_stale = b->changed = true;
}

static void restore_reservation(struct mst_engine *engine, const struct mst_popped *popped,
                                int64_t now_ns)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_cond *cond = mst_reserved_condition(c, popped->entity);
    if (!cond || !cond->status.n)
        return;
    struct mst_waiter *w = mst_waiter_of(engine, popped->entity,
                                         &engine->frameworks[c->pods.v[popped->pods[0]].profile]);
    const int64_t max_ns = now_ns + 2 * mst_patience_max(w->args);
    w->reservation.paused_ns = mst_message_time(cond->message, MST_SAYS_NOT_BEFORE, max_ns);
    w->reservation.lapsed = w->reservation.paused_ns != 0;
    mst_plan_set_due(engine, w, w->reservation.paused_ns);
    const struct mst_reserved_message m = mst_reserved_message_read(cond->message);
    if (c->victim_rule)
        w->reservation.passable_ns = mst_message_time(m.facts[MST_FACT_PASSABLE], "", max_ns);
    if (!mst_str_is(cond->status, "True")) /* Other messages may quote a pod's spec. */
        return;
    const int64_t kept_ns = mst_message_time(cond->message, MST_SAYS_KEPT, max_ns);
    const int64_t held_ns = mst_message_time(cond->message, MST_SAYS_HELD_UNTIL, max_ns);
    if (!held_ns && !kept_ns)
        return;
    w->reservation.limit_ns = held_ns ? held_ns : kept_ns;
    if (!mst_waiter_holds(w))
        mst_reservation_set_state(engine, w, MST_RESERVING_RESTORED);
    w->reservation.began_ns =
        cond->last_transition.set ? mst_clamped_ns(cond->last_transition.unix_s, now_ns) : now_ns;
    w->reservation.expedited = w->reservation.drains = true;
    w->reservation.scale_ns = mst_time_scale(engine);
    if (engine->backlog->read_only && !mst_waiter_is_pod(w)) /* no provisioner acts on a snapshot */
        MST_CALL_HOOKS(nodes_ordered, engine, mst_waiter_root(w), &w->kept.awaits_nodes);
    const struct mst_stored_hold hold = {
        .until_ns = kept_ns ? kept_ns : held_ns,
        .nodes = mst_message_after(m.kept, MST_SAYS_UNLESS " "),
        .new_only = kept_ns || mst_str_has_prefix(cond->message, MST_SAYS_NEW_ONLY),
        .ordinary = mst_str_has_prefix(cond->message, MST_SAYS_ESTIMATE),
    };
    if (!w->singly && (hold.new_only || mst_str_has_prefix(cond->message, MST_SAYS_PARTIAL)))
        mst_growth_restore(engine, w, hold);
    mst_backlog_tidy(engine);
    mst_waiter_list(engine, w);
    mst_reservation_consider(engine, w, true);
    restore_nodes(engine, w, max_ns);
}

static void restore_group(struct mst_engine *engine, const struct mst_popped *popped,
                          int64_t now_ns)
{
    const struct mst_cluster *c = &engine->cluster;
    const uint32_t root = popped->entity.row;
    const struct mst_group_row *g = &c->groups.v[root];
    int64_t since_ns = failed_since(&g->initially_scheduled, now_ns);
    const bool by_members = since_ns == now_ns;
    for (uint32_t i = 0; i < popped->pod_count && by_members; i++)
        since_ns = failed_since(&c->pods.v[popped->pods[i]].scheduled, since_ns);
    if (since_ns != engine->now_ns) {
        mst_queue_set_since(engine->queue, root, since_ns);
        mst_backlog_of(engine)->takeover_ns = engine->now_ns;
    }
    restore_reservation(engine, popped, now_ns);
}

/* For an entity whose condition has outlived its waiter. */
static void publish_end(struct mst_engine *engine, struct mst_ref entity)
{
    (void)mst_backlog_of(engine);
    mst_reservation_publish(engine, &(struct mst_waiter){ .entity = entity }, "Ended", MST_STR(""));
}

static void restore_pod(struct mst_engine *engine, uint32_t pod, int64_t now_ns)
{
    const struct mst_pod_row *p = &engine->cluster.pods.v[pod];
    const struct mst_ref ref = mst_pod_ref(pod);
    struct mst_popped popped;
    if (!mst_queue_look(engine->queue, &ref, &popped))
        return;
    if (mst_pod_waits_like_gang(engine, pod) && !mst_queue_entity(engine->queue, ref).gated &&
        (p->reserved || mst_cond_is_wait(&p->scheduled) || now_ns != engine->now_ns)) {
        mst_backlog_of(engine)->takeover_ns = engine->now_ns;
        mst_queue_pod_keep_turn(engine->queue, pod, mst_pod_waits_since(engine, pod));
        restore_reservation(engine, &popped, now_ns);
    } else if (p->reserved && engine->config->behaviour.pods_wait_like_gangs) {
        publish_end(engine, ref);
    }
}

void mst_reservations_take_over(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    const int64_t now_ns = engine->backlog ? mst_backlog_now(engine) : engine->now_ns;
    for (uint32_t root = 0; root < c->groups.n && engine->config->behaviour.reserve_capacity;
         root++) {
        const struct mst_ref ref = mst_group_ref(c, root);
        const struct mst_queued_group queued = mst_queue_group(engine->queue, root);
        struct mst_popped popped;
        if (queued.queued && !queued.gated && mst_queue_look(engine->queue, &ref, &popped)) {
            restore_group(engine, &popped, now_ns);
        } else if (c->groups.v[root].reserved.status.n &&
                   mst_tree_first_pod(c, root) != MST_ROW_NONE) {
            publish_end(engine, ref);
        }
    }
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        restore_pod(engine, pod, now_ns);
    if (!engine->backlog || !engine->backlog->holders.n)
        return;
    /* Otherwise a member and the pods that it waits for would both count in the others' plans. */
    mst_backlog_sync(engine);
    MST_EACH_ITEM (holder, engine->backlog->holders)
        (void)mst_reservation_find_replaced(engine, *holder, true);
}

void mst_reservation_gang_adapted(struct mst_engine *engine, uint32_t row,
                                  const struct mst_adapted_root *root)
{
    const struct mst_ref ref = mst_group_ref(&engine->cluster, row);
    (void)root;
    if (engine->begun && mst_str_is(engine->cluster.groups.v[row].reserved.status, "True") &&
        !(engine->backlog && mst_waiter_find(engine, ref)))
        publish_end(engine, ref);
}

static bool holds_something(const struct mst_cond *cond)
{
    return mst_str_is(cond->status, "True") ||
           mst_reserved_message_read(cond->message).facts[MST_FACT_ROOM].n;
}

void mst_reservations_load(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    bool any = false;
    for (uint32_t i = 0; i < c->groups.n; i++)
        any |= holds_something(&c->groups.v[i].reserved);
    for (uint32_t i = 0; i < c->pods.n; i++) {
        const struct mst_pod_row *p = &c->pods.v[i];
        any |= p->reserved && p->group == MST_ROW_NONE && holds_something(p->reserved);
    }
    if (!any || engine->backlog || !engine->config->behaviour.reserve_capacity)
        return;
    mst_backlog_of(engine)->read_only = true;
    mst_reservations_take_over(engine);
    mst_backlog_poll(engine);
}
