/*
 * holds.c - reads the engine's stand-ins, and relates them to the pods that the world has lost.
 */
#include "holds.h"

#include "backlog/holdings.h"
#include "cluster/movable.h"
#include "cluster/nominees.h"

enum { HOLD_MAX_S = 900, BACKOFF_S = 3, CAUSE_S = 2, SURGE_S = 600, VICTIMS_S = 180 };

/* Returns the clock of the pod's gang or service, or NULL. */
static struct sim_hold_clock *clock_of(struct sim *s, int group, uint32_t controller)
{
    if (group != SIM_NONE)
        return &s->hold_clocks[sim_job_of(&s->world, group)];
    if (controller >= SIM_FIRST_SERVICE)
        return &s->hold_clocks[SIM_GROUPS + controller - SIM_FIRST_SERVICE];
    return NULL;
}

static int64_t end_after(const struct sim *s, bool advanced)
{
    const int64_t ran_s = s->now / SIM_SECOND + 1 - SIM_START_S + CAUSE_S;
    const int64_t hold_s = advanced ? HOLD_MAX_S : MST_MIN(ran_s, (int64_t)HOLD_MAX_S);
    return s->now + (hold_s + BACKOFF_S) * SIM_SECOND;
}

void sim_note_advance(struct sim *s, const struct sim_pod *p)
{
    struct sim_hold_clock *clock = clock_of(s, p->group, p->controller);
    s->any_advance = true;
    if (!clock)
        return;
    clock->advanced = true;
    if (s->now < clock->until_ns) /* The gang's earlier holds share the advance. */
        clock->until_ns = end_after(s, true);
}

void sim_note_termination(struct sim *s, const struct sim_pod *p)
{
    struct sim_hold_clock *clock = clock_of(s, p->group, p->controller);
    if (clock)
        clock->termination_ns = s->now;
    if (p->node != SIM_NONE && s->world.nodes[p->node].unschedulable) /* a drain */
        sim_note_advance(s, p);
}

static bool awaits_victims(const struct sim_world *w, int job)
{
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        if (sim_waits(p) && p->group != SIM_NONE && sim_job_of(w, p->group) == job &&
            p->nominated != SIM_NONE)
            return true;
    return false;
}

void sim_prolong_holds(struct sim *s, const sim_holds *holds)
{
    int homeless = 0;
    unsigned groups = 0;
    MST_EACH_ITEM (h, *holds)
        homeless += !h->move && !h->dormant && h->node == SIM_NONE;
    MST_EACH_ITEM (h, *holds) {
        if (h->move || h->dormant || h->group == SIM_NONE)
            continue;
        /* A gang that gets its node in the same step as another has still lacked it then. */
        const bool lacks = h->node == SIM_NONE;
        const bool lacked = s->homeless_groups >> h->group & 1 && homeless + 1 < s->homeless_holds;
        groups |= (unsigned)lacks << h->group;
        if (!lacks && !lacked)
            continue;
        struct sim_hold_clock *clock = clock_of(s, h->group, 0);
        if (homeless < s->homeless_holds)
            clock->until_ns = MST_MAX(clock->until_ns, end_after(s, clock->advanced));
        if (awaits_victims(&s->world, h->group))
            clock->until_ns = MST_MAX(clock->until_ns, s->now + VICTIMS_S * SIM_SECOND);
        s->restart_holds_until_ns = MST_MAX(s->restart_holds_until_ns, clock->until_ns);
    }
    s->homeless_holds = homeless;
    s->homeless_groups = groups;
}

int64_t sim_hold_deadline(struct sim *s, const struct sim_hold *h)
{
    const struct sim_hold_clock *clock = clock_of(s, h->group, h->service);
    if (h->early)
        return (s->world.nodes[h->node].created_s + SURGE_S) * SIM_SECOND;
    if (!clock)
        return 0;
    /* A stand-in that has left its terminating pod lasts from when an engine saw that. */
    if (h->apart)
        return clock->termination_ns + (HOLD_MAX_S + BACKOFF_S) * SIM_SECOND;
    return clock->until_ns;
}

