/*
 * reorder.c - follows a change that reorders many parked jobs at once, without attempting them.
 */
#include "backlog/backlog_internal.h"
#include "cluster/victims.h"

bool mst_backlog_before(const struct mst_engine *engine, struct mst_ref a, struct mst_ref b)
{
    const struct mst_cluster *c = &engine->cluster;
    if (c->victim_rule && mst_job_team(c, a) == mst_job_team(c, b))
        return mst_queue_before_in_team(engine->queue, a, b);
    return mst_queue_before(engine->queue, a, b);
}

/* Other jobs may be ahead of the holder now, and use its nodes. */
static void doubt_holder(struct mst_engine *engine, const struct mst_waiter *holder)
{
    mst_reservation_wake_others(engine, holder);
    mst_backlog_note_change(engine);
    engine->backlog->changed = true;
}

void mst_backlog_reorder_users(struct mst_engine *engine, uint32_t team)
{
    struct mst_backlog *b = engine->backlog;
    if (!b)
        return;
    mst_backlog_tidy(engine);
    MST_VEC(struct mst_line *) lines = { 0 }; /* A new first job changes the list of waiters. */
    MST_EACH_ITEM (w, b->waiters) {
        struct mst_line *line = (*w)->place.line;
        if (line && line->strands.n > 1 && engine->cluster.pods.v[(*w)->place.example].team == team)
            mst_vec_push(&lines, line);
    }
    MST_EACH_ITEM (line, lines)
        mst_line_reorder(engine, *line, false);
    mst_vec_done(&lines);
}

void mst_backlog_doubt_team(struct mst_engine *engine, uint32_t team)
{
    if (!engine->backlog)
        return;
    MST_EACH_ITEM (holder, engine->backlog->holders)
        if (mst_job_team(&engine->cluster, (*holder)->entity) == team)
            doubt_holder(engine, *holder);
}

void mst_backlog_set_head_start(struct mst_engine *engine, const struct mst_head_start *head_start)
{
    struct mst_backlog *b = engine->backlog;
    if (b)
        mst_backlog_tidy(engine);
    mst_queue_set_head_start(engine->queue, *head_start);
    if (!b)
        return;
    mst_waiters_sort(engine->queue, b->waiters.v, b->waiters.n);
    MST_VEC(struct mst_line *) lines = { 0 };
    MST_EACH_ITEM (w, b->waiters)
        if ((*w)->place.behind)
            mst_vec_push(&lines, (*w)->place.line);
    MST_EACH_ITEM (line, lines)
        mst_line_reorder(engine, *line, true);
    mst_vec_done(&lines);
    MST_EACH_ITEM (holder, b->holders)
        doubt_holder(engine, *holder);
}
