/*
 * gen_pools.c - the zones are node pools, which the team queues list in some order.
 *
 * Each job is then tried in several passes. Some teams may not use one of the pools.
 * Not here: amounts per pool (contest_stage.c).
 */
#include "sim.h"

enum { TEAMS = 3 };

static void configure(struct sim *s, struct mst_buf *args)
{
    struct sim_world *w = &s->world;
    (void)args;
    if (w->racks) /* Those racks cross the zones, and a better pool outweighs one rack. */
        return;
    w->queues.pools = sim_chance(w, 65) ? "201" : "1902"; /* The zone 9 has no nodes. */
    for (int team = 0; team < TEAMS; team++)
        w->queues.barred[team] = sim_chance(w, 50) ? 1u << sim_draw(w, SIM_ZONES) : 0;
}

const struct sim_feature sim_feature_pools = {
    .name = "pools", .percent = 30, .muster_only = true, .configure = configure
};