void sim_note_loss(struct sim *s, int pod)
{
    if (s->world.pods[pod].group != SIM_NONE && s->world.pods[pod].node != SIM_NONE)
        s->world.groups[s->world.pods[pod].group].changed_ns = s->now;
    const struct sim_pod *p = &s->world.pods[pod];
    if (s->o.upstream || !p->live || p->node == SIM_NONE)
        return;
    const bool restarts =
        (p->group != SIM_NONE || p->controller >= SIM_FIRST_SERVICE) && !s->no_restart_holds;
    if (restarts || p->extras.movable)
        mst_vec_push(&s->losses,
                     (struct sim_loss){ pod, *p, s->now + (HOLD_MAX_S + BACKOFF_S) * SIM_SECOND });
    if (!restarts)
        return;
    struct sim_hold_clock *clock = clock_of(s, p->group, p->controller);
    if (s->world.nodes[p->node].unschedulable)
        sim_note_advance(s, p);
    clock->until_ns = end_after(s, clock->advanced);
    s->restart_holds_until_ns = end_after(s, s->any_advance);
}

/* ---- reading ---- */

/* A tree goes by its first group. */
static struct sim_hold hold_of(const struct sim_world *w, struct mst_str holder, bool move,
                               int priority)
{
    const bool pod = holder.p[0] == 'p';
    uint32_t service = pod && !move ? w->pods[sim_index(holder)].controller : 0;
    if ((holder.n == 2 && holder.p[0] == 's') || mst_str_has_prefix(holder, "replicaset:"))
        service = SIM_FIRST_SERVICE + (uint32_t)(holder.p[holder.n - 1] - '0');
    return (struct sim_hold){ .move = move,
                              .service = service,
                              .group = pod || service ? SIM_NONE : sim_job_of(w, sim_index(holder)),
                              .pod = pod ? sim_index(holder) : SIM_NONE,
                              .node = SIM_NONE,
                              .priority = priority };
}

void sim_note_withdrawal(struct sim *s, int node)
{
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    const mst_sym name = sim_node_sym(&s->world, node);
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (p->nominee != MST_NOMINEE_RESTART || p->early || p->nominated != name)
            continue;
        const struct sim_hold h = hold_of(&s->world, mst_stand_in_holder(p), false, 0);
        sim_note_advance(s, &(struct sim_pod){ .group = h.group });
        s->restart_holds_until_ns = end_after(s, true);
    }
}

/* Returns the most that one of the hold's pods requests. */
static struct sim_amounts largest_model(const struct sim *s, const struct sim_hold *h)
{
    struct sim_amounts most = { 0 };
    const struct sim_pod *p;
    for (uint32_t at = 0; (p = sim_hold_model(s, h, &at));)
        for (int r = 0; r < SIM_COUNTERS; r++)
            most.n[r] = MST_MAX(most.n[r], sim_request_of(&s->world, p).high.n[r]);
    return most;
}

static uint32_t first_nominee(const struct mst_cluster *c, struct mst_str node)
{
    return mst_cluster_nominated_first(c, mst_nodes_row(&c->nodes, mst_sym_find(c->syms, node)));
}

static void add_amount(struct sim_amounts *to, struct mst_str resource, int64_t amount)
{
    for (int r = 0; r < SIM_RESOURCES; r++)
        if (mst_str_is(resource, sim_counter_names[r]))
            to->n[r] += amount;
}

/* Returns the part of a holding that is kept on a surge node for members that still run. */
static struct sim_amounts early_part(const struct mst_cluster *c, const struct mst_holding *of,
                                     struct mst_str node)
{
    struct sim_amounts sum = { 0 };
    for (uint32_t row = first_nominee(c, node); row != MST_ROW_NONE;
         row = c->pods.v[row].nominated_next) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->early || of->kind != MST_HOLDING_RESTART ||
            !mst_str_eq(mst_stand_in_holder(p), mst_stand_in_holder(&c->pods.v[of->nominee])))
            continue;
        MST_EACH_ITEM (a, mst_cluster_usage(c, p->usage)->amounts)
            add_amount(&sum, mst_sym_str(c->syms, c->nodes.resource_name[a->resource]), a->amount);
        sum.n[SIM_POD_COUNT]++;
    }
    return sum;
}

