/*
 * gen_reasons.c - the argument `evictions` leaves out some reasons, or all.
 *
 * This feature is configured last, because it takes back what others have turned on.
 */
#include "sim.h"

static void configure(struct sim *s, struct mst_buf *args)
{
    struct sim_world *w = &s->world;
    const int percent = sim_chance(w, 20) ? 0 : 60;
    bool any = false;
    mst_buf_text(args, "evictions: [");
    for (int reason = 0; reason < MST_EVICTED_REST; reason++) {
        if (sim_chance(w, percent)) {
            mst_buf_printf(args, "%s%s", any ? ", " : "", mst_eviction_reasons[reason]);
            any = true;
        } else {
            w->left_out |= 1u << reason;
        }
    }
    mst_buf_text(args, "], ");
    if (!any)
        w->left_out |= 1u << MST_EVICTED_REST;
    if (!sim_evicts_for(w, MST_EVICTED_RECLAIM))
        w->queues.reclaim = SIM_RECLAIM_NEVER;
    if (!sim_evicts_for(w, MST_EVICTED_RELEASE))
        w->release_after_s = 0;
    s->counts[SIM_COUNT_NO_EVICTIONS] += !any;
}

const struct sim_feature sim_feature_reasons = {
    .name = "reasons", .percent = 15, .muster_only = true, .configure = configure
};
