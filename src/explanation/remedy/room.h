/*
 * room.h - whether a node has room for a pending pod, by its requests and its device claims.
 *
 * A cause must not call a node free or suitable by its requests alone: with DRA, a node whose GPUs
 * are all in use passes that test.
 *
 * Invariants: a count is never too low. Only a trial shows that a pod fits.
 */
#ifndef MST_REMEDY_ROOM_H
#define MST_REMEDY_ROOM_H

#include "cluster/cluster.h"

/* Returns how many such pods the node takes now. `usage` has the requests that count. */
int64_t mst_room_now(const struct mst_cluster *c, uint32_t pod, const struct mst_usage *usage,
                     uint32_t row);
/* Both count by claims alone, and return INT64_MAX for a pod without any. */
int64_t mst_room_by_claims(const struct mst_cluster *c, uint32_t pod, uint32_t row);
int64_t mst_room_by_claims_if_empty(const struct mst_cluster *c, uint32_t pod, uint32_t row);

#endif
