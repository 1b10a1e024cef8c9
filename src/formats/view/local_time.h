/*
 * local_time.h - shows times in the zone of the variable TZ.
 *
 * All of muster writes times in UTC, because one sentence may go to an Event, to JSON and to a
 * terminal. Only the last step before a person reads them converts them, so the zone cannot reach
 * a decision or anything that is stored.
 *
 * Invariants: a converted time is the same instant, and has its offset.
 */
#ifndef MST_LOCAL_TIME_H
#define MST_LOCAL_TIME_H

#include "base/mem.h"

/* Says whether the output of this process is for people. At first it is not. */
void mst_local_time_enable(bool for_people);
/* False if mst_local_times would change nothing. */
bool mst_local_time_is_on(void);
/*
 * Appends the text, with "2026-11-30T12:00:00Z" as "2026-11-30T13:00:00+01:00". Only a time that is
 * a word of its own changes, so one in a path or directly after a quote or "=" stays. With an
 * unknown zone all times stay.
 */
void mst_local_times(struct mst_str text, struct mst_buf *out);
/* Takes what a clock in the zone of TZ shows, counted as if it were UTC. Returns the Unix time. */
int64_t mst_local_time_to_unix(int64_t shown_s);

#endif
