/*
 * pauses.c - see pauses.h.
 */
#include "consolidate/pauses.h"

#include "base/time_text.h"

#define MEMORY_NS (MST_NS_PER_S * 24 * 3600)

static int64_t end_of(uint64_t value)
{
    return (int64_t)(value >> 8) * MST_NS_PER_S;
}

void mst_pause_begin(struct mst_pauses *pauses, uint64_t key, int64_t now_ns, int64_t first_ns)
{
    const struct mst_map_entry *e;
    uint64_t value, doublings = 0;
    if (mst_pause_end(pauses, key) > now_ns)
        return;
    for (uint32_t at = 0; mst_map_next(&pauses->map, &at, &e);)
        if (end_of(e->value) < now_ns - MEMORY_NS)
            mst_map_delete(&pauses->map, (struct mst_str){ e->key, e->key_n });
    if (mst_map_get(&pauses->map, MST_KEY(key), &value))
        doublings = MST_MIN((value & 0xff) + 1, (uint64_t)MST_PAUSE_DOUBLINGS_MAX);
    const int64_t end_s = (MST_MAX(now_ns, (int64_t)0) + (first_ns << doublings)) / MST_NS_PER_S;
    mst_map_set(&pauses->map, MST_KEY(key), (uint64_t)(end_s + 1) << 8 | doublings);
}

int64_t mst_pause_end(const struct mst_pauses *pauses, uint64_t key)
{
    uint64_t value;
    return mst_map_count(&pauses->map) && mst_map_get(&pauses->map, MST_KEY(key), &value)
               ? end_of(value)
               : INT64_MIN;
}

void mst_pauses_done(struct mst_pauses *pauses)
{
    mst_map_done(&pauses->map);
}
