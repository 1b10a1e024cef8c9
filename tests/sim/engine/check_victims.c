/*
 * check_victims.c - preemption evicts only pods of lower priority, for a nominated preemptor, and
 * neither breaks a gang nor violates a budget where one other victim would do.
 *
 * Priority says nothing between team queues (check_queues_reclaim.c), and within one the order of
 * its units decides whether a gang or a spare member goes.
 */
#include "queues.h"

/* A foreign gang has the lowest priority of its members, which is at least this. */
static int victim_priority(const struct sim_world *w, const struct sim_pod *p)
{
    const bool grouped = p->group != SIM_NONE &&
                         (w->groups[p->group].live || w->groups[p->group].form != SIM_NATIVE);
    return grouped ? w->groups[p->group].priority : p->priority;
}

static int preemptor_priority(const struct sim *s)
{
    const struct sim_pod *p = &s->world.pods[s->attempted];
    const struct sim_group *root = sim_root(&s->world, p);
    return root && root->form == SIM_NATIVE ? root->priority : p->priority;
}

/* An exempt member goes with its gang, whose other victims are judged by their queue. */
static bool is_of_rival(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    bool any = sim_may_be_rivals(&w->pods[pod], &w->pods[s->attempted]);
    for (int i = 0; i < SIM_PODS && w->pods[pod].other_scheduler; i++) {
        const bool ran = sim_is_live(s, i) || s->attempts[i].evicted_step == s->steps;
        any |= ran && sim_together(w, i, pod) &&
               sim_may_be_rivals(&w->pods[i], &w->pods[s->attempted]);
    }
    return any;
}

/* An exempt member that has started late follows its gang, whose eviction was judged before. */
static bool follows_evicted_gang(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    if (!w->queues.on || !p->other_scheduler || p->group == SIM_NONE || !w->groups[p->group].whole)
        return false;
    bool any = false;
    for (int i = 0; i < SIM_PODS; i++) {
        if (!w->pods[i].live || w->pods[i].other_scheduler || !sim_together(w, i, pod))
            continue;
        if (sim_is_live(s, i) && !s->attempts[i].victim)
            return false;
        any |= sim_is_being_evicted(s, i);
    }
    return any;
}

static bool is_nominated(const struct sim *s)
{
    const struct sim_world *w = &s->world;
    const int group = w->pods[s->attempted].group;
    bool any = group != SIM_NONE && /* its placeholders */
               (w->groups[group].form == SIM_YUNIKORN || w->groups[group].led);
    for (int i = 0; i < SIM_PODS; i++)
        any |= w->pods[i].live && w->pods[i].node == SIM_NONE && w->pods[i].nominated != SIM_NONE &&
               sim_together(w, i, s->attempted);
    return any;
}

/* ---- cheaper victims ---- */

static bool is_covered(const struct sim_world *w, const struct sim_pod *p)
{
    return p->extras.budget && w->budgets[p->extras.budget - 1].live;
}

/* The live members of the pod's flat gang beyond its minimum; -1 if that is no such gang's size. */
static int surplus_of(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const int group = w->pods[pod].group;
    if (group == SIM_NONE || sim_parent(w, group) != SIM_NONE || !sim_is_live(s, pod))
        return -1;
    const struct sim_group *g = &w->groups[group];
    const struct sim_members m = sim_members_of(s, group);
    if (!g->live || !g->gang || g->roles || g->min < 2 || sim_total(m.succeeded))
        return -1;
    return sim_total(m.live) - g->min;
}

/* Whether the standalone preemptor fits once this pod alone is gone. */
static bool suffices(const struct sim *s, int victim)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *v = &w->pods[victim];
    if (!sim_is_live(s, victim) || v->node == SIM_NONE || is_covered(w, v) ||
        (w->queues.on
             ? !(sim_candidates_for(s, s->attempted, sim_request_of(w, &w->pods[s->attempted])) >>
                     victim &
                 1)
             : v->priority >= preemptor_priority(s) || !sim_evicts_for(w, MST_EVICTED_PRIORITY)) ||
        sim_parent(w, v->group) != SIM_NONE ||
        (v->group != SIM_NONE && (w->groups[v->group].whole || surplus_of(s, victim) < 1)))
        return false;
    struct sim_plan plan = sim_plan_of(s, false);
    plan.at[victim] = SIM_NONE;
    return sim_plan_place(s, &plan, s->attempted, v->node);
}

/* Whether the engine sees no more than the world shows, and no other constraint interferes. */
static bool can_judge(const struct sim *s)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[s->attempted];
    bool can = !s->o.upstream && !s->holds.n && p->group == SIM_NONE && !s->evictions.n &&
               !s->writes.n && !p->extras.device && !p->extras.volume && p->wish <= SIM_APART;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *o = &w->pods[i];
        can &= i == s->attempted || !o->live || (!s->attempts[i].preparing && !sim_reserves(w, o));
    }
    for (uint32_t k = 0; k < s->binds.n; k++) /* Until the answer, such a pod occupies its node. */
        can &= !sim_bind_refused(&w->pods[s->binds.v[k].pod], &s->binds.v[k]);
    return can;
}

