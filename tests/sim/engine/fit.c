/*
 * fit.c - see fit.h.
 */
#include "queues.h"

/* ---- resources ---- */

struct sim_load sim_load_of(const struct sim_world *w, const struct sim_pod *p)
{
    return (
        struct sim_load){ { MST_MAX(p->cpu, p->allocated), p->memory, sim_gpus(w, p->memory), 1 } };
}

struct sim_load sim_capacity_of(const struct sim_world *w, int node)
{
    const struct sim_node *n = &w->nodes[node];
    return (struct sim_load){ { n->cpu, n->memory, sim_node_gpus(w, n), n->pods } };
}

struct sim_load sim_load_add(struct sim_load a, struct sim_load b, int times)
{
    for (int r = 0; r < SIM_RESOURCES; r++)
        a.n[r] += times * b.n[r];
    return a;
}

int sim_excess(struct sim_load used, struct sim_load capacity, struct sim_load wanted)
{
    for (int r = 0; r < SIM_RESOURCES; r++)
        if (wanted.n[r] && used.n[r] > capacity.n[r])
            return r;
    return SIM_NONE;
}

/* ---- constraints ---- */

bool sim_welcome(const struct sim_world *w, const struct sim_pod *p, int node)
{
    const struct sim_node *n = &w->nodes[node];
    return n->live && !n->unschedulable && (!n->tainted || p->tolerates) &&
           (p->zone == SIM_NONE || p->zone == n->zone);
}

bool sim_closes_within(const struct sim_world *w, int node, int64_t seconds)
{
    if (!w->nodes[node].closes_s)
        return false;
    const int64_t left_s = w->nodes[node].closes_s - *w->now_ns / SIM_SECOND;
    return left_s <= seconds && -left_s < w->horizon_s;
}

int sim_longest_run_s(const struct sim_world *w, int pod)
{
    const int deadline_s = w->pods[pod].extras.deadline_s;
    if (!deadline_s)
        return w->assumed_runtime_s;
    return deadline_s + (w->trusts_runtimes ? 0 : MST_MAX(w->saves_s - SIM_USUAL_GRACE_S, 0));
}

bool sim_closes_early(const struct sim_world *w, int pod, int node)
{
    for (int i = 0; i < SIM_PODS && w->nodes[node].closes_s; i++)
        if ((i == pod || (w->pods[i].live && sim_together(w, pod, i))) &&
            sim_closes_within(w, node, sim_longest_run_s(w, i)))
            return true;
    return false;
}

bool sim_apart(const struct sim_world *w, const struct sim_pod *p, int p_node,
               const struct sim_pod *o, int o_node)
{
    bool host = p_node == o_node, zone = w->nodes[p_node].zone == w->nodes[o_node].zone;
    return (p->wish == SIM_APART && o->app == p->from && (p->by_zone ? zone : host)) ||
           (o->wish == SIM_APART && p->app == o->from && (o->by_zone ? zone : host));
}

int sim_excluded(const struct sim_world *w, int self, int node, const int *at)
{
    for (int i = 0; i < SIM_PODS; i++)
        if (i != self && at[i] != SIM_NONE && w->nodes[at[i]].live &&
            sim_apart(w, &w->pods[self], node, &w->pods[i], at[i]))
            return i;
    return SIM_NONE;
}

bool sim_skewed(const struct sim_world *w, int self, int node, const int *at)
{
    const struct sim_pod *p = &w->pods[self];
    int count[SIM_ZONES] = { 0 }, min = INT32_MAX;
    bool there[SIM_ZONES] = { false };
    if (p->wish != SIM_SPREAD)
        return false;
    for (int n = 0; n < SIM_NODES; n++)
        if (w->nodes[n].live && (p->zone == SIM_NONE || p->zone == w->nodes[n].zone))
            there[w->nodes[n].zone] = true;
    for (int i = 0; i < SIM_PODS; i++)
        if (i != self && at[i] != SIM_NONE && w->nodes[at[i]].live && w->pods[i].app == p->app &&
            !w->pods[i].deleting)
            count[w->nodes[at[i]].zone]++;
    for (int z = 0; z < SIM_ZONES; z++)
        if (there[z])
            min = MST_MIN(min, count[z]);
    return count[w->nodes[node].zone] + 1 - min > p->skew;
}

