/*
 * queue_rights.c - which running pods certainly are covered or borrowed, and which waiting jobs
 * certainly are entitled.
 *
 * The order of a leaf's units is known only in part. A unit is covered if a bound holds it with
 * all that may come before it, and borrowed if it does not hold it with the covered ones that do.
 */
#include "queues.h"

/* ---- the order of a leaf ---- */

struct rank {
    int priority_low, priority_high;
    int64_t start_s; /* of the job's oldest bound member; INT64_MAX: it has none */
    bool minimum;    /* the pod is part of its job's minimum, and the scheduler knows that start */
    int64_t first_s; /* After a restart or a move, the job may rank by this earlier start. */
    bool reclaimed, expired, stalled;
    int64_t earliest_s, latest_s; /* A running job ranks by a time in this range. */
};

static bool is_flat_gang(const struct sim *s, int group)
{
    const struct sim_group *g = &s->world.groups[group];
    return g->live && g->gang && !g->led && sim_parent(&s->world, group) == SIM_NONE &&
           !sim_may_be_dissolved(s, group);
}

int sim_spare_members(const struct sim *s, int group)
{
    const struct sim_group *g = &s->world.groups[group];
    const struct sim_members m = sim_members_of(s, group);
    if (!is_flat_gang(s, group) || !sim_suffice(g, m.live))
        return INT32_MAX;
    return g->whole ? 0 : sim_total(sim_plus(sim_plus(m.live, m.preparing), m.succeeded)) - g->min;
}

/* The range is one second wide unless the pod was gated or has an owner. */
static void add_age(struct rank *rank, const struct sim_pod *p)
{
    enum { SENIORITY_MAX_S = 24 * 3600 };
    const int64_t submitted_s = p->created_s - p->extras.age_s;
    int64_t latest_s = p->owned ? p->created_s : submitted_s;
    if (p->was_gated || p->other_scheduler)
        latest_s = p->started_s;
    rank->earliest_s = MST_MIN(rank->earliest_s, submitted_s);
    rank->latest_s = MST_MIN(rank->latest_s, MST_MAX(latest_s, p->started_s - SENIORITY_MAX_S));
}

static struct rank rank_of(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    struct rank rank = { sim_least_priority(w, p),
                         p->priority,
                         INT64_MAX,
                         p->group == SIM_NONE || !sim_spare_members(s, p->group),
                         INT64_MAX,
                         false,
                         sim_has_expired(s, pod),
                         false,
                         INT64_MAX,
                         INT64_MAX };
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *o = &w->pods[i];
        if (!o->live || !sim_together(w, i, pod))
            continue;
        rank.priority_high = MST_MAX(rank.priority_high, o->priority);
        rank.start_s = o->node == SIM_NONE ? rank.start_s : MST_MIN(rank.start_s, o->started_s);
        rank.first_s = o->first_start_s ? MST_MIN(rank.first_s, o->first_start_s) : rank.first_s;
        if (o->node != SIM_NONE)
            add_age(&rank, o);
        rank.stalled |= o->stalled;
        rank.reclaimed |= o->evicted_others;
        rank.minimum &= o->charge.pinned && !o->deleting && !s->attempts[i].victim &&
                        sim_leaf_of(o) == sim_leaf_of(p);
    }
    if (sim_is_marked(w, p) || (p->group != SIM_NONE && w->groups[p->group].led))
        rank.priority_high = INT32_MAX; /* the start of a placeholder is not known */
    rank.first_s = MST_MIN(rank.first_s, rank.start_s);
    rank.earliest_s = MST_MIN(rank.earliest_s, rank.first_s);
    return rank;
}

static bool precedes(struct rank a, struct rank b)
{
    return a.priority_low > b.priority_high ||
           (a.priority_low == b.priority_high && a.minimum && !a.expired && !a.stalled &&
            a.latest_s < b.earliest_s);
}

/* At most: the usage of the pod's leaf down to its unit. */
static struct sim_amounts usage_up_to(const struct sim *s, const struct sim_books *b, int pod)
{
    const struct sim_world *w = &s->world;
    const int leaf = sim_leaf_of(&w->pods[pod]);
    const struct rank rank = rank_of(s, pod);
    struct sim_amounts sum = b->placeholders[leaf];
    for (int i = 0; i < SIM_PODS; i++)
        if (b->users >> i & 1 && w->pods[i].charge.maybe >> leaf & 1 &&
            !precedes(rank, rank_of(s, i)))
            sim_amounts_add(&sum, sim_request_of(w, &w->pods[i]).high, 1);
    return sum;
}

