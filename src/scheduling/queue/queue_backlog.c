/*
 * queue_backlog.c - see queue_backlog.h.
 */
#include "queue/queue_backlog.h"

#include "queue/queue_internal.h"

static uint32_t id_of(struct mst_ref entity)
{
    return mst_ref_is_group(entity) ? mst_q_group_id(entity.row) : mst_q_pod_id(entity.row);
}

static bool has_row(const struct mst_queue *queue, struct mst_ref entity)
{
    return entity.row < (mst_ref_is_group(entity) ? queue->groups.n : queue->pods.n);
}

struct mst_queued_group mst_queue_entity(const struct mst_queue *queue, struct mst_ref entity)
{
    if (!has_row(queue, entity))
        return (struct mst_queued_group){ 0 };
    const struct mst_entity *e = mst_q_entity(queue, id_of(entity));
    return (struct mst_queued_group){ .queued = e->store != MST_STORE_NONE,
                                      .gated = e->gated,
                                      .parked = e->parked && !e->stopped,
                                      .active = e->store == MST_STORE_ACTIVE,
                                      .requeued = e->helped && e->store == MST_STORE_ERROR_BACKOFF,
                                      .stopped = e->stopped,
                                      .priority = e->priority,
                                      .tracked = e->tracked,
                                      .keeps_turn = e->keeps_turn,
                                      .sent_back = e->attempts && !e->keeps_turn,
                                      .since_ns = e->since_ns,
                                      .since_serial = e->since_serial };
}

void mst_queue_track(struct mst_queue *queue, struct mst_ref entity)
{
    struct mst_entity *e = mst_q_entity(queue, id_of(entity));
    mst_assert(e->store != MST_STORE_NONE);
    e->tracked = true;
}

void mst_queue_untrack(struct mst_queue *queue, struct mst_ref entity)
{
    mst_q_note_move(queue, id_of(entity));
    mst_q_entity(queue, id_of(entity))->tracked = false;
}

bool mst_queue_moved(const struct mst_queue *queue, uint32_t i, struct mst_ref *out)
{
    if (i < queue->moved.n)
        *out = mst_q_ref(queue, queue->moved.v[i]);
    return i < queue->moved.n;
}

void mst_queue_clear_moved(struct mst_queue *queue)
{
    queue->moved.n = 0;
}

bool mst_queue_park(struct mst_queue *queue, struct mst_ref entity)
{
    struct mst_entity *e = mst_q_entity(queue, id_of(entity));
    if (e->gated ||
        e->store != (mst_ref_is_group(entity) ? MST_STORE_ERROR_BACKOFF : MST_STORE_UNSCHEDULABLE))
        return false;
    mst_q_leave(queue, id_of(entity));
    e->store = MST_STORE_UNSCHEDULABLE;
    e->parked = true;
    return true;
}

void mst_queue_stop(struct mst_queue *queue, struct mst_ref entity)
{
    struct mst_entity *e = mst_q_entity(queue, id_of(entity));
    mst_assert(!e->tracked && e->store != MST_STORE_POPPED);
    if (e->gated || e->store == MST_STORE_NONE)
        return;
    mst_q_leave(queue, id_of(entity));
    e->store = MST_STORE_UNSCHEDULABLE;
    e->parked = e->stopped = true;
    queue->stopped_count++;
    e->backoff_ns = e->queued_ns; /* a refusal costs little, so it needs no backoff */
}

bool mst_queue_has_stopped(const struct mst_queue *queue)
{
    return queue->stopped_count > 0;
}

void mst_queue_choose(struct mst_queue *queue, struct mst_ref entity)
{
    queue->chosen = id_of(entity);
}

void mst_q_unpark(struct mst_queue *queue, uint32_t group)
{
    if (group >= queue->groups.n || !queue->groups.v[group].e.parked)
        return;
    /* A Job's pods come and go just when nodes become free, which a backoff would give away. */
    if (queue->o.cluster->groups.v[group].policy != MST_POLICY_GANG) {
        queue->groups.v[group].e.backoff_ns = queue->groups.v[group].e.queued_ns - MST_Q_SECOND;
        queue->groups.v[group].e.timed_retry = true;
    }
    mst_q_enter_heap(queue, mst_q_group_id(group), MST_STORE_ERROR_BACKOFF);
}

void mst_queue_requeue(struct mst_queue *queue, struct mst_ref entity, int64_t now_ns)
{
    const struct mst_entity *e = mst_q_entity(queue, id_of(entity));
    mst_q_cause(queue, "ForceActivate");
    if (e->store == MST_STORE_UNSCHEDULABLE && !e->parked && !e->gated)
        mst_q_requeue_as(queue, id_of(entity), MST_REQUEUE_AFTER_BACKOFF, now_ns);
    if (mst_ref_is_group(entity))
        mst_queue_group_changed(queue, entity.row, now_ns);
}

void mst_queue_keep_turn(struct mst_queue *queue, uint32_t group)
{
    queue->groups.v[group].e.keeps_turn = queue->o.config->behaviour.groups_keep_turn;
}

void mst_q_reorder(struct mst_queue *queue, uint32_t id)
{
    mst_q_note_move(queue, id);
    mst_q_resort(queue, id);
}

