/*
 * reservation_share.c - shares the reservations, and the planning for them, among namespaces.
 *
 * Invariants: a namespace that is refused a reservation has at most one fewer than any other.
 * Source:     spec/reservations.md 4.1.
 */
#include "backlog/backlog_internal.h"

/* The last in queue order among the gangs of the namespaces that would have the most. */
struct mst_waiter *mst_reservation_loser(const struct mst_engine *engine, struct mst_waiter *w)
{
    const struct mst_backlog *b = engine->backlog;
    mst_assert(b->holders.n <= MST_RESERVATIONS_MAX);
    if (w->plan.holds.n || b->holders.n < MST_RESERVATIONS_MAX)
        return NULL;
    mst_sym ns[MST_RESERVATIONS_MAX + 1];
    for (uint32_t i = 0; i <= b->holders.n; i++)
        ns[i] = mst_ref_meta(&engine->cluster, (i < b->holders.n ? b->holders.v[i] : w)->entity).ns;
    struct mst_waiter *loser = w;
    uint32_t most = 0;
    for (uint32_t i = 0; i <= b->holders.n; i++) {
        struct mst_waiter *rival = i < b->holders.n ? b->holders.v[i] : w;
        uint32_t share = 0;
        for (uint32_t k = 0; k <= b->holders.n; k++)
            share += ns[k] == ns[i];
        if (share > most ||
            (share == most && mst_queue_before(engine->queue, loser->entity, rival->entity))) {
            most = share;
            loser = rival;
        }
    }
    return loser;
}

/* The second half of the list is kept for namespaces that are not on it. */
bool mst_failed_plans_admit(const struct mst_failed_plans *failed, mst_sym ns)
{
    if (failed->n < MST_FAILED_PLANS_MAX)
        return true;
    for (uint32_t i = 0; i < failed->n; i++)
        if (failed->ns[i] == ns)
            return false;
    return failed->n < MST_COUNT(failed->ns);
}
