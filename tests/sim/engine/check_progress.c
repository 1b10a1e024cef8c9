/*
 * check_progress.c - once faults have stopped, no pod, gang or tree waits that certainly fits. When
 * the cluster has drained, that is every job that fits the empty cluster.
 *
 * A greedy placement by fit.h is the proof that it fits. In a team queue it must also keep the
 * limits, and a job that is covered or entitled may have the place of the pods that it may evict.
 *
 * Not judged: gangs with affinity or spreading, trees that have started, and a pod whose devices or
 * anti-affinity a reservation may concern. The engine's own dry run covers those groups
 * (check_cache.c), except in seeds that break ties at random.
 */
#include "holds.h"
#include "queues.h"

enum { VICTIMS_LEAVE_S = 45 }; /* The scheduler allows so long until a preemptor starts. */

struct trial {
    struct sim *s;
    enum sim_stage stage;
};

/* ---- which groups can be judged ---- */

/*
 * A native group fails as a whole if its members differ in priority, policy or scheduler, or one is
 * gated. kube-scheduler's greedy pass is complete only for equal members.
 */
static bool is_regular(const struct trial *t, int group)
{
    const struct sim_world *w = &t->s->world;
    const struct sim_group *g = &w->groups[group];
    const struct sim_pod *first = NULL;
    bool regular = g->live && !(g->led && t->stage == SIM_EARLY); /* a new leader may wait */
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (!p->live || p->group != group || (p->other_scheduler && p->node == SIM_NONE))
            continue;
        first = first ? first : p;
        regular &= !p->other_scheduler && p->wish <= SIM_APART;
        if (g->form == SIM_NATIVE)
            regular &= p->priority == g->priority && p->never == first->never && !p->gated;
        if (t->s->o.upstream)
            regular &= p->app == first->app && p->wish == SIM_NO_WISH;
        /* After an error it waits for its backoff, not for an event. */
        if (t->stage == SIM_EARLY && sim_waits(p) && p->cond.set)
            regular &= !mst_str_is(p->cond.c.reason, "SchedulerError");
    }
    return regular;
}

/* How many more members of each role must fit. False if the group may be waiting for members. */
static bool need_of(const struct trial *t, int group, struct sim_roles *need)
{
    const struct sim_group *g = &t->s->world.groups[group];
    const struct sim_members m = sim_members_of(t->s, group);
    const struct sim_roles present = sim_plus(m.live, m.waiting);
    /*
     * Successes make up for absent members. A gang without live members first waits for more to be
     * created. In a native gang without an owner, enough successes may be an earlier run's.
     */
    const bool credits =
        (t->stage != SIM_EARLY || sim_total(m.live)) &&
        (g->form != SIM_NATIVE || sim_has_job(group) || !sim_suffice(g, m.succeeded));
    for (int role = 0; role < SIM_ROLES; role++) {
        int min = sim_role_min(g, role);
        if (credits && present.n[role] + m.succeeded.n[role] >= min)
            min = MST_MIN(min, present.n[role]);
        need->n[role] = MST_MAX(0, min - m.live.n[role]);
    }
    if (g->form == SIM_YUNIKORN && t->stage == SIM_DRAINED && !g->hard)
        *need = (struct sim_roles){ 0 }; /* at the latest after its timeout */
    else if (g->form == SIM_YUNIKORN || g->roles || (g->led && sim_has_leader(&t->s->world, group)))
        return sim_suffice(g, present);
    else if (!sim_suffice(g, sim_plus(present, m.succeeded)) && g->form != SIM_NATIVE &&
             sim_total(m.live) && t->stage == SIM_LATE)
        *need = (struct sim_roles){ 0 }; /* a running foreign gang does not wait for lost members */
    return true;
}

/* ---- greedy placement ---- */

static bool place_pod(const struct sim *s, struct sim_plan *plan, int pod, int zone)
{
    for (int node = 0; node < SIM_NODES; node++)
        if ((zone == SIM_NONE || s->world.nodes[node].zone == zone) &&
            sim_plan_place(s, plan, pod, node))
            return true;
    return false;
}

