/*
 * gen_system_classes.c - in a team's namespace, some standalone pods with devices name a system
 * class. The checks of team queues grant them nothing for that.
 */
#include "sim.h"

enum { PERCENT = 40, SYSTEM_CLUSTER_CRITICAL = 2000000000 };

static void pod_added(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    struct sim_pod *p = &w->pods[pod];
    const bool has_devices = p->extras.device || sim_gpus(w, p->memory) > 0;
    /* The pods of one controller share their priority. */
    const bool is_alone =
        p->group == SIM_NONE && !p->controller && !p->recreated && !w->moves.model;
    if (!w->queues.namespace_label || !has_devices || !is_alone || !sim_chance(w, PERCENT))
        return;
    p->priority = SYSTEM_CLUSTER_CRITICAL;
    sim_trace(s, "  p%d has a system class instead\n", pod);
}

const struct sim_feature sim_feature_system_classes = {
    .name = "system_classes", .percent = 80, .muster_only = true, .pod_added = pod_added
};
