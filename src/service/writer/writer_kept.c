/*
 * writer_kept.c - failed writes that the engine takes for done, and so would never repeat.
 *
 * Such a write stays for an hour. Each lane tries one of its kept writes every five seconds, and
 * two more after each success.
 *
 * Owns:       the kept writes. Each is in the list of its object's queue, and in that of its lane.
 * Invariants: a kept write is not pending, and holds back no other work. It sets nothing that a
 *             later write to its object sets, so its place in their order does not matter.
 */
#include <event2/event.h>

#include "api/conditions.h"
#include "client/backoff.h"
#include "writer/writer_internal.h"

enum { KEPT_MS = 3600000, TURNS_AFTER_SUCCESS = 2 };

/* ---- what has become stale ---- */

static bool sets_nothing(const struct mst_effect *patch)
{
    return !patch->condition_set && !patch->nominated_set && !patch->phase;
}

/* Removes what `later` makes stale. Returns whether nothing is left of the work. */
static bool is_replaced_by(struct mst_work *work, const struct mst_effect *later)
{
    struct mst_effect *e = &work->effect;
    if (!mst_work_is_status(work))
        return true;
    if (!mst_str_eq(e->uid, later->uid))
        return false;
    if (!mst_effect_is_status(later))
        return mst_patch_is_pointless(e, later);
    if (later->phase)
        return true;
    if (later->condition_set && mst_str_eq(later->condition.type, e->condition.type))
        e->condition_set = false;
    if (later->nominated_set)
        e->nominated_set = false;
    return sets_nothing(e);
}

/* A pod that has a node must not become Unschedulable again. Returns whether nothing is left. */
static bool is_replaced_by_node(struct mst_work *work)
{
    struct mst_effect *e = &work->effect;
    if (!mst_work_is_status(work) || e->object_kind != MST_KIND_POD)
        return false;
    e->nominated_set = false;
    if (mst_str_is(e->condition.type, "PodScheduled"))
        e->condition_set = false;
    return sets_nothing(e);
}

static bool is_stale(const struct mst_writer *writer, struct mst_work *work)
{
    const struct mst_writer_options *o = &writer->options;
    if (mst_monotonic_ms() >= work->kept_until_ms)
        return true;
    if (work->effect.object_kind != MST_KIND_POD || !o->lacks_node)
        return false;
    return !o->lacks_node(o->ctx, &work->effect) && is_replaced_by_node(work);
}

/* ---- the lists ---- */

static void unlink_work(struct mst_work *work)
{
    struct mst_queue *queue = work->kept_in;
    struct mst_work **at = &queue->kept;
    while (*at != work)
        at = &(*at)->next;
    *at = work->next;
    work->next = NULL;
    work->kept_in = NULL;
    TAILQ_REMOVE(&work->kept_lane->kept, work, in_lane);
    queue->writer->kept--;
}

void mst_kept_replace(struct mst_queue *queue, const struct mst_effect *later)
{
    for (struct mst_work *work = queue->kept, *next; work; work = next) {
        next = work->next;
        if (is_replaced_by(work, later)) {
            unlink_work(work);
            mst_work_free(work);
        }
    }
}

void mst_kept_bound(struct mst_queue *queue)
{
    for (struct mst_work *work = queue->kept, *next; work; work = next) {
        next = work->next;
        if (is_replaced_by_node(work)) {
            unlink_work(work);
            mst_work_free(work);
        }
    }
}

/* Hands the lane's oldest write that is still wanted back to its queue, for one try. */
static void take_turn(struct mst_lane *lane)
{
    for (struct mst_work *work; (work = TAILQ_FIRST(&lane->kept));) {
        struct mst_queue *queue = work->kept_in;
        const bool stale = is_stale(lane->writer, work);
        if (!stale && queue->first) { /* That work may be a binding, which makes this one stale. */
            TAILQ_REMOVE(&lane->kept, work, in_lane);
            TAILQ_INSERT_TAIL(&lane->kept, work, in_lane);
            return;
        }
        unlink_work(work);
        if (!stale) {
            mst_queue_append(queue, work);
            return;
        }
        mst_work_free(work);
        mst_queue_free_if_empty(queue);
    }
}

static void on_timer(evutil_socket_t fd, short what, void *ctx)
{
    struct mst_lane *lane = ctx;
    struct mst_writer *writer = lane->writer;
    (void)fd, (void)what;
    take_turn(lane);
    if (!TAILQ_EMPTY(&lane->kept))
        mst_arm(lane->kept_timer, writer->options.kept_pause_ms);
    mst_writer_pump(writer);
}

void mst_kept_succeeded(struct mst_writer *writer, const struct mst_work *work)
{
    struct mst_lane *lane = mst_lane_of(&writer->queues.lanes, &work->effect);
    for (int i = 0; i < TURNS_AFTER_SUCCESS; i++)
        take_turn(lane);
}

/* ---- keeping ---- */

bool mst_effect_is_written_once(const struct mst_effect *e)
{
    if (e->kind == MST_EFFECT_WRITE)
        return e->write.op == MST_WRITE_APPLY || e->write.op == MST_WRITE_DELETE ||
               e->object_kind == MST_KIND_VOLCANO_QUEUE;
    /* Kubernetes resets a pod's stale DisruptionTarget, and a late patch could undo a drain's. */
    if (e->object_kind == MST_KIND_POD && mst_str_is(e->condition.type, "DisruptionTarget"))
        return false;
    return mst_effect_is_status(e);
}

bool mst_kept_add(struct mst_queue *queue, struct mst_work *work)
{
    struct mst_writer *writer = queue->writer;
    if (!mst_effect_is_written_once(&work->effect))
        return false;
    if (!work->kept_until_ms)
        work->kept_until_ms = mst_monotonic_ms() + KEPT_MS;
    for (const struct mst_work *later = queue->first; later; later = later->next)
        if (is_replaced_by(work, &later->effect))
            return false;
    if (is_stale(writer, work))
        return false;
    struct mst_lane *lane = mst_lane_of(&writer->queues.lanes, &work->effect);
    work->tries = 0;
    work->next = queue->kept;
    work->kept_in = queue;
    work->kept_lane = lane;
    queue->kept = work;
    TAILQ_INSERT_TAIL(&lane->kept, work, in_lane);
    writer->kept++;
    if (!lane->kept_timer) {
        lane->writer = writer;
        lane->kept_timer = evtimer_new(writer->options.loop, on_timer, lane);
        mst_assert(lane->kept_timer);
    }
    if (!evtimer_pending(lane->kept_timer, NULL))
        mst_arm(lane->kept_timer, writer->options.kept_pause_ms);
    return true;
}
