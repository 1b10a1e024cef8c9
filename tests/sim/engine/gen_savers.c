/*
 * gen_savers.c - pods ask for four hours to stop, and some victims take that long.
 *
 * Half of those victims seem to have been evicted an hour ago, since few runs last for so long.
 */
#include "sim.h"

enum { HOUR_S = 3600 };

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)args;
    s->world.saves_s = 4 * HOUR_S;
}

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!p->live || p->node == SIM_NONE || !p->deleting || !p->disrupted || p->due_s)
            continue;
        p->disrupted_s -= sim_chance(w, 50) ? HOUR_S : 0;
        p->due_s = p->disrupted_s + w->saves_s;
        sim_trace(s, "  p%d saves\n", i);
        sim_changed(s, p->node, p->group);
        sim_send_pod(s, i);
    }
}

const struct sim_feature sim_feature_savers = {
    .name = "savers", .percent = 15, .muster_only = true, .configure = configure, .op = op
};
