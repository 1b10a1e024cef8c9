/*
 * eviction_reasons.c - see eviction_reasons.h.
 */
#include "cluster/eviction_reasons.h"

const char *const mst_eviction_reasons[MST_EVICTION_REASONS] = { "Priority", "Reclaim", "TimeLimit",
                                                                 "Move",     "Release", "Restart",
                                                                 "Rest" };

mst_eviction_reason mst_eviction_reason_named(struct mst_str word)
{
    for (int reason = 0; reason < MST_EVICTED_REST; reason++)
        if (mst_str_is(word, mst_eviction_reasons[reason]))
            return (mst_eviction_reason)reason;
    return MST_EVICTED_REST;
}
