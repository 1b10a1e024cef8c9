/*
 * head_room.h - whether a Ray head on some node would leave its workers enough room.
 */
#ifndef MST_HEAD_ROOM_H
#define MST_HEAD_ROOM_H

#include "placement/placement.h"

/* Why the minimum of a head's gang would not fit, even if all other jobs ended. */
typedef enum {
    MST_HEAD_HARMLESS,
    MST_HEAD_OUT_OF_REACH, /* The workers' required affinity to the head allows too few nodes. */
    MST_HEAD_TAKES_ROOM,
} mst_head_harm;

/* Supposes the pending head on the node `row`. O(pods) for each shape of worker. */
mst_head_harm mst_head_harm_on(const struct mst_placer *placer, uint32_t head, uint32_t row);

#endif
