/*
 * sim_gangs.h - the invariants of gangs, trees and topology constraints, checked after each step.
 *
 * Members are counted in the world. The engine's own counters would repeat its mistakes.
 */
#ifndef MST_SIM_GANGS_H
#define MST_SIM_GANGS_H

#include "sim_state.h"

/* The node that the pod is bound or being bound to, or SIM_NONE. */
static inline int sim_node_of(const struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    if (!p->live)
        return SIM_NONE;
    for (uint32_t k = 0; p->node == SIM_NONE && k < s->binds.n; k++)
        if (s->binds.v[k].pod == pod && s->binds.v[k].uid == p->uid)
            return s->binds.v[k].node;
    return p->node;
}

/* Profile upstream also counts members that are terminating, being evicted or on a deleted node. */
static inline bool sim_counts(const struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    bool leaving = p->deleting;
    for (uint32_t k = 0; k < s->evictions.n; k++)
        leaving |= s->evictions.v[k].pod == pod && s->evictions.v[k].uid == p->uid;
    const int node = sim_node_of(s, pod);
    return node != SIM_NONE && (s->config.upstream || (!leaving && s->world.nodes[node].live));
}

struct sim_tally {
    int have;           /* members, or children that reach their minimum */
    unsigned zones;     /* of the members, a bit each */
    unsigned new_zones; /* of those bound by this step */
};

static inline struct sim_tally sim_tally_of(const struct sim *s, int group)
{
    struct sim_tally t = { 0 };
    for (int i = 0; i < SIM_PODS; i++) {
        if (s->world.pods[i].group != group || !sim_counts(s, i))
            continue;
        const struct sim_node *node = &s->world.nodes[sim_node_of(s, i)];
        t.have++;
        t.zones |= (unsigned)node->live << node->zone;
        t.new_zones |= (unsigned)s->bound_now[i] << node->zone;
    }
    return t;
}

/* Checks one group, and adds it to the tally of its parent, if it has one. */
static inline void sim_check_gang(struct sim *s, const struct sim_group *g, struct mst_str name,
                                  struct sim_tally t, struct sim_tally *parent)
{
    const int min = g->gang ? g->min : 1;
    if (t.new_zones && (!g->live || t.have < min))
        sim_fail(s, "%.*s starts with %d of %d", MST_ARG(name), t.have, min);
    if (t.new_zones && g->one_zone && __builtin_popcount(t.zones) > 1)
        sim_fail(s, "%.*s spans several zones", MST_ARG(name));
    if (!parent || !g->live)
        return;
    parent->have += t.have >= min;
    parent->zones |= t.zones;
    parent->new_zones |= t.new_zones;
}

/* True if the pods in `left` can be added to `at` in some order. Recurses once per pod. */
static inline bool sim_spreads(const struct sim *s, int *at, uint64_t left, struct mst_map *tried)
{
    if (!mst_map_set(tried, (struct mst_str){ (const char *)&left, sizeof(left) }, 0))
        return false;
    for (int i = 0; i < SIM_PODS; i++) {
        if (!(left >> i & 1) || sim_skewed(&s->world, i, sim_node_of(s, i), at))
            continue;
        at[i] = sim_node_of(s, i);
        if (sim_spreads(s, at, left & ~(UINT64_C(1) << i), tried))
            return true;
        at[i] = SIM_NONE;
    }
    return !left;
}

/* The placement search may order the members differently from their bindings. */
static inline void sim_check_spread(struct sim *s)
{
    MST_AUTO(mst_map) tried = { 0 };
    int at[SIM_PODS];
    uint64_t left = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        at[i] = s->bound_now[i] ? SIM_NONE : sim_node_of(s, i);
        left |= (uint64_t)s->bound_now[i] << i;
    }
    if (!sim_spreads(s, at, left, &tried))
        sim_fail(s, "the bindings of a step break a spread constraint in every order");
}

static inline void sim_check_gangs(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_tally composites[SIM_COMPOSITES] = { 0 };
    if (!memchr(s->bound_now, 1, sizeof(s->bound_now)))
        return;
    for (int i = 0; i < SIM_GROUPS; i++) {
        const int parent = sim_parent(w, i);
        sim_check_gang(s, &w->groups[i], sim_name(&w->event, 'g', i), sim_tally_of(s, i),
                       parent == SIM_NONE ? NULL : &composites[parent]);
    }
    sim_check_gang(s, &w->composites[1], MST_STR("c1"), composites[1], &composites[0]);
    sim_check_gang(s, &w->composites[0], MST_STR("c0"), composites[0], NULL);
    if (w->domains && !s->failed)
        sim_check_spread(s);
    memset(s->bound_now, 0, sizeof(s->bound_now));
}

#endif
