/*
 * check_status.c - what the API shows: conditions are true, every pending pod has one, and every
 * nomination and ProvisioningRequest ends.
 */
#include "members.h"

static void effect(struct sim *s, const struct mst_effect *e)
{
    const struct mst_condition *c = &e->condition;
    if (e->kind != MST_EFFECT_GROUP_STATUS || e->object_kind == MST_KIND_POD)
        return;
    const struct sim_group *g = sim_group_of(s, e);
    const bool marks = mst_str_is(c->type, "DisruptionTarget");
    if (marks && s->o.upstream)
        sim_flaw(s, SIM_FLAW_REPORT, "profile upstream marks %.*s", MST_ARG(e->name));
    if (!g->live || g->uid != (uint32_t)sim_index(e->uid))
        return;
    const bool singly = !g->whole && !s->world.queues.on;
    const bool releases = s->world.release_after_s || s->counts[SIM_COUNT_YIELDED];
    if (marks && singly && !releases && !sim_is_release(e))
        sim_flaw(s, SIM_FLAW_REPORT, "%.*s is marked, although its pods are evicted singly",
                 MST_ARG(e->name));
    if (marks && singly && mst_str_is(c->status, "True") && !sim_is_release(e))
        sim_flaw(s, SIM_FLAW_REPORT,
                 "%.*s is marked as a victim, although its pods are evicted singly",
                 MST_ARG(e->name));
    if (!marks && !mst_str_has_prefix(c->type, "scheduling.muster/") && g->was_true &&
        !mst_str_is(c->status, "True"))
        sim_flaw(s, SIM_FLAW_REPORT, "the condition of %.*s goes back from True", MST_ARG(e->name));
}

static void taken_over(struct sim *s)
{
    for (int i = 0; i < SIM_GROUPS; i++)
        if (s->lost_success[i] && !s->o.upstream && !s->world.groups[i].was_true)
            sim_flaw(s, SIM_FLAW_REPORT, "the new leader does not report that g%d was scheduled",
                     i);
}

static bool minds_zone(const struct sim_pod *p)
{
    return (p->wish == SIM_APART && p->by_zone) || p->wish == SIM_SPREAD;
}

/* The nodes that the end of `victim` may open to `pod`. */
static unsigned opened_by(const struct sim_world *w, const struct sim_pod *victim,
                          const struct sim_pod *pod)
{
    if (victim->charge.maybe) /* it makes room under a limit */
        return ~0u;
    /* With affinity to its own app, a pod may go anywhere once no other pod of that app is left. */
    if (victim->extras.device == SIM_NETWORK || (pod->wish == SIM_NEAR && pod->app == victim->app))
        return ~0u;
    unsigned nodes = 1u << victim->node;
    for (int i = 0; i < SIM_NODES && (minds_zone(victim) || minds_zone(pod)); i++)
        nodes |= (unsigned)(w->nodes[i].zone == w->nodes[victim->node].zone) << i;
    return nodes;
}

/* Whether a pod is terminating whose end the nominated pod's entity may be waiting for. */
static bool awaits_victims(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const int group = w->pods[pod].group;
    /* Placeholders may be nominated to any node. */
    unsigned nominated = group != SIM_NONE && sim_placeholders_max(s, group) ? ~0u : 0, freeing = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->live && p->nominated != SIM_NONE && sim_together(w, i, pod))
            nominated |= 1u << p->nominated;
        if (p->live && p->deleting && p->node != SIM_NONE)
            freeing |= opened_by(w, p, &w->pods[pod]);
    }
    return nominated & freeing;
}

/* A group's backoff after an error grows with its size, and new members share it. */
static bool joins_backoff(const struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    bool error = false;
    for (int i = 0; i < SIM_PODS; i++)
        error |= sim_together(w, i, pod) && w->pods[i].live && w->pods[i].cond.set &&
                 mst_str_is(w->pods[i].cond.c.reason, "SchedulerError");
    return error && s->now / SIM_SECOND - w->pods[pod].created_s <= SIM_ERROR_BACKOFF_MAX_S;
}

static void check_orders(struct sim *s)
{
    const struct sim_world *w = &s->world;
    uint32_t ordered = 0;
    for (uint32_t k = 0; k < w->orders.n; k++) {
        const struct sim_order *o = &w->orders.v[k];
        if (!o->live || o->kind != MST_KIND_PROVISIONING_REQUEST)
            continue;
        const int group = sim_group_of_order(w, o);
        bool waits = false;
        for (int i = 0; i < SIM_PODS; i++)
            waits |= sim_waits(&w->pods[i]) &&
                     (o->owner_kind == 'c' ? sim_parent(w, w->pods[i].group) != SIM_NONE
                                           : w->pods[i].group == group);
        if (!waits && !sim_placeholders_max(s, group))
            sim_flaw(s, SIM_FLAW_HOLD, "request %s stays, although no pod of its gang waits",
                     o->name.p);
        if (ordered >> group & 1)
            sim_flaw(s, SIM_FLAW_HOLD, "request %s is not the only one of its gang", o->name.p);
        ordered |= 1u << group;
    }
}

static void rest(struct sim *s, enum sim_stage stage)
{
    const struct sim_world *w = &s->world;
    if (s->o.upstream || stage == SIM_EARLY)
        return;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (!sim_waits(p) || p->gated)
            continue;
        if (!p->cond.set && !joins_backoff(s, i))
            sim_flaw(s, SIM_FLAW_REPORT, "p%d is pending without a condition", i);
        if (p->nominated != SIM_NONE && !p->nominated_outside && !awaits_victims(s, i))
            sim_flaw(s, SIM_FLAW_HOLD,
                     "p%d stays nominated to n%d, with no victim to wait for: %.*s", i,
                     p->nominated, MST_ARG(p->cond.c.message));
    }
    check_orders(s);
}

const struct sim_check sim_check_status = { .effect = effect,
                                            .taken_over = taken_over,
                                            .rest = rest };
