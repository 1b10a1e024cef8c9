/*
 * strangers.c - see strangers.h.
 */
#include "cluster/strangers.h"

enum { UID_BYTES_MAX = 36 };

bool mst_uid_is_plain(struct mst_str uid)
{
    for (size_t i = 0; i < uid.n; i++) {
        const char c = uid.p[i];
        if (c != '-' && (c < '0' || c > '9') && (c < 'a' || c > 'z'))
            return false;
    }
    return uid.n && uid.n <= UID_BYTES_MAX;
}

struct mst_str mst_stranger_text(const char *lead, struct mst_str uid, struct mst_arena *arena)
{
    if (!uid.n)
        return mst_arena_printf(arena, "%s" MST_STRANGER, lead);
    return mst_arena_printf(arena, "%s" MST_STRANGER_UID "%.*s)", lead, MST_ARG(uid));
}
