/*
 * gen_small_first.c - jobs are ordered by their GPU time, with delays from seconds to an hour.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    struct sim_world *w = &s->world;
    w->gpus = true;
    w->delay_max_s = 600 << sim_draw(w, 7);
    mst_buf_printf(args, "smallJobsFirst: %ds, ", w->delay_max_s);
}

const struct sim_feature sim_feature_small_first = {
    .name = "small_first",
    .percent = 25,
    .muster_only = true,
    .configure = configure,
};