static void add_hold(const struct sim *s, struct sim_hold h, sim_holds *out)
{
    if (!h.amounts.n[SIM_POD_COUNT])
        return;
    h.amounts.n[SIM_CARDS] = h.amounts.n[SIM_POD_COUNT] * largest_model(s, &h).n[SIM_CARDS];
    mst_vec_push(out, h);
}

/* The world reuses names, so a holding can include the stand-in of an unrelated, moved pod. */
static bool is_for_namesake(const struct mst_cluster *c, const struct mst_holding *from,
                            struct mst_str node)
{
    for (uint32_t row = first_nominee(c, node); row != MST_ROW_NONE;
         row = c->pods.v[row].nominated_next) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (p->nominee == MST_NOMINEE_MOVE && p->stands_for == MST_ROW_NONE &&
            mst_str_eq(mst_stand_in_holder(p), from->name))
            return true;
    }
    return false;
}

static void add_holding(const struct sim *s, const struct mst_holding *from, sim_holds *out)
{
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    for (uint32_t i = 0; i < from->nodes.n; i++) {
        const struct mst_held_node *node = &from->nodes.v[i];
        struct sim_hold h =
            hold_of(&s->world, from->name, from->kind == MST_HOLDING_MOVE, from->priority);
        h.taken = c->pods.v[from->nominee].stands_for != MST_ROW_NONE &&
                  !(h.move && h.pod != SIM_NONE && is_for_namesake(c, from, node->name));
        h.node = sim_index(node->name);
        for (uint32_t row = first_nominee(c, node->name); row != MST_ROW_NONE;
             row = c->pods.v[row].nominated_next)
            h.apart |= c->pods.v[row].nominee == MST_NOMINEE_RESTART &&
                       mst_str_eq(mst_stand_in_holder(&c->pods.v[row]),
                                  mst_stand_in_holder(&c->pods.v[from->nominee])) &&
                       mst_old_pod_remains(c, row) && !mst_nominee_is_dormant(c, row);
        for (uint32_t k = 0; k < node->amounts.n; k++)
            add_amount(&h.amounts, node->amounts.v[k].resource, node->amounts.v[k].amount);
        h.amounts.n[SIM_POD_COUNT] = node->pods;
        /* A team is charged only for the rest, so other jobs may take only that. */
        struct sim_hold early = h;
        early.early = true;
        early.amounts = early_part(c, from, node->name);
        sim_amounts_add(&h.amounts, early.amounts, -1);
        add_hold(s, h, out);
        add_hold(s, early, out);
    }
}

void sim_holds_read(const struct sim *s, sim_holds *out)
{
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    MST_AUTO(mst_arena) arena = { 0 };
    bool any = false;
    out->n = 0;
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || !mst_pod_stands_in(p))
            continue;
        any = true;
        const bool dormant = mst_nominee_is_dormant(c, row);
        if (!dormant && p->nominated != MST_SYM_NONE &&
            mst_nodes_row(&c->nodes, p->nominated) != MST_ROW_NONE)
            continue;
        /* The holdings leave out a stand-in that has no node, or whose pod is still there. */
        struct sim_hold h = hold_of(&s->world, mst_stand_in_holder(p),
                                    p->nominee != MST_NOMINEE_RESTART, p->priority);
        h.dormant = dormant;
        h.apart = !dormant && !h.move && mst_old_pod_remains(c, row);
        if (!dormant)
            h.amounts = largest_model(s, &h);
        mst_vec_push(out, h);
    }
    const mst_holdings all = any ? mst_holdings_of(s->engine, &arena) : (mst_holdings){ 0 };
    for (uint32_t i = 0; i < all.n; i++)
        if (all.v[i].kind == MST_HOLDING_RESTART || all.v[i].kind == MST_HOLDING_MOVE)
            add_holding(s, &all.v[i], out);
}

