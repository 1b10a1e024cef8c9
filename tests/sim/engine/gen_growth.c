/*
 * gen_growth.c - nodes have a time of creation, and half of the worlds declare an autoscaler.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    struct sim_world *w = &s->world;
    w->grows = true;
    w->always_grows = sim_chance(w, 50);
    if (w->always_grows)
        mst_buf_text(args, "clusterGrows: Always, ");
}

/* A replica starts over with pods that fill the largest node, which is emptied for its leader. */
static void probe(struct sim *s)
{
    struct sim_world *w = &s->world;
    int group = SIM_GROUPS - 1;
    while (group && !(w->groups[group].led && w->groups[group].live && w->groups[group].min > 1))
        group--;
    struct sim_group *g = &w->groups[group];
    if (!g->led || !g->live)
        return;
    int node = 0;
    for (int i = 0; i < SIM_NODES; i++)
        if (w->nodes[i].live && (!w->nodes[node].live || w->nodes[i].cpu > w->nodes[node].cpu))
            node = i;
    for (int i = 0; i < SIM_PODS; i++)
        if ((w->pods[i].group == group || w->pods[i].node == node || w->pods[i].node == SIM_NONE) &&
            (w->pods[i].live || w->pods[i].succeeded))
            sim_remove_pod(s, i);
    sim_wait(s, SIM_SECOND);
    g->placed = false;
    g->cpu = w->nodes[node].cpu;
    sim_add_pods(s, group, 1);
    sim_wait(s, 25 * SIM_SECOND);
}

const struct sim_feature sim_feature_growth = {
    .name = "growth",
    .percent = 70,
    .muster_only = true,
    .configure = configure,
    .probe = probe,
};
