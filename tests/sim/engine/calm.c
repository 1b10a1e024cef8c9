/*
 * calm.c - a world without faults, in which gangs arrive one by one on partly used racks.
 *
 * check_racks.c judges a gang only while nothing else is in flight, which is rare in random worlds.
 */
#include "script.h"

enum { NODE_CPU = 2000, POD_CPU = 1000, ONE_GPU_MEMORY = 10, GANGS = 2 };

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_pod shape = sim_shape(SIM_NONE, POD_CPU, 0);
    w->racks = w->gpus = true;
    shape.memory = ONE_GPU_MEMORY;
    for (int node = 0; node < SIM_NODES; node++) {
        sim_add_plain_node(s, node, NODE_CPU);
        if (sim_chance(w, 50))
            (void)sim_start_on(s, shape, node);
    }
    for (shape.group = 0; shape.group < GANGS; shape.group++) {
        const int size = 2 + sim_draw(w, 3);
        sim_add_plain_group(s, shape.group, size);
        w->groups[shape.group].memory = shape.memory;
        for (int i = 0; i < size; i++)
            (void)sim_submit(s, shape);
        sim_wait(s, SIM_SECOND);
        if (sim_running(w, shape.group) != size)
            sim_flaw(s, SIM_FLAW_WAIT, "g%d waits, although it fits", shape.group);
    }
}

const struct sim_script sim_calm = { .name = "calm", .run = run };
