/*
 * queue_rest.c - a group that keeps being rejected waits for a change, and not for its backoff.
 *
 * Such a group stays in the error backoff, where events reach it, but with a late expiration.
 *
 * A group rests from its fifth rejection in a row, for the timeout of unschedulable pods. A helpful
 * event, or any change of nodes, their pods, reservations or the queues' ledger, restores its
 * ordinary backoff. No group rests with extenders, or with the gate Parking off.
 */
#include "queue/queue_internal.h"

enum { QUICK_ATTEMPTS = 4 }; /* By default, these have a backoff below the longest. */

bool mst_queue_rest(struct mst_queue *queue, uint32_t group)
{
    struct mst_entity *e = &queue->groups.v[group].e;
    if (e->store != MST_STORE_ERROR_BACKOFF || e->helped || e->errors_count)
        return false;
    if (e->unschedulable_count <= QUICK_ATTEMPTS || e->not_before_ns > e->queued_ns)
        return false;
    const int64_t timeout_ns = queue->o.config->unschedulable_timeout_s * MST_Q_SECOND;
    e->rests = true;
    e->backoff_ns = MST_MAX(e->backoff_ns, e->queued_ns + timeout_ns);
    mst_heap_put(&queue->error_backoff, mst_q_group_id(group));
    return true;
}

void mst_queue_rest_pod(struct mst_queue *queue, uint32_t pod)
{
    if (queue->pods.v[pod].e.store != MST_STORE_ERROR_BACKOFF)
        return;
    mst_q_leave(queue, mst_q_pod_id(pod));
    mst_q_enter_unschedulable(queue, mst_q_pod_id(pod));
}

void mst_q_end_rest(struct mst_queue *queue, uint32_t id)
{
    struct mst_entity *e = mst_q_entity(queue, id);
    if (!e->rests)
        return;
    e->rests = false;
    e->backoff_ns = mst_q_backoff_expiration(queue, id);
    mst_heap_put(&queue->error_backoff, id);
}

void mst_queue_end_rests(struct mst_queue *queue, int64_t now_ns)
{
    queue->scratch_ids.n = 0;
    for (uint32_t i = 0; i < queue->error_backoff.count; i++)
        mst_vec_push(&queue->scratch_ids, queue->error_backoff.ids[i]);
    MST_EACH_ITEM (id, queue->scratch_ids)
        mst_q_end_rest(queue, *id);
    mst_queue_tick(queue, now_ns);
}
