/*
 * survival.c - a world in which the replicas of services come and go, as single pods or as gangs.
 *
 * Each placement is compared with counts that are taken anew from the model.
 */
#include "script.h"

enum { CPU = 1000, ONE_GPU = 10, ROUNDS = 30, SERVICES = 3, GANG_SIZE = 2 };

void sim_describe_replica(struct sim_world *w, const struct sim_pod *p, struct mst_pod *pod)
{
    const struct mst_str name = sim_name(&w->event, 'a', (int)p->controller);
    sim_label(w, &pod->meta, "app", name);
    if (p->group == SIM_NONE) {
        pod->meta.owners.v = MST_NEW(&w->event, struct mst_owner);
        pod->meta.owners.v[pod->meta.owners.n++] = (struct mst_owner){
            MST_STR("apps/v1"), MST_STR("ReplicaSet"), name, name, { true, true }, { 0 }
        };
    } else if (p->controller) {
        pod->spec.spread.v = MST_NEW(&w->event, struct mst_spread_constraint);
        pod->spec.spread.v[pod->spec.spread.n++] = (struct mst_spread_constraint){
            .max_skew = 1,
            .topology_key = sim_sym(w, "zone"),
            .when_unsatisfiable = sim_sym(w, "ScheduleAnyway"),
            .label_selector = sim_service_object(w, (int)p->controller)->u.selector.selector,
        };
    }
}

struct census {
    int room[SIM_NODES], replicas[SIM_NODES], total;
};

/* The arrays are by zone or by node. */
static struct census census_of(const struct sim_world *w, uint32_t service, bool by_zone)
{
    struct census c = { 0 };
    for (int node = 0; node < SIM_NODES; node++) {
        const int at = by_zone ? w->nodes[node].zone : node;
        c.room[at] += (int)(w->nodes[node].cpu / CPU);
        for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++) {
            const bool here = p->live && p->node == node;
            c.room[at] -= here;
            c.replicas[at] += here && p->controller == service;
            c.total += here && p->controller == service;
        }
    }
    return c;
}

static int submit(struct sim *s, int group, uint32_t service)
{
    struct sim_pod shape = sim_shape(group, CPU, 0);
    shape.memory = ONE_GPU;
    shape.controller = service;
    return sim_submit(s, shape);
}

static void add_single(struct sim *s, uint32_t service)
{
    const struct census c = census_of(&s->world, service, false);
    const int pod = submit(s, SIM_NONE, service), half = (c.total + 2) / 2;
    sim_wait(s, SIM_SECOND);
    const int chosen = s->world.pods[pod].node;
    for (int node = 0; node < SIM_NODES; node++) {
        if (node == chosen || !c.room[node])
            continue;
        if (chosen == SIM_NONE || c.replicas[chosen] >= half)
            sim_flaw(s, SIM_FLAW_PLACEMENT,
                     "p%d waits or joins most of its service, although n%d has room", pod, node);
        s->counts[SIM_COUNT_REPLICA_APART] += c.replicas[node] >= half;
    }
    if (chosen == SIM_NONE)
        sim_remove_pod(s, pod);
}

static void add_gang(struct sim *s, int group)
{
    struct sim_world *w = &s->world;
    const struct census c = census_of(w, 1, true);
    int fewest = SIM_PODS;
    for (int zone = 0; zone < SIM_ZONES; zone++)
        if (c.room[zone] >= GANG_SIZE)
            fewest = MST_MIN(fewest, c.replicas[zone]);
    if (fewest == SIM_PODS)
        return;
    w->groups[group] = (struct sim_group){ .live = true,
                                           .uid = ++w->uids,
                                           .gang = true,
                                           .min = GANG_SIZE,
                                           .zone = SIM_NONE,
                                           .one_zone = sim_chance(w, 50) };
    sim_send_group(s, group);
    const struct sim_pod *leader = &w->pods[submit(s, group, 1)];
    const struct sim_pod *worker = &w->pods[submit(s, group, 0)];
    sim_wait(s, SIM_SECOND);
    if (sim_running(w, group) < GANG_SIZE ||
        w->nodes[leader->node].zone != w->nodes[worker->node].zone ||
        c.replicas[w->nodes[leader->node].zone] > fewest)
        sim_flaw(s, SIM_FLAW_PLACEMENT, "g%d is not within a zone that has only %d other replicas",
                 group, fewest);
    s->counts[SIM_COUNT_GANG_APART] += c.total > 0;
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    const bool gangs = sim_chance(w, 50);
    w->gpus = w->survival = true;
    for (int i = 0, n = gangs ? SIM_NODES : 2 + sim_draw(w, 4); i < n; i++) {
        w->nodes[i] = (struct sim_node){ .live = true,
                                         .cpu = CPU * (1 + sim_draw(w, gangs ? 3 : 8)),
                                         .memory = 100,
                                         .pods = 20,
                                         .zone = i % SIM_ZONES };
        sim_send_node(s, i);
    }
    for (int group = 0; gangs && group < SIM_GROUPS; group++)
        add_gang(s, group);
    for (int service = 1; !gangs && service <= SERVICES; service++)
        sim_send(s, MST_EVENT_SET, sim_service_object(w, service));
    for (int round = 0; !gangs && round < ROUNDS; round++) {
        add_single(s, 1 + (uint32_t)sim_draw(w, SERVICES));
        const int lost = sim_draw(w, ROUNDS);
        if (w->pods[lost].live)
            sim_remove_pod(s, lost);
    }
}

const struct sim_script sim_survival = { .name = "survival",
                                         .run = run,
                                         .args = "compactLevels: [zone], " };
