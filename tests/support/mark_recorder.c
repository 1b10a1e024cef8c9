/*
 * mark_recorder.c - see mark_recorder.h.
 */
#include "mark_recorder.h"

void mark_zero(void *ctx, uint32_t parts)
{
    struct mark_recorder *r = ctx;
    for (uint32_t i = 0; i < MST_PART_COUNT; i++)
        if (parts >> i & 1)
            r->goes[i] = r->ran[i] = false;
}

void mark_go(void *ctx, mst_part part)
{
    struct mark_recorder *r = ctx;
    mst_assert(!r->goes[part] || part == MST_PART_TREE_PLACEMENT);
    r->goes[part] = r->ran[part] = true;
}

void mark_halt(void *ctx, mst_part part)
{
    struct mark_recorder *r = ctx;
    r->goes[part] = false;
}

void mark_sample(void *ctx, mst_part part, const struct mst_sample *s)
{
    struct mark_recorder *r = ctx;
    struct mst_buf *b = &r->log;
    mark_halt(ctx, part);
    mst_buf_text(b, mark_names[part]);
    if (part == MST_PART_PLUGIN)
        mst_buf_printf(b, " %s", mark_names[s->point]);
    if (part == MST_PART_PREEMPTION)
        mst_buf_text(b, s->preemptor != MST_ENTITY_POD ? " group" : " pod");
    if (s->plugin)
        mst_buf_printf(b, " %s", s->plugin);
    if (s->event)
        mst_buf_printf(b, " %s", s->event);
    if (part <= MST_PART_PLUGIN || part == MST_PART_PREEMPTION)
        mst_buf_printf(b, " %s", mst_code_name(s->code));
    if (part == MST_PART_QUEUE_HINT || part == MST_PART_NODE_HINT)
        mst_buf_text(b, s->yes ? " yes" : " no");
    mst_buf_text(b, r->ran[part] ? " ran\n" : "\n");
}

void mark_recorder_init(struct mark_recorder *r)
{
    *r = (struct mark_recorder){ .marks = { .ctx = r,
                                            .zero = mark_zero,
                                            .go = mark_go,
                                            .halt = mark_halt,
                                            .sample = mark_sample } };
}

void mark_recorder_done(struct mark_recorder *r)
{
    mst_buf_done(&r->log);
}

uint32_t mark_count(const struct mark_recorder *r, const char *words)
{
    const size_t n = strlen(words);
    uint32_t count = 0;
    for (size_t at = 0; at < r->log.n;) {
        const char *line = r->log.p + at;
        const size_t length = (size_t)((const char *)memchr(line, '\n', r->log.n - at) - line);
        count += length >= n && memcmp(line, words, n) == 0 && (length == n || line[n] == ' ');
        at += length + 1;
    }
    return count;
}
