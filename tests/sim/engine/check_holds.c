/*
 * check_holds.c - a stand-in lies where its pod may run, ends in time, and loses its place only to
 * a job that could have evicted that pod, and never to a move.
 *
 * Not here: that it yields to such a job (check_progress.c), and that it exists (contests.c).
 */
#include "holds.h"

/* Returns the load of the pods that are not leaving the node. */
static struct sim_load staying_on(const struct sim *s, int node)
{
    struct sim_load load = { 0 };
    for (int i = 0; i < SIM_PODS; i++)
        if (sim_node_of(s, i) == node && sim_is_live(s, i) &&
            !(s->move.step == s->steps && s->move.pods >> i & 1))
            load = sim_load_add(load, sim_load_of(&s->world, &s->world.pods[i]), 1);
    return load;
}

static void check_binding(struct sim *s, const sim_holds *holds, int pod)
{
    const struct sim_world *w = &s->world;
    const int node = sim_node_of(s, pod);
    struct sim_load held = { 0 };
    bool restarts = false; /* A restart that began with this step may take a surge node too. */
    SIM_EACH_HOLD (own, holds)
        restarts |= !own->early && !own->move && sim_hold_may_be_for(s, own, pod);
    SIM_EACH_HOLD (h, holds)
        if (h->node == node && !(h->early && restarts) && !sim_hold_may_be_for(s, h, pod) &&
            !sim_hold_may_yield(s, h, pod))
            held = sim_load_add(held, sim_hold_load(h), 1);
    if (!held.n[SIM_POD_COUNT])
        return;
    s->counts[SIM_COUNT_BESIDE_HOLD]++;
    if (sim_excess(sim_load_add(staying_on(s, node), held, 1), sim_capacity_of(w, node),
                   sim_load_of(w, &w->pods[pod])) != SIM_NONE)
        sim_fail(s, "p%d takes a hold on n%d, although it could not have evicted its pod", pod,
                 node);
}

/* The step's attempt follows its move, and may take the destination like any other hold. */
static bool came_later(const struct sim *s, const struct sim_hold *move, int pod)
{
    return sim_waits(&s->world.pods[pod]) && s->attempts[pod].step == s->steps &&
           sim_hold_may_yield(s, move, pod);
}

static void check_destination(struct sim *s, const sim_holds *holds, const struct sim_hold *move)
{
    struct sim_load load = sim_load_add(staying_on(s, move->node), sim_hold_load(move), 1);
    const int helped =
        s->world.pods[__builtin_ctzll(s->move.job)].group; /* The job leaves its holds. */
    SIM_EACH_HOLD (h, holds)
        if (h->node == move->node && !h->move &&
            (h->service || (h->group != move->group && h->group != helped)))
            load = sim_load_add(load, sim_hold_load(h), 1);
    for (int i = 0; i < SIM_PODS && s->rested; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (sim_waits(p) && p->nominated == move->node && sim_node_of(s, i) == SIM_NONE &&
            !(s->move.job >> i & 1) && !came_later(s, move, i))
            load = sim_load_add(load, sim_load_of(&s->world, p), 1);
    }
    for (int i = 0; i < SIM_PODS; i++)
        if (sim_node_of(s, i) == move->node && came_later(s, move, i))
            load = sim_load_add(load, sim_load_of(&s->world, &s->world.pods[i]), -1);
    if (sim_excess(load, sim_capacity_of(&s->world, move->node), sim_hold_load(move)) != SIM_NONE)
        sim_fail(s, "a move takes a hold or a nomination on n%d", move->node);
}

static void check_place(struct sim *s, const struct sim_hold *h)
{
    const struct sim_pod *p;
    bool welcome = false, tolerated = false;
    for (uint32_t at = 0; (p = sim_hold_model(s, h, &at));) {
        struct sim_pod model = *p;
        model.tolerates |= s->tainted_at_start >> h->node & 1;
        welcome |= sim_welcome(&s->world, p, h->node);
        tolerated |= sim_welcome(&s->world, &model, h->node);
    }
    if (!welcome)
        welcome = sim_excuse(s, SIM_EXCUSE_HOLD_TAINTED, tolerated);
    if (!welcome || sim_closes_within(&s->world, h->node, 0) ||
        sim_is_barred(&s->world, sim_hold_charge(s, h).surely, h->node))
        sim_flaw(s, SIM_FLAW_HOLD,
                 "a stand-in of %c%d is on n%d, which its replacement may not use",
                 h->pod == SIM_NONE ? 'g' : 'p', MST_MAX(h->pod, h->group), h->node);
}

/* ---- required domains ---- */

static bool needs_one_zone(const struct sim_world *w, int group)
{
    const struct sim_group *g = &w->groups[group];
    return g->live && g->one_zone && g->form == SIM_NATIVE && sim_parent(w, group) == SIM_NONE;
}

