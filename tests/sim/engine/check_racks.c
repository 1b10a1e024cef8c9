/*
 * check_racks.c - a gang that starts takes one GPU model, and one rack, if one certainly holds it.
 *
 * Not here: that this makes no job wait (check_progress.c).
 */
#include "fit.h"

/* Returns the gang's members if this step has placed and bound them all, and otherwise 0. */
static uint64_t starters_of(const struct sim *s, int group)
{
    uint64_t pods = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        const struct sim_attempt *a = &s->attempts[i];
        if (p->live && p->group != group &&
            (a->preparing || p->nominated != SIM_NONE || sim_reserves(&s->world, p)))
            return 0; /* The engine only estimates what such a pod leaves of its node. */
        if (!p->live || p->group != group)
            continue;
        if (!a->bound_now || a->step != s->steps || p->node != SIM_NONE)
            return 0;
        pods |= UINT64_C(1) << i;
    }
    return pods;
}

static bool fit_on(const struct sim *s, uint64_t pods, unsigned nodes)
{
    struct sim_plan plan = sim_plan_of(s, false);
    for (int i = 0; i < SIM_PODS; i++)
        plan.at[i] = pods >> i & 1 ? SIM_NONE : plan.at[i];
    for (int node = 0; node < SIM_NODES; node++)
        while (pods && nodes >> node & 1 && sim_plan_place(s, &plan, __builtin_ctzll(pods), node))
            pods &= pods - 1;
    return !pods;
}

static void check_level(struct sim *s, int group, uint64_t pods, bool by_rack)
{
    unsigned domains[SIM_NODES] = { 0 }, used = 0, doubtful = 0;
    bool possible = false, is_level = !by_rack;
    for (int node = 0; node < SIM_NODES; node++) {
        const int domain = by_rack ? sim_rack_of(node) : node % 2;
        if (domain != SIM_NONE && s->world.nodes[node].live &&
            sim_node_gpus(&s->world, &s->world.nodes[node]))
            domains[domain] |= 1u << node;
        /* A gang scatters rather than take a node with announced maintenance. */
        if (s->world.nodes[node].draining || s->world.nodes[node].closes_s)
            doubtful |= 1u << node;
    }
    for (int i = 0; i < SIM_PODS; i++)
        used |= pods >> i & 1 ? 1u << sim_node_of(s, i) : 0;
    bool within = __builtin_popcount(used) == 1; /* That node may have no rack. */
    for (int d = 0; d < SIM_NODES; d++) {
        within |= !(used & ~domains[d]);
        possible |= fit_on(s, pods, domains[d] & ~doubtful);
        is_level |= __builtin_popcount(domains[d]) > 1;
    }
    s->counts[SIM_COUNT_COMPACT] += possible && is_level;
    if (possible && is_level && !within)
        sim_flaw(s, SIM_FLAW_PLACEMENT, "g%d is scattered, although one %s holds it", group,
                 by_rack ? "rack" : "model");
}

static void step(struct sim *s)
{
    const struct sim_world *w = &s->world;
    if (s->any_refused && !(s->switched_off & SIM_NO_AVOIDANCE))
        return; /* A gang scatters rather than return to a node that has refused it. */
    for (int group = 0; w->racks && !w->domains && !s->holds.n && group < SIM_GROUPS; group++) {
        const struct sim_group *g = &w->groups[group];
        if (g->form != SIM_NATIVE || !g->gang || g->one_zone || sim_parent(w, group) != SIM_NONE ||
            !sim_gpus(w, g->memory) || g->extras.device || g->extras.volume)
            continue;
        const uint64_t pods = starters_of(s, group);
        for (int by_rack = 0; by_rack < 2 && __builtin_popcountll(pods) > 1; by_rack++)
            check_level(s, group, pods, by_rack);
    }
}

const struct sim_check sim_check_racks = { .step = step };
