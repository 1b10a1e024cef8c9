/*
 * gen_no_holds.c - turns restart holds off.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    s->no_restart_holds = true;
    mst_buf_text(args, "holdForRestart: 0s, ");
}

const struct sim_feature sim_feature_no_holds = {
    .name = "no_holds", .percent = 15, .muster_only = true, .configure = configure
};
