/*
 * gen_rivals.c - pods wait for another scheduler, and the engine gives that scheduler time.
 *
 * The common operations bind and delete such pods. The world of races.c judges the pauses.
 */
#include "sim.h"

int sim_add_rival(struct sim *s, struct sim_pod shape)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        if (w->pods[i].live || w->pods[i].succeeded)
            continue;
        shape.live = shape.other_scheduler = true;
        shape.uid = ++w->uids;
        shape.created_s = s->now / SIM_SECOND;
        shape.group = shape.node = shape.nominated = SIM_NONE;
        w->pods[i] = shape;
        s->attempts[i] = (struct sim_attempt){ 0 };
        sim_trace(s, "  p%d waits for another scheduler\n", i);
        SIM_FEATURES(s, pod_added, i);
        sim_send_pod(s, i);
        return i;
    }
    return SIM_NONE;
}

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)args;
    s->has_rivals = true;
}

static void op(struct sim *s)
{
    if (sim_chance(&s->world, 8))
        (void)sim_add_rival(s, (struct sim_pod){ .cpu = 500, .memory = 5, .zone = SIM_NONE });
}

const struct sim_feature sim_feature_rivals = {
    .name = "rivals", .percent = 20, .configure = configure, .op = op
};
