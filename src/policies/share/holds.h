/*
 * holds.h - stand-ins under the limits of team queues.
 *
 * A stand-in is charged like its pod. A job that could evict that pod may take its room under a
 * limit, and the hold's owner then ends it.
 */
#ifndef MST_SHARE_HOLDS_H
#define MST_SHARE_HOLDS_H

#include "context/protocol.h"

/* Returns the row that is charged for a nominee: its own, or that of the pod that it stands for. */
uint32_t mst_charged_for(const struct mst_cluster *c, uint32_t nominee);
/* Returns whether the pod, which is starting, may take room that the hold has under a limit. */
bool mst_hold_yields_room(const struct mst_engine *engine, uint32_t stand_in, uint32_t pod);
/* Returns whether a queue on its path is above the limit of something that it holds. */
bool mst_hold_exceeds_limit(struct mst_engine *engine, uint32_t stand_in);

#endif
