/*
 * check_refusals.c - a standalone pod avoids the nodes that refused it, if another certainly fits.
 *
 * Not here: that this makes no job wait (check_progress.c).
 */
#include "holds.h"

static bool fits_between(const struct sim *s, int pod, int first, int end)
{
    struct sim_plan plan = sim_plan_of(s, false);
    plan.at[pod] = SIM_NONE;
    for (int node = first; node < end; node++)
        if (!sim_is_reserved(s, node) && sim_plan_place(s, &plan, pod, node))
            return true;
    return false;
}

static void step(struct sim *s)
{
    if (!s->any_refused || s->holds.n || s->switched_off & SIM_NO_AVOIDANCE)
        return;
    if (mst_engine_cluster(s->engine)->restart_holds) /* These began in this step. */
        return;
    for (int i = 0; i < SIM_PODS; i++)
        if (s->attempts[i].preparing)
            return; /* The API does not show which node such a pod holds. */
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        const struct sim_attempt *a = &s->attempts[i];
        if (!p->live || p->group != SIM_NONE || p->node != SIM_NONE || !a->bound_now ||
            a->step != s->steps || s->now >= s->refused_until_ns[i] || p->extras.device ||
            p->extras.volume)
            continue;
        if (sim_node_of(s, i) >= SIM_REFUSING_NODES)
            s->counts[SIM_COUNT_AVOIDED] += fits_between(s, i, 0, SIM_REFUSING_NODES);
        else if (fits_between(s, i, SIM_REFUSING_NODES, SIM_NODES))
            sim_flaw(s, SIM_FLAW_PLACEMENT,
                     "p%d returns to a node that has refused it, although another has room", i);
    }
}

static void restarted(struct sim *s)
{
    memset(s->refused_until_ns, 0, sizeof(s->refused_until_ns));
}

const struct sim_check sim_check_refusals = { .step = step, .restarted = restarted };
