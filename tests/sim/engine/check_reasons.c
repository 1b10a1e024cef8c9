/*
 * check_reasons.c - no pod is deleted for a reason that the argument `evictions` leaves out.
 *
 * Not here: Priority and an older gang's Restart (check_victims.c), and Reclaim
 * (check_queues_reclaim.c), which the world's priorities and queues decide.
 */
#include "sim.h"

static void refuse_unless(struct sim *s, const struct mst_effect *e, mst_eviction_reason reason)
{
    if (!sim_evicts_for(&s->world, reason))
        sim_fail(s, "%.*s is evicted, although evictions does not allow %s", MST_ARG(e->name),
                 mst_eviction_reasons[reason]);
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    /* A rehearsal is a deletion too, which a role without that right would refuse. */
    if (!s->world.left_out || (e->kind != MST_EFFECT_EVICT && e->kind != MST_EFFECT_REHEARSAL))
        return;
    refuse_unless(s, e, MST_EVICTED_REST);
    if (e->kind == MST_EFFECT_REHEARSAL)
        return;
    s->counts[SIM_COUNT_LISTED_EVICTION]++;
    if (sim_is_move(e))
        refuse_unless(s, e, MST_EVICTED_MOVE);
    if (sim_is_release(e))
        refuse_unless(s, e, MST_EVICTED_RELEASE);
    if (sim_is_for_rank_zero(e))
        refuse_unless(s, e, MST_EVICTED_RESTART);
}

const struct sim_check sim_check_reasons = { .effect = effect };