/* Whether the group reaches its minimum in the zone, which may be SIM_NONE. */
static bool place_members(const struct trial *t, struct sim_plan *plan, int group, int zone)
{
    const struct sim_world *w = &t->s->world;
    struct sim_roles need;
    if (!need_of(t, group, &need))
        return false;
    const bool any_role = !sim_total(need);
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->group == group && zone != SIM_NONE && sim_is_live(t->s, i) &&
            (!w->nodes[p->node].live || w->nodes[p->node].zone != zone))
            return false;
    }
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->group != group || !sim_waits(p) || p->gated || (!any_role && !need.n[p->role]) ||
            !place_pod(t->s, plan, i, zone))
            continue;
        if (any_role)
            return true;
        need.n[p->role]--;
    }
    return !any_role && !sim_total(need);
}

/* `index` counts the groups, then the composites. Changes the plan only on success. */
static bool place_group(const struct trial *t, struct sim_plan *plan, int index, int zone)
{
    static const int children[SIM_COMPOSITES][2] = { { SIM_GROUPS + 1, 2 }, { 0, 1 } };
    const struct sim_world *w = &t->s->world;
    const bool leaf = index < SIM_GROUPS;
    const struct sim_group *g = leaf ? &w->groups[index] : &w->composites[index - SIM_GROUPS];
    const bool chooses = g->one_zone && zone == SIM_NONE;
    for (int z = chooses ? 0 : zone; z <= (chooses ? SIM_ZONES - 1 : zone); z++) {
        struct sim_plan next = *plan;
        int have = 0;
        for (int k = 0; k < 2 && !leaf; k++)
            /* tidy: allow recursion: the tree has three levels */
            have += place_group(t, &next, children[index - SIM_GROUPS][k], z);
        if (leaf ? place_members(t, &next, index, z) : have >= (g->gang ? g->min : 1)) {
            *plan = next;
            return true;
        }
    }
    return false;
}

/* Only a tree that has not started, with all its groups and members that agree in their policy. */
static bool is_regular_tree(const struct trial *t)
{
    const struct sim_world *w = &t->s->world;
    bool regular = w->composites[0].live && w->composites[1].live && !t->s->o.upstream;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if ((p->live || p->succeeded) && sim_parent(w, p->group) != SIM_NONE)
            regular &= p->node == SIM_NONE && !p->never && p->wish == SIM_NO_WISH;
    }
    for (int group = 0; sim_parent(w, group) != SIM_NONE; group++)
        regular &= is_regular(t, group);
    return regular;
}

/* ---- reclaim ---- */

/* Such a job exceeds a limit only because of terminating pods, and waits for them instead. */
static bool awaits_terminating(const struct sim *s, int pod, struct sim_range request)
{
    const struct sim_world *w = &s->world;
    const struct sim_plan plan = sim_plan_of(s, false);
    struct sim_books b = sim_books_of(s, &plan, pod);
    unsigned terminating = 0;
    bool exceeds = false;
    sim_book_reserved(s, &plan, pod, b.charged);
    for (const struct sim_pod *o = w->pods; o < w->pods + SIM_PODS; o++)
        terminating |= o->live && o->deleting && o->node != SIM_NONE ? o->charge.maybe : 0;
    for (int q = 0; q < SIM_CLUSTER; q++) {
        for (int r = 0; r < SIM_COUNTERS && w->pods[pod].charge.maybe >> q & 1; r++) {
            const int64_t limit = w->queues.v[q].limit.n[r];
            if (request.low.n[r] && b.usage[q].low.n[r] + request.low.n[r] > limit)
                return false;
            exceeds |= terminating >> q & 1 &&
                       b.charged[q].high.n[r] + request.high.n[r] +
                               sim_unlent_below(&w->queues, &b, q, &w->pods[pod].charge, r) >
                           limit;
        }
    }
    return exceeds;
}

/* Returns what `least` to `most` of the job's waiting pods request, whichever those are. */
static struct sim_range request_of_some(const struct sim_world *w, int pod, int least, int most)
{
    struct sim_range one = sim_request_of(w, &w->pods[pod]), some;
    struct sim_amounts all = { 0 };
    for (int i = 0; i < SIM_PODS; i++) {
        if (!sim_waits(&w->pods[i]) || !sim_together(w, i, pod))
            continue;
        const struct sim_range request = sim_request_of(w, &w->pods[i]);
        sim_amounts_add(&all, request.high, 1);
        for (int r = 0; r < SIM_COUNTERS; r++) {
            one.low.n[r] = MST_MIN(one.low.n[r], request.low.n[r]);
            one.high.n[r] = MST_MAX(one.high.n[r], request.high.n[r]);
        }
    }
    for (int r = 0; r < SIM_COUNTERS; r++) {
        some.low.n[r] = least * one.low.n[r];
        some.high.n[r] = MST_MIN(most * one.high.n[r], all.n[r]);
    }
    return some;
}

