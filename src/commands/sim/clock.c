/*
 * clock.c - virtual time: where it starts and how it moves.
 */
#include "sim/clock.h"

void mst_clock_init(struct mst_clock *clock, int64_t start_s)
{
    clock->now_ns = clock->start_ns = start_s * MST_NS_PER_S;
}

void mst_clock_advance(struct mst_clock *clock, int64_t at_ns)
{
    if (at_ns > clock->now_ns)
        clock->now_ns = at_ns;
}

void mst_clock_tick(struct mst_clock *clock)
{
    clock->now_ns += MST_SIM_TICK_NS;
}
