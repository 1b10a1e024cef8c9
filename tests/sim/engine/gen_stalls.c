/*
 * gen_stalls.c - containers pull slowly, cannot be pulled or keep crashing, and may recover.
 */
#include "sim.h"

bool sim_has_stalled(const struct sim_world *w, int pod)
{
    bool any = false;
    for (int i = 0; i < SIM_PODS; i++)
        any |= w->pods[i].stalled && sim_together(w, i, pod);
    return any;
}

static void op(struct sim *s)
{
    static const char *const reasons[] = { "ImagePullBackOff", "CrashLoopBackOff",
                                           "ContainerCreating", NULL };
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &w->pods[i];
        if (!p->live || p->node == SIM_NONE || p->deleting || !sim_chance(w, 15))
            continue;
        const int reason = sim_draw(w, MST_COUNT(reasons));
        p->waiting = reasons[reason];
        p->stalled |= reason < 2;
        sim_trace(s, "  p%d is in %s\n", i, p->waiting ? p->waiting : "order");
        sim_changed(s, p->node, p->group);
        sim_send_pod(s, i);
    }
}

const struct sim_feature sim_feature_stalls = {
    .name = "stalls", .percent = 20, .muster_only = true, .op = op
};
