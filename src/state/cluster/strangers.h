/*
 * strangers.h - how a message refers to an object of another namespace: by its UID alone.
 *
 * Never reword these phrases. The commands find them in stored Events and conditions, and put the
 * name in their place if they have read that object (manifest/stranger_names.h).
 */
#ifndef MST_STRANGERS_H
#define MST_STRANGERS_H

#include "base/mem.h"

#define MST_STRANGER_JOB "a job "
#define MST_STRANGER_POD "a pod "
#define MST_STRANGER "of another namespace"
#define MST_STRANGER_UID MST_STRANGER " (UID "

/* Returns whether the text is short and spelled like a UID. A tenant can make up an owner's. */
bool mst_uid_is_plain(struct mst_str uid);
/* Returns "a job of another namespace (UID 6f0c)" for the `lead` "a job ". A UID may be absent. */
struct mst_str mst_stranger_text(const char *lead, struct mst_str uid, struct mst_arena *arena);

#endif
