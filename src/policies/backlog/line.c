/*
 * line.c - parks equal standalone pods together, so that their number costs nothing.
 *
 * Only the first of a line is listed and has a need. The others respect at least the reservations
 * that it does, so they cannot fit while it cannot. When it leaves, the next takes over its count
 * of free capacity, and is attempted if some is left.
 *
 * Invariants: a line is not empty, its pods are parked, and none of them has a reservation.
 */
#include "backlog/backlog_internal.h"
#include "cluster/closing.h"

/* With the namespace, because namespaces share the reservations. */
static struct mst_line_key key_of(const struct mst_cluster *c, const struct mst_waiter *w)
{
    const struct mst_pod_row *p = &c->pods.v[w->entity.row];
    const struct mst_applicant *a = &w->applicant;
    return (struct mst_line_key){
        .class_serial = mst_cluster_class(c, p->class_id)->serial,
        .runtime_ns = a->runtime_ns,
        .enforced_ns = a->enforced_ns,
        .usage = p->usage,
        .long_grace_s = p->team ? p->runtime.long_grace_s : 0,
        .flags = (uint32_t)(w->may_preempt | a->endless << 1 | a->daemon << 2) |
                 (uint32_t)(c->has_maintenance && mst_pod_bears_drain(p)) << 4 |
                 (p->team ? p->team << 5 | p->non_preemptible << 3 : 0),
        .priority = p->priority,
        .ns = p->ns,
        .only = w->held || w->nominee || p->race.lost || p->race.spares_foreign
                    ? w->entity.row + UINT64_C(1)
                    : 0,
    };
}

struct mst_line *mst_line_find(const struct mst_engine *engine, const struct mst_waiter *w)
{
    const struct mst_line_key key = key_of(&engine->cluster, w);
    return mst_map_get_ptr(&engine->backlog->lines, MST_KEY(key));
}

void mst_line_join(struct mst_engine *engine, struct mst_waiter *w)
{
    mst_assert(!w->line);
    struct mst_line *line = mst_line_find(engine, w);
    if (!line) {
        line = mst_calloc(1, sizeof(*line));
        line->key = key_of(&engine->cluster, w);
        mst_map_set(&engine->backlog->lines, MST_KEY(line->key), (uintptr_t)line);
    }
    /* A pod is usually new, or returns to the front. */
    const bool leads =
        !line->first || mst_queue_before(engine->queue, w->entity, line->first->entity);
    w->ahead = leads ? NULL : line->last;
    while (w->ahead && mst_queue_before(engine->queue, w->entity, w->ahead->entity))
        w->ahead = w->ahead->ahead;
    w->behind = w->ahead ? w->ahead->behind : line->first;
    *(w->ahead ? &w->ahead->behind : &line->first) = w;
    *(w->behind ? &w->behind->ahead : &line->last) = w;
    w->line = line;
    struct mst_waiter *follower = leads ? w->behind : w;
    if (leads)
        mst_waiter_list(engine, w);
    if (!follower)
        return;
    mst_waiter_unlist(engine, follower);
    mst_need_done(&follower->need);
    mst_vec_done(&follower->rows);
}

static void succeed(struct mst_engine *engine, struct mst_waiter *next, const struct mst_waiter *w)
{
    next->need = mst_need_copy(&w->need, next->entity.row);
    for (uint32_t i = 0; i < w->rows.n; i++)
        mst_vec_push(&next->rows, w->rows.v[i]);
    next->room = w->room;
    next->seen = w->seen;
    next->rights = w->rights;
    next->outdated = w->outdated;
    next->met_reservation = w->met_reservation;
    if (mst_turn_before(next->overtaker, w->overtaker))
        next->overtaker = w->overtaker;
    if (next->moved) /* it is about to leave too */
        return;
    mst_waiter_list(engine, next);
    mst_pod_waiter_consider(engine, next);
    engine->backlog->scanned = UINT64_MAX;
}

void mst_line_leave(struct mst_engine *engine, struct mst_waiter *w)
{
    struct mst_line *line = w->line;
    if (!line)
        return;
    mst_waiter_touch(engine, w);
    *(w->ahead ? &w->ahead->behind : &line->first) = w->behind;
    *(w->behind ? &w->behind->ahead : &line->last) = w->ahead;
    if (!line->first) {
        mst_map_delete(&engine->backlog->lines, MST_KEY(line->key));
        mst_free(line);
    } else if (!w->ahead) {
        succeed(engine, line->first, w);
    }
    w->line = NULL;
    w->ahead = w->behind = NULL;
}
