/*
 * gen_release.c - broken gangs are released.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    s->world.release_after_s = 5;
    mst_buf_printf(args, "releaseBrokenAfter: %ds, ", s->world.release_after_s);
}

const struct sim_feature sim_feature_release = {
    .name = "release", .percent = 35, .muster_only = true, .configure = configure
};
