/*
 * writer_lanes.c - a record for each kind of write in each namespace.
 *
 * Permissions, admission policies and webhooks apply to such a lane, so its writes tend to fail or
 * hang together. A lane has its own spare requests, kept writes and lines in the log. Failures
 * change none of these, so a lane that recovers has nothing to make up for.
 *
 * Owns:       the lanes. An idle one is freed when another is made, at most once a minute.
 */
#include <event2/event.h>

#include "client/backoff.h"
#include "writer/writer_internal.h"

static void lane_free(struct mst_lane *lane)
{
    if (lane->kept_timer)
        event_free(lane->kept_timer);
    mst_free(lane);
}

static bool is_idle(const struct mst_lane *lane, int64_t now_ms)
{
    return TAILQ_EMPTY(&lane->ready) && !lane->under_way && TAILQ_EMPTY(&lane->kept) &&
           (!lane->lines || now_ms - lane->minute_ms >= MST_LOG_PERIOD_MS);
}

static void sweep(struct mst_lanes *lanes)
{
    const int64_t now_ms = mst_monotonic_ms();
    if (now_ms - lanes->swept_ms < MST_LOG_PERIOD_MS)
        return;
    lanes->swept_ms = now_ms;
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&lanes->by_key, &at, &e);) {
        struct mst_lane *lane = (struct mst_lane *)(uintptr_t)e->value;
        if (!is_idle(lane, now_ms))
            continue;
        mst_map_delete(&lanes->by_key, (struct mst_str){ e->key, e->key_n });
        lane_free(lane);
    }
}

struct mst_lane *mst_lane_of(struct mst_lanes *lanes, const struct mst_effect *effect)
{
    const mst_queue_line line = mst_effect_line(effect);
    const uint64_t key[] = { mst_write_class_of(effect), effect->object_kind, line,
                             mst_hash_text(effect->ns) };
    struct mst_lane *lane = mst_map_get_ptr(&lanes->by_key, MST_KEY(key));
    if (lane)
        return lane;
    sweep(lanes);
    lane = mst_calloc(1, sizeof(*lane));
    lane->line = line;
    TAILQ_INIT(&lane->ready);
    TAILQ_INIT(&lane->kept);
    mst_map_set(&lanes->by_key, MST_KEY(key), (uintptr_t)lane);
    return lane;
}

void mst_lanes_done(struct mst_lanes *lanes)
{
    const struct mst_map_entry *e;
    for (uint32_t at = 0; mst_map_next(&lanes->by_key, &at, &e);)
        lane_free((struct mst_lane *)(uintptr_t)e->value);
    mst_map_done(&lanes->by_key);
}

mst_write_class mst_write_class_of(const struct mst_effect *effect)
{
    switch (effect->kind) {
    case MST_EFFECT_BIND: return MST_CLASS_BINDING;
    case MST_EFFECT_TRACKING:
        return effect->tracking == MST_TRACK ? MST_CLASS_STATUS : MST_CLASS_EVICTION;
    case MST_EFFECT_EVICT:
    case MST_EFFECT_REHEARSAL: return MST_CLASS_EVICTION;
    case MST_EFFECT_POD_STATUS:
    case MST_EFFECT_GROUP_STATUS: return MST_CLASS_STATUS;
    case MST_EFFECT_WRITE: return MST_CLASS_OBJECT;
    case MST_EFFECT_EVENT: return MST_CLASS_EVENT;
    case MST_EFFECT_ATTEMPT:
    case MST_EFFECT_EXTENDER: break;
    }
    mst_assert(!"an effect for the writer");
    return MST_CLASS_COUNT;
}
