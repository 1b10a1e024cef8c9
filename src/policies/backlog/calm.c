/*
 * calm.c - see calm.h.
 */
#include "backlog/calm.h"

#include "backlog/backlog_internal.h"
#include "cluster/nominees.h"

void mst_calm_add(struct mst_calm *calm, struct mst_engine *engine, struct mst_ref job)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_waiter *w = engine->backlog->by_entity.v[mst_entity_slot(job)];
    const struct mst_amount scarce = w->need.requests[0];
    calm->valid = calm->valid && w->room < w->need.count && w->need.request_count && !w->nominee &&
                  w->rights != MST_RIGHTS_EXEMPT && w->rights < MST_RIGHTS_ENTITLED &&
                  (!calm->least.amount || calm->least.resource == scarce.resource);
    if (!calm->valid)
        return;
    if (!calm->least.amount)
        *calm = (struct mst_calm){ true,      false,  c->pods.v[w->need.pod].team,
                                   INT32_MIN, scarce, mst_backlog_now(engine),
                                   w->seen,   w->seen };
    const struct mst_queued_group last =
        w->behind ? mst_queue_entity(engine->queue, w->line->last->entity)
                  : (struct mst_queued_group){ 0 };
    calm->watches |= (w->singly && !w->candidate) ||
                     (w->behind && last.since_ns + last.delay_ns >= w->overtaker.since_ns);
    calm->priority_max = MST_MAX(calm->priority_max, w->need.priority);
    calm->least.amount = MST_MIN(calm->least.amount, scarce.amount);
}

bool mst_calm_is_possible(struct mst_engine *engine)
{
    if (!mst_backlog_has_waiters(engine))
        return false;
    mst_backlog_sync(engine);
    return engine->backlog->scanned != UINT64_MAX;
}

static bool concerns(const struct mst_calm *calm, const struct mst_engine *engine, uint32_t row)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_row *pods = c->pods.v;
    const uint32_t r = calm->least.resource;
    if (calm->watches && engine->backlog->nodes.v[row].started.at_ns >= calm->since_ns)
        return true;
    for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE; pod = pods[pod].node_next)
        if (pods[pod].team ? pods[pod].team == calm->team
                           : mst_pod_victim_priority(c, pod) < calm->priority_max)
            return true;
    int64_t left =
        (int64_t)((uint64_t)c->nodes.allocatable[r][row] - (uint64_t)c->nodes.requested[r][row]);
    for (uint32_t pod = mst_cluster_nominated_first(c, row);
         pod != MST_ROW_NONE && left >= calm->least.amount; pod = pods[pod].nominated_next) {
        const struct mst_usage *usage = mst_cluster_usage(c, pods[pod].usage);
        const bool blocks = pods[pod].team && pods[pod].team != calm->team &&
                            !mst_pod_stands_in(&pods[pod]) && !mst_nominee_is_dormant(c, pod);
        for (uint32_t i = 0; blocks && i < usage->amounts.n; i++)
            left -= usage->amounts.v[i].resource == r ? usage->amounts.v[i].amount : 0;
    }
    return left >= calm->least.amount;
}

bool mst_calm_lasts(struct mst_calm *calm, const struct mst_engine *engine)
{
    const struct mst_backlog *b = engine->backlog;
    calm->valid &= calm->team && calm->to >= b->log_first;
    for (; calm->valid && calm->to < b->log_first + b->log.n; calm->to += calm->valid)
        calm->valid = !concerns(calm, engine, b->log.v[calm->to - b->log_first]);
    return calm->valid;
}

void mst_calm_apply(const struct mst_calm *calm, struct mst_engine *engine, struct mst_ref job)
{
    struct mst_waiter *w = engine->backlog->by_entity.v[mst_entity_slot(job)];
    if (w->seen >= calm->from)
        w->seen = MST_MAX(w->seen, calm->to);
}

bool mst_calm_agrees(const struct mst_engine *engine, struct mst_ref job, uint64_t from)
{
    const struct mst_backlog *b = engine->backlog;
    const struct mst_waiter *w = b->by_entity.v[mst_entity_slot(job)];
    struct mst_need need = w->need;
    need.preempts = w->may_preempt;
    need.device_class = 0;
    bool agrees = need.count > 0;
    for (uint64_t i = from - b->log_first; agrees && i < b->log.n; i++)
        agrees = !mst_need_room(&need, &engine->cluster, b->log.v[i], NULL, 0);
    /* New rights make it count all nodes again. */
    return agrees || mst_rights_of(&engine->cluster, job) > w->rights;
}
