/*
 * gen_successes.c - members succeed more often, as the daemon sees it, and their objects go.
 */
#include "sim.h"

static void begin(struct sim *s)
{
    s->world.success_watch = sim_chance(&s->world, 60);
}

static void op(struct sim *s)
{
    const int i = sim_draw(&s->world, SIM_PODS);
    const struct sim_pod *p = &s->world.pods[i];
    if (p->succeeded && sim_chance(&s->world, 30))
        sim_remove_pod(s, i);
    else if (p->live && p->group != SIM_NONE && p->node != SIM_NONE && sim_chance(&s->world, 30))
        sim_finish_pod(s, i, true);
}

const struct sim_feature sim_feature_successes = {
    .name = "successes", .percent = 50, .muster_only = true, .begin = begin, .op = op
};
