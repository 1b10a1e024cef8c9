/*
 * heap.c - daemon/blocks.h with one set of blocks per instance.
 */
#include "heap.h"

#include <malloc.h>

#include "base/mem_observer.h"
#include "daemon/blocks.h"

enum { BLOCKS_MAX = 1 << 15, BUCKET_BITS = 13 };

struct block {
    uintptr_t hidden; /* the address inverted, or LeakSanitizer would take it for a reference */
    uint32_t next;    /* in its bucket, or among the unused entries; 0: none */
    uint32_t owner;
};

static struct {
    struct block blocks[BLOCKS_MAX]; /* from 1 */
    uint32_t buckets[1 << BUCKET_BITS];
    uint32_t last, unused;
    uint32_t owner;
    bool observing;
} heap = { .owner = NOBODY };

static uint32_t *bucket_of(const void *block)
{
    return &heap.buckets[(uintptr_t)block * UINT64_C(0x9e3779b97f4a7c15) >> (64 - BUCKET_BITS)];
}

static void on_allocated(void *block)
{
    if (heap.owner == NOBODY)
        return;
    const uint32_t i = heap.unused ? heap.unused : ++heap.last;
    uint32_t *bucket = bucket_of(block);
    mst_assert(i < BLOCKS_MAX);
    heap.unused = heap.blocks[i].next;
    heap.blocks[i] = (struct block){ ~(uintptr_t)block, *bucket, heap.owner };
    *bucket = i;
}

static void on_releasing(void *block)
{
    uint32_t *link = bucket_of(block);
    while (*link && heap.blocks[*link].hidden != ~(uintptr_t)block)
        link = &heap.blocks[*link].next;
    const uint32_t i = *link;
    if (!i)
        return;
    *link = heap.blocks[i].next;
    heap.blocks[i] = (struct block){ .next = heap.unused, .owner = NOBODY };
    heap.unused = i;
}

void mst_blocks_track(void)
{
    static const struct mst_mem_observer observer = { on_allocated, on_releasing };
    if (!heap.observing)
        mst_mem_observe(&observer);
    heap.observing = true;
}

void mst_blocks_visit(mst_block_visitor *visitor, void *ctx)
{
    mst_assert(heap.owner != NOBODY);
    for (uint32_t i = 1; i <= heap.last; i++) {
        void *block = (void *)~heap.blocks[i].hidden;
        if (heap.blocks[i].owner == heap.owner)
            visitor(ctx, block, malloc_usable_size(block));
    }
}

uint32_t heap_use(uint32_t owner)
{
    const uint32_t previous = heap.owner;
    heap.owner = owner;
    return previous;
}

uint32_t heap_blocks(uint32_t instance)
{
    uint32_t n = 0;
    for (uint32_t i = 1; i <= heap.last; i++)
        n += heap.blocks[i].owner == instance;
    return n;
}
