/*
 * queue_books.c - the usage, demand and share of each queue, and what its limits let start.
 */
#include "holds.h"

#include "backlog/backlog.h"

/* ---- amounts ---- */

void sim_amounts_add(struct sim_amounts *sum, struct sim_amounts amounts, int times)
{
    for (int r = 0; r < SIM_COUNTERS; r++)
        sum->n[r] += times * amounts.n[r];
}

/* The shared claim counts for one of its consumers. */
struct sim_range sim_request_of(const struct sim_world *w, const struct sim_pod *p)
{
    const enum sim_device device = p->extras.device;
    const struct sim_load load = sim_load_of(w, p);
    struct sim_range out = { 0 };
    for (int r = 0; r < SIM_RESOURCES; r++)
        out.low.n[r] = out.high.n[r] = load.n[r];
    if (device && device <= SIM_SHARED)
        out.high.n[SIM_CARDS] = sim_units_for(device) * sim_card_unit(w);
    if (sim_cards_are_gpus(w) && (device == SIM_HALF || device == SIM_FULL))
        out.high.n[SIM_CARDS] = sim_units_for(device);
    if (device != SIM_SHARED)
        out.low.n[SIM_CARDS] = out.high.n[SIM_CARDS];
    return out;
}

static void book(struct sim_range *by_queue, unsigned surely, unsigned maybe,
                 const struct sim_range *request)
{
    for (int q = 0; maybe >> q; q++) {
        if (surely >> q & 1)
            sim_amounts_add(&by_queue[q].low, request->low, 1);
        if (maybe >> q & 1)
            sim_amounts_add(&by_queue[q].high, request->high, 1);
    }
}

/* ---- usage ---- */

static bool may_have_placeholders(const struct sim_world *w, int group)
{
    return group != SIM_NONE && (w->groups[group].led || w->groups[group].form == SIM_YUNIKORN);
}

/* Whether a pod without a node may be nominated or assumed, and count against `pod`. */
static bool may_hold(const struct sim *s, const struct sim_plan *plan, int other, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *o = &w->pods[other];
    const struct sim_attempt *a = &s->attempts[other];
    if (o->node != SIM_NONE || other == pod ||
        (pod != SIM_NONE && sim_together(w, other, pod) && sim_waits(o) && !o->gated &&
         !a->preparing && !sim_may_be_dissolved(s, o->group)))
        return false;
    if (plan->unopposed)
        return o->nominated != SIM_NONE && o->nominated_outside;
    /* A preemption cancels a victim's binding before it evicts the others. */
    return o->nominated != SIM_NONE || a->preparing || a->stopped_step == s->steps ||
           a->nominated_step == s->steps || (a->unsettled && !s->rested) ||
           may_have_placeholders(w, o->group);
}

static bool is_schedulable(const struct sim_world *w, int node)
{
    return w->nodes[node].live && !w->nodes[node].unschedulable && !sim_closes_within(w, node, 0) &&
           !sim_is_barred(w, 0, node);
}

static void book_capacity(const struct sim_world *w, struct sim_range *capacity)
{
    for (int node = 0; node < SIM_NODES; node++) {
        const struct sim_load load = sim_capacity_of(w, node);
        const bool divided = sim_cards_are_gpus(w) && w->pools[SIM_PARTITION_POOL + node];
        const int cards = (__builtin_popcount(w->pools[node]) + divided) * sim_card_unit(w);
        capacity->high.n[SIM_CARDS] += cards;
        if (!is_schedulable(w, node))
            continue;
        capacity->low.n[SIM_CARDS] += cards;
        for (int r = 0; r < SIM_RESOURCES; r++) {
            capacity->low.n[r] += load.n[r];
            capacity->high.n[r] += load.n[r];
        }
    }
}

static int64_t due_s_of(const struct sim_pod *p)
{
    return p->due_s ? p->due_s : MST_MAX(p->created_s, p->disrupted_s);
}

bool sim_may_take_cover(const struct sim *s, const struct sim_pod *p)
{
    enum { STUCK_S = 300, SOON_S = 300, BOUND_S = 4 * 3600 };
    const int64_t left_s = due_s_of(p) - s->now / SIM_SECOND;
    return left_s <= -STUCK_S || left_s >= (s->world.queues.protects_covered ? BOUND_S : SOON_S);
}

