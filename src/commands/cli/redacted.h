/*
 * redacted.h - a listed cluster's objects as `muster snapshot` prints them. The shared web view
 * and `forecast --publish` read nothing else, so they cannot tell more than a snapshot has.
 */
#ifndef MST_REDACTED_H
#define MST_REDACTED_H

#include "codec/json.h"
#include "watch/snapshot.h"

typedef enum { MST_KEEPS_ALL, MST_KEEPS_SAFE_MESSAGES, MST_KEEPS_NO_MESSAGES } mst_keeps;

/* Writes an item of a list, with its type first. */
void mst_redacted_write(const struct mst_value *list, const struct mst_value *item, mst_keeps keeps,
                        struct mst_arena *arena, struct mst_json_writer *w);
/* Whether the item of that document is an Event which nothing reads. */
bool mst_is_routine_event(struct mst_str label, const struct mst_value *item);

/*
 * Returns a copy with MST_KEEPS_SAFE_MESSAGES. The notes may quote the server, so it has none.
 * Returns NULL if a document is no JSON.
 */
struct mst_snapshot *mst_redacted_snapshot(const struct mst_snapshot *snapshot);

#endif
