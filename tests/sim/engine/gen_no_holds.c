/*
 * gen_no_holds.c - turns restart holds off, or bounds the time in which the other worlds have them.
 *
 * The API does not show stand-ins, so the checks of progress pause during that time.
 */
#include "fit.h"

enum { HOLD_MAX_S = 900 };

void sim_note_loss(struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];

    if (s->o.upstream || s->no_restart_holds || !p->live || p->group == SIM_NONE ||
        p->node == SIM_NONE)
        return;
    s->restart_leaves |= p->disrupted ? 0 : p->charge.maybe;
    const int64_t hold_s = MST_MIN(s->now / SIM_SECOND + 1 - SIM_START_S, (int64_t)HOLD_MAX_S);
    /* The jobs that it kept out need their initial backoff. */
    s->restart_holds_until_ns =
        MST_MAX(s->restart_holds_until_ns, s->now + (hold_s + 3) * SIM_SECOND);
}

static void configure(struct sim *s, struct mst_buf *args)
{
    s->no_restart_holds = true;
    mst_buf_text(args, "holdForRestart: 0s, ");
}

const struct sim_feature sim_feature_no_holds = {
    .name = "no_holds", .percent = 40, .muster_only = true, .configure = configure
};
