/*
 * blocks.c - a bitmap over the address space, with a bit set where a tracked block starts.
 *
 * Owns:       one bitmap for each region of addresses in use, until the process ends.
 * Invariants: only the tracked thread adds regions and sets bits.
 */
#include "daemon/blocks.h"

#include <malloc.h>
#include <pthread.h>
#include <stdatomic.h>

#include "base/mem.h"
#include "base/mem_observer.h"

enum {
    BYTES_PER_BIT = 8, /* the least alignment of common allocators */
    BYTES_PER_WORD = 64 * BYTES_PER_BIT,
    REGION_BYTES = 1 << 24,
    REGION_WORDS = REGION_BYTES / BYTES_PER_WORD,
    BUCKETS = 1024,
};

struct region {
    struct region *next; /* in the same bucket */
    uintptr_t number;    /* address / REGION_BYTES */
    _Atomic uint64_t starts[REGION_WORDS];
};

static _Atomic(struct region *) buckets[BUCKETS];
static pthread_mutex_t visiting = PTHREAD_MUTEX_INITIALIZER;
static thread_local bool tracked;

static struct region *find_region(uintptr_t number)
{
    struct region *region = buckets[number % BUCKETS];
    while (region && region->number != number)
        region = region->next;
    return region;
}

static struct region *add_region(uintptr_t number)
{
    tracked = false;
    struct region *region = mst_calloc(1, sizeof(*region));
    tracked = true;
    region->number = number;
    region->next = buckets[number % BUCKETS];
    buckets[number % BUCKETS] = region;
    return region;
}

static _Atomic uint64_t *word_of(struct region *region, uintptr_t address)
{
    return &region->starts[address % REGION_BYTES / BYTES_PER_WORD];
}

static uint64_t bit_of(uintptr_t address)
{
    return UINT64_C(1) << (address / BYTES_PER_BIT % 64);
}

static void on_allocated(void *block)
{
    if (!tracked)
        return;
    const uintptr_t address = (uintptr_t)block;
    mst_assert(address % BYTES_PER_BIT == 0);
    struct region *region = find_region(address / REGION_BYTES);
    if (!region)
        region = add_region(address / REGION_BYTES);
    *word_of(region, address) |= bit_of(address);
}

static void on_releasing(void *block)
{
    const uintptr_t address = (uintptr_t)block;
    struct region *region = find_region(address / REGION_BYTES);
    if (!region)
        return;
    _Atomic uint64_t *word = word_of(region, address);
    if (tracked) {
        *word &= ~bit_of(address);
    } else if (*word & bit_of(address)) {
        pthread_mutex_lock(&visiting);
        *word &= ~bit_of(address);
        pthread_mutex_unlock(&visiting);
    }
}

void mst_blocks_track(void)
{
    static const struct mst_mem_observer observer = { on_allocated, on_releasing };
    if (tracked)
        return;
    tracked = true;
    mst_mem_observe(&observer);
}

static void visit_region(struct region *region, mst_block_visitor *visitor, void *ctx)
{
    for (uintptr_t i = 0; i < REGION_WORDS; i++) {
        if (!region->starts[i])
            continue;
        const uintptr_t base = region->number * REGION_BYTES + i * BYTES_PER_WORD;
        pthread_mutex_lock(&visiting);
        for (uint64_t bits = region->starts[i]; bits; bits &= bits - 1) {
            void *block = (void *)(base + (uintptr_t)__builtin_ctzll(bits) * BYTES_PER_BIT);
            visitor(ctx, block, malloc_usable_size(block));
        }
        pthread_mutex_unlock(&visiting);
    }
}

void mst_blocks_visit(mst_block_visitor *visitor, void *ctx)
{
    mst_assert(tracked);
    for (size_t i = 0; i < BUCKETS; i++)
        for (struct region *region = buckets[i]; region; region = region->next)
            visit_region(region, visitor, ctx);
}
