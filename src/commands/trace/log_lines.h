/*
 * log_lines.h - finds muster's entries about jobs in one line of a log, and parses their keys.
 *
 * An entry is klog text or JSON. A collector may put any prefix before it, nest it in JSON, or
 * quote it as a string of JSON, logfmt or CSV. The keys of such wrappings are not the entry's.
 *
 * Not here:   what the keys mean (parts_log.c).
 */
#ifndef MST_TRACE_LOG_LINES_H
#define MST_TRACE_LOG_LINES_H

#include "base/mem.h"

typedef enum {
    MST_ENTRY_STARTED,
    MST_ENTRY_FOUND,
    MST_ENTRY_EXTENDED,
    MST_ENTRY_SHRANK,
    MST_ENTRY_ENDED,
    MST_ENTRY_EVICTED,
    MST_ENTRY_LOG_BEGAN,
    MST_ENTRY_OTHER
} mst_entry_kind;

extern const char *const mst_entry_messages[MST_ENTRY_OTHER];

enum { MST_ENTRY_PAIRS_MAX = 64 };

/* An entry that is cut off lacks its last pairs. */
struct mst_log_entry {
    mst_entry_kind kind;
    uint32_t count;
    struct mst_str keys[MST_ENTRY_PAIRS_MAX], values[MST_ENTRY_PAIRS_MAX];
};

typedef void mst_log_entry_sink(void *ctx, const struct mst_log_entry *entry);

/* Texts of the entries point into `line` or `arena`. The cost is linear in the line. */
void mst_log_entries_find(struct mst_str line, struct mst_arena *arena, mst_log_entry_sink *each,
                          void *ctx);
/* Returns whether the text begins like muster's log, which may have no entry about a job. */
bool mst_log_begins(struct mst_str text);
/* Returns the first value of the key, or an empty text. */
struct mst_str mst_log_entry_get(const struct mst_log_entry *entry, const char *key);

#endif
