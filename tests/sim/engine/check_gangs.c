/*
 * check_gangs.c - no gang or tree starts below its minimum or outside its domain.
 *
 * Not judged: a gang that has had a success, and loses a pod for good while its claims are written.
 * A single member that joins a running foreign gang may be bound although the PodGroup or the last
 * running member goes during those writes.
 */
#include "fit.h"

struct tally {
    int have;         /* children that reach their minimum */
    unsigned zones;   /* of the live members, a bit each */
    bool binds;       /* in this step */
    uint64_t decided; /* the step of the earliest attempt behind those bindings */
    bool overtaken;   /* see is_overtaken */
};

/*
 * Members bind one by one as their volumes become ready. If the gang has lost members by then, it
 * is in the state of one whose bindings fail.
 */
static bool is_overtaken(const struct sim *s, int group, uint64_t decided)
{
    const struct sim_world *w = &s->world;
    bool volumes = false, changed = false;
    for (int i = 0; i < SIM_GROUPS; i++) {
        if (i != group && (sim_parent(w, i) == SIM_NONE || sim_parent(w, group) == SIM_NONE))
            continue;
        volumes |= w->groups[i].extras.volume > SIM_ZONAL;
        changed |= s->group_changed[i] >= decided;
        for (int k = 0; k < SIM_PODS && decided < s->steps; k++) /* lost from the decision on */
            changed |= w->pods[k].group == i && w->pods[k].live && s->attempts[k].victim &&
                       MST_MAX(s->attempts[k].step, s->attempts[k].evicted_step) >= decided;
    }
    return volumes && changed;
}

static bool has_accelerators(const struct sim_world *w, const struct sim_pod *p)
{
    return p->extras.device || sim_gpus(w, p->memory);
}

/* The domain of a foreign gang does not bind a member without accelerators beside one with them. */
static bool may_run_outside(const struct sim_world *w, const struct sim_pod *p)
{
    /* A task group declares workers that need not exist yet. */
    bool workers = w->groups[p->group].form == SIM_YUNIKORN && w->groups[p->group].extras.device;
    for (const struct sim_pod *o = w->pods; o < w->pods + SIM_PODS; o++)
        workers |= o->uid && o->group == p->group && has_accelerators(w, o);
    return workers && w->groups[p->group].form != SIM_NATIVE && !has_accelerators(w, p);
}

static struct tally tally_of(const struct sim *s, int group)
{
    struct tally t = { .decided = UINT64_MAX };
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (p->group != group)
            continue;
        if (sim_is_live(s, i) && s->world.nodes[sim_node_of(s, i)].live &&
            !may_run_outside(&s->world, p))
            t.zones |= 1u << s->world.nodes[sim_node_of(s, i)].zone;
        /* Members that were rightly placed one by one do not wait for a later gang. */
        const bool single = s->attempts[i].alone && s->attempts[i].step < s->steps &&
                            s->group_changed[group] >= s->attempts[i].step;
        if (s->attempts[i].bound_now && sim_waits(p) && !single) {
            t.binds = true;
            t.decided = MST_MIN(t.decided, s->attempts[i].step);
        }
    }
    t.overtaken = t.binds && is_overtaken(s, group, t.decided);
    return t;
}

/* The members that can count. A victim whose binding has failed is pending, but cannot. */
static struct sim_roles existing(const struct sim *s, int group, struct sim_members m)
{
    struct sim_roles all = sim_plus(sim_plus(m.live, m.waiting), m.succeeded);
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (p->group == group && s->attempts[i].victim && sim_waits(p) && !s->attempts[i].bound_now)
            all.n[p->role] = MST_MAX(0, all.n[p->role] - 1);
    }
    return all;
}

