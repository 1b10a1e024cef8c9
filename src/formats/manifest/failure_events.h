/*
 * failure_events.h - Events of the input, of either API: FailedScheduling, FailedCreate, and those
 * of an autoscaler that adds no node.
 */
#ifndef MST_FAILURE_EVENTS_H
#define MST_FAILURE_EVENTS_H

#include "api/api.h"

struct mst_failure_event {
    mst_sym ns;
    struct mst_str kind, name, uid; /* a pod that was not scheduled, else a controller */
    struct mst_str message;
    const char *autoscaler; /* NULL unless one has reported it */
    bool listed;            /* read from a cluster; set by the caller */
    int64_t at_s;           /* of its last occurrence; 0: unknown */
};

/* False for an Event with another reason or subject. The texts are copied into `arena`. */
bool mst_failure_event_read(const struct mst_value *event, struct mst_syms *syms,
                            struct mst_arena *arena, struct mst_failure_event *out);

#define MST_AUTOSCALER_STATUS_NAME "cluster-autoscaler-status"

#endif