/* Finds what the job would evict for. False if it may not evict, or the model cannot tell. */
static bool claim_of(const struct trial *t, int pod, struct sim_range *out)
{
    const struct sim_world *w = &t->s->world;
    const struct sim_pod *p = &w->pods[pod];
    const struct sim_plan plan = sim_plan_of(t->s, false);
    if (!sim_caps_admit(t->s, &plan, pod)) /* No job evicts for a slot. */
        return false;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *o = &w->pods[i];
        if (!o->live || !sim_together(w, i, pod))
            continue;
        if (o->never || o->wish || o->nominated != SIM_NONE || sim_leaf_of(o) != sim_leaf_of(p))
            return false;
        if (o->group != SIM_NONE && w->groups[o->group].extras.volume)
            return false;
    }
    if (p->group == SIM_NONE) {
        *out = sim_request_of(w, p);
        return true;
    }
    if (sim_parent(w, p->group) != SIM_NONE) { /* Any of its children may make up the minimum. */
        *out = request_of_some(w, pod, 1, SIM_PODS);
        return is_regular_tree(t);
    }
    const struct sim_group *g = &w->groups[p->group];
    struct sim_roles need;
    if (g->led || g->had_success || !is_regular(t, p->group) || !need_of(t, p->group, &need))
        return false;
    /* Members of a gang that is evicted whole are one unit. */
    const int count =
        g->whole ? sim_total(sim_members_of(t->s, p->group).waiting) : MST_MAX(sim_total(need), 1);
    *out = request_of_some(w, pod, count, count);
    return true;
}

/* One waiting pod shows the suspension for its job, and for its controller's other pods. */
static bool may_be_suspended(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *o = &w->pods[i];
        const struct sim_cond *shown = &o->carried[SIM_SUSPENDED];
        const bool is_sibling = o->controller && o->controller == w->pods[pod].controller;
        if (o->live && (is_sibling || sim_together(w, i, pod)) && shown->set &&
            mst_str_is(shown->c.status, "True"))
            return true;
    }
    return false;
}

/* Returns the pods that the job may evict, a bit each, if it fits once they are gone. */
static uint64_t victims_for(const struct trial *t, int pod, struct sim_range claim)
{
    const struct sim *s = t->s;
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    const bool tree = sim_parent(w, p->group) != SIM_NONE;
    const bool gang = tree || (p->group != SIM_NONE && w->groups[p->group].gang);
    uint64_t victims = sim_candidates_for(s, pod, claim);
    if (!victims || sim_excuse(t->s, SIM_EXCUSE_AWAITS_TERMINATING,
                               awaits_terminating(s, pod, gang ? claim : sim_request_of(w, p))))
        return 0;
    struct sim_plan plan = sim_plan_of(s, false);
    const int64_t end_s =
        sim_longest_run_s(w, pod) + VICTIMS_LEAVE_S + MST_MAX(w->saves_s - SIM_USUAL_GRACE_S, 0);
    for (int k = 0; k < SIM_PODS; k++)
        if (victims >> k & 1 && sim_closes_within(w, w->pods[k].node, end_s))
            victims &= ~(UINT64_C(1) << k);
    for (int k = 0; k < SIM_PODS; k++) /* a pod's victims are all on one node */
        if (victims >> k & 1 && !(w->pods[k].wish == SIM_APART && w->pods[k].by_zone))
            plan.at[k] = SIM_NONE;
    if (p->group == SIM_NONE)
        return place_pod(s, &plan, pod, SIM_NONE) ? victims : 0;
    return place_group(t, &plan, tree ? SIM_GROUPS : p->group, SIM_NONE) ? victims : 0;
}

/* A waiting pod whose job fits once the pods that it may evict are gone, or SIM_NONE. */
static int find_entitled(const struct trial *t, uint64_t *ret_victims)
{
    struct sim *s = t->s;
    const struct sim_world *w = &s->world;
    unsigned seen = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        const int job = sim_job_of(w, p->group);
        struct sim_range claim;
        if (!sim_waits(p) || p->gated || (job != SIM_NONE && seen >> job & 1))
            continue;
        seen |= job == SIM_NONE ? 0 : 1u << job;
        if (!claim_of(t, i, &claim))
            continue;
        s->counts[SIM_COUNT_TREE_CLAIM] += sim_parent(w, job) != SIM_NONE;
        s->counts[SIM_COUNT_ROLES_CLAIM] += job != SIM_NONE && w->groups[job].roles;
        *ret_victims = victims_for(t, i, claim);
        if (*ret_victims && !sim_excuse(s, SIM_EXCUSE_SUSPENDED, may_be_suspended(s, i)))
            return i;
    }
    return SIM_NONE;
}

