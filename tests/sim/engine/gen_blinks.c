/*
 * gen_blinks.c - while a job has a reservation, a node is cordoned, and mostly soon opened again.
 */
#include "sim.h"

static bool has_reservation(const struct sim_world *w)
{
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        if (sim_waits(p) && sim_reserves(w, p))
            return true;
    return false;
}

static void set_cordon(struct sim *s, int node, bool closed)
{
    struct sim_node *n = &s->world.nodes[node];
    n->unschedulable = n->blinks = closed;
    sim_changed(s, node, SIM_NONE);
    sim_send_node(s, node);
}

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int node = 0; node < SIM_NODES; node++) {
        const struct sim_node *n = &w->nodes[node];
        if (!n->live)
            continue;
        if (n->blinks && sim_chance(w, 70)) {
            set_cordon(s, node, false);
        } else if (!n->unschedulable && has_reservation(w) && sim_chance(w, 20)) {
            set_cordon(s, node, true);
            s->counts[SIM_COUNT_BLINK]++;
        }
    }
}

const struct sim_feature sim_feature_blinks = {
    .name = "blinks", .percent = 20, .muster_only = true, .op = op, .probe = op
};
