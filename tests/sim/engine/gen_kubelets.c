/*
 * gen_kubelets.c - nodes show the version of their kubelet, and are upgraded.
 */
#include "sim.h"

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_NODES; i++) {
        if (!w->nodes[i].live || (w->nodes[i].kubelet && !sim_chance(w, 10)))
            continue;
        w->nodes[i].kubelet += 1 + sim_draw(w, 2);
        sim_changed(s, i, SIM_NONE);
        sim_send_node(s, i);
    }
}

const struct sim_feature sim_feature_kubelets = {
    .name = "kubelets", .percent = 25, .muster_only = true, .op = op
};
