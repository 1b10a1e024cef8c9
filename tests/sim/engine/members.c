/*
 * members.c - see members.h.
 */
#include "members.h"

int sim_node_of(const struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    if (!p->live)
        return SIM_NONE;
    for (uint32_t k = 0; p->node == SIM_NONE && k < s->binds.n; k++)
        if (s->binds.v[k].pod == pod && s->binds.v[k].uid == p->uid)
            return s->binds.v[k].node;
    return p->node;
}

bool sim_is_being_evicted(const struct sim *s, int pod)
{
    for (uint32_t k = 0; k < s->evictions.n; k++)
        if (s->evictions.v[k].pod == pod && s->evictions.v[k].uid == s->world.pods[pod].uid)
            return true;
    return false;
}

bool sim_is_live(const struct sim *s, int pod)
{
    const int node = sim_node_of(s, pod);
    return node != SIM_NONE &&
           (s->o.upstream || (s->world.nodes[node].live && !s->world.pods[pod].deleting &&
                              !sim_is_being_evicted(s, pod)));
}

bool sim_is_lasting_head(const struct sim_world *w, int pod)
{
    const struct sim_pod *p = &w->pods[pod];
    if (p->group == SIM_NONE || p->role)
        return false;
    const struct sim_group *g = &w->groups[p->group];
    return g->elastic && g->owner_kind == SIM_RAY_CLUSTER && !g->whole;
}

struct sim_members sim_members_of(const struct sim *s, int group)
{
    struct sim_members m = { 0 };
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (p->group != group)
            continue;
        const bool waits = sim_waits(p) && !p->gated && sim_node_of(s, i) == SIM_NONE;
        m.live.n[p->role] += sim_is_live(s, i);
        m.succeeded.n[p->role] += p->succeeded && !p->deleting && !s->o.upstream;
        m.waiting.n[p->role] += waits;
        m.preparing.n[p->role] += waits && s->attempts[i].preparing;
    }
    return m;
}

int sim_placeholders_max(const struct sim *s, int group)
{
    const struct sim_group *g = &s->world.groups[group];
    if (g->led ? s->world.leaders_alone || !sim_has_leader(&s->world, group)
               : g->form != SIM_YUNIKORN || s->world.placeholders == SIM_NEVER ||
                     g->placeholders_ended || !g->since_ns)
        return 0;
    const struct sim_members m = sim_members_of(s, group);
    int missing = 0;
    for (int role = 0; role < SIM_ROLES; role++)
        missing += MST_MAX(0, sim_role_min(g, role) - m.live.n[role] - m.waiting.n[role]);
    return missing;
}

bool sim_may_be_dissolved(const struct sim *s, int group)
{
    const struct sim_group *g = &s->world.groups[group];
    return g->form != SIM_NATIVE &&
           (g->min == 1 || (g->form == SIM_OWNER && !g->live) ||
            (g->form == SIM_YUNIKORN && !g->hard && sim_may_have_expired(s, g)));
}

bool sim_may_have_expired(const struct sim *s, const struct sim_group *g)
{
    return s->now - g->since_ns >= g->timeout_s * SIM_SECOND;
}

bool sim_moves_whole(const struct sim *s, int group)
{
    const struct sim_group *g = &s->world.groups[group];
    return (g->gang || g->whole || g->one_zone) && !sim_may_be_dissolved(s, group);
}
