/*
 * gen_switches.c - turns off some of the optional policies that report, or avoid refusing nodes.
 *
 * Reports must not change decisions, so some worlds run with and without them. Those runs deliver
 * watch events without random delays, which the extra steps of reports would shift.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)args;
    s->switched_off = 1 + (unsigned)sim_draw(&s->world, SIM_NO_REPORTS | SIM_NO_AVOIDANCE);
    s->counts[SIM_COUNT_SWITCHED_OFF]++;
}

const struct sim_feature sim_feature_switches = {
    .name = "switches", .percent = 20, .muster_only = true, .configure = configure
};
