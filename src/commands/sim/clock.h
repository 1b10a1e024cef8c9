/*
 * clock.h - virtual time: where it starts and how it moves.
 */
#ifndef MST_CLOCK_H
#define MST_CLOCK_H

#include "base/time_text.h"
#include "manifest/scenario.h"

#define MST_SIM_START_NS (MST_SIM_START_S * MST_NS_PER_S)
/* Every attempt takes this long, and every event except those of claims and ResourceSlices. */
#define MST_SIM_TICK_NS 1000LL

struct mst_clock {
    int64_t start_ns, now_ns; /* Unix time; never goes back */
};

void mst_clock_init(struct mst_clock *clock, int64_t start_s);
/* To `at_ns`, or not at all when that is in the past. */
void mst_clock_advance(struct mst_clock *clock, int64_t at_ns);
/* One tick on. */
void mst_clock_tick(struct mst_clock *clock);

#endif
