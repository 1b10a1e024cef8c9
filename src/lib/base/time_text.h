/*
 * time_text.h - points in time and durations as Kubernetes writes them.
 */
#ifndef MST_TIME_TEXT_H
#define MST_TIME_TEXT_H

#include "base/err.h"
#include "base/mem.h"

struct mst_date {
    int64_t year, month, day;         /* month and day count from 1 */
    int64_t day_of_year, day_of_week; /* 0: the first of January, Sunday */
    int64_t hour, minute, second;
};

/* The Gregorian date and time in UTC. */
struct mst_date mst_date_of(int64_t unix_s);
/* Appends RFC 3339 in UTC, with as many digits of the second as needed: "2026-11-30T12:00:00Z". */
void mst_time_print(int64_t unix_s, int32_t nanos, struct mst_buf *out);
/* Returns the same for a whole second, with a terminating zero. */
struct mst_str mst_time_text(int64_t unix_s, struct mst_arena *arena);

/* Longer durations are refused: a hundred years, far from the end of int64. */
#define MST_DURATION_MAX_NS (100LL * 366 * 86400 * MST_NS_PER_S)

/*
 * A duration as Go writes it: "1h30m", "1.5s", "250ms", "0". A "d" is 24 hours.
 *
 * Errors   MST_EINVAL: not a duration, negative, or longer than MST_DURATION_MAX_NS.
 */
mst_rc mst_duration_parse(struct mst_str text, int64_t *ret_ns, struct mst_err *err)
    MST_WARN_UNUSED;
/* The same without days, with either sign, and in the whole range of int64. */
mst_rc mst_duration_parse_signed(struct mst_str text, int64_t *ret_ns, struct mst_err *err)
    MST_WARN_UNUSED;
/* As Go prints it: "1h30m0s", "1.5s", "250ms", "0s". */
void mst_duration_print(int64_t ns, struct mst_buf *out);
/* For people: two units at most, nothing below a millisecond: "1h30m", "36s", "1.5s", "0s". */
void mst_duration_print_short(int64_t ns, struct mst_buf *out);

#endif
