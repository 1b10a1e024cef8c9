/*
 * waits.h - the holds of a gang that end by themselves.
 */
#ifndef MST_WAITS_H
#define MST_WAITS_H

#include "api/types.h"

/* A gang waits at most so long for its owner, if the watch of that kind is refused meanwhile. */
#define MST_REFUSED_WATCH_WAIT_MINUTES 15

#define MST_HOLD_FOR_GROUPER "waiting for KAI's podgrouper"
#define MST_HOLD_FOR_WAVE "waiting a few seconds"

/* Returns whether the hold ends within seconds. */
static inline bool mst_hold_is_brief(struct mst_str hold)
{
    return mst_str_has_prefix(hold, MST_HOLD_FOR_GROUPER) ||
           mst_str_has_prefix(hold, MST_HOLD_FOR_WAVE);
}

#endif
