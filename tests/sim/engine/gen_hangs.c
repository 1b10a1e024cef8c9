/*
 * gen_hangs.c - terminating pods become overdue, at once or within some seconds.
 */
#include "sim.h"

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!p->live || p->node == SIM_NONE || !p->deleting || p->due_s || !sim_chance(w, 50))
            continue;
        p->due_s = s->now / SIM_SECOND - 300 + sim_draw(w, 5);
        sim_trace(s, "  p%d hangs\n", i);
        sim_changed(s, p->node, p->group);
        sim_send_pod(s, i);
    }
}

const struct sim_feature sim_feature_hangs = {
    .name = "hangs", .percent = 20, .muster_only = true, .op = op
};
