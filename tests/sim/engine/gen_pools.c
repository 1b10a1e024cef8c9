/*
 * gen_pools.c - the zones are node pools, which the team queues list in some order.
 *
 * Each job is then tried in several passes, but may use all nodes, so every check still holds.
 * Not here: amounts per pool (tests/golden/pools.py).
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)args;
    if (s->world.racks) /* Those racks cross the zones, and a better pool outweighs one rack. */
        return;
    s->world.queues.pools = s->o.seed % 3 ? ", pools: [z2, z0, z1]" : ", pools: [z1, none, z0, z2]";
}

const struct sim_feature sim_feature_pools = {
    .name = "pools", .percent = 30, .muster_only = true, .configure = configure
};
