/*
 * reservation_share.c - shares the reservations, and the planning for them, among namespaces.
 *
 * Invariants: a namespace that is refused a reservation has at most one fewer than any other,
 *             unless a job of the same sweep has one.
 */
#include "backlog/backlog_internal.h"
#include "cluster/victims.h"

/* NULL if no policy has an answer. */
static struct mst_waiter *chosen_loser(struct mst_engine *engine, struct mst_waiter *w)
{
    const struct mst_backlog *b = engine->backlog;
    struct mst_ref entities[MST_RESERVATIONS_MAX + 1];
    uint32_t loser = UINT32_MAX;
    for (uint32_t i = 0; i <= b->holders.n; i++)
        entities[i] = (i < b->holders.n ? b->holders.v[i] : w)->entity;
    MST_CALL_HOOKS(choose_loser, engine, entities, b->holders.n + 1, &loser);
    return loser < b->holders.n ? b->holders.v[loser] : loser == b->holders.n ? w : NULL;
}

/* The last in queue order among the gangs of the namespaces that would have the most. */
static struct mst_waiter *usual_loser(struct mst_engine *engine, struct mst_waiter *w)
{
    const struct mst_backlog *b = engine->backlog;
    mst_assert(b->holders.n <= MST_RESERVATIONS_MAX);
    if (mst_waiter_holds(w) || b->holders.n < MST_RESERVATIONS_MAX)
        return NULL;
    struct mst_waiter *chosen = engine->hooks.choose_loser[0] ? chosen_loser(engine, w) : NULL;
    if (chosen)
        return chosen;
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
            (share == most && mst_backlog_before(engine, loser->entity, rival->entity))) {
            most = share;
            loser = rival;
        }
    }
    return loser;
}

bool mst_reservation_has_twin(const struct mst_engine *engine, const struct mst_waiter *w)
{
    MST_EACH_ITEM (holder, engine->backlog->holders)
        if (w->sweep && *holder != w && (*holder)->sweep == w->sweep)
            return true;
    return false;
}

/*
 * A sweep would take all reservations of its namespace. So its further pods are the first to lose
 * theirs, and displace no holder, which would lead to a cycle.
 */
static struct mst_waiter *twin_for(const struct mst_engine *engine, struct mst_waiter *w,
                                   struct mst_waiter *loser)
{
    if (mst_reservation_has_twin(engine, w))
        return w;
    const uint32_t team = mst_job_team(&engine->cluster, loser->entity);
    struct mst_waiter *last = NULL;
    MST_EACH_ITEM (holder, engine->backlog->holders)
        if ((*holder)->ns == loser->ns &&
            mst_job_team(&engine->cluster, (*holder)->entity) == team &&
            mst_reservation_has_twin(engine, *holder) &&
            (!last || mst_backlog_before(engine, last->entity, (*holder)->entity)))
            last = *holder;
    return last ? last : loser;
}

/* A broken gang that collects nodes loses only to another. */
struct mst_waiter *mst_reservation_loser(struct mst_engine *engine, struct mst_waiter *w)
{
    struct mst_waiter *loser = usual_loser(engine, w);
    if (loser)
        loser = twin_for(engine, w, loser);
    if (!loser || !loser->kept.mends)
        return loser;
    if (!w->kept.mends)
        return w;
    for (uint32_t h = engine->backlog->holders.n; h-- > 0;)
        if (!engine->backlog->holders.v[h]->kept.mends)
            return engine->backlog->holders.v[h];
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