static void note_domain(struct sim *s, const sim_holds *holds, int group)
{
    const struct sim_world *w = &s->world;
    struct sim_hold_domain *d = &s->hold_domains[group];
    bool held = false, runs = false;
    SIM_EACH_HOLD (h, holds)
        held |= h->group == group;
    if (!held)
        *d = (struct sim_hold_domain){ .group_uid = w->groups[group].uid };
    if (!needs_one_zone(w, group) || d->group_uid != w->groups[group].uid) {
        d->open = true;
        return;
    }
    for (int i = 0; i < SIM_PODS; i++) {
        if (w->pods[i].group != group || sim_node_of(s, i) == SIM_NONE)
            continue;
        d->zones |= 1u << w->nodes[sim_node_of(s, i)].zone;
        runs |= w->pods[i].node != SIM_NONE && sim_is_live(s, i) && !w->pods[i].other_scheduler;
    }
    d->open |= !runs;
}

/* Another component may bind a member anywhere, and the member may be lost before the next step. */
static void sending(struct sim *s, int pod)
{
    const struct sim_pod *p = &s->world.pods[pod];
    if (p->group != SIM_NONE && p->node != SIM_NONE)
        s->hold_domains[p->group].zones |= 1u << s->world.nodes[p->node].zone;
}

static void node_changing(struct sim *s, int node)
{
    if (!s->world.nodes[node].live || s->world.nodes[node].unschedulable)
        sim_note_withdrawal(s, node);
    if (!s->sent_nodes[node].live || s->sent_nodes[node].zone == s->world.nodes[node].zone)
        return;
    for (int group = 0; group < SIM_GROUPS; group++)
        s->hold_domains[group].open = true;
}

static void check_domain(struct sim *s, const struct sim_hold *h)
{
    if (h->move || h->early || h->node == SIM_NONE || h->group == SIM_NONE ||
        !needs_one_zone(&s->world, h->group))
        return;
    const struct sim_hold_domain *d = &s->hold_domains[h->group];
    if (d->zones >> s->world.nodes[h->node].zone & 1)
        s->counts[SIM_COUNT_HOLD_IN_DOMAIN]++;
    else if (sim_total(sim_members_of(s, h->group).live) &&
             !sim_excuse(s, SIM_EXCUSE_HOLD_ASTRAY, d->open))
        sim_flaw(s, SIM_FLAW_HOLD, "a stand-in of g%d is on n%d, outside the gang's zone", h->group,
                 h->node);
}

/* ---- the check ---- */

static void step(struct sim *s)
{
    sim_holds holds = { 0 };
    sim_holds_read(s, &holds);
    sim_prolong_holds(s, &holds);
    for (int group = 0; group < SIM_GROUPS; group++)
        note_domain(s, &holds, group);
    for (int i = 0; i < SIM_PODS && holds.n; i++)
        if (s->attempts[i].bound_now && s->attempts[i].step == s->steps &&
            sim_waits(&s->world.pods[i]))
            check_binding(s, &holds, i);
    SIM_EACH_HOLD (h, &holds) {
        s->counts[SIM_COUNT_SERVICE_HOLD] += h->service != 0;
        if (h->move && h->node != SIM_NONE && s->move.step == s->steps) {
            check_place(s, h);
            if (!h->taken)
                check_destination(s, &holds, h);
        }
        if (!h->move && !h->dormant && s->now > sim_hold_deadline(s, h))
            sim_flaw(s, SIM_FLAW_HOLD, "a hold for a restart outlives its bounds");
    }
    mst_vec_done(&holds);
}

static void check_size(struct sim *s, uint32_t service)
{
    int64_t held = 0, running = 0;
    SIM_EACH_HOLD (h, &s->holds)
        held += h->service == service && !h->early ? h->amounts.n[SIM_POD_COUNT] : 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        running += p->live && p->controller == service && p->node != SIM_NONE &&
                   sim_is_live(s, i) && !p->other_scheduler && sim_gpus(&s->world, p->memory) > 0;
    }
    if (held && held + running > s->world.service_sizes[service - SIM_FIRST_SERVICE])
        sim_flaw(s, SIM_FLAW_HOLD, "s%u holds more than its size", service - SIM_FIRST_SERVICE);
}

static void rest(struct sim *s, enum sim_stage stage)
{
    (void)stage;
    for (uint32_t i = 0; i < SIM_SERVICES; i++)
        check_size(s, SIM_FIRST_SERVICE + i);
    s->counts[SIM_COUNT_HOLD_JUDGED] += s->holds.n > 0;
    SIM_EACH_HOLD (h, &s->holds)
        if (h->node != SIM_NONE && (!h->move || !h->taken))
            check_place(s, h);
    SIM_EACH_HOLD (h, &s->holds)
        check_domain(s, h);
}

/* Without a model, a new process must assume that a lost pod tolerated the taints of its node. */
static void restarted(struct sim *s)
{
    s->tainted_at_start = 0;
    for (int i = 0; i < SIM_NODES; i++)
        s->tainted_at_start |= (unsigned)s->world.nodes[i].tainted << i;
}

const struct sim_check sim_check_holds = {
    .step = step,
    .sending = sending,
    .node_changing = node_changing,
    .restarted = restarted,
    .rest = rest,
};
