/*
 * stretch.c - the list of waiters, in about sqrt(n) stretches that share a digest each.
 *
 * Invariants: mst_waiter_touch precedes a change of a listed waiter's need, candidacy or parking.
 */
#include "backlog/backlog_internal.h"
#include "cluster/journal.h"

static void open_stretch(const struct mst_backlog *b, struct mst_stretch *s)
{
    if (!s->digest.kinds.n)
        return;
    for (uint32_t i = s->begin; i < s->end; i++)
        mst_digest_apply(&s->digest, b->waiters.v[i]);
    s->digest.kinds.n = 0;
}

void mst_waiter_touch(const struct mst_engine *engine, const struct mst_waiter *w)
{
    if (w && w->listed)
        open_stretch(engine->backlog, &engine->backlog->stretches.v[w->stretch]);
}

void mst_stretches_divide(struct mst_backlog *b)
{
    const uint32_t n = b->waiters.n;
    uint32_t length = 2;
    while (length * length < n)
        length++;
    while (b->stretches.n) {
        open_stretch(b, &b->stretches.v[--b->stretches.n]);
        mst_vec_done(&b->stretches.v[b->stretches.n].digest.kinds);
    }
    for (uint32_t at = 0; at <= n; at += length)
        mst_vec_push(&b->stretches, (struct mst_stretch){ at, .end = MST_MIN(at + length, n) });
    for (uint32_t i = 0; i < n; i++)
        b->waiters.v[i]->stretch = i / length;
}

/* Follows the insertion or removal of a waiter, whose stretch is open. */
static void set_listed(const struct mst_engine *engine, struct mst_waiter *w, bool listed)
{
    struct mst_backlog *b = engine->backlog;
    const uint32_t count = b->stretches.n, step = listed ? 1 : UINT32_MAX;
    struct mst_stretch *s = b->stretches.v;
    for (uint32_t k = w->stretch; k < count; k++) {
        s[k].begin += k > w->stretch ? step : 0;
        s[k].end += step;
    }
    if (s[w->stretch].end - s[w->stretch].begin > 2 * count || count * count > 4 * b->waiters.n)
        mst_stretches_divide(b);
    w->listed = listed;
    if (mst_waiter_is_pod(w))
        mst_journal_pod(&engine->cluster, w->entity.row);
}

void mst_waiter_list(struct mst_engine *engine, struct mst_waiter *w)
{
    struct mst_backlog *b = engine->backlog;
    uint32_t at = 0;
    if (w->listed)
        return;
    for (uint32_t high = b->waiters.n; at < high;) {
        const uint32_t middle = at + (high - at) / 2;
        if (mst_queue_before(engine->queue, b->waiters.v[middle]->entity, w->entity))
            at = middle + 1;
        else
            high = middle;
    }
    w->stretch = at ? b->waiters.v[at - 1]->stretch : 0;
    open_stretch(b, &b->stretches.v[w->stretch]);
    mst_vec_push(&b->waiters, w);
    memmove(&b->waiters.v[at + 1], &b->waiters.v[at],
            (b->waiters.n - 1 - at) * sizeof(struct mst_waiter *));
    b->waiters.v[at] = w;
    set_listed(engine, w, true);
}

void mst_waiter_take_out(struct mst_engine *engine, struct mst_waiter *w)
{
    struct mst_backlog *b = engine->backlog;
    if (!w->listed)
        return;
    mst_waiter_touch(engine, w);
    uint32_t at = b->stretches.v[w->stretch].begin;
    while (b->waiters.v[at] != w)
        at++;
    memmove(&b->waiters.v[at], &b->waiters.v[at + 1],
            (--b->waiters.n - at) * sizeof(struct mst_waiter *));
    set_listed(engine, w, false);
}

/* Returns false if its waiters have to count the changed nodes themselves. */
static bool skip_changes(struct mst_engine *engine, struct mst_stretch *s)
{
    const struct mst_backlog *b = engine->backlog;
    const uint64_t seen = s->digest.seen;
    if (!s->digest.kinds.n || seen == mst_log_end(b))
        return s->digest.kinds.n;
    if (!mst_queue_would_lead(engine->queue, b->waiters.v[s->end - 1]->entity) ||
        !mst_digest_review(&s->digest, engine))
        return false;
    for (uint32_t i = s->begin; i < s->end; i++)
        mst_assert_slow(mst_digest_agrees(&s->digest, engine, b->waiters.v[i], seen));
    return true;
}

void mst_backlog_wake_first(struct mst_engine *engine)
{
    struct mst_backlog *b = engine->backlog;
    if (b->scanned == mst_log_end(b))
        return;
    for (struct mst_stretch *s = b->stretches.v; s < b->stretches.v + b->stretches.n; s++) {
        if (skip_changes(engine, s))
            continue;
        open_stretch(b, s);
        for (uint32_t i = s->begin; i < s->end; i++) {
            struct mst_waiter *w = b->waiters.v[i];
            if ((w->seen == mst_log_end(b) && w->room < w->need.count) ||
                !mst_queue_entity(engine->queue, w->entity).parked)
                continue;
            if (!mst_queue_would_lead(engine->queue, w->entity))
                return;
            if (mst_backlog_may_fit(engine, w->entity))
                mst_queue_activate(engine->queue, w->entity, engine->now_ns);
        }
        s->digest.seen = mst_log_end(b);
        uint32_t i = s->begin;
        while (i < s->end && mst_digest_add(&s->digest, engine, b->waiters.v[i]))
            i++;
        s->digest.kinds.n = i == s->end ? s->digest.kinds.n : 0;
    }
    b->scanned = mst_log_end(b);
}
