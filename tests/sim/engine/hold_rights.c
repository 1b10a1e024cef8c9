/*
 * hold_rights.c - whose a hold is, and which other jobs could evict its pods if they ran.
 */
#include "holds.h"

bool sim_hold_is_for(const struct sim *s, const struct sim_hold *h, int pod)
{
    const int group = s->world.pods[pod].group;
    if (h->early)
        return false;
    if (h->pod != SIM_NONE || h->service)
        return h->pod == pod && h->taken;
    if (h->group != group || sim_parent(&s->world, group) != SIM_NONE ||
        s->world.groups[group].roles || sim_may_be_dissolved(s, group))
        return false;
    /* A stand-in without a replacement keeps out its own gang too. */
    int64_t unmatched = -sim_total(sim_members_of(s, group).waiting);
    SIM_EACH_HOLD (other, &s->holds)
        unmatched += other->group == group ? other->amounts.n[SIM_POD_COUNT] : 0;
    for (const struct sim_pod *p = s->world.pods; p < s->world.pods + SIM_PODS; p++)
        if (p->group == group && sim_waits(p) && p->gated)
            return false;
    return unmatched <= 0;
}

static bool is_of_job(const struct sim_world *w, const struct sim_hold *h, const struct sim_pod *p)
{
    if (p->group == SIM_NONE)
        return h->service && h->service == p->controller;
    return h->group == sim_job_of(w, p->group);
}

bool sim_hold_may_be_for(const struct sim *s, const struct sim_hold *h, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod], *m;
    if (h->early) /* A surge node is for any gang or service that restarts. */
        SIM_EACH_HOLD (own, &s->holds)
            if (!own->early && is_of_job(w, own, p))
                return true;
    for (uint32_t at = 0; (m = sim_hold_model(s, h, &at));)
        if (m == p || (p->controller && m->controller == p->controller) ||
            (p->group != SIM_NONE && sim_root(w, m) == sim_root(w, p)))
            return true;
    return false;
}

/* Returns whether the guarantee has room for the whole job beside all else of its leaf. */
static bool is_guaranteed(const struct sim *s, int pod, int leaf)
{
    const struct sim_world *w = &s->world;
    const struct sim_plan plan = sim_plan_of(s, false);
    const struct sim_books b = sim_books_of(s, &plan, pod);
    struct sim_amounts needed = b.usage[leaf].high;
    for (int i = 0; i < SIM_PODS; i++)
        if (sim_waits(&w->pods[i]) && sim_together(w, i, pod))
            sim_amounts_add(&needed, sim_request_of(w, &w->pods[i]).high, 1);
    return w->queues.shared >> SIM_CPU & 1 && !(w->queues.reversed >> leaf & 1) &&
           sim_is_within(needed, sim_kept_by(w, &b, leaf, leaf, false).low, w->queues.shared);
}

bool sim_hold_yields(const struct sim *s, const struct sim_hold *h, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod], *m;
    const bool outranks =
        sim_least_priority(w, p) > h->priority && sim_evicts_for(w, MST_EVICTED_PRIORITY);
    for (int i = 0; i < SIM_PODS; i++)
        if (w->pods[i].live && sim_together(w, i, pod) &&
            (w->pods[i].never || s->attempts[i].suspended))
            return false;
    for (uint32_t at = 0; (m = sim_hold_model(s, h, &at));)
        if (sim_is_marked(w, m))
            return false;
    if (!w->queues.on)
        return outranks;
    const int own = sim_leaf_of(p),
              leaf = sim_leaf_of(&(struct sim_pod){ .charge = sim_hold_charge(s, h) });
    if (own == SIM_NONE || leaf == SIM_NONE || w->queues.v[leaf].min_runtime_s ||
        !is_guaranteed(s, pod, own))
        return false;
    if (leaf == own)
        return outranks;
    const int branch = sim_branch_of(w, leaf, own);
    return w->queues.reclaim == SIM_RECLAIM_GUARANTEE && sim_is_reclaimable(w, leaf, branch) &&
           sim_is_within(w->queues.v[branch].guarantee, (struct sim_amounts){ 0 }, ~0u);
}

/* A hold's cards are those of its largest model, which may be an earlier pod of the same name. */
static struct sim_amounts least_amounts(const struct sim *s, const struct sim_hold *h)
{
    struct sim_amounts least = h->amounts;
    const struct sim_pod *m;
    for (uint32_t at = 0; (m = sim_hold_model(s, h, &at));)
        if (!m->extras.device)
            least.n[SIM_CARDS] = 0;
    return least;
}

bool sim_hold_may_yield(const struct sim *s, const struct sim_hold *h, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod], held = { .charge = sim_hold_charge(s, h) };
    const int own = sim_leaf_of(p), leaf = sim_leaf_of(&held);
    if (p->never)
        return false;
    bool expired = false;
    for (int i = 0; i < SIM_PODS && h->group != SIM_NONE; i++)
        expired |= w->pods[i].live && w->pods[i].group == h->group && sim_has_expired(s, i);
    if (!sim_may_be_rivals(p, &held))
        return (expired || sim_evicts_for(w, MST_EVICTED_PRIORITY)) &&
               p->priority + expired > h->priority;
    if (own == SIM_NONE || leaf == SIM_NONE)
        return true;
    if ((w->queues.reclaim == SIM_RECLAIM_NEVER && !expired) ||
        !sim_is_reclaimable(w, leaf, sim_branch_of(w, leaf, own)))
        return false;
    const struct sim_plan plan = sim_plan_of(s, false);
    const struct sim_books b = sim_books_of(s, &plan, SIM_NONE);
    return sim_is_within(least_amounts(s, h), (struct sim_amounts){ 0 }, w->queues.shared) ||
           !sim_is_within(b.usage[leaf].high, sim_kept_by(w, &b, leaf, own, false).low,
                          w->queues.shared);
}