static void check_alternatives(struct sim *s, int victim)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *v = &w->pods[victim];
    const bool violates = is_covered(w, v) && !w->budgets[v->extras.budget - 1].allowed;
    const bool breaks = surplus_of(s, victim) == 0 && !w->queues.on && !sim_has_stalled(w, victim);
    if ((!violates && !breaks) || v->deleting ||
        sim_excuse(s, SIM_EXCUSE_VICTIM_UNJUDGED, !can_judge(s)))
        return;
    s->counts[SIM_COUNT_VICTIM_JUDGED]++;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *o = &w->pods[i];
        /* The order of pools, which are zones here, comes before the choice of victims. */
        if (violates && suffices(s, i) &&
            (!w->queues.pools ||
             (v->node != SIM_NONE && w->nodes[o->node].zone == w->nodes[v->node].zone)))
            sim_flaw(s, SIM_FLAW_VICTIM,
                     "p%d is evicted for p%d against its budget, although p%d would do", victim,
                     s->attempted, i);
        if (breaks && surplus_of(s, i) > 0 && o->priority <= victim_priority(w, v) &&
            suffices(s, i))
            sim_flaw(s, SIM_FLAW_VICTIM,
                     "p%d is evicted for p%d and breaks g%d, although the spare p%d would do",
                     victim, s->attempted, v->group, i);
    }
}

/* Returns whether the victim, or a peer, runs on a node that has joined during the run. */
static bool has_new_node(const struct sim *s, const struct sim_pod *victim)
{
    const struct sim_world *w = &s->world;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++) {
        const bool is_peer = p->live && p->group != SIM_NONE && victim->group != SIM_NONE &&
                             sim_job_of(w, p->group) == sim_job_of(w, victim->group);
        const int node = sim_node_of(s, (int)(p - w->pods));
        if ((p == victim || is_peer) && node != SIM_NONE && w->nodes[node].created_s > s->began_s)
            return true;
    }
    return false;
}

/* A gang that lacks a node may evict a job that will be recreated, by default on new nodes. */
static bool yields_to_restart(const struct sim *s, const struct sim_pod *victim)
{
    const int group = s->world.pods[s->attempted].group;
    bool lacks = false;
    MST_EACH_ITEM (h, s->holds)
        lacks |= group != SIM_NONE && h->group == sim_job_of(&s->world, group) && !h->move &&
                 h->node == SIM_NONE;
    if (!sim_evicts_for(&s->world, MST_EVICTED_RESTART))
        return false;
    return lacks && victim->owned && (s->world.evicts_always || has_new_node(s, victim));
}

/* A job evicts a member only for its lost master or rank 0, and keeps its minimum of workers. */
static void check_own_spare(struct sim *s, int victim)
{
    const int group = s->world.pods[victim].group;
    const struct sim_group *g = &s->world.groups[group];
    struct sim_roles live = sim_members_of(s, group).live;
    live.n[1] -= sim_is_live(s, victim);
    s->counts[SIM_COUNT_OWN_SPARE]++;
    if (!g->elastic || !g->roles || g->owner_kind != SIM_PYTORCH_JOB ||
        !s->world.pods[victim].role || live.n[0] || live.n[1] < sim_role_min(g, 1))
        sim_fail(s, "p%d is evicted for its own job, which needs it or has its rank 0", victim);
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    const struct sim_world *w = &s->world;
    /* Without an attempt it follows from an answer, and its victim or preemptor may be gone. */
    if (e->kind != MST_EFFECT_EVICT || s->attempted == SIM_NONE)
        return;
    /* These can follow the rehearsal of an attempt in its step, and have checks of their own. */
    if (sim_is_move(e) || sim_is_release(e))
        return;
    const int pod = sim_index(e->name);
    const struct sim_pod *p = &w->pods[pod];
    s->counts[SIM_COUNT_EVICTION]++;
    s->counts[SIM_COUNT_FILLER_EVICTED] += p->priority < 0;
    s->counts[SIM_COUNT_BUDGET] += is_covered(w, p);
    if (!p->live || p->uid != (uint32_t)sim_index(e->uid) || p->deleting)
        sim_fail(s, "p%d is evicted in vain", pod);
    if (s->forbidden)
        sim_fail(s, "p%d is evicted although budgets cannot be listed", pod);
    if (p->group != SIM_NONE && p->group == w->pods[s->attempted].group &&
        sim_is_for_rank_zero(e)) {
        check_own_spare(s, pod);
        return;
    }
    s->counts[SIM_COUNT_EXPIRED] += sim_has_expired(s, pod);
    const bool gives_way = sim_has_expired(s, pod) || yields_to_restart(s, p);
    const bool by_priority = !is_of_rival(s, pod) && !follows_evicted_gang(s, pod);
    if (by_priority && victim_priority(w, p) - gives_way >= preemptor_priority(s))
        sim_fail(s, "p%d is evicted for p%d, whose priority is no higher", pod, s->attempted);
    if (by_priority && !gives_way && !sim_evicts_for(w, MST_EVICTED_PRIORITY))
        sim_fail(s, "p%d is evicted for p%d, although evictions does not allow Priority", pod,
                 s->attempted);
    /* With the gate off, victims are evicted before the nomination. */
    if (s->config.gates.on[MST_GATE_SchedulerAsyncPreemption] && !is_nominated(s))
        sim_fail(s, "p%d is evicted for p%d, which has no nomination", pod, s->attempted);
    check_alternatives(s, pod);
}

const struct sim_check sim_check_victims = { .effect = effect };
