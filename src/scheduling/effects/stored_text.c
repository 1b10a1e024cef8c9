/*
 * stored_text.c - see stored_text.h.
 */
#include "effects/stored_text.h"

#include "base/time_text.h"
#include "cluster/cluster.h"

struct mst_str mst_message_after(struct mst_str message, const char *label)
{
    const char *at = message.n ? memmem(message.p, message.n, label, strlen(label)) : NULL;
    if (!at)
        return MST_STR_NONE;
    at += strlen(label);
    return (struct mst_str){ at, message.n - (size_t)(at - message.p) };
}

struct mst_str mst_message_take(struct mst_str *rest, const char *separator)
{
    struct mst_str taken = *rest;
    *rest = mst_message_after(taken, separator);
    if (rest->p)
        taken.n -= rest->n + strlen(separator);
    return taken;
}

struct mst_str mst_without_losses(struct mst_str message)
{
    return mst_message_take(&message, MST_SAYS_LOST);
}

int64_t mst_message_time(struct mst_str message, const char *label, int64_t max_ns)
{
    struct mst_str rest = mst_message_after(message, label);
    const struct mst_str word = mst_message_take(&rest, " ");
    struct mst_time time;
    return word.n && mst_time_parse(word, &time) ? mst_clamped_ns(time.unix_s, max_ns) : 0;
}

struct mst_str mst_message_time_text(int64_t ns, struct mst_arena *arena)
{
    return mst_time_text(ns / MST_NS_PER_S, arena);
}

struct mst_str mst_without_deferral(struct mst_str message)
{
    const struct mst_str cause =
        mst_message_after(mst_message_after(message, MST_NO_MORE_NODES), "; ");
    return cause.n ? cause : message;
}
