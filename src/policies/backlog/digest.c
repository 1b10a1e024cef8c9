/*
 * digest.c - follows the changed nodes for many parked waiters at once, while none has to count.
 *
 * Waiters of one kind ask for as much of their scarcest resource on the same nodes. Each kind is
 * judged as its most favoured waiter would be: the first in order, with the shortest run time.
 * Not here: the victims that team queues allow (calm.c).
 */
#include "backlog/backlog_internal.h"
#include "cluster/fit.h"
#include "cluster/node_index.h"

static bool are_of_one_kind(const struct mst_waiter *a, const struct mst_waiter *b)
{
    const struct mst_need *x = &a->need, *y = &b->need;
    return !x->request_count == !y->request_count && x->requests->amount == y->requests->amount &&
           x->requests->resource == y->requests->resource && x->devices_min == y->devices_min &&
           x->priority == y->priority && a->may_preempt == b->may_preempt &&
           !memcmp(x->eligible, y->eligible, x->eligible_words * sizeof(*x->eligible));
}

bool mst_digest_add(struct mst_digest *d, struct mst_engine *engine, struct mst_waiter *w)
{
    const struct mst_queued_group queued = mst_queue_entity(engine->queue, w->entity);
    w->kind = UINT32_MAX;
    if (!queued.parked || w->room >= w->need.count || w->nominee || w->mends)
        return !queued.parked;
    for (w->kind = 0; w->kind < d->kinds.n && !are_of_one_kind(d->kinds.v[w->kind].first, w);)
        w->kind++;
    const struct mst_turn never = { INT64_MAX, 0 }, none = { INT64_MIN, 0 },
                          own = { queued.since_ns + queued.delay_ns, queued.since_serial };
    if (w->kind == d->kinds.n)
        mst_vec_push(&d->kinds,
                     (struct mst_waiter_kind){ w, w->applicant, never, never, .overtaker = none });
    struct mst_waiter_kind *kind = &d->kinds.v[w->kind];
    struct mst_applicant *a = &kind->applicant;
    a->runtime_ns = MST_MIN(a->runtime_ns, w->applicant.runtime_ns);
    a->enforced_ns = MST_MIN(a->enforced_ns, w->applicant.enforced_ns);
    a->undeclared &= w->applicant.undeclared;
    a->endless &= w->applicant.endless;
    a->daemon |= w->applicant.daemon || w->held || !w->met_reservation; /* That passes all. */
    if (w->singly && mst_turn_before(w->overtaker, kind->known))
        kind->known = w->overtaker;
    const struct mst_turn alarm = mst_waiter_is_overtaken(engine, w) ? w->overtaker : own;
    if (w->singly && !w->candidate && mst_turn_before(alarm, kind->alarm))
        kind->alarm = alarm;
    return true;
}

/* Returns whether reservations take the room of the whole kind. Some of it may respect more. */
static bool is_kept_off(const struct mst_engine *engine, const struct mst_waiter_kind *kind,
                        uint32_t row)
{
    const struct mst_backlog *b = engine->backlog;
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_amount *scarce = kind->first->need.requests;
    const uint32_t respected = mst_reservations_against(engine, &kind->applicant);
    __int128 left = mst_nodes_left(&c->nodes, scarce->resource, row);
    for (uint32_t i = b->nodes.v[row].first_hold; i; i = b->index.v[i - 1].next) {
        const struct mst_pod_row *p = &c->pods.v[b->index.v[i - 1].pod];
        const int64_t amount = mst_usage_amount(mst_cluster_usage(c, p->usage), scarce->resource);
        if (p->node != MST_ROW_NONE)
            left += amount;
        else if (respected >> b->index.v[i - 1].holder & 1)
            left -= amount;
    }
    return kind->first->need.request_count && left < scarce->amount;
}

/* Returns whether the waiters have to count. If not, `found` covers the last start on the node. */
static bool concerns(struct mst_engine *engine, struct mst_waiter_kind *kind, uint32_t row)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_need *need = &kind->first->need;
    if (row >= c->nodes.count || !mst_need_allows(need, row))
        return false;
    if ((kind->first->may_preempt && mst_node_entry(c, row)->lowest < need->priority) ||
        (mst_need_may_find(need, c, row) && !is_kept_off(engine, kind, row)))
        return true;
    const struct mst_start *start = mst_last_start(engine, row);
    if (!start || start->priority != need->priority)
        return start && start->priority < need->priority && kind->known.since_ns != INT64_MAX;
    if (!mst_turn_before(kind->known, start->turn) || !mst_turn_before(kind->found, start->turn))
        return false;
    const uint32_t r = need->requests->resource;
    kind->found = start->turn;
    return mst_turn_before(kind->alarm, start->turn) || !need->request_count ||
           mst_nodes_left(&c->nodes, r, row) >= need->requests->amount ||
           !mst_usage_amount(mst_cluster_usage(c, c->pods.v[start->pod - 1].usage), r);
}

bool mst_digest_review(struct mst_digest *d, struct mst_engine *engine)
{
    const struct mst_backlog *b = engine->backlog;
    mst_backlog_index_holds(engine);
    for (struct mst_waiter_kind *kind = d->kinds.v; kind < d->kinds.v + d->kinds.n; kind++) {
        kind->found = kind->overtaker;
        for (uint64_t at = d->seen; at < mst_log_end(b); at++)
            if (at < b->log_first || concerns(engine, kind, b->log.v[at - b->log_first]))
                return false;
    }
    for (uint32_t i = 0; i < d->kinds.n; i++)
        d->kinds.v[i].overtaker = d->kinds.v[i].found;
    d->seen = mst_log_end(b);
    return true;
}

void mst_digest_apply(const struct mst_digest *d, struct mst_waiter *w)
{
    if (w->kind == UINT32_MAX)
        return;
    w->seen = d->seen;
    if (w->singly && mst_turn_before(w->overtaker, d->kinds.v[w->kind].overtaker))
        w->overtaker = d->kinds.v[w->kind].overtaker;
}