/* On a node that is not ready, a pod stops counting five minutes after its grace period. */
static bool is_given_up(const struct sim *s, const struct sim_pod *p, int node)
{
    const struct sim_node *n = &s->world.nodes[node];
    return p->deleting && n->silent && n->unschedulable && s->now / SIM_SECOND >= due_s_of(p) + 300;
}

static void book_pod(const struct sim *s, const struct sim_plan *plan, int i, int pod,
                     struct sim_books *b)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[i];
    const struct sim_charge *c = &p->charge;
    struct sim_range request = sim_request_of(w, p);
    const bool placed = plan->at[i] != SIM_NONE;
    const bool stays = placed && !p->deleting && !sim_may_be_victim(s, i);
    const bool holds = !placed && may_hold(s, plan, i, pod);
    const bool uses = (placed && !p->deleting) || holds;
    if (placed && w->queues.by_pool && !w->nodes[plan->at[i]].live)
        return; /* A pod whose node is gone is in no pool. */
    if (placed && (p->group != SIM_NONE || p->controller >= SIM_FIRST_SERVICE) &&
        !w->nodes[plan->at[i]].live)
        request.low = (struct sim_amounts){ 0 }; /* It may have passed its charge to a stand-in. */
    if (placed && is_given_up(s, p, plan->at[i]))
        request.low = (struct sim_amounts){ 0 };
    if (p->other_scheduler) {
        if (placed && is_schedulable(w, plan->at[i])) {
            sim_amounts_add(&b->capacity.low, request.high, -1);
            sim_amounts_add(&b->capacity.high, request.low, -(int)stays);
        }
        return;
    }
    if (holds || (placed && !is_schedulable(w, plan->at[i]))) {
        struct sim_amounts least = request.low;
        least.n[SIM_CARDS] = 0;
        sim_amounts_add(&b->capacity.low, least, stays);
        sim_amounts_add(&b->capacity.high, request.high, 1);
    }
    b->users |= (uint64_t)uses << i;
    book(b->usage, stays ? c->surely : 0, uses ? c->maybe : 0, &request);
    book(b->charged, placed && (p->node != SIM_NONE || !p->deleting) ? c->surely : 0,
         placed || holds ? c->maybe : 0, &request);
    book(b->demand, stays ? c->surely : 0, p->deleting && !holds ? 0 : c->maybe, &request);
    if (placed && p->deleting) { /* It may linger, and then comes before any waiting unit. */
        struct sim_amounts *sums = sim_may_take_cover(s, p) ? b->placeholders : b->saving;
        book(b->usage, 0, c->maybe, &request);
        book(b->demand, 0, c->maybe, &request);
        for (int q = 0; q <= SIM_CLUSTER; q++)
            sim_amounts_add(&sums[q], request.high, c->maybe >> q & 1);
    }
    if (sim_is_marked(w, p))
        book(b->marked, stays && w->groups[p->group].live ? c->surely : 0,
             placed || holds ? c->maybe : 0, &request);
}

/* While faults last, the scheduler may be behind with them. */
static void book_placeholders(const struct sim *s, int group, struct sim_books *b)
{
    const struct sim_world *w = &s->world;
    const struct sim_group *g = &w->groups[group];
    const struct sim_pod shape = { .cpu = g->cpu, .memory = g->memory, .extras = g->extras };
    const int count = s->rested ? sim_placeholders_max(s, group) : g->min;
    struct sim_range all = { 0 };
    unsigned maybe = 0;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        maybe |= p->group == group && (p->live || p->succeeded) ? p->charge.maybe : 0;
    sim_amounts_add(&all.high, sim_request_of(w, &shape).high, count);
    book(b->usage, 0, maybe, &all);
    book(b->charged, 0, maybe, &all);
    book(b->demand, 0, maybe, &all);
    sim_amounts_add(&b->capacity.high, all.high, maybe != 0);
    for (int q = 0; q <= SIM_CLUSTER; q++)
        sim_amounts_add(&b->placeholders[q], all.high, maybe >> q & 1);
}

