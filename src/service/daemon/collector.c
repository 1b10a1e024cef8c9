/*
 * collector.c - marks symbols in one pass over the heap, then sweeps the table.
 */
#include "daemon/collector.h"

#include "base/mem.h"
#include "base/sym_sweep.h"
#include "daemon/blocks.h"

enum {
    GROWTH_MIN = 8192,            /* new symbols between two collections */
    SCAN_BYTES_PER_SYMBOL = 4096, /* bounds the amortised cost of a new symbol */
    GRANULE_BYTES = 16,           /* the resolution of pointer targets */
    GRANULES_MAX = 1 << 26,       /* beyond this, addresses share bits */
};

typedef mst_sym unaligned_sym __attribute__((aligned(1), may_alias));
typedef uintptr_t raw_pointer __attribute__((may_alias));

struct marking {
    const struct mst_syms *syms;
    uint32_t count;
    bool *marked;          /* by id */
    uintptr_t low, extent; /* all texts are within [low, low + extent] */
    uint8_t *targets;      /* a bit for each granule that something points into */
    size_t scanned_bytes;
};

void mst_collector_init(struct mst_collector *collector, struct mst_syms *syms)
{
    mst_blocks_track();
    mst_syms_enable_sweep(syms);
    *collector = (struct mst_collector){ syms, (size_t)mst_syms_live(syms) + GROWTH_MIN };
}

bool mst_collector_due(const struct mst_collector *collector)
{
    return mst_syms_live(collector->syms) >= collector->due_at;
}

static void marking_init(struct marking *m, const struct mst_syms *syms)
{
    *m = (struct marking){ .syms = syms, .count = mst_syms_count(syms), .low = UINTPTR_MAX };
    uintptr_t high = 0;
    for (mst_sym id = MST_SYM_EMPTY; id < m->count; id++) {
        const struct mst_str text = mst_syms_peek(syms, id);
        if (!text.p)
            continue;
        m->low = MST_MIN(m->low, (uintptr_t)text.p / GRANULE_BYTES * GRANULE_BYTES);
        high = MST_MAX(high, (uintptr_t)text.p + text.n);
    }
    m->extent = high - m->low;
    m->marked = mst_calloc(m->count, sizeof(*m->marked));
    m->targets = mst_calloc(MST_MIN(m->extent / GRANULE_BYTES, (size_t)GRANULES_MAX) / 8 + 1, 1);
}

/* Unchecked because it reads the unused parts of arenas, and blocks lent to other threads. */
__attribute__((no_sanitize("address", "thread"))) static void scan(void *ctx, const void *block,
                                                                   size_t bytes)
{
    const struct marking m = *(struct marking *)ctx;
    if (block == m.marked || block == m.targets || mst_syms_is_index(m.syms, block))
        return;
    ((struct marking *)ctx)->scanned_bytes += bytes;
    /* Keys of maps pack ids without alignment. Marking MST_SYM_NONE saves a branch. */
    for (size_t at = 0; at + sizeof(mst_sym) <= bytes; at++) {
        const mst_sym id = *(const unaligned_sym *)((const char *)block + at);
        m.marked[id < m.count ? id : MST_SYM_NONE] = true;
    }
    for (size_t i = 0; i < bytes / sizeof(raw_pointer); i++) {
        const uintptr_t offset = ((const raw_pointer *)block)[i] - m.low;
        const size_t granule = offset / GRANULE_BYTES % GRANULES_MAX;
        if (offset <= m.extent)
            m.targets[granule / 8] |= (uint8_t)(1u << granule % 8);
    }
}

static bool is_borrowed(const struct marking *m, struct mst_str text)
{
    if (!text.p)
        return false;
    const uintptr_t offset = (uintptr_t)text.p - m->low;
    for (size_t i = offset / GRANULE_BYTES; i <= (offset + text.n) / GRANULE_BYTES; i++)
        if (m->targets[i % GRANULES_MAX / 8] & 1u << i % 8)
            return true;
    return false;
}

struct mst_collection mst_collector_run(struct mst_collector *collector)
{
    struct mst_syms *syms = collector->syms;
    const uint32_t before = mst_syms_live(syms);
    struct marking m;
    marking_init(&m, syms);
    mst_blocks_visit(scan, &m);
    for (mst_sym id = MST_SYM_EMPTY; id < m.count; id++)
        m.marked[id] = m.marked[id] || is_borrowed(&m, mst_syms_peek(syms, id));
    mst_syms_sweep(syms, m.marked);
    mst_free(m.marked);
    mst_free(m.targets);
    const uint32_t kept = mst_syms_live(syms);
    collector->due_at = kept + MST_MAX(m.scanned_bytes / SCAN_BYTES_PER_SYMBOL, (size_t)GROWTH_MIN);
    return (struct mst_collection){ before - kept, kept, m.scanned_bytes };
}
