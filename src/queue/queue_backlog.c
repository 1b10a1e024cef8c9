/*
 * queue_backlog.c - see queue_backlog.h.
 */
#include "queue/queue_backlog.h"

#include "queue/queue_internal.h"

struct mst_queued_group mst_queue_group(const struct mst_queue *queue, uint32_t group)
{
    if (group >= queue->groups.n)
        return (struct mst_queued_group){ 0 };
    const struct mst_entity *e = &queue->groups.v[group].e;
    return (struct mst_queued_group){ .queued = e->store != MST_STORE_NONE,
                                      .gated = e->gated,
                                      .parked = e->parked,
                                      .tracked = e->tracked,
                                      .since_ns = e->since_ns };
}

void mst_queue_track(struct mst_queue *queue, uint32_t group)
{
    mst_assert(queue->groups.v[group].e.store != MST_STORE_NONE);
    queue->groups.v[group].e.tracked = true;
}

bool mst_queue_park(struct mst_queue *queue, uint32_t group)
{
    struct mst_entity *e = &queue->groups.v[group].e;
    if (e->store != MST_STORE_ERROR_BACKOFF)
        return false;
    mst_q_leave(queue, mst_q_group_id(group));
    e->store = MST_STORE_UNSCHEDULABLE;
    e->parked = true;
    return true;
}

void mst_q_unpark(struct mst_queue *queue, uint32_t group)
{
    if (group < queue->groups.n && queue->groups.v[group].e.parked)
        mst_q_enter_heap(queue, mst_q_group_id(group), MST_STORE_ERROR_BACKOFF);
}

void mst_queue_set_since(struct mst_queue *queue, uint32_t group, int64_t since_ns)
{
    struct mst_entity *e = &queue->groups.v[group].e;
    e->since_ns = e->initial_ns = since_ns;
    if (e->store == MST_STORE_ACTIVE)
        mst_heap_put(&queue->active, mst_q_group_id(group));
    else if (e->store == MST_STORE_ERROR_BACKOFF)
        mst_heap_put(&queue->error_backoff, mst_q_group_id(group));
}

bool mst_queue_before(const struct mst_queue *queue, uint32_t a, uint32_t b)
{
    return mst_q_active_before(queue, mst_q_group_id(a), mst_q_group_id(b));
}

bool mst_queue_would_lead(const struct mst_queue *queue, uint32_t group)
{
    return !queue->active.count ||
           mst_q_active_before(queue, mst_q_group_id(group), mst_heap_top(&queue->active));
}
