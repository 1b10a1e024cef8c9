/*
 * failure_events.h - the FailedScheduling events among the input, of either Events API.
 */
#ifndef MST_FAILURE_EVENTS_H
#define MST_FAILURE_EVENTS_H

#include "api/api.h"

struct mst_failure_event {
    mst_sym ns;
    struct mst_str pod, uid, message;
    int64_t at_s; /* of its last occurrence; 0: unknown */
};

/* False for an Event with another reason or subject. The texts are copied into `arena`. */
bool mst_failure_event_read(const struct mst_value *event, struct mst_syms *syms,
                            struct mst_arena *arena, struct mst_failure_event *out);

#endif
