/*
 * eviction_reasons.h - why muster deletes a pod, and which of these reasons a site has left out.
 *
 * Not here: the argument `evictions` (config/evictions.h); its enforcement (effects/evict.c).
 */
#ifndef MST_EVICTION_REASONS_H
#define MST_EVICTION_REASONS_H

#include "base/base.h"

typedef enum {
    MST_EVICTED_PRIORITY,
    MST_EVICTED_RECLAIM,
    MST_EVICTED_TIME_LIMIT,
    MST_EVICTED_MOVE,
    MST_EVICTED_RELEASE,
    MST_EVICTED_RESTART,
    MST_EVICTED_REST, /* of a gang whose eviction began earlier, as under another leader */
} mst_eviction_reason;
enum { MST_EVICTION_REASONS = MST_EVICTED_REST + 1 };
extern const char *const mst_eviction_reasons[MST_EVICTION_REASONS];

/* Zero-initialised, it allows every reason. */
struct mst_eviction_list {
    uint8_t forbidden; /* a bit for each reason */
};

static inline bool mst_evicts_for_reason(struct mst_eviction_list list, mst_eviction_reason reason)
{
    return !(list.forbidden >> reason & 1);
}

/* Any entry of the list allows MST_EVICTED_REST, so that no gang stays half evicted. */
static inline bool mst_evicts_nothing(struct mst_eviction_list list)
{
    return !mst_evicts_for_reason(list, MST_EVICTED_REST);
}

/* Returns whether a waiting job may choose victims for any reason. */
static inline bool mst_evicts_for_jobs(struct mst_eviction_list list)
{
    return mst_evicts_for_reason(list, MST_EVICTED_PRIORITY) ||
           mst_evicts_for_reason(list, MST_EVICTED_RECLAIM) ||
           mst_evicts_for_reason(list, MST_EVICTED_TIME_LIMIT) ||
           mst_evicts_for_reason(list, MST_EVICTED_RESTART);
}

/* Returns MST_EVICTED_REST, which no list names, for an unknown word. */
mst_eviction_reason mst_eviction_reason_named(struct mst_str word);

#endif
