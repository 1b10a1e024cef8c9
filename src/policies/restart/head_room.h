/*
 * head_room.h - whether a Ray head on some node would leave its workers enough room.
 *
 * Source: spec/adapters.md 1.9.
 */
#ifndef MST_HEAD_ROOM_H
#define MST_HEAD_ROOM_H

#include "placement/placement.h"

/*
 * Returns whether the pending head would take room on the node `row` that the minimum of its gang
 * could not find elsewhere, even if all other jobs ended. O(pods) for each shape of worker.
 */
bool mst_head_blocks_workers(const struct mst_placer *placer, uint32_t head, uint32_t row);

#endif