bool sim_is_reserved(const struct sim *s, int node)
{
    const struct sim_world *w = &s->world;
    MST_AUTO(mst_arena) arena = { 0 };
    const mst_holdings all = mst_holdings_of(s->engine, &arena);
    for (uint32_t i = 0; i < all.n; i++)
        for (uint32_t k = 0; all.v[i].kind == MST_HOLDING_RESERVATION && k < all.v[i].nodes.n;
             k++) {
            const int held = sim_index(all.v[i].nodes.v[k].name);
            if (held == node || (w->domains && w->nodes[held].zone == w->nodes[node].zone))
                return true;
        }
    return false;
}

unsigned sim_reserved_for(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    MST_AUTO(mst_arena) arena = { 0 };
    const mst_held_places all = mst_held_places_of(s->engine, &arena);
    unsigned nodes = 0;
    for (uint32_t i = 0; i < all.n; i++) {
        if (all.v[i].kind != MST_HOLDING_RESERVATION)
            continue;
        const struct sim_hold h = hold_of(w, all.v[i].name, false, 0);
        if (h.pod == pod || (h.group != SIM_NONE && h.group == sim_job_of(w, w->pods[pod].group)))
            nodes |= 1u << sim_index(all.v[i].node);
    }
    return nodes;
}

/* A replacement inherits the start of its pod, and the protection of what that has reclaimed. */
static void note_heirs(struct sim *s, const struct sim_hold *h)
{
    const struct sim_pod *m;
    for (int i = 0; i < SIM_PODS; i++) {
        struct sim_pod *p = &s->world.pods[i];
        if (!p->live || !sim_hold_may_be_for(s, h, i))
            continue;
        for (uint32_t at = 0; (m = sim_hold_model(s, h, &at));) {
            const int64_t first_s = m->first_start_s ? m->first_start_s : m->started_s;
            if (first_s && (!p->first_start_s || first_s < p->first_start_s))
                p->first_start_s = first_s;
            p->reclaimed |= m->reclaimed;
            p->evicted_others |= m->evicted_others;
        }
    }
}

void sim_holds_refresh(struct sim *s)
{
    sim_holds_read(s, &s->holds);
    uint64_t places = 0;
    SIM_EACH_HOLD (h, &s->holds)
        places += mst_hash_mix((uint64_t)h->node, (uint64_t)h->amounts.n[SIM_POD_COUNT]);
    s->moves += places != s->hold_places;
    s->hold_places = places;
    SIM_EACH_HOLD (h, &s->holds)
        if (s->world.queues.on)
            note_heirs(s, h);
    if (s->losses.n && s->losses.v[s->losses.n - 1].until_ns < s->now)
        s->losses.n = 0;
}

/* ---- what a hold stands for ---- */

/* The hold of a moved pod takes the name of its replacement. */
static bool is_model(const struct sim_world *w, const struct sim_hold *h, const struct sim_pod *p,
                     int index)
{
    if (h->service)
        return p->controller == h->service;
    if (h->pod == SIM_NONE)
        return sim_job_of(w, p->group) == h->group;
    const struct sim_pod *holder = &w->pods[h->pod];
    return index == h->pod ||
           (p->moved.p && p->controller == holder->controller && p->group == holder->group);
}

const struct sim_pod *sim_hold_model(const struct sim *s, const struct sim_hold *h,
                                     uint32_t *cursor)
{
    while (*cursor < SIM_PODS + s->losses.n) {
        const int at = (int)(*cursor)++;
        const struct sim_loss *loss = at < SIM_PODS ? NULL : &s->losses.v[at - SIM_PODS];
        const struct sim_pod *p = loss ? &loss->pod : &s->world.pods[at];
        if (p->live && is_model(&s->world, h, p, loss ? loss->index : at))
            return p;
    }
    return NULL;
}

struct sim_charge sim_hold_charge(const struct sim *s, const struct sim_hold *h)
{
    if (h->early)
        return (struct sim_charge){ 0 };
    unsigned labels = 0;
    const struct sim_pod *p;
    for (uint32_t at = 0; (p = sim_hold_model(s, h, &at));)
        labels |= p->charge.labels;
    return sim_charge_of(&s->world.queues, labels);
}

struct sim_load sim_hold_load(const struct sim_hold *h)
{
    struct sim_load load;
    memcpy(load.n, h->amounts.n, sizeof(load.n));
    return load;
}