unsigned sim_shared_by(const struct sim_world *w, int pod)
{
    unsigned set = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        if (!w->pods[i].live || !sim_together(w, i, pod))
            continue;
        const struct sim_amounts request = sim_request_of(w, &w->pods[i]).high;
        for (int r = 0; r < SIM_COUNTERS; r++)
            set |= (unsigned)(request.n[r] > 0) << r;
    }
    const int group = w->pods[pod].group; /* its placeholders */
    return (set | (unsigned)(group != SIM_NONE && w->groups[group].extras.device) << SIM_CARDS) &
           w->queues.shared;
}

/* Leaves out the CPU and memory that may come with the nearest guarantee, which omits them. */
static unsigned counted_for(const struct sim_world *w, int pod)
{
    const unsigned shared = sim_shared_by(w, pod);
    unsigned named = 0;
    for (int q = sim_leaf_of(&w->pods[pod]); !named && q != SIM_CLUSTER; q = w->queues.v[q].parent)
        for (int r = 0; r < SIM_COUNTERS; r++)
            named |= shared & (unsigned)(w->queues.v[q].guarantee.n[r] > 0) << r;
    return named ? named : shared;
}

bool sim_is_within(struct sim_amounts amounts, struct sim_amounts bound, unsigned resources)
{
    for (int r = 0; r < SIM_COUNTERS; r++)
        if (resources >> r & 1 && amounts.n[r] > bound.n[r])
            return false;
    return true;
}

/* ---- protection ---- */

/* Whether the children of some ancestor are promised more than that is. */
static bool is_overbooked(const struct sim_queues *all, int queue, int r)
{
    for (int q = all->v[queue].parent; q != SIM_CLUSTER; q = all->v[q].parent) {
        int64_t left = all->v[q].guarantee.n[r];
        for (int i = 0; i < SIM_CLUSTER; i++)
            left -= all->v[i].live && all->v[i].parent == q ? all->v[i].guarantee.n[r] : 0;
        if (left < 0)
            return true;
    }
    return false;
}

/* Usage above a limit is no demand, so the share may be lower than sim_share_of says. */
static bool exceeds_a_limit(const struct sim_queues *all, const struct sim_books *b, int queue,
                            int r)
{
    for (int i = 0; i < queue; i++)
        if (all->v[i].live && all->v[i].path >> queue & 1 &&
            b->usage[i].high.n[r] > all->v[i].limit.n[r])
            return true;
    return false;
}

struct sim_range sim_kept_by(const struct sim_world *w, const struct sim_books *b, int queue,
                             int own, bool by_share)
{
    const struct sim_queues *all = &w->queues;
    const struct sim_range share = sim_share_of(w, b, queue);
    /* A spent allocation lowers a queue's priority, but takes none of its guarantee. */
    const struct sim_queue *declared = all->spending.on ? all->spending.declared : all->v;
    const bool outranked = queue != own && declared[sim_branch_of(w, own, queue)].priority >
                                               declared[sim_branch_of(w, queue, own)].priority;
    struct sim_range kept = { all->v[queue].guarantee, all->v[queue].guarantee };
    for (int r = 0; r < SIM_COUNTERS; r++) {
        const int64_t least = exceeds_a_limit(all, b, queue, r) ? 0 : share.low.n[r];
        if (is_overbooked(all, queue, r))
            kept.low.n[r] = 0;
        if (outranked ? by_share || least < kept.low.n[r] : by_share && least > kept.low.n[r])
            kept.low.n[r] = least;
        if (by_share)
            kept.high.n[r] = MST_MAX(kept.high.n[r], share.high.n[r]);
        for (int q = all->v[queue].parent; !(all->v[own].path >> q & 1); q = all->v[q].parent) {
            const int64_t others = b->usage[q].low.n[r] - b->usage[queue].high.n[r];
            kept.high.n[r] =
                MST_MAX(kept.high.n[r], all->v[q].guarantee.n[r] - MST_MAX(others, (int64_t)0));
        }
    }
    return kept;
}