/* True if the pod must join its app, which runs only in other zones. */
static bool sim_far(const struct sim_world *w, int self, int node, const int *at)
{
    bool elsewhere = false;
    for (int i = 0; i < SIM_PODS && w->pods[self].wish == SIM_NEAR; i++) {
        if (i == self || at[i] == SIM_NONE || !w->nodes[at[i]].live ||
            w->pods[i].app != w->pods[self].app)
            continue;
        if (w->nodes[at[i]].zone == w->nodes[node].zone)
            return false;
        elsewhere = true;
    }
    return elsewhere;
}

/* The node on which another pod's nomination counts against `self`, or SIM_NONE. */
static int nomination_of(const struct sim *s, const struct sim_plan *plan, int self, int other)
{
    const struct sim_pod *o = &s->world.pods[other];
    /* Another component's nomination lasts until the pod's next attempt, or the flush. */
    if ((plan->unopposed && !o->nominated_outside) || !o->live || plan->at[other] != SIM_NONE ||
        other == self ||
        (!s->o.upstream && sim_together(&s->world, self, other) && sim_waits(o) && !o->gated &&
         !sim_may_be_dissolved(s, o->group)))
        return SIM_NONE;
    return o->nominated;
}

/* Nominated pods count as there or not, whichever is worse. */
static bool is_forbidden(const struct sim *s, const struct sim_plan *plan, int self, int node)
{
    const struct sim_world *w = &s->world;
    int with[SIM_PODS];
    bool nominated = false;
    for (int i = 0; i < SIM_PODS; i++) {
        const int nomination = nomination_of(s, plan, self, i);
        with[i] = nomination == SIM_NONE ? plan->at[i] : nomination;
        nominated |= nomination != SIM_NONE;
    }
    return sim_excluded(w, self, node, with) != SIM_NONE || sim_skewed(w, self, node, plan->at) ||
           sim_far(w, self, node, plan->at) || (nominated && w->pods[self].wish == SIM_SPREAD);
}

/* ---- volumes and devices ---- */

bool sim_volume_reaches(const struct sim_world *w, const struct sim_pod *p, int node)
{
    if (p->extras.volume == SIM_SHARED_VOLUME) {
        const struct sim_shared_claim *claim = &w->shared_claims[sim_shared_claim_of(w, p)];
        return !claim->bound || claim->zone == SIM_NONE || claim->zone == w->nodes[node].zone;
    }
    if (p->pvc.bound && p->extras.volume != SIM_LOCAL)
        return p->pvc.zone == w->nodes[node].zone;
    return p->pvc.node == SIM_NONE || p->pvc.node == node;
}

static bool take_volume(const struct sim_world *w, struct sim_plan *plan, int pod, int node)
{
    const struct sim_pod *p = &w->pods[pod];
    const struct sim_shared_claim *shared = &w->shared_claims[sim_shared_claim_of(w, p)];
    /* An order that was refused is repeated after a pause, which the drain outlasts. */
    if (p->extras.volume == SIM_SHARED_VOLUME && shared->asked_nodes && !shared->bound &&
        !plan->unopposed)
        return false;
    if (p->extras.volume != SIM_LOCAL || p->pvc.node != SIM_NONE)
        return sim_volume_reaches(w, p, node);
    const bool free = !(plan->volumes >> node & 1);
    plan->volumes |= 1u << node;
    return free;
}

int sim_pool_for(enum sim_device device, int node)
{
    if (device == SIM_NETWORK)
        return SIM_NETWORK_POOL;
    return device == SIM_HALF || device == SIM_FULL ? SIM_PARTITION_POOL + node : node;
}

int sim_units_for(enum sim_device device)
{
    return 1 + (device == SIM_TWO_CARDS || device == SIM_FULL);
}