/* A victim that was chosen after the step's last binding was live when that was sent. */
static struct sim_members members_at_binding(const struct sim *s, int group)
{
    struct sim_members m = sim_members_of(s, group);
    const uint64_t last_bind = s->binds.v[s->binds.n - 1].effect_id;
    for (int i = 0; i < SIM_PODS && !s->o.upstream; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        const int node = p->group == group ? sim_node_of(s, i) : SIM_NONE;
        uint64_t evicted = UINT64_MAX;
        for (uint32_t k = 0; k < s->evictions.n; k++)
            if (s->evictions.v[k].pod == i && s->evictions.v[k].uid == p->uid)
                evicted = MST_MIN(evicted, s->evictions.v[k].effect_id);
        m.live.n[p->role] += node != SIM_NONE && s->world.nodes[node].live && !p->deleting &&
                             evicted != UINT64_MAX && evicted > last_bind;
    }
    return m;
}

/* How many placeholders the nodes could take if nothing were held. */
static int room_for_executors(const struct sim *s, const struct sim_group *g)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod shape = {
        .cpu = g->cpu, .memory = g->memory, .zone = g->zone, .tolerates = g->tolerates
    };
    const struct sim_load load = sim_load_of(w, &shape);
    int room = 0;
    for (int node = 0; node < SIM_NODES; node++) {
        struct sim_load used = load;
        for (int i = 0; i < SIM_PODS; i++)
            if (sim_node_of(s, i) == node && !s->attempts[i].bound_now)
                used = sim_load_add(used, sim_load_of(w, &w->pods[i]), 1);
        for (; sim_welcome(w, &shape, node) &&
               sim_excess(used, sim_capacity_of(w, node), load) == SIM_NONE;
             used = sim_load_add(used, load, 1))
            room++;
    }
    return room;
}

/* A task group without pods holds nobody back, but needs quota and room for its placeholders. */
static bool application_may_run(struct sim *s, int group, struct sim_members m, struct tally t)
{
    const struct sim_world *w = &s->world;
    const struct sim_group *g = &w->groups[group];
    const struct sim_roles exist = existing(s, group, m);
    const bool starts = !g->placed && !sim_total(m.preparing) && t.decided == s->steps;
    int need = 0, missing = 0;
    if (sim_may_have_expired(s, g) && !g->hard)
        return true;
    for (int role = 0; role < SIM_ROLES; role++) {
        const int min = sim_role_min(g, role);
        need += starts && exist.n[role] ? min : MST_MIN(min, exist.n[role]);
        missing += exist.n[role] ? 0 : min;
    }
    if (starts && missing && w->placeholders != SIM_NEVER) {
        if (room_for_executors(s, g) < g->min)
            sim_fail(s, "g%d starts without room for its %d placeholders", group, missing);
        int left = w->quota_hard;
        for (int i = 0; i < SIM_PODS; i++)
            left -= w->pods[i].live && !w->pods[i].deleting && !w->pods[i].other_scheduler;
        if (w->placeholders == SIM_WITHIN_QUOTA && left < missing &&
            s->now - w->quota_ns > SIM_SECOND)
            sim_fail(s, "g%d starts with quota for %d of %d placeholders", group, left, missing);
    }
    return sim_total(sim_plus(sim_plus(m.live, m.preparing), m.succeeded)) >= need;
}

/* A leader starts with the followers that exist, if there is room for the others. */
static bool leader_may_run(struct sim *s, int group, struct sim_members m, struct tally t)
{
    const struct sim_world *w = &s->world;
    const struct sim_group *g = &w->groups[group];
    const int exist = sim_total(existing(s, group, m)), done = sim_total(m.succeeded);
    bool starts = t.decided == s->steps && !sim_total(m.preparing);
    for (int i = 0; i < SIM_PODS; i++)
        starts &=
            w->pods[i].group != group || sim_node_of(s, i) == SIM_NONE || s->attempts[i].bound_now;
    if (!g->live || !sim_has_leader(w, group) || exist >= g->min)
        return false;
    s->counts[SIM_COUNT_LEADER] += starts;
    const bool alone =
        starts && !g->placed && !w->leaders_alone && room_for_executors(s, g) < g->min - done;
    bool grew = w->always_grows;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        grew |= w->grows && p->live && p->group == group && p->created_s <= w->newest_node_s;
    s->counts[SIM_COUNT_LONE_LEADER] += alone;
    if (alone && !grew)
        sim_fail(s, "g%d starts without room for its %d followers", group, g->min - exist);
    return sim_total(sim_plus(m.live, m.preparing)) + done >= exist;
}

