/*
 * fit_held.c - whether a pod fits beside stand-ins, reservations and placeholders.
 *
 * The API shows what holds a reservation, but neither its nodes nor the pods that it waits
 * for. A plan for a node is any set of reserved members and of pods that stay, within the node's
 * capacity. A pod that fits beside every such set fits beside the real one.
 */
#include "holds.h"

enum { STEPS_MAX = 2000 };

struct search {
    struct sim_load items[SIM_PODS]; /* reserved members first */
    int reserved, count;
    struct sim_load capacity, newcomers;
    int steps;
};

/* Whether a plan that extends `used` leaves too little. Recurses once per item. */
static bool crowds_out(struct search *x, int first, int end, struct sim_load used)
{
    for (int i = first; i < end; i++) {
        const struct sim_load next = sim_load_add(used, x->items[i], 1);
        if ((i > first && !memcmp(&x->items[i], &x->items[i - 1], sizeof(next))) ||
            (i < x->reserved && sim_excess(next, x->capacity, x->items[i]) != SIM_NONE) ||
            (i >= x->reserved && sim_excess(next, x->capacity, used) != SIM_NONE))
            continue;
        if (++x->steps > STEPS_MAX ||
            sim_excess(sim_load_add(next, x->newcomers, 1), x->capacity, x->newcomers) != SIM_NONE)
            return true;
        /* tidy: allow recursion: at most SIM_PODS deep */
        if (crowds_out(x, i + 1, x->count, next))
            return true;
    }
    return false;
}

/* A reservation does not keep out pods of higher priority, unless they are another team's. */
static bool is_reserved_against(const struct sim *s, int member, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *m = &w->pods[member], *p = &w->pods[pod];
    /* The pod of a sweep shows its reservation only after a minute. */
    return sim_waits(m) && member != pod && (sim_reserves(w, m) || sim_reserved_for(s, member)) &&
           (!sim_together(w, member, pod) || sim_may_be_dissolved(s, p->group)) &&
           (m->priority >= sim_least_priority(w, p) || sim_may_be_rivals(m, p));
}

/* Whether the member may matter to the pod by more than its requests. */
static bool interferes(const struct sim_world *w, const struct sim_pod *m, const struct sim_pod *p)
{
    if ((m->extras.device && p->extras.device) || (m->port && m->port == p->port))
        return true;
    return w->domains && ((m->wish == SIM_APART && m->from == p->app) ||
                          (p->wish == SIM_APART && p->from == m->app) ||
                          (p->wish > SIM_APART && p->app == m->app));
}

static bool fits_beside_placeholders(const struct sim *s, int pod, int node, struct sim_load *all)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    for (int i = 0; i < SIM_GROUPS; i++) {
        const struct sim_group *g = &w->groups[i];
        const int count = sim_placeholders_max(s, i);
        const struct sim_pod shape = { .cpu = g->cpu, .memory = g->memory };
        if (count && g->extras.device && p->extras.device)
            return false;
        *all = sim_load_add(*all, sim_load_of(w, &shape), count);
    }
    return sim_excess(*all, sim_capacity_of(w, node), sim_load_of(w, p)) == SIM_NONE;
}

/* Adds the stand-ins that may keep the pod out. Returns false if more than their requests may. */
static bool add_stand_ins(const struct sim *s, int pod, int node, struct sim_load *all)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *model;
    SIM_EACH_HOLD (h, &s->holds) {
        if (h->node == SIM_NONE || w->nodes[h->node].zone != w->nodes[node].zone ||
            sim_hold_is_for(s, h, pod) || sim_hold_yields(s, h, pod))
            continue;
        for (uint32_t at = 0; (model = sim_hold_model(s, h, &at));)
            if (h->node == node ? interferes(w, model, &w->pods[pod])
                                : sim_apart(w, model, h->node, &w->pods[pod], node))
                return false;
        if (h->node == node)
            *all = sim_load_add(*all, sim_hold_load(h), 1);
    }
    return true;
}

/* Returns whether a stand-in may take over the room of this terminating pod. */
static bool is_followed(const struct sim *s, const struct sim_pod *p)
{
    const struct sim_pod *model;
    SIM_EACH_HOLD (h, &s->holds)
        for (uint32_t at = 0; (model = sim_hold_model(s, h, &at));)
            if (h->dormant && model == p && p->deleting)
                return true;
    return false;
}

/* A member keeps a node that has just got a taint, also from the pods that tolerate it. */
static bool may_reserve_node(const struct sim *s, const struct sim_pod *member, int node)
{
    const struct sim_outage *outage = &s->outages[node];
    struct sim_pod awaiting = *member;
    awaiting.tolerates |= s->now < outage->until_ns && !outage->before.tainted;
    return sim_welcome(&s->world, &awaiting, node);
}

bool sim_fits_beside_held(const struct sim *s, const struct sim_plan *plan, int pod, int node,
                          struct sim_load used)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    const struct sim_load wanted = sim_load_add(used, sim_load_of(w, p), 1);
    struct sim_load all = wanted;
    if (!add_stand_ins(s, pod, node, &all) || !fits_beside_placeholders(s, pod, node, &all))
        return false;
    struct search x = { .capacity = sim_capacity_of(w, node) };
    x.newcomers = sim_load_add(sim_load_of(w, p), sim_load_add(all, wanted, -1), 1);
    for (int i = 0; i < SIM_PODS; i++) {
        if (!is_reserved_against(s, i, pod))
            continue;
        if (interferes(w, &w->pods[i], p))
            return false;
        if (may_reserve_node(s, &w->pods[i], node))
            x.items[x.reserved++] = sim_load_of(w, &w->pods[i]);
    }
    x.count = x.reserved;
    for (int i = 0; i < SIM_PODS && x.reserved; i++) {
        const struct sim_pod *o = &w->pods[i];
        const bool nominee = o->live && o->nominated == node && i != pod;
        if (nominee || (plan->at[i] == node && (plan->placed >> i & 1 || is_followed(s, o))))
            x.newcomers = sim_load_add(x.newcomers, sim_load_of(w, o), 1);
        else if (plan->at[i] == node)
            x.items[x.count++] = sim_load_of(w, o);
    }
    return !crowds_out(&x, 0, x.reserved, (struct sim_load){ 0 });
}