static void check_entitled(struct sim *s, enum sim_stage stage)
{
    MST_AUTO(mst_buf) names = { 0 };
    uint64_t victims;
    const int pod = find_entitled(&(struct trial){ s, stage }, &victims);
    if (pod == SIM_NONE)
        return;
    const struct sim_pod *p = &s->world.pods[pod];
    for (int i = 0; i < SIM_PODS; i++)
        if (victims >> i & 1)
            mst_buf_printf(&names, " p%d", i);
    sim_flaw(s, SIM_FLAW_GUARANTEE, "p%d waits, although it may evict%.*s and would fit then: %.*s",
             pod, MST_ARG(mst_buf_span(&names)),
             MST_ARG(p->cond.set ? p->cond.c.message : MST_STR("no condition")));
}

/* ---- the check ---- */

/* kube-scheduler misses some changes until its periodic flush. */
static bool waits_for_flush(const struct sim *s, int pod, int node)
{
    const struct sim_world *w = &s->world;
    bool preempted = false;
    for (int i = 0; i < SIM_PODS; i++)
        preempted |= sim_together(w, i, pod) && s->attempts[i].preempted;
    return w->domains || preempted || s->forsaken[node] ||
           (w->pods[pod].group != SIM_NONE && s->had_gate[w->pods[pod].group]);
}

/* A waiting pod that fits together with the rest of its entity, or SIM_NONE. */
static int find_fitting(const struct trial *t, int *ret_node)
{
    const struct sim *s = t->s;
    const struct sim_world *w = &s->world;
    const struct sim_plan start = sim_plan_of(s, t->stage == SIM_DRAINED);
    unsigned seen = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        const bool tree = sim_parent(w, p->group) != SIM_NONE;
        const bool ownerless = p->group != SIM_NONE && w->groups[p->group].form == SIM_OWNER &&
                               !w->groups[p->group].live && t->stage != SIM_EARLY;
        const int index = tree ? SIM_GROUPS : ownerless ? SIM_NONE : p->group;
        if (!sim_waits(p) || p->gated || (index != SIM_NONE && seen >> index & 1))
            continue;
        struct sim_plan plan = start;
        seen |= index == SIM_NONE ? 0 : 1u << index;
        t->s->counts[SIM_COUNT_WAIT_JUDGED]++;
        if (index != SIM_NONE) {
            const bool regular = tree ? is_regular_tree(t) : is_regular(t, index);
            if (sim_excuse(t->s, SIM_EXCUSE_IRREGULAR, !regular))
                continue;
        }
        if (index == SIM_NONE ? !place_pod(s, &plan, i, SIM_NONE)
                              : !place_group(t, &plan, index, SIM_NONE))
            continue;
        const int pod = __builtin_ctzll(plan.placed);
        *ret_node = plan.at[pod];
        if (!s->o.upstream || t->stage != SIM_EARLY ||
            !sim_excuse(t->s, SIM_EXCUSE_FLUSH, waits_for_flush(s, pod, *ret_node)))
            return pod;
    }
    return SIM_NONE;
}

/* Returns whether the scheduler may know more or less than the world shows to the pod's job. */
static bool has_unseen_changes(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    for (uint32_t i = 0; i < w->claims.n; i++)
        if (w->claims.v[i].dirty) /* The watch has not yet reported that its devices are free. */
            return true;
    for (int i = 0; i < SIM_PODS; i++) {
        const bool victim = sim_may_be_victim(s, i) || s->attempts[i].victim;
        const bool prepared = s->attempts[i].preparing || s->attempts[i].stopped_step == s->steps;
        if (w->pods[i].live && (prepared || (victim && sim_together(w, i, pod))))
            return true;
    }
    return false;
}

/* The message of a job with several pools describes only the one in which it evicts. */
static bool may_be_kept_out(const struct sim_world *w, int pod)
{
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->live && p->cond.set && sim_together(w, i, pod) &&
            mst_str_contains(p->cond.c.message, "were reserved"))
            return true;
    }
    return w->queues.pools != NULL;
}