/* Before the bindings of this step. */
static bool was_running(const struct sim *s, int group)
{
    bool running = false;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        const int node =
            p->group == group && !s->attempts[i].bound_now ? sim_node_of(s, i) : SIM_NONE;
        running |= node != SIM_NONE && s->world.nodes[node].live && !p->deleting;
    }
    return running;
}

/* Such a member is bound even if the last running one goes while its claims are written. */
static void note_singles(struct sim *s)
{
    for (int i = 0; i < SIM_PODS; i++) {
        const int group = s->world.pods[i].group;
        if (group == SIM_NONE || !s->attempts[i].preparing || s->attempts[i].step != s->steps)
            continue;
        const struct sim_group *g = &s->world.groups[group];
        s->attempts[i].alone |= g->form != SIM_NATIVE && was_running(s, group) &&
                                !sim_suffice(g, existing(s, group, sim_members_of(s, group)));
    }
}

/* An elastic job with a minimum of one is a gang only while its members agree in their rights. */
static bool may_run_singly(const struct sim_world *w, int group)
{
    const struct sim_group *g = &w->groups[group];
    bool differ = false;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        differ |= p->group == group && (p->priority != g->priority || p->never);
    return g->elastic && g->min == 1 && differ;
}

/* Returns whether this step binds only the head of a Ray cluster that has run. */
static bool head_returns(const struct sim *s, int group)
{
    const struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].group == group && s->attempts[i].bound_now && !sim_is_lasting_head(w, i))
            return false;
    return (w->groups[group].provisioned && w->groups[group].of_ray_job) || was_running(s, group);
}

/* Whether the group reaches its minimum, or may run without. */
static bool may_run(struct sim *s, int group, struct tally t)
{
    const struct sim_group *g = &s->world.groups[group];
    const struct sim_members m = members_at_binding(s, group);
    const struct sim_roles placed = sim_plus(m.live, m.preparing);
    if (g->form == SIM_YUNIKORN && (!t.binds || application_may_run(s, group, m, t)))
        return true;
    if (sim_suffice(g, placed) || (g->led && t.binds && leader_may_run(s, group, m, t)))
        return true;
    if (t.binds && head_returns(s, group)) {
        s->counts[SIM_COUNT_LONE_HEAD]++;
        return true;
    }
    /* Ranks share a template, so a second pod with index 0 counts like any other. */
    if (sim_has_ranks(&s->world, group) && placed.n[0] && sim_total(placed) >= g->min)
        return true;
    if (t.binds && sim_excuse(s, SIM_EXCUSE_HEADLESS, may_run_singly(&s->world, group)))
        return true;
    /* Successes make up for absent members, not for pending ones. */
    struct sim_roles credited = placed;
    for (int role = 0; role < SIM_ROLES; role++)
        if (!t.binds || t.decided < s->steps ||
            placed.n[role] + m.succeeded.n[role] >= existing(s, group, m).n[role])
            credited.n[role] += m.succeeded.n[role];
    if (sim_suffice(g, credited)) {
        s->counts[SIM_COUNT_AFTER_SUCCESS] += t.binds;
        return true;
    }
    /* The minimum stays lowered while claims are written, even if a succeeded pod is deleted. */
    if (g->had_success && t.binds && t.decided < s->steps && s->group_changed[group] >= t.decided &&
        !sim_suffice(g, existing(s, group, m)))
        return true;
    /* A gang that nobody asked for stops waiting for pods that are not created. */
    const int64_t wait_s = g->led && !sim_has_leader(&s->world, group) ? 30 : 900;
    if (g->form == SIM_OWNER && g->unasked && s->now - g->added_ns >= wait_s * SIM_SECOND &&
        !sim_suffice(g, existing(s, group, m)))
        return true;
    /* A running foreign gang that lacks members for good has its pending ones scheduled singly. */
    return g->form != SIM_NATIVE && was_running(s, group) &&
           (t.decided < s->steps || !sim_suffice(g, existing(s, group, m)));
}

