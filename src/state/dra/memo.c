/*
 * memo.c - remembers compiled selectors and the results of evaluations and searches.
 *
 * It keeps up to 64 MiB, so an attempt that spent its budget is continued by the next.
 *
 * Invariants: a key holds all that its result depends on, so no entry is ever stale. Entries are
 *             dropped together, between attempts. Those of a preview end with it, because previews
 *             are not recorded and what is remembered decides what an attempt costs.
 */
#include "dra/dra_internal.h"

enum { BYTES_MAX = 64 << 20, ENTRY_BYTES = 80 };

static struct mst_memo *current(const struct mst_devices *d)
{
    return d->budget->previews ? &d->budget->preview_memo : &d->budget->memo;
}

const void *mst_memo_get(const struct mst_devices *d, struct mst_str key)
{
    const void *found = mst_map_get_ptr(&d->budget->memo.entries, key);
    return found || !d->budget->previews ? found : mst_map_get_ptr(&current(d)->entries, key);
}

void *mst_memo_add(const struct mst_devices *d, struct mst_str key, size_t size)
{
    struct mst_memo *memo = current(d);
    void *value = mst_arena_zalloc(&memo->arena, 1, size);
    const bool added = mst_map_set(&memo->entries, key, (uintptr_t)value);
    mst_assert(added);
    memo->bytes += ENTRY_BYTES + key.n + size;
    return value;
}

void mst_memo_adopt(const struct mst_devices *d, struct mst_cel_program *program)
{
    mst_vec_push(&current(d)->programs, program);
    current(d)->bytes += mst_cel_bytes(program);
}

void mst_memo_done(struct mst_memo *memo)
{
    for (uint32_t i = 0; i < memo->programs.n; i++)
        mst_cel_free(memo->programs.v[i]);
    mst_vec_done(&memo->programs);
    mst_map_done(&memo->entries);
    mst_arena_done(&memo->arena);
    *memo = (struct mst_memo){ 0 };
}

bool mst_memo_end_preview(struct mst_devices *d)
{
    const bool any = d->budget->preview_memo.bytes > 0;
    mst_memo_done(&d->budget->preview_memo);
    return any;
}

bool mst_memo_trim(struct mst_devices *d)
{
    struct mst_slice *slice;
    if (d->budget->preview_memo.bytes > BYTES_MAX) /* mst_class_includes adds to it at any time */
        mst_memo_done(&d->budget->preview_memo);
    if (d->budget->memo.bytes <= BYTES_MAX)
        return false;
    mst_memo_done(&d->budget->memo);
    for (uint32_t at = 0; (slice = mst_dra_next(&d->slices, &at));)
        slice->matches.n = 0;
    return true;
}
