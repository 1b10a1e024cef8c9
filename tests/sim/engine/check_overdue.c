/*
 * check_overdue.c - no attempt nominates a pod to room that an overdue pod occupies.
 */
#include "sim.h"

static int64_t overdue_cpu(const struct sim *s, int node)
{
    int64_t cpu = 0;
    for (const struct sim_pod *p = s->world.pods; p < s->world.pods + SIM_PODS; p++)
        if (p->live && p->node == node && p->deleting && p->due_s &&
            p->due_s + 300 <= s->now / SIM_SECOND)
            cpu += p->cpu;
    return cpu;
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    const struct sim_world *w = &s->world;
    if (s->o.upstream || e->kind != MST_EFFECT_POD_STATUS || !e->nominated_set || !e->nominated.n)
        return;
    const int pod = sim_index(e->name), node = sim_index(e->nominated);
    const int64_t stuck = overdue_cpu(s, node);
    if (!stuck || s->attempts[pod].step != s->steps || w->pods[pod].nominated == node)
        return;
    s->counts[SIM_COUNT_BESIDE_OVERDUE]++;
    if (w->pods[pod].cpu && stuck + w->pods[pod].cpu > w->nodes[node].cpu)
        sim_flaw(s, SIM_FLAW_HOLD, "p%d is nominated to the room of an overdue pod on n%d", pod,
                 node);
}

const struct sim_check sim_check_overdue = { .effect = effect };