/* A job that certainly fits as things are has no need of a victim. */
static void check_need(struct sim *s)
{
    const struct sim_world *w = &s->world;
    const struct trial t = { s, SIM_EARLY };
    const int pod = s->attempted, own = w->pods[pod].group;
    /* The members of a foreign gang of one are scheduled as standalone pods. */
    const bool single = own != SIM_NONE && s->attempts[pod].alone &&
                        w->groups[own].form != SIM_NATIVE && !w->groups[own].one_zone;
    const int group = single ? SIM_NONE : own;
    /* The scheduler counts writes in flight, which the world does not show. */
    if (s->o.upstream || !s->calm || s->binds.n || s->writes.n || !sim_waits(&w->pods[pod]))
        return;
    s->counts[SIM_COUNT_EVICTION_NEEDED]++;
    sim_holds_read(s, &s->holds); /* A stand-in may have moved in this step. */
    struct sim_plan plan = sim_plan_of(s, false);
    const bool tree = sim_parent(w, group) != SIM_NONE;
    const bool fits = group == SIM_NONE
                          ? place_pod(s, &plan, pod, SIM_NONE)
                          : (tree ? is_regular_tree(&t) : is_regular(&t, group)) &&
                                place_group(&t, &plan, tree ? SIM_GROUPS : group, SIM_NONE);
    if (!fits || sim_excuse(s, SIM_EXCUSE_NEED_UNSEEN, has_unseen_changes(s, pod)))
        return;
    /* The API does not show every reservation. The world of evictions.c judges those. */
    bool reserved = false;
    for (int i = 0; i < SIM_PODS; i++)
        reserved |= plan.placed >> i & 1 && sim_is_reserved(s, plan.at[i]);
    if (!sim_excuse(s, SIM_EXCUSE_NEED_RESERVED, reserved && may_be_kept_out(w, pod)))
        sim_flaw(s, SIM_FLAW_VICTIM, "pods are evicted for p%d, whose job fits without that", pod);
}

int sim_overdue_pod(struct sim *s)
{
    int node;
    return find_fitting(&(struct trial){ s, SIM_DRAINED }, &node);
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (e->kind == MST_EFFECT_EVICT && s->attempted != SIM_NONE) {
        s->attempts[s->attempted].evicts_now = true;
        s->attempts[s->attempted].preempted = true;
        const int group = s->world.pods[s->attempted].group;
        if (group != SIM_NONE) /* The gate of a preemption outlasts the preemptor. */
            s->had_gate[group] = true;
    }
    if (e->kind == MST_EFFECT_EVENT && mst_str_is(e->reason, "PreemptionSuspended"))
        s->attempts[sim_index(e->name)].suspended = true;
    if (e->kind != MST_EFFECT_BIND)
        return;
    const int nominated = s->world.pods[sim_index(e->name)].nominated;
    if (nominated != SIM_NONE && nominated != sim_index(e->node))
        s->forsaken[nominated] = true;
}

static void step(struct sim *s)
{
    if (s->attempted != SIM_NONE && s->attempts[s->attempted].evicts_now) {
        s->attempts[s->attempted].evicts_now = false;
        check_need(s);
        for (int i = 0; i < SIM_PODS; i++)
            s->reserved_at_eviction[i] = sim_waits(&s->world.pods[i]) ? sim_reserved_for(s, i) : 0;
    }
    for (int i = 0; i < SIM_PODS && s->o.upstream; i++)
        if (s->world.pods[i].gated && s->world.pods[i].group != SIM_NONE)
            s->had_gate[s->world.pods[i].group] = true;
}

static void rest(struct sim *s, enum sim_stage stage)
{
    int node;
    const int pod = find_fitting(&(struct trial){ s, stage }, &node);
    if (pod == SIM_NONE && s->world.queues.on)
        check_entitled(s, stage);
    if (pod == SIM_NONE)
        return;
    const struct sim_pod *p = &s->world.pods[pod];
    sim_flaw(s, SIM_FLAW_WAIT, "p%d%s%s waits, although it fits n%d%s: %.*s", pod,
             p->group == SIM_NONE ? "" : " of ",
             p->group == SIM_NONE ? "" : sim_name(&s->world.event, 'g', p->group).p, node,
             stage == SIM_DRAINED ? " of the empty cluster" : "",
             MST_ARG(p->cond.set ? p->cond.c.message : MST_STR("no condition")));
}

const struct sim_check sim_check_progress = { .effect = effect, .step = step, .rest = rest };
