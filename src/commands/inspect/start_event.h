/*
 * start_event.h - a waiting job's place, cause and start, as the message of an Event.
 *
 * `forecast --publish` writes the Event ExpectedStart. The scheduler's Event WaitingToStart has the
 * same form (backlog/notices.c), so one function reads both.
 */
#ifndef MST_START_EVENT_H
#define MST_START_EVENT_H

#include "forecast/run_times.h"

struct mst_prospect {
    struct mst_str team; /* absent without team queues, or if unknown */
    uint32_t place, of;  /* 0: the job is in no line */
    struct mst_str cause;
    int64_t start_s; /* 0: unknown */
    mst_basis basis;
};

struct mst_str mst_prospect_message(const struct mst_prospect *prospect, struct mst_arena *arena);
/* Accepts any text, since a tenant can write Events. The result borrows the message. */
struct mst_prospect mst_prospect_read(struct mst_str message);
/* Returns a phrase such as "by declared run times". */
const char *mst_prospect_basis_text(mst_basis basis);

/* Both return whether what was told differs notably from a new forecast. A time may be 0. */
bool mst_forecast_time_has_moved(int64_t told_s, int64_t at_s, int64_t now_s);
bool mst_place_has_moved(uint32_t told, uint32_t place);
/* Returns whether an Event of `told_s` has become misleading, or will soon expire. */
bool mst_prospect_is_outdated(const struct mst_prospect *told, int64_t told_s,
                              const struct mst_prospect *now, int64_t now_s);

#endif
