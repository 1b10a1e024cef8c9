/*
 * check_queues_reclaim.c - nothing that a queue protects is evicted.
 *
 * Some victims of an attempt are evicted only after the others. So what was protected is noted at
 * the first eviction, and each one is judged by that.
 *
 * Not here: that no gang is left below its minimum (check_units.c), that evictions end (run.c),
 * and that an entitled job starts (check_progress.c).
 */
#include "holds.h"
#include "queues.h"

static struct sim_preemption *find_preemption(const struct sim *s, uint32_t cycle)
{
    for (uint32_t k = s->preemptions.n; k-- > 0;)
        if (s->preemptions.v[k].cycle == cycle)
            return &s->preemptions.v[k];
    return NULL;
}

static bool was_candidate(const struct sim *s, const struct sim_preemption *x, int pod)
{
    const uint32_t uid = s->world.pods[pod].uid;
    return x && x->step < s->steps &&
           (x->pods[pod].lost_uid == uid || (x->pods[pod].uid == uid && !x->pods[pod].protection));
}

/* The last victim of a broken gang waits for a retry if an eviction before it has failed. */
static bool may_follow_its_gang(const struct sim *s, int pod)
{
    const int group = s->world.pods[pod].group;
    for (uint32_t k = 0; k < s->parts.n; k++) {
        if (!s->parts.v[k].went || s->parts.v[k].group != group)
            continue;
        const struct sim_preemption *x = find_preemption(s, s->parts.v[k].cycle);
        if (was_candidate(s, x, pod) && x->failed &&
            (x->spare[group] <= 0 || x->spare[group] > SIM_PODS))
            return true;
    }
    return false;
}

bool sim_may_be_victim(const struct sim *s, int pod)
{
    for (uint32_t k = 0; k < s->evictions.n; k++)
        if (was_candidate(s, find_preemption(s, s->evictions.v[k].cycle), pod))
            return true;
    if (may_follow_its_gang(s, pod))
        return true;
    return s->world.queues.on && (s->attempts[pod].victim || s->attempts[pod].released);
}

/* Whether each waiting pod of the job is too large for the queue's guarantee. */
static bool exceeds_guarantee(const struct sim_world *w, int pod, int queue, int leaf)
{
    const struct sim_amounts own = w->queues.v[leaf].guarantee;
    const bool guaranteed =
        !sim_is_within(w->queues.v[queue].guarantee, (struct sim_amounts){ 0 }, w->queues.shared);
    bool all = true;
    for (int i = 0; i < SIM_PODS; i++) {
        if (!sim_waits(&w->pods[i]) || !sim_together(w, i, pod))
            continue;
        const struct sim_amounts request = sim_request_of(w, &w->pods[i]).low;
        bool exceeds = false;
        for (int r = 0; r < SIM_RESOURCES; r++)
            exceeds |= w->queues.shared >> r & 1 && (own.n[r] || !guaranteed) &&
                       request.n[r] > sim_own_guarantee(&w->queues, queue, r);
        all &= exceeds;
    }
    return all;
}

/* The same for the leaf and its ancestors below the one that it shares with `other`. */
static bool exceeds_guarantees(const struct sim_world *w, int pod, int leaf, int other)
{
    const struct sim_queue *v = w->queues.v;
    int named = leaf; /* The nearest queue with a guarantee says which resources count. */
    for (int q = leaf; !(v[other].path >> q & 1); q = v[q].parent) {
        if (sim_is_within(v[named].guarantee, (struct sim_amounts){ 0 }, sim_shared_by(w, pod)))
            named = q;
        if (!exceeds_guarantee(w, pod, q, named))
            return false;
    }
    return true;
}

static bool requests_shared(const struct sim_world *w, int pod)
{
    return !sim_is_within(sim_request_of(w, &w->pods[pod]).low, (struct sim_amounts){ 0 },
                          w->queues.shared);
}

