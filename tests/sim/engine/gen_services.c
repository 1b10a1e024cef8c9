/*
 * gen_services.c - many standalone pods belong to one of two ReplicaSets, which change their size
 *                  and replace running pods.
 */
#include "sim.h"

static void send_set(struct sim *s, int i)
{
    sim_trace(s, "  s%d wants %d pods\n", i, s->world.service_sizes[i]);
    struct mst_object *set =
        sim_object(&s->world,
                   "{'apiVersion':'apps/v1','kind':'ReplicaSet','metadata':{'name':'s%d'},"
                   "'spec':{'replicas':%d}}",
                   i, s->world.service_sizes[i]);
    if (s->world.old_services)
        set->u.meta.created = (struct mst_time){ .unix_s = SIM_START_S - 3600, .set = true };
    sim_send(s, MST_EVENT_SET, set);
}

static void list(struct sim *s)
{
    for (int i = 0; i < SIM_SERVICES; i++)
        send_set(s, i);
}

static void configure(struct sim *s, struct mst_buf *args)
{
    (void)args;
    s->world.gpus = true;
}

static void begin(struct sim *s)
{
    for (int i = 0; i < SIM_SERVICES; i++)
        s->world.service_sizes[i] = 1 + sim_draw(&s->world, 6);
    list(s);
}

static void op(struct sim *s)
{
    struct sim_world *w = &s->world;
    if (sim_chance(w, 3)) {
        const int i = sim_draw(w, SIM_SERVICES);
        w->service_sizes[i] = sim_draw(w, 7);
        send_set(s, i);
    }
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (!p->live || p->controller < SIM_FIRST_SERVICE || p->node == SIM_NONE ||
            !sim_chance(w, 10))
            continue;
        sim_remove_pod(s, i);
        if (!p->live && sim_chance(w, 70))
            sim_recreate_pod(s, i);
    }
}

/* The checks know one priority for all holds of a service. */
static void pod_added(struct sim *s, int pod)
{
    struct sim_pod *p = &s->world.pods[pod];
    if (p->group != SIM_NONE || p->recreated || s->world.moves.model || p->priority % 10 ||
        (unsigned)p->priority / 10 >= SIM_SERVICES || sim_chance(&s->world, 25))
        return;
    p->controller = SIM_FIRST_SERVICE + (uint32_t)p->priority / 10;
    p->extras.movable = false;
    sim_trace(s, "  p%d belongs to s%d\n", pod, p->priority / 10);
    for (int node = 0; s->now < s->refused_until_ns[pod] && node < SIM_REFUSING_NODES; node++)
        sim_send_refusal(s, pod, node); /* A refusal goes by the pod's owner. */
}

static void decorate(struct sim *s, const struct sim_pod *p, struct mst_pod *pod)
{
    if (p->controller < SIM_FIRST_SERVICE)
        return;
    const struct mst_str name =
        sim_name(&s->world.event, 's', (int)(p->controller - SIM_FIRST_SERVICE));
    pod->meta.owners.v = MST_NEW(&s->world.event, struct mst_owner);
    pod->meta.owners.n = 1;
    *pod->meta.owners.v = (struct mst_owner){ .api_version = MST_STR("apps/v1"),
                                              .kind = MST_STR("ReplicaSet"),
                                              .name = name,
                                              .uid = name,
                                              .controller = { true, true } };
}

const struct sim_feature sim_feature_services = {
    .name = "services",
    .percent = 30,
    .muster_only = true,
    .configure = configure,
    .begin = begin,
    .list = list,
    .op = op,
    .probe = op,
    .pod_added = pod_added,
    .decorate = decorate,
};