bool sim_is_covered(const struct sim *s, const struct sim_books *b, int pod,
                    struct sim_amounts bound)
{
    return sim_is_within(usage_up_to(s, b, pod), bound, sim_shared_by(&s->world, pod));
}

bool sim_is_young(const struct sim *s, int pod)
{
    const int leaf = sim_leaf_of(&s->world.pods[pod]);
    const int runtime_s = leaf == SIM_NONE ? 0 : s->world.queues.v[leaf].min_runtime_s;
    return runtime_s && rank_of(s, pod).first_s > s->now / SIM_SECOND - runtime_s;
}

/* ---- candidates ---- */

/* Whether the pod's whole job runs in one leaf, and only a share can protect it. */
static bool is_exposed(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    const int leaf = sim_leaf_of(p);
    if (!p->live || p->node == SIM_NONE || leaf == SIM_NONE || sim_is_marked(w, p) ||
        (p->group != SIM_NONE &&
         (sim_spare_members(s, p->group) == INT32_MAX || w->groups[p->group].had_success)))
        return false;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *o = &w->pods[i];
        if (!o->live || !sim_together(w, i, pod) ||
            (o->node == SIM_NONE && o->nominated == SIM_NONE))
            continue;
        if (!o->charge.pinned || !sim_is_live(s, i) || s->attempts[i].victim ||
            sim_leaf_of(o) != leaf ||
            o->started_s > s->now / SIM_SECOND - w->queues.v[leaf].min_runtime_s)
            return false;
    }
    return true;
}

/* The capacity of cards is not known well enough to prove that one is borrowed. */
static unsigned without_cards(unsigned resources)
{
    return resources & ~(1u << SIM_CARDS);
}

/* Whether the minimum of an exposed job is borrowed. `covered` has a bit for each pod. */
static bool is_borrowed(const struct sim *s, uint64_t covered, int pod, struct sim_amounts bound)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    const struct rank rank = rank_of(s, pod);
    const int leaf = sim_leaf_of(p);
    const struct sim_pod shape = { .cpu = p->cpu, .memory = p->memory };
    struct sim_amounts sum = { 0 };
    sim_amounts_add(&sum, sim_request_of(w, &shape).low,
                    p->group == SIM_NONE ? 1 : w->groups[p->group].min);
    for (int i = 0; i < SIM_PODS; i++)
        if (covered >> i & 1 && sim_leaf_of(&w->pods[i]) == leaf && precedes(rank_of(s, i), rank))
            sim_amounts_add(&sum, sim_request_of(w, &w->pods[i]).low, 1);
    return !sim_is_within(sum, bound, without_cards(counted_for(w, pod)));
}

/* Whether each queue above the pod's leaf is above its bound, even without the pods in `gone`. */
static bool parents_yield(const struct sim *s, const struct sim_books *b, int pod, uint64_t gone,
                          int own, bool by_share)
{
    const struct sim_world *w = &s->world;
    for (int q = sim_leaf_of(&w->pods[pod]), branch = sim_branch_of(w, q, own); q != branch;) {
        q = w->queues.v[q].parent;
        struct sim_amounts left = b->usage[q].low;
        for (int i = 0; i < SIM_PODS; i++)
            if (gone >> i & 1 && i != pod && w->pods[i].charge.maybe >> q & 1)
                sim_amounts_add(&left, sim_request_of(w, &w->pods[i]).high, -1);
        if (sim_is_within(left, sim_kept_by(w, b, q, own, by_share).high,
                          without_cards(counted_for(w, pod))))
            return false;
    }
    return true;
}

static uint64_t borrowed_by_others(const struct sim *s, const struct sim_books *b, int own,
                                   bool by_share)
{
    const struct sim_world *w = &s->world;
    uint64_t covered = 0, borrowed = 0, found = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const int leaf = sim_leaf_of(&w->pods[i]);
        if (sim_is_live(s, i) && !s->attempts[i].victim && leaf != own && leaf != SIM_NONE)
            covered |= (uint64_t)sim_is_covered(s, b, i, sim_kept_by(w, b, leaf, own, by_share).low)
                       << i;
    }
    for (int i = 0; i < SIM_PODS; i++) {
        const int leaf = sim_leaf_of(&w->pods[i]);
        if (leaf != own && !(covered >> i & 1) && is_exposed(s, i) &&
            sim_is_reclaimable(w, leaf, sim_branch_of(w, leaf, own)) &&
            is_borrowed(s, covered, i, sim_kept_by(w, b, leaf, own, by_share).high))
            borrowed |= UINT64_C(1) << i;
    }
    for (int i = 0; i < SIM_PODS; i++)
        if (borrowed >> i & 1 && parents_yield(s, b, i, borrowed, own, by_share))
            found |= UINT64_C(1) << i;
    return found;
}