void mst_q_resort(struct mst_queue *queue, uint32_t id)
{
    const struct mst_entity *e = mst_q_entity(queue, id);
    mst_q_journal(queue, id);
    if (e->store == MST_STORE_ACTIVE)
        mst_heap_put(&queue->active, id);
    else if (e->store == MST_STORE_BACKOFF)
        mst_heap_put(&queue->backoff, id);
    else if (e->store == MST_STORE_ERROR_BACKOFF)
        mst_heap_put(&queue->error_backoff, id);
}

void mst_queue_pod_keep_turn(struct mst_queue *queue, uint32_t pod, int64_t since_ns)
{
    struct mst_entity *e = &queue->pods.v[pod].e;
    mst_assert(e->store != MST_STORE_NONE);
    if (e->keeps_turn)
        return;
    e->keeps_turn = true;
    e->since_ns = since_ns;
    e->since_serial = e->arrival_serial;
    mst_q_reorder(queue, mst_q_pod_id(pod));
}

void mst_queue_pod_yield_turn(struct mst_queue *queue, uint32_t pod)
{
    struct mst_entity *e = &queue->pods.v[pod].e;
    if (!e->keeps_turn)
        return;
    e->keeps_turn = false;
    mst_q_stamp(queue, e, e->queued_ns);
    mst_q_reorder(queue, mst_q_pod_id(pod));
}

void mst_queue_set_since(struct mst_queue *queue, uint32_t group, int64_t since_ns)
{
    struct mst_entity *e = &queue->groups.v[group].e;
    e->ahead &= since_ns <= e->since_ns;
    e->since_ns = e->initial_ns = since_ns;
    mst_q_reorder(queue, mst_q_group_id(group));
}

void mst_queue_set_ahead(struct mst_queue *queue, uint32_t group)
{
    queue->groups.v[group].e.ahead = true;
    mst_q_reorder(queue, mst_q_group_id(group));
}

void mst_queue_set_user(struct mst_queue *queue, struct mst_ref entity, const struct mst_user *user)
{
    if (has_row(queue, entity))
        mst_q_entity(queue, id_of(entity))->user = user;
}

bool mst_queue_is_first(const struct mst_queue *queue, uint32_t group)
{
    return group < queue->groups.n && queue->groups.v[group].e.store != MST_STORE_NONE &&
           queue->groups.v[group].e.priority == INT32_MAX;
}

void mst_queue_set_first(struct mst_queue *queue, uint32_t group, bool first)
{
    if (group >= queue->groups.n || queue->groups.v[group].e.store == MST_STORE_NONE ||
        (first && queue->groups.v[group].e.store != MST_STORE_ACTIVE))
        return;
    struct mst_entity *e = &queue->groups.v[group].e;
    e->priority = first ? INT32_MAX : queue->o.cluster->groups.v[group].priority;
    mst_q_reorder(queue, mst_q_group_id(group));
}

int64_t mst_queue_oldest(const struct mst_queue *queue)
{
    int64_t since_ns = INT64_MAX;
    for (uint32_t i = 0; i < queue->active.count; i++)
        since_ns = MST_MIN(since_ns, mst_q_entity(queue, queue->active.ids[i])->since_ns);
    return since_ns;
}

struct mst_turn mst_queue_turn(const struct mst_queue *queue, struct mst_ref entity)
{
    return has_row(queue, entity) ? mst_q_turn(queue, id_of(entity)) : (struct mst_turn){ 0 };
}

struct mst_turn mst_queue_turn_since(const struct mst_queue *queue, struct mst_ref entity,
                                     int64_t since_ns)
{
    struct mst_turn turn = mst_queue_turn(queue, entity);
    turn.from_ns = MST_MIN(since_ns, INT64_MAX / 2); /* The delay is added to that. */
    if (has_row(queue, entity))
        turn.from_ns = MST_MIN(turn.from_ns, mst_q_entity(queue, id_of(entity))->inherited_ns);
    return turn;
}

bool mst_queue_before_in_team(const struct mst_queue *queue, struct mst_ref a, struct mst_ref b)
{
    const struct mst_turn x = mst_q_turn(queue, id_of(a)), y = mst_q_turn(queue, id_of(b));
    const int order = mst_turn_compare_in_team(&x, &y);
    return order ? order < 0 : id_of(a) < id_of(b);
}

bool mst_queue_before(const struct mst_queue *queue, struct mst_ref a, struct mst_ref b)
{
    return mst_q_active_before(queue, id_of(a), id_of(b));
}

bool mst_queue_has_ready_above(const struct mst_queue *queue, struct mst_ref except,
                               int32_t priority)
{
    for (uint32_t i = 0; i < queue->active.count; i++)
        if (queue->active.ids[i] != id_of(except) &&
            mst_q_entity(queue, queue->active.ids[i])->priority > priority)
            return true;
    return false;
}

bool mst_queue_would_lead(const struct mst_queue *queue, struct mst_ref entity)
{
    return !queue->active.count ||
           mst_q_active_before(queue, id_of(entity), mst_heap_top(&queue->active));
}