/* Which devices a nominated pod holds is not published, so it may hold any. */
static bool nominees_need_devices(const struct sim *s, const struct sim_plan *plan, int pod,
                                  int pool)
{
    for (int i = 0; i < SIM_PODS; i++) {
        const int node = s->world.pods[i].extras.device ? nomination_of(s, plan, pod, i) : SIM_NONE;
        if (node != SIM_NONE && sim_pool_reaches(&s->world, pool, node))
            return true;
    }
    return false;
}

static unsigned choose_units(enum sim_device device, unsigned free)
{
    const unsigned first = free & -free, second = (free - first) & -(free - first);
    if (device == SIM_FULL)
        return (free & 0x3) == 0x3 ? 0x3 : (free & 0xc) == 0xc ? 0xc : 0;
    if (device == SIM_TWO_CARDS)
        return second ? first | second : 0;
    return first;
}

static bool take_devices(const struct sim *s, struct sim_plan *plan, int pod, int node)
{
    const struct sim_world *w = &s->world;
    const enum sim_device device = w->pods[pod].extras.device;
    const struct sim_claim *claim = sim_claim_of(w, pod);
    if (device == SIM_SHARED && plan->shared_pool != SIM_NONE)
        return sim_pool_reaches(w, plan->shared_pool, node);
    if (claim && claim->units && device != SIM_EXTENDED && !plan->unopposed)
        return sim_pool_reaches(w, claim->pool, node);
    const int pool = sim_pool_for(device, node);
    const unsigned units = choose_units(device, w->pools[pool] & ~plan->units[pool]);
    plan->units[pool] |= units;
    if (device == SIM_SHARED)
        plan->shared_pool = pool;
    return units && sim_pool_reaches(w, pool, node) && !nominees_need_devices(s, plan, pod, pool);
}

/* ---- plans ---- */

struct sim_plan sim_plan_of(const struct sim *s, bool unopposed)
{
    const struct sim_world *w = &s->world;
    struct sim_plan plan = { .shared_pool = SIM_NONE, .unopposed = unopposed };
    for (int i = 0; i < SIM_PODS; i++)
        plan.at[i] = sim_node_of(s, i);
    for (int node = 0; node < SIM_NODES; node++)
        plan.volumes |= (unsigned)(w->volumes[node].claim != 0) << node;
    for (uint32_t i = 0; i < w->claims.n && !unopposed; i++) {
        const struct sim_claim *c = &w->claims.v[i];
        if (!c->live || !c->units)
            continue;
        plan.units[c->pool] |= c->units;
        if (c->owner == SIM_NONE)
            plan.shared_pool = c->pool;
    }
    return plan;
}

bool sim_plan_place(const struct sim *s, struct sim_plan *plan, int pod, int node)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    const struct sim_load load = sim_load_of(w, p);
    struct sim_load used = { 0 };
    if (!sim_welcome(w, p, node) || sim_closes_early(w, pod, node) ||
        s->now < w->nodes[node].refusing_until_ns || sim_is_barred(w, p->charge.maybe, node))
        return false;
    for (int i = 0; i < SIM_PODS; i++) {
        if (plan->at[i] != node && nomination_of(s, plan, pod, i) != node)
            continue;
        if (p->port && w->pods[i].port == p->port)
            return false;
        used = sim_load_add(used, sim_load_of(w, &w->pods[i]), 1);
    }
    if (sim_excess(sim_load_add(used, load, 1), sim_capacity_of(w, node), load) != SIM_NONE ||
        (w->domains && is_forbidden(s, plan, pod, node)))
        return false;
    struct sim_plan next = *plan;
    if ((p->extras.volume && !take_volume(w, &next, pod, node)) ||
        (p->extras.device && !take_devices(s, &next, pod, node)) ||
        (!plan->unopposed && !sim_fits_beside_held(s, plan, pod, node, used)) ||
        !sim_queues_admit(s, plan, pod))
        return false;
    next.at[pod] = node;
    next.placed |= UINT64_C(1) << pod;
    *plan = next;
    return true;
}
