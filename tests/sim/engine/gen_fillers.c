/*
 * gen_fillers.c - some jobs are fillers, of negative priority. As in the guide, most never preempt.
 */
#include "sim.h"

enum { PERCENT = 40, NEVER_PERCENT = 60 };

static int draw_priority(struct sim_world *w)
{
    return sim_chance(w, 80) ? SIM_FILLER_PRIORITY : 2 * SIM_FILLER_PRIORITY;
}

static void begin(struct sim *s)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_GROUPS; i++) {
        struct sim_group *g = &w->groups[i];
        if (sim_job_of(w, i) != i) {
            g->priority = w->groups[0].priority;
        } else if (sim_chance(w, PERCENT)) {
            g->priority = draw_priority(w);
            g->never = sim_parent(w, i) == SIM_NONE && sim_chance(w, NEVER_PERCENT);
        }
    }
}

static void pod_added(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[pod];
    if (p->group != SIM_NONE) {
        p->never |= w->groups[p->group].never;
        return;
    }
    if (p->recreated || w->moves.model || !sim_chance(w, PERCENT))
        return;
    p->priority = draw_priority(w);
    p->never = sim_chance(w, NEVER_PERCENT);
    sim_trace(s, "  p%d has prio %d instead%s\n", pod, p->priority, p->never ? ", never" : "");
}

const struct sim_feature sim_feature_fillers = {
    .name = "fillers", .percent = 35, .muster_only = true, .begin = begin, .pod_added = pod_added
};