static void book_hold(const struct sim *s, const struct sim_hold *h, struct sim_books *b)
{
    const unsigned maybe = sim_hold_charge(s, h).maybe;
    const struct sim_range all = { .high = h->amounts };
    book(b->usage, 0, maybe, &all);
    book(b->charged, 0, maybe, &all);
    book(b->demand, 0, maybe, &all);
    book(b->marked, 0, h->group != SIM_NONE && s->world.groups[h->group].marked ? maybe : 0, &all);
    sim_amounts_add(&b->capacity.high, all.high, h->node == SIM_NONE);
    for (int q = 0; q <= SIM_CLUSTER; q++)
        sim_amounts_add(&b->placeholders[q], all.high, maybe >> q & 1);
}

struct sim_books sim_books_of(const struct sim *s, const struct sim_plan *plan, int pod)
{
    const struct sim_world *w = &s->world;
    struct sim_books b = { 0 };
    book_capacity(w, &b.capacity);
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live)
            book_pod(s, plan, i, pod, &b);
    for (int group = 0; group < SIM_GROUPS && !plan->unopposed; group++)
        if (may_have_placeholders(w, group))
            book_placeholders(s, group, &b);
    SIM_EACH_HOLD (h, &s->holds)
        if (!plan->unopposed && (pod == SIM_NONE || !sim_hold_is_for(s, h, pod)))
            book_hold(s, h, &b);
    for (int q = 0; q < SIM_CLUSTER; q++)
        for (int r = 0; r < SIM_COUNTERS; r++)
            if (s->now - w->queues.evicted_ns <= (SIM_DEMAND_HOLD_S + 1) * SIM_SECOND)
                b.demand[q].high.n[r] = SIM_UNLIMITED;
    return b;
}

void sim_books_want(const struct sim_world *w, struct sim_books *b, int leaf,
                    struct sim_amounts amounts)
{
    mst_assert(w->queues.v[leaf].leaf);
    sim_amounts_add(&b->demand[leaf].low, amounts, 1);
}

/* ---- shares ---- */

/* `out` is by queue. */
static void find_demands(const struct sim_queues *all, const struct sim_books *b, int r, bool high,
                         int64_t *out)
{
    for (int i = 0; i < SIM_CLUSTER; i++) {
        const struct sim_queue *q = &all->v[i];
        if (!q->live)
            continue;
        if (q->leaf)
            out[i] = high ? b->demand[i].high.n[r] : b->demand[i].low.n[r];
        out[i] = MST_MIN(MST_MAX(out[i], q->unlent.n[r]), q->limit.n[r]);
        out[q->parent] += out[i];
    }
}

/* What a queue that wants all of it gets of the surplus. `wants` is by queue, 0 for itself. */
static int64_t surplus_for(const struct sim_queues *all, int self, int64_t *wants, int64_t left,
                           bool high)
{
    const struct sim_queue *v = all->v;
    for (int i = 0; i < SIM_CLUSTER; i++) {
        left -= v[i].priority > v[self].priority ? MST_MIN(left, wants[i]) : 0;
        wants[i] = v[i].priority == v[self].priority ? wants[i] : 0;
    }
    for (;;) { /* each turn satisfies a sibling */
        int64_t weights = v[self].weight;
        int i = 0;
        for (int k = 0; k < SIM_CLUSTER; k++)
            weights += wants[k] ? v[k].weight : 0;
        while (i < SIM_CLUSTER && (!wants[i] || wants[i] * weights > left * v[i].weight))
            i++;
        if (i == SIM_CLUSTER)
            return (left * v[self].weight + (high ? weights - 1 : 0)) / weights;
        left -= wants[i];
        wants[i] = 0;
    }
}