/* Returns the pods outside the lowest ancestor whose guarantee certainly has room for the job. */
static uint64_t outside_department(const struct sim *s, const struct sim_books *b, int pod,
                                   struct sim_amounts claim)
{
    const struct sim_world *w = &s->world;
    const struct sim_queue *v = w->queues.v;
    const unsigned shared = sim_shared_by(w, pod);
    int q = v[sim_leaf_of(&w->pods[pod])].parent;
    for (; q != SIM_CLUSTER; q = v[q].parent) {
        struct sim_amounts needed = b->usage[q].high;
        sim_amounts_add(&needed, b->placeholders[q], 1);
        sim_amounts_add(&needed, b->saving[q], 1);
        sim_amounts_add(&needed, claim, 1);
        if (sim_is_within(needed, sim_kept_by(w, b, q, q, false).low, shared))
            break;
    }
    uint64_t outside = 0;
    for (int i = 0; i < SIM_PODS && w->queues.reclaim != SIM_RECLAIM_NEVER && without_cards(shared);
         i++)
        outside |= (uint64_t)(q != SIM_CLUSTER && !(w->pods[i].charge.maybe >> q & 1)) << i;
    return outside;
}

uint64_t sim_candidates_for(const struct sim *s, int pod, struct sim_range claim)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    const int leaf = sim_leaf_of(p);
    if (leaf == SIM_NONE || !p->charge.admitted || sim_is_marked(w, p))
        return 0;
    const struct sim_plan plan = sim_plan_of(s, false);
    const unsigned shared = sim_shared_by(w, pod);
    struct sim_books b = sim_books_of(s, &plan, pod);
    const bool by_priority = sim_evicts_for(w, MST_EVICTED_PRIORITY);
    /* A job needs unused guarantee if the teammates that it outranks stay. */
    struct sim_amounts needed = by_priority ? usage_up_to(s, &b, pod) : b.usage[leaf].high;
    if (!by_priority)
        sim_amounts_add(&needed, b.placeholders[leaf], 1);
    sim_amounts_add(&needed, b.saving[leaf], 1);
    sim_amounts_add(&needed, claim.high, 1);
    const bool reversed = w->queues.reversed >> leaf & 1;
    const bool guaranteed =
        without_cards(shared) &&
        sim_is_within(needed, sim_kept_by(w, &b, leaf, leaf, false).low, shared);
    const uint64_t outside = reversed ? 0 : outside_department(s, &b, pod, claim.high);
    if (!guaranteed &&
        (reversed || !sim_is_within(needed, sim_kept_by(w, &b, leaf, leaf, true).low, shared))) {
        sim_books_want(w, &b, leaf, claim.low);
        return outside ? outside & borrowed_by_others(s, &b, leaf, true) : 0;
    }
    const bool entitled = w->queues.reclaim != SIM_RECLAIM_NEVER && without_cards(shared) &&
                          (w->queues.reclaim == SIM_RECLAIM_SHARE ||
                           sim_is_within(needed, w->queues.v[leaf].guarantee, shared));
    uint64_t found = 0;
    for (int i = 0; i < SIM_PODS; i++)
        if (by_priority && sim_leaf_of(&w->pods[i]) == leaf && is_exposed(s, i) &&
            rank_of(s, i).priority_high < sim_least_priority(w, p) &&
            (entitled || !rank_of(s, i).reclaimed))
            found |= UINT64_C(1) << i;
    if (!entitled && !outside)
        return found;
    sim_books_want(w, &b, leaf, claim.low);
    const uint64_t borrowed =
        borrowed_by_others(s, &b, leaf,
                           !guaranteed || reversed || w->queues.reclaim == SIM_RECLAIM_SHARE);
    return found | (entitled ? borrowed : borrowed & outside);
}
