/*
 * gen_maintenance.c - nodes get and lose times of maintenance, and the condition of a drain.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    struct sim_world *w = &s->world;
    (void)args;
    w->now_ns = &s->now;
    if (w->horizon_s)
        return;
    w->assumed_runtime_s = 3600;
    w->horizon_s = 24 * 3600;
}

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int node = sim_draw(w, SIM_NODES);
    struct sim_node *n = &w->nodes[node];
    if (!n->live || !sim_chance(w, 30))
        return;
    if (sim_chance(w, 25))
        n->draining = !n->draining;
    else if (n->closes_s && sim_chance(w, 70))
        n->closes_s = 0;
    else
        n->closes_s = s->now / SIM_SECOND - 10 + (8 << sim_draw(w, 12));
    sim_trace(s, "  n%d closes at %lld%s\n", node, (long long)(n->closes_s % 100000),
              n->draining ? ", draining" : "");
    sim_changed(s, node, SIM_NONE);
    sim_send_node(s, node);
}

const struct sim_feature sim_feature_maintenance = {
    .name = "maintenance", .percent = 20, .muster_only = true, .configure = configure, .op = op
};