/* Of its parent's share. No lower bound is claimed where guarantees shrink. */
static int64_t portion(const struct sim_queues *all, int self, int r, const int64_t *demands,
                       int64_t left, bool high)
{
    const struct sim_queue *q = &all->v[self];
    const int64_t own = high ? q->guarantee.n[r] : MST_MIN(q->guarantee.n[r], demands[self]);
    int64_t wants[SIM_CLUSTER] = { 0 };
    left -= own;
    for (int i = 0; i < SIM_CLUSTER; i++) {
        if (i == self || !all->v[i].live || all->v[i].parent != q->parent)
            continue;
        wants[i] = MST_MAX(0, demands[i] - all->v[i].guarantee.n[r]);
        left -= demands[i] - wants[i];
    }
    if (left < 0)
        return high ? own : 0;
    const int64_t surplus = surplus_for(all, self, wants, left, high);
    return MST_MIN(own + surplus, q->limit.n[r]);
}

struct sim_range sim_share_of(const struct sim_world *w, const struct sim_books *b, int queue)
{
    const struct sim_queues *all = &w->queues;
    struct sim_range share = b->capacity;
    for (int r = 0; r < SIM_COUNTERS; r++) {
        int64_t least[SIM_CLUSTER + 1] = { 0 }, most[SIM_CLUSTER + 1] = { 0 };
        find_demands(all, b, r, false, least);
        find_demands(all, b, r, true, most);
        for (int q = SIM_CLUSTER; q-- > 0;) {
            if (!(all->v[queue].path >> q & 1))
                continue;
            share.low.n[r] = portion(all, q, r, most, share.low.n[r], false);
            share.high.n[r] = portion(all, q, r, least, share.high.n[r], true);
        }
    }
    return share;
}

/* ---- starting ---- */

int64_t sim_unlent_whole(const struct sim_queues *all, int64_t capacity, int r)
{
    int64_t sum = 0;
    for (int i = 0; i < SIM_CLUSTER; i++)
        if (all->v[i].live && all->v[i].parent == SIM_CLUSTER)
            sum += all->v[i].guarantee.n[r];
    return MST_MAX(capacity, sum);
}

int64_t sim_unlent_below(const struct sim_queues *all, const struct sim_books *b, int queue,
                         const struct sim_charge *c, int r)
{
    int64_t sum = 0;
    for (int i = 0; i < queue; i++)
        if (all->v[i].live && all->v[i].path >> queue & 1 && !(c->surely >> i & 1))
            sum += MST_MAX(0, all->v[i].unlent.n[r] - b->usage[i].low.n[r]);
    return sum;
}

void sim_book_reserved(const struct sim *s, const struct sim_plan *plan, int pod,
                       struct sim_range *by_queue)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    /* To a new leader the groups, which have no creation time here, have waited for ever. */
    const bool early = s->now - w->queues.since_ns < w->reserve_after_s * SIM_SECOND;
    if (plan->unopposed)
        return;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *o = &w->pods[i];
        const struct sim_range request = sim_request_of(w, o);
        /* The replacements of a gang that has run reserve at once. */
        if (early && !w->restarts && (o->group == SIM_NONE || !sim_root(w, o)->was_true))
            continue;
        if (sim_waits(o) && !sim_together(w, i, pod) &&
            (sim_may_be_rivals(o, p) || o->priority >= sim_least_priority(w, p)))
            book(by_queue, 0, o->charge.maybe, &request);
    }
}

/* Returns whether the two pods certainly are one job. A plain Job's group may be several. */
static bool is_one_job(const struct sim *s, int a, int b)
{
    const struct sim_world *w = &s->world;
    const int group = w->pods[a].group;
    return a == b ||
           (group != SIM_NONE && group == w->pods[b].group && w->groups[group].form == SIM_NATIVE &&
            w->groups[group].live && (w->groups[group].gang || !sim_has_job(group)));
}

/* Returns how many other jobs may count against the queue's cap, or -1 if the pod's job runs. */
static int jobs_beside(const struct sim *s, const struct sim_plan *plan, int pod, int queue)
{
    const struct sim_world *w = &s->world;
    uint64_t counted = 0;
    int count = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        const bool placed = p->live && plan->at[i] != SIM_NONE;
        if (!p->live || !(p->charge.maybe >> queue & 1) || !(placed || may_hold(s, plan, i, pod)))
            continue;
        if (is_one_job(s, i, pod) && placed && !p->deleting && !sim_may_be_victim(s, i) &&
            w->nodes[plan->at[i]].live)
            return -1;
        bool known = false;
        for (int k = 0; k < i; k++)
            known |= counted >> k & 1 && is_one_job(s, i, k);
        counted |= UINT64_C(1) << i;
        count += !known;
    }
    SIM_EACH_HOLD (h, &s->holds)
        if (!plan->unopposed && sim_hold_charge(s, h).maybe >> queue & 1)
            count += (int)MST_MAX(h->amounts.n[SIM_POD_COUNT], (int64_t)1);
    if (plan->unopposed)
        return count;
    struct mst_ref holder;
    for (uint32_t i = 0; mst_backlog_holder(s->engine, i, &holder); i++)
        count++;
    return count;
}

