/*
 * outcome_bytes.c - the struct, and then all that it owns. One walk both writes and reads.
 */
#include "analysis/outcome_bytes.h"

struct carrier {
    struct mst_buf *out; /* NULL while reading */
    struct mst_str rest;
    struct mst_arena *arena;
};

static struct mst_str next_bytes(struct carrier *c, size_t size)
{
    mst_assert(size <= c->rest.n);
    const struct mst_str bytes = { c->rest.p, size };
    c->rest = (struct mst_str){ c->rest.p + size, c->rest.n - size };
    return bytes;
}

/* Returns where the block is in this process: in `arena`, or without one on the heap. */
static void *carry(struct carrier *c, void *block, size_t size, struct mst_arena *arena)
{
    if (!block)
        return NULL;
    if (c->out) {
        mst_buf_add(c->out, block, size);
        return block;
    }
    void *copy = arena ? mst_arena_zalloc(arena, 1, size) : mst_calloc(1, size);
    return memcpy(copy, next_bytes(c, size).p, size);
}

#define CARRY(c, array, count, arena) ((array) = carry(c, array, (count) * sizeof(*(array)), arena))

static void carry_text(struct carrier *c, struct mst_str *text)
{
    if (c->out)
        mst_buf_str(c->out, *text);
    else if (text->p)
        *text = mst_arena_str(c->arena, next_bytes(c, text->n));
}

static void carry_parts(struct carrier *c, const struct mst_trace *trace, struct mst_outcome *o)
{
    mst_assert(!o->reruns.v);
    CARRY(c, o->model_nodes, trace->models.list.n, c->arena);
    CARRY(c, o->costs, trace->teams.list.n, c->arena);
    CARRY(c, o->waits.teams, trace->teams.list.n, c->arena);
    CARRY(c, o->allocations.v, o->allocations.n, c->arena);
    CARRY(c, o->waits_ms, trace->jobs.n, NULL);
    CARRY(c, o->warnings.v, o->warnings.n, NULL);
    CARRY(c, o->unfit.v, o->unfit.n, NULL);
    o->warnings.cap = o->warnings.n;
    o->unfit.cap = o->unfit.n;
    carry_text(c, &o->gpu_resource);
    carry_text(c, &o->compact_key);
    MST_EACH_ITEM (warning, o->warnings)
        carry_text(c, warning);
    MST_EACH_ITEM (allocation, o->allocations)
        carry_text(c, &allocation->queue);
    MST_EACH_ITEM (job, o->unfit)
        carry_text(c, &job->reason);
}

void mst_outcome_pack(const struct mst_trace *trace, struct mst_outcome *outcome,
                      struct mst_buf *out)
{
    mst_buf_add(out, outcome, sizeof(*outcome));
    carry_parts(&(struct carrier){ .out = out }, trace, outcome);
}

void mst_outcome_unpack(const struct mst_trace *trace, struct mst_str bytes,
                        struct mst_outcome *out)
{
    struct carrier c = { .rest = bytes, .arena = &out->arena };
    memcpy(out, next_bytes(&c, sizeof(*out)).p, sizeof(*out));
    out->arena = (struct mst_arena){ 0 };
    carry_parts(&c, trace, out);
    mst_assert(!c.rest.n);
}