/* Why the attempted job, of another leaf, may not evict the pod; or NULL. It also sets `excess`. */
static const char *protection_of(const struct sim *s, const struct sim_books *b,
                                 struct sim_preemption *x, int pod)
{
    const struct sim_world *w = &s->world;
    const int own = sim_leaf_of(&w->pods[s->attempted]), leaf = sim_leaf_of(&w->pods[pod]);
    const int branch = sim_branch_of(w, leaf, own);
    const bool expired = sim_has_expired(s, pod);
    if (w->queues.reclaim == SIM_RECLAIM_NEVER && !expired)
        return "reclaim is off";
    if (!sim_is_reclaimable(w, leaf, branch))
        return "its queue is not reclaimable";
    const bool by_share = exceeds_guarantees(w, s->attempted, own, leaf) &&
                          (!expired || w->queues.reclaim == SIM_RECLAIM_SHARE);
    if (w->queues.reclaim == SIM_RECLAIM_GUARANTEE && by_share)
        return "the preemptor exceeds its guarantee";
    if (!requests_shared(w, pod))
        return NULL;
    const struct sim_amounts kept = sim_kept_by(w, b, leaf, own, by_share).low;
    x->pods[pod].covered = sim_is_covered(s, b, pod, kept);
    x->pods[pod].in_share = sim_is_covered(s, b, pod, sim_share_of(w, b, leaf).low);
    x->excess[leaf] = b->usage[leaf].high;
    sim_amounts_add(&x->excess[leaf], b->saving[leaf], -1);
    sim_amounts_add(&x->excess[leaf], kept, -1);
    if (sim_is_within(x->excess[leaf], (struct sim_amounts){ 0 }, w->queues.shared))
        return "its queue is within what it keeps";
    if (sim_is_within(b->usage[branch].high, sim_kept_by(w, b, branch, own, by_share).low,
                      w->queues.shared))
        return "its branch is within what it keeps";
    return NULL;
}

static void note_protection(struct sim *s, uint32_t cycle)
{
    const struct sim_world *w = &s->world;
    if (!s->holds.n) /* A new leader restores its holds in the step of its first attempt. */
        sim_holds_read(s, &s->holds);
    const struct sim_plan plan = sim_plan_of(s, false);
    const struct sim_books b = sim_books_of(s, &plan, SIM_NONE);
    const int own = sim_leaf_of(&w->pods[s->attempted]);
    struct sim_preemption x = { .cycle = cycle, .step = s->steps, .preemptor = s->attempted };
    for (int group = 0; group < SIM_GROUPS; group++)
        x.spare[group] = sim_spare_members(s, group);
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        struct sim_candidate *c = &x.pods[i];
        if (p->live && p->group != SIM_NONE && p->node != SIM_NONE && !w->nodes[p->node].live)
            c->lost_uid = p->uid;
        if (!sim_is_live(s, i) || sim_may_be_victim(s, i) || !p->charge.maybe)
            continue;
        c->uid = p->uid;
        c->young = sim_is_young(s, i);
        c->rival = own != SIM_NONE && sim_leaf_of(p) != SIM_NONE && sim_leaf_of(p) != own;
        if (sim_is_marked(w, p) && w->groups[p->group].live)
            c->protection = "it is non-preemptible";
        else if (c->rival)
            c->protection = protection_of(s, &b, &x, i);
        s->counts[SIM_COUNT_SHIELDED] += w->queues.protects_covered && c->covered && !c->protection;
        s->counts[SIM_COUNT_PROTECTED] += c->young || c->protection;
    }
    mst_vec_push(&s->preemptions, x);
}

/* A covered pod goes only if its leaf keeps its bound. With several resources that is not known. */
static void check_rest(struct sim *s, struct sim_preemption *x, int pod)
{
    const struct sim_world *w = &s->world;
    const int leaf = sim_leaf_of(&w->pods[pod]);
    if (!x->pods[pod].rival || leaf == SIM_NONE || x->step != s->steps ||
        __builtin_popcount(w->queues.shared) != 1)
        return;
    sim_amounts_add(&x->excess[leaf], sim_request_of(w, &w->pods[pod]).low, -1);

    if (x->pods[pod].covered &&
        !sim_is_within((struct sim_amounts){ 0 }, x->excess[leaf], w->queues.shared))
        sim_fail(s, "p%d is evicted for p%d, and q%d falls below what it keeps", pod, x->preemptor,
                 leaf);
}

/* Such a replica may go in place of a borrowed one. check_rest judges the amount that stays. */
static bool leaves_a_replica(const struct sim *s, const struct sim_preemption *x, int pod)
{
    const struct sim_pod *pods = s->world.pods;
    for (int i = 0; i < SIM_PODS; i++)
        if (pods[pod].controller >= SIM_FIRST_SERVICE && x->pods[i].uid &&
            pods[i].controller == pods[pod].controller)
            return true;
    return false;
}