/* Returns whether `other` reserves nodes, and may do so ahead of the pod. */
static bool may_reserve_ahead(const struct sim *s, const struct sim_plan *plan, int other, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *o = &w->pods[other];
    return !plan->unopposed && sim_waits(o) && sim_reserves(w, o) &&
           (o->group != SIM_NONE || o->priority >= sim_least_priority(w, &w->pods[pod]));
}

/* Returns the most pods that may count against the user of the pod's job, beside the pod. */
static int pods_of_user(const struct sim *s, const struct sim_plan *plan, int pod, int queue)
{
    const struct sim_world *w = &s->world;
    unsigned users = 0;
    int count = 0;
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && (i == pod || sim_together(w, i, pod)))
            users |= 1u << w->pods[i].extras.user;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (i != pod && p->live && p->charge.maybe >> queue & 1 && users >> p->extras.user & 1)
            count += plan->at[i] != SIM_NONE || sim_node_of(s, i) != SIM_NONE ||
                     sim_together(w, i, pod) || may_hold(s, plan, i, pod) ||
                     may_reserve_ahead(s, plan, i, pod);
    }
    for (int group = 0; group < SIM_GROUPS; group++)
        count += sim_placeholders_max(s, group);
    SIM_EACH_HOLD (h, &s->holds)
        count += (int)MST_MAX(h->amounts.n[SIM_POD_COUNT], (int64_t)1);
    return count;
}

bool sim_caps_admit(const struct sim *s, const struct sim_plan *plan, int pod)
{
    const struct sim_queue *v = s->world.queues.v;
    for (int q = 0; q < SIM_CLUSTER; q++)
        if (v[q].user_pods && s->world.pods[pod].charge.maybe >> q & 1 &&
            pods_of_user(s, plan, pod, q) >= v[q].user_pods)
            return false;
    for (int q = 0; q < SIM_CLUSTER; q++)
        if (v[q].capped && s->world.pods[pod].charge.maybe >> q & 1 &&
            jobs_beside(s, plan, pod, q) >= v[q].max_running_jobs)
            return false;
    return true;
}

bool sim_queues_admit(const struct sim *s, const struct sim_plan *plan, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_queues *all = &w->queues;
    const struct sim_pod *p = &w->pods[pod];
    if (!all->on || !p->charge.admitted)
        return !all->on;
    if (!sim_caps_admit(s, plan, pod))
        return false;
    struct sim_books b = sim_books_of(s, plan, pod);
    const struct sim_amounts request = sim_request_of(w, p).high;
    const bool marked = sim_is_marked(w, p) && all->reclaim != SIM_RECLAIM_NEVER;
    sim_book_reserved(s, plan, pod, b.charged);
    for (int i = 0; i <= SIM_CLUSTER; i++) {
        const struct sim_queue *q = &all->v[i];
        for (int r = 0; r < SIM_COUNTERS && p->charge.maybe >> i & 1; r++) {
            const int64_t unlent = sim_unlent_below(all, &b, i, &p->charge, r);
            const int64_t bound = i < SIM_CLUSTER ? q->limit.n[r]
                                  : unlent        ? sim_unlent_whole(all, b.capacity.low.n[r], r)
                                                  : SIM_UNLIMITED;
            if (request.n[r] && b.charged[i].high.n[r] + request.n[r] + unlent > bound)
                return false;
            if (request.n[r] && marked && q->leaf && all->shared >> r & 1 &&
                b.marked[i].high.n[r] + request.n[r] > q->guarantee.n[r])
                return false;
        }
    }
    return true;
}
