/*
 * facts.c - see facts.h.
 */
#include "backlog/facts.h"
#include "backlog/backlog_internal.h"

static const char *const LABELS[MST_FACTS] = {
    [MST_FACT_NODES] = MST_SAYS_NODES, [MST_FACT_PASSABLE] = MST_SAYS_PASSABLE,
    [MST_FACT_ROOM] = MST_SAYS_ROOM,   [MST_FACT_PAUSE] = MST_SAYS_PAUSE,
    [MST_FACT_TURN] = MST_SAYS_TURN,   [MST_FACT_FIRST] = MST_SAYS_FIRST,
};

struct mst_str mst_reservation_estimate(struct mst_str message)
{
    if (!mst_message_time(message, MST_SAYS_ESTIMATE, INT64_MAX))
        return MST_STR_NONE;
    struct mst_str rest = mst_message_after(message, MST_SAYS_ESTIMATE);
    return mst_message_take(&rest, " ");
}

struct mst_reserved_message mst_reserved_message_read(struct mst_str message)
{
    struct mst_reserved_message m = { .prose = message };
    const struct mst_str kept = mst_message_after(message, MST_SAYS_KEPT);
    if (kept.p && !mst_str_contains(kept, "[")) {
        m.prose.n -= kept.n + strlen(MST_SAYS_KEPT);
        m.kept = (struct mst_str){ message.p + m.prose.n, message.n - m.prose.n };
    }
    const char *first = message.n ? memchr(message.p, '[', message.n) : NULL;
    for (int fact = 0; first && fact < MST_FACTS; fact++) {
        const struct mst_str tail = { first, message.n - (size_t)(first - message.p) };
        struct mst_str rest = mst_message_after(tail, LABELS[fact]);
        if (!rest.p)
            continue;
        m.prose.n = MST_MIN(m.prose.n, message.n - rest.n - strlen(LABELS[fact]));
        const struct mst_str value = mst_message_take(&rest, "]");
        if (rest.p && !mst_str_contains(value, "["))
            m.facts[fact] = value;
    }
    if (m.prose.n && m.prose.p[m.prose.n - 1] == ' ')
        m.prose.n--;
    return m;
}

struct mst_reserved_message mst_reserved_message_of(const struct mst_cluster *c, struct mst_ref job)
{
    const struct mst_cond *cond = mst_reserved_condition(c, job);
    return mst_reserved_message_read(cond ? cond->message : MST_STR_NONE);
}

struct mst_str mst_reserved_message_text(const struct mst_reserved_message *m,
                                         struct mst_arena *arena)
{
    MST_AUTO(mst_buf) text = { 0 };
    /* The prose may quote a pod's spec, which must not pass for a fact. */
    for (size_t i = 0; i < m->prose.n; i++) {
        const char next = m->prose.p[i];
        if (next == '[' || next == ']')
            mst_buf_char(&text, next == '[' ? '(' : ')');
        else
            mst_buf_char(&text, next);
    }
    for (int fact = 0; fact < MST_FACTS; fact++)
        if (m->facts[fact].n)
            mst_buf_printf(&text, "%s%s%.*s]", text.n ? " " : "", LABELS[fact],
                           MST_ARG(m->facts[fact]));
    mst_buf_str(&text, m->kept);
    return text.n ? mst_arena_str(arena, mst_buf_span(&text)) : MST_STR("");
}

struct mst_str mst_without_facts(struct mst_str message, struct mst_arena *arena)
{
    struct mst_reserved_message m = mst_reserved_message_read(message);
    memset(m.facts, 0, sizeof(m.facts));
    return mst_reserved_message_text(&m, arena);
}

struct mst_str mst_reserved_reason(const struct mst_cond *cond)
{
    const bool ended = !cond->reason.n || mst_str_is(cond->reason, "UnderLimit");
    return ended ? MST_STR("Ended") : cond->reason;
}

void mst_reserved_write(struct mst_engine *engine, struct mst_ref job, struct mst_str reason,
                        const struct mst_reserved_message *m)
{
    MST_AUTO(mst_arena) arena = { 0 };
    /* Ended is the same as no condition, so no member of a foreign gang would carry it. */
    if (mst_str_is(reason, "Ended") && (m->facts[MST_FACT_ROOM].n || m->facts[MST_FACT_PAUSE].n))
        reason = MST_STR("UnderLimit");
    const struct mst_cond next = {
        .status = mst_str_of(mst_str_is(reason, "Waiting") ? "True" : "False"),
        .reason = mst_arena_str(&arena, reason),
        .message = mst_reserved_message_text(m, &arena),
    };
    mst_reserved_set_condition(engine, job, next);
}

void mst_reserved_set_room(struct mst_engine *engine, struct mst_ref job,
                           const struct mst_str facts[MST_FACTS])
{
    const struct mst_cond *old = mst_reserved_condition(&engine->cluster, job);
    if (!old)
        return;
    struct mst_reserved_message m = mst_reserved_message_read(old->message);
    bool same = true;
    for (int fact = MST_FACT_ROOM; fact <= MST_FACT_TURN; fact++) {
        same &= mst_str_eq(m.facts[fact], facts[fact]);
        m.facts[fact] = facts[fact];
    }
    if (!same)
        mst_reserved_write(engine, job, mst_reserved_reason(old), &m);
}