static void check_victim(struct sim *s, struct sim_preemption *x, int pod)
{
    const int group = s->world.pods[pod].group;
    struct sim_candidate *c = &x->pods[pod];
    const bool needed = group == SIM_NONE || --x->spare[group] < 0;
    c->uid = 0; /* its eviction may be retried */
    s->counts[SIM_COUNT_RECLAIMED] += c->rival;
    s->counts[SIM_COUNT_RECLAIMED_OLD] += c->in_share;
    s->counts[SIM_COUNT_RECLAIMED_GANG] += c->rival && group != SIM_NONE && needed;
    s->counts[SIM_COUNT_RECLAIMED_SPARE] +=
        c->rival && group != SIM_NONE && !needed && x->spare[group] < SIM_PODS;
    if (c->protection)
        sim_fail(s, "p%d is evicted for p%d, although %s", pod, x->preemptor, c->protection);
    check_rest(s, x, pod);
    if (s->world.queues.protects_covered && c->covered && needed &&
        s->world.pods[pod].priority >= 0 && !leaves_a_replica(s, x, pod))
        sim_fail(s, "p%d is evicted for p%d, although it is covered and protected", pod,
                 x->preemptor);
    if (c->young && needed)
        sim_fail(s, "p%d is evicted for p%d before its minimum runtime", pod, x->preemptor);
}

static void note_release(struct sim *s, const struct sim_group *g)
{
    const struct sim_world *w = &s->world;
    for (int i = 0; i < SIM_PODS && g; i++) {
        const struct sim_pod *p = &w->pods[i];
        s->attempts[i].released |=
            sim_node_of(s, i) != SIM_NONE && p->group != SIM_NONE &&
            (sim_root(w, p) == g || (sim_parent(w, p->group) == 1 && g == &w->composites[1]) ||
             &w->groups[p->group] == g);
    }
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    struct sim_world *w = &s->world;
    if (e->kind == MST_EFFECT_EVENT && mst_str_is(e->reason, "GangReleased")) {
        note_release(s, sim_group_of(s, e));
        if (e->object_kind == MST_KIND_POD && w->pods[sim_index(e->name)].group == SIM_NONE)
            s->attempts[sim_index(e->name)].released = true;
    }
    /* A victim whose binding is cancelled gets this Event, and no eviction. */
    const bool preempts = e->kind == MST_EFFECT_EVENT && mst_str_is(e->reason, "Preempted") &&
                          mst_str_contains(e->note, "scheduler memory");
    for (int i = 0; i < SIM_PODS && preempts && s->attempted != SIM_NONE; i++)
        w->pods[i].evicted_others |= sim_together(w, i, s->attempted);
    if (preempts)
        w->queues.evicted_ns = s->now;
    if (!w->queues.on || e->kind != MST_EFFECT_EVICT || sim_is_release(e) || sim_is_move(e))
        return;
    const uint32_t cycle = s->cycles_before + e->cycle;
    const int pod = sim_index(e->name);
    if (s->attempted != SIM_NONE && !find_preemption(s, cycle))
        note_protection(s, cycle);
    struct sim_preemption *x = find_preemption(s, cycle);
    if (x && x->pods[pod].uid == (uint32_t)sim_index(e->uid))
        check_victim(s, x, pod);
    for (int i = 0; i < SIM_PODS && s->attempted != SIM_NONE; i++)
        s->attempts[i].unsettled |= sim_together(w, i, s->attempted);
    w->queues.evicted_ns = s->now;
    for (int i = 0; i < SIM_PODS && x; i++)
        w->pods[i].evicted_others |= sim_together(w, i, x->preemptor);
    if (x && sim_may_be_rivals(&w->pods[x->preemptor], &w->pods[pod])) {
        w->queues.reversed |= w->queues.lost & w->pods[x->preemptor].charge.maybe;
        for (int i = 0; i < SIM_PODS; i++)
            w->pods[i].reclaimed |= sim_together(w, i, x->preemptor);
        w->queues.lost |= w->pods[pod].charge.maybe;
    }
}

static void answered(struct sim *s, mst_effect_kind kind, const struct sim_request *r, bool done)
{
    struct sim_preemption *x = kind == MST_EFFECT_EVICT ? find_preemption(s, r->cycle) : NULL;
    if (x)
        x->failed |= !done;
}

const struct sim_check sim_check_queues_reclaim = { .effect = effect, .answered = answered };
