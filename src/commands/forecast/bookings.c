/*
 * bookings.c - see bookings.h.
 */
#include "forecast/bookings.h"

#include "forecast/starts_internal.h"

/* `unix_s` is 0 if there is no such deadline. */
static void end_by(struct mst_booking *booking, int64_t unix_s)
{
    if (unix_s <= 0 || unix_s >= booking->to_ns / MST_NS_PER_S)
        return;
    booking->to_ns = unix_s * MST_NS_PER_S;
    booking->end = MST_BOOKING_DECLARED;
}

void mst_starts_book(const struct mst_starts *s, uint32_t row, const struct mst_served *served,
                     const struct mst_start *start)
{
    if (!s->watch.on_begin)
        return;
    struct mst_booking booking = { .id = (uint32_t)(served - s->run.server.served.v),
                                   .running = served->came_bound,
                                   .start = start,
                                   .from_ns = s->run.clock.now_ns,
                                   .to_ns = MST_NEVER };
    const bool stuck = booking.id >= s->running.n || !s->running.v[booking.id].runs;
    if (!stuck) {
        const struct mst_forecast_pod *pod = &s->running.v[booking.id];
        booking.to_ns = pod->end_ns;
        if (pod->end_ns != MST_NEVER)
            booking.end =
                pod->basis == MST_BASIS_DECLARED ? MST_BOOKING_DECLARED : MST_BOOKING_ASSUMED;
        end_by(&booking, pod->deadline_s);
        end_by(&booking, served->object.u.meta.deleted.unix_s);
    }
    s->watch.on_begin(s->watch.ctx, &s->run, row, &booking);
}
