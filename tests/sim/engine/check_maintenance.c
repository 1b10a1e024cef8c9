/*
 * check_maintenance.c - no pod starts on a closed node, and no plain pod on one that it outlasts.
 *
 * Not here: that all other jobs start (check_progress.c).
 */
#include "fit.h"

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (e->kind != MST_EFFECT_BIND)
        return;
    const struct sim_world *w = &s->world;
    const int pod = sim_index(e->name), node = sim_index(e->node);
    const struct sim_pod *p = &w->pods[pod];
    if (s->attempts[pod].step != s->steps || p->priority > MST_USER_PRIORITY_MAX)
        return;
    if (sim_closes_within(w, node, 0))
        sim_fail(s, "p%d starts on n%d, which is closed", pod, node);
    if (p->group == SIM_NONE && !p->extras.movable && p->controller < SIM_FIRST_SERVICE &&
        sim_closes_early(w, pod, node))
        sim_fail(s, "p%d starts on n%d, which closes before it ends", pod, node);
    s->counts[SIM_COUNT_BEFORE_CLOSING] += sim_closes_within(w, node, INT64_MAX);
}

const struct sim_check sim_check_maintenance = { .effect = effect };
