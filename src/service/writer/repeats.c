/*
 * repeats.c - see repeats.h.
 */
#include "writer/repeats.h"

enum {
    FREE_TIMES = 2,
    PAUSE_MIN_MS = 250,
    PAUSE_MAX_MS = 10000,
    MEMORY_MS = 60000,
    COUNT_BITS = 4,
    COUNT_MAX = (1 << COUNT_BITS) - 1,
};

static uint64_t mix(uint64_t hash, struct mst_str text)
{
    return mst_hash_mix(hash, mst_hash_text(text));
}

static uint64_t identity_of(const struct mst_effect *e)
{
    /* A preemptor that meets a different protected victim each time is still paced. */
    if (e->probe_for.n)
        return mix(0, e->probe_for);
    uint64_t hash = mst_hash_mix(e->kind, e->object_kind);
    hash = mix(mix(mix(hash, e->ns), e->name), e->uid);
    if (e->kind != MST_EFFECT_WRITE)
        return hash;
    hash = mst_hash_mix(hash, e->write.op);
    return mst_write_is_volume(&e->write) ? hash : mix(hash, e->write.json.body);
}

static void forget_old(struct mst_repeats *r, int64_t now_ms)
{
    if (now_ms - r->turned_ms < MEMORY_MS)
        return;
    mst_map_done(&r->older);
    r->older = r->newer;
    r->newer = (struct mst_map){ 0 };
    if (now_ms - r->turned_ms >= 2 * (int64_t)MEMORY_MS)
        mst_map_clear(&r->older);
    r->turned_ms = now_ms;
}

int64_t mst_repeats_pause_ms(struct mst_repeats *r, const struct mst_effect *e, int64_t now_ms)
{
    if (e->kind != MST_EFFECT_BIND && e->kind != MST_EFFECT_WRITE && e->kind != MST_EFFECT_EVICT &&
        e->kind != MST_EFFECT_REHEARSAL)
        return 0;
    mst_assert(now_ms >= 0);
    forget_old(r, now_ms);
    const uint64_t id = identity_of(e);
    uint64_t last = 0;
    if (!mst_map_get(&r->newer, MST_KEY(id), &last))
        (void)mst_map_get(&r->older, MST_KEY(id), &last);
    const int64_t times = (int64_t)(last & COUNT_MAX), last_due_ms = (int64_t)(last >> COUNT_BITS);
    int64_t pause_ms = 0;
    if (times >= FREE_TIMES) {
        const int64_t max_ms = r->pause_max_ms ? r->pause_max_ms : PAUSE_MAX_MS;
        const int64_t distance_ms = MST_MIN((int64_t)PAUSE_MIN_MS << (times - FREE_TIMES), max_ms);
        /* A write that a backoff has already delayed for so long waits no further. */
        pause_ms = MST_MAX(MST_MIN(last_due_ms, now_ms) + distance_ms - now_ms, (int64_t)0);
    }
    const uint64_t count = (uint64_t)MST_MIN(times + 1, (int64_t)COUNT_MAX);
    mst_map_set(&r->newer, MST_KEY(id), (uint64_t)(now_ms + pause_ms) << COUNT_BITS | count);
    return pause_ms;
}

void mst_repeats_done(struct mst_repeats *r)
{
    mst_map_done(&r->newer);
    mst_map_done(&r->older);
}
