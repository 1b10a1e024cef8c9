/*
 * waits.h - the holds of a gang that end by themselves within seconds.
 */
#ifndef MST_WAITS_H
#define MST_WAITS_H

#include "api/types.h"

#define MST_HOLD_FOR_GROUPER "waiting for KAI's podgrouper"
#define MST_HOLD_FOR_WAVE "waiting a few seconds"

static inline bool mst_hold_is_brief(struct mst_str hold)
{
    return mst_str_has_prefix(hold, MST_HOLD_FOR_GROUPER) ||
           mst_str_has_prefix(hold, MST_HOLD_FOR_WAVE);
}

#endif
