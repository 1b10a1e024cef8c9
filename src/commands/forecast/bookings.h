/*
 * bookings.h - lets a caller watch which pod has which node in a forecast, and for how long.
 */
#ifndef MST_FORECAST_BOOKINGS_H
#define MST_FORECAST_BOOKINGS_H

#include "sim/run.h"

typedef enum {
    MST_BOOKING_UNKNOWN, /* a service, a stuck pod, or one without any estimate */
    MST_BOOKING_DECLARED,
    MST_BOOKING_ASSUMED,
    MST_BOOKING_EVICTED,
} mst_booking_end;

struct mst_start;

/* One pod's time on a node. */
struct mst_booking {
    uint32_t id;                   /* unique among the pods that have a node */
    bool running;                  /* The pod had its node before the forecast. */
    const struct mst_start *start; /* NULL unless the pod or its group waits at present */
    int64_t from_ns, to_ns;        /* An unknown end is MST_NEVER. */
    mst_booking_end end;
};

/* Zero-initialised watches nothing. No call follows mst_starts_by_job. */
struct mst_booking_watch {
    /* The pod of `row` has a node. The booking has the end that is expected so far. */
    void (*on_begin)(void *ctx, const struct mst_run *run, uint32_t row,
                     const struct mst_booking *booking);
    void (*on_end)(void *ctx, uint32_t id, int64_t at_ns, bool evicted);
    void *ctx;
};

#endif
