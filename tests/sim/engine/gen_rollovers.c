/*
 * gen_rollovers.c - the ReplicaSets of gen_services.c are old, and replace a pod while it still
 *                   terminates.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)args;
    s->world.old_services = true;
}

static int free_slot(const struct sim_world *w)
{
    for (int i = 0; i < SIM_PODS; i++)
        if (!w->pods[i].live && !w->pods[i].succeeded)
            return i;
    return SIM_NONE;
}

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        const bool runs = p->live && p->node != SIM_NONE && !p->deleting;
        if (!runs || p->controller < SIM_FIRST_SERVICE || !sim_chance(w, 15))
            continue;
        const int next = free_slot(w);
        if (next == SIM_NONE)
            return;
        sim_trace(s, "  p%d terminates, and p%d replaces it\n", i, next);
        p->deleting = true;
        sim_changed(s, p->node, p->group);
        sim_send_pod(s, i);
        w->pods[next] = *p;
        sim_recreate_pod(s, next);
    }
}

const struct sim_feature sim_feature_rollovers = {
    .name = "rollovers", .percent = 50, .muster_only = true, .configure = configure, .op = op
};
