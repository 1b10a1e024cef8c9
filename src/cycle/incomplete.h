/*
 * incomplete.h - gangs that are partly bound and cannot be completed.
 *
 * Source: spec/scheduling.md 2.7.
 */
#ifndef MST_INCOMPLETE_H
#define MST_INCOMPLETE_H

#include "cycle/engine.h"

/* Bound or being bound to an existing node, and neither terminating nor a victim. */
bool mst_member_is_live(const struct mst_cluster *cluster, uint32_t pod);
/* The pod failed or is held: starts to watch its gang, if that is below its minimum. */
void mst_incomplete_watch(struct mst_engine *engine, uint32_t pod);
/* Emits the event GangIncomplete for watched gangs that are due. O(1) when none is. */
void mst_incomplete_poll(struct mst_engine *engine);
/* The number of reported gangs that are still incomplete. */
uint32_t mst_incomplete_count(const struct mst_cluster *cluster);

#endif