static void check(struct sim *s, const struct sim_group *g, struct mst_str name, struct tally t,
                  struct tally *parent)
{
    s->counts[SIM_COUNT_INFERRED] += t.binds && g->form == SIM_OWNER && g->live;
    s->counts[SIM_COUNT_ELASTIC] += t.binds && g->elastic;
    s->counts[SIM_COUNT_ELASTIC_HEAD] += t.binds && g->elastic && g->roles;
    if (t.binds && g->elastic)
        s->counts[SIM_COUNT_ELASTIC_RANKS] += sim_has_ranks(&s->world, (int)(g - s->world.groups));
    s->counts[SIM_COUNT_ELASTIC_ONE] += t.binds && g->elastic && g->min == 1;
    s->counts[SIM_COUNT_OWNERLESS] += t.binds && sim_owner_is_overdue(s, g);
    if (sim_owner_is_overdue(s, g))
        return;
    const bool runs = g->live && t.have >= (g->gang ? g->min : 1);
    if (t.binds && !runs && (g->gang || t.decided == s->steps) &&
        !sim_excuse(s, SIM_EXCUSE_GANG_OVERTAKEN, t.overtaken))
        sim_fail(s, "%.*s starts %s", MST_ARG(name),
                 g->live ? "below its minimum" : "although it does not exist");
    if (t.binds && g->one_zone && s->any_changed < t.decided && __builtin_popcount(t.zones) > 1)
        sim_fail(s, "%.*s spans several zones", MST_ARG(name));
    s->counts[SIM_COUNT_TOPOLOGY] += t.binds && g->one_zone;
    s->counts[SIM_COUNT_FOREIGN] += t.binds && g->form != SIM_NATIVE;
    if (!parent || !g->live)
        return;
    parent->have += runs;
    parent->zones |= t.zones;
    parent->binds |= t.binds;
    parent->overtaken |= t.overtaken;
    parent->decided = MST_MIN(parent->decided, t.decided);
}

static void step(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct tally composites[SIM_COMPOSITES] = { { .decided = UINT64_MAX },
                                                { .decided = UINT64_MAX } };
    bool any = false;
    note_singles(s);
    for (int i = 0; i < SIM_PODS; i++)
        any |= s->attempts[i].bound_now;
    for (int i = 0; i < SIM_GROUPS && any; i++) {
        const int parent = sim_parent(w, i);
        struct tally t = tally_of(s, i);
        const struct sim_members m = sim_members_of(s, i);
        t.have = may_run(s, i, t) ? INT32_MAX : 0;
        /* Members that rightly join a running foreign gang singly outlast its PodGroup. */
        t.overtaken |= t.have && t.decided < s->steps && !w->groups[i].live &&
                       w->groups[i].form != SIM_NATIVE &&
                       !sim_suffice(&w->groups[i], sim_plus(m.live, m.preparing));
        check(s, &w->groups[i],
              mst_arena_printf(&w->event, "g%d (%d live, %d succeeded, minimum %d)", i,
                               sim_total(m.live), sim_total(m.succeeded), w->groups[i].min),
              t, parent == SIM_NONE ? NULL : &composites[parent]);
    }
    check(s, &w->composites[1], MST_STR("c1"), composites[1], &composites[0]);
    check(s, &w->composites[0], MST_STR("c0"), composites[0], NULL);
    s->counts[SIM_COUNT_TREE] += composites[0].binds;
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].group != SIM_NONE &&
            (sim_node_of(s, i) != SIM_NONE || s->attempts[i].preparing))
            w->groups[w->pods[i].group].placed = true;
}

const struct sim_check sim_check_gangs = { .step = step };
