/*
 * interrupted.h - partly bound gangs that lack only members whose bindings have failed.
 *
 * Such a gang has had its turn. It counts as the oldest job, and passes the reservations that wait
 * for its end. A new member or a higher minimum earns neither.
 *
 * Owns:     mst_group_row.interrupted.
 * Not here: the events that call for a new judgement (incomplete.c).
 * Source:   spec/reservations.md 4.2.
 */
#ifndef MST_HEALTH_INTERRUPTED_H
#define MST_HEALTH_INTERRUPTED_H

#include "context/context.h"

/* `gang` is the highest incomplete gang below the root, or MST_ROW_NONE. O(members). */
void mst_interrupted_judge(struct mst_engine *engine, uint32_t root, uint32_t gang);
/* Marks the pending members that the last leader can have placed together with a live one. */
void mst_interrupted_recall(struct mst_engine *engine, uint32_t root);

#endif
