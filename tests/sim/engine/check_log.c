/*
 * check_log.c - in one process's log of decisions, the beginnings and ends of a job alternate.
 *
 * Only the run with explanations logs, so comparing both shows that logging decides nothing.
 */
#include "sim.h"

static void read_line(void *ctx, const char *line, size_t n)
{
    static const char *const messages[] = { "\"Job started\"",       "\"Job ended\"",
                                            "\"Reservation began\"", "\"Reservation ended\"",
                                            "\"Hold began\"",        "\"Hold ended\"" };
    struct sim *s = ctx;
    MST_AUTO(mst_arena) arena = { 0 };
    const char *text = strchr(mst_arena_str(&arena, (struct mst_str){ line, n }).p, '"');
    const char *part = strstr(text, " group=") ? strstr(text, " group=") : strstr(text, " pod=");
    const char *ns = strstr(text, " namespace=");
    sim_trace(s, "  log %s", text);
    for (size_t i = 0; i < MST_COUNT(messages); i++) {
        if (!mst_str_has_prefix(mst_str_of(text), messages[i]))
            continue;
        const struct mst_str key =
            mst_arena_printf(&arena, "%zu%.*s%.*s", i / 2, (int)strcspn(ns + 1, " ") + 1, ns,
                             (int)strcspn(part + 1, " ") + 1, part);
        uint64_t last = i == 1 ? 0 : 1; /* A new leader finds running jobs. */
        (void)mst_map_get(&s->logged, key, &last);
        if (last == i % 2)
            sim_fail(s, "out of turn in the log: %s", text);
        mst_map_set(&s->logged, key, i % 2);
    }
}

const struct mst_log *sim_checked_log(struct sim *s)
{
    mst_map_done(&s->logged);
    s->log = (struct mst_log){ .level = 2, .write = read_line, .ctx = s };
    return s->o.prying ? &s->log : NULL;
}
