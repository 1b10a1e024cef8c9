/*
 * check_health.c - a flat gang is reported Broken, and released, exactly when it is. A gang whose
 * minimum was only raised is not released. Without a delay, a gang goes only for another.
 */
#include "members.h"

#define INTACT "will not be released"

/* The budget that a release would violate, or 0. */
static int budget_against(const struct sim *s, int group, int live)
{
    const int budget = s->world.groups[group].extras.budget;
    return budget && s->world.budgets[budget - 1].live &&
                   s->world.budgets[budget - 1].allowed < live
               ? budget
               : 0;
}

/* Returns 0 if some member is not live, since a new leader may take that for a loss. */
static uint64_t live_set(const struct sim *s, int group)
{
    uint64_t hash = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &s->world.pods[i];
        if (!p->live || p->group != group)
            continue;
        if (p->node == SIM_NONE || !sim_is_live(s, i))
            return 0;
        hash = mst_hash_mix(hash + 1, p->uid);
    }
    return hash;
}

void sim_note_edit(struct sim *s, int group)
{
    struct sim_group *g = &s->world.groups[group];
    /* No lower minimum makes up for a lost leader. */
    const bool is_led = !g->led || sim_has_leader(&s->world, group);
    const bool whole = is_led && sim_suffice(g, sim_members_of(s, group).live) && !g->health.set;
    g->edits++;
    /* The scheduler needs a moment to see that a gang has made up for a loss, or can bear it. */
    const bool seen = s->now >= g->changed_ns + 2 * SIM_SECOND;
    g->grown_with = whole && seen ? live_set(s, group) : 0;
}

static bool has_only_grown(const struct sim *s, int group)
{
    const uint64_t before = s->world.groups[group].grown_with;
    return before && before == live_set(s, group);
}

/* Each evicted member gets the gang's Event too, perhaps after a new pod has taken its name. */
static bool is_about_victim(const struct sim *s, const struct mst_effect *e)
{
    const int pod = sim_index(e->name);
    return s->attempts[pod].victim || s->world.pods[pod].uid != (uint32_t)sim_index(e->uid);
}

/* Returns for how long the condition has said Broken, or -1. */
static int64_t broken_for_s(const struct sim *s, const struct sim_group *g)
{
    return g->live && g->health.set && mst_str_is(g->health.c.reason, "Broken")
               ? s->now / SIM_SECOND - g->health.c.last_transition.unix_s
               : -1;
}

/* deadlocks.c checks whether the release helps. Only a native group shows its own condition. */
static void check_yield(struct sim *s, const struct mst_effect *e)
{
    const struct sim_world *w = &s->world;
    s->counts[SIM_COUNT_YIELDED]++;
    if (w->release_after_s)
        sim_fail(s, "%.*s yields, although it has a delay", MST_ARG(e->name));
    const struct sim_group *own = sim_group_of(s, e);
    bool awaited = false;
    for (int i = 0; i < SIM_GROUPS; i++) {
        const struct sim_group *g = &w->groups[i];
        const bool shown = g->form == SIM_NATIVE && sim_parent(w, i) == SIM_NONE;
        awaited |= g != own && (!shown || broken_for_s(s, g) >= 1200);
        if (g == own && shown && (broken_for_s(s, g) < 1800 || !sim_has_job(i)))
            sim_fail(s, "g%d yields too early, or will not return", i);
    }
    if (!awaited)
        sim_fail(s, "%.*s yields, although no other gang has long been Broken", MST_ARG(e->name));
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    const struct sim_world *w = &s->world;
    if (e->kind == MST_EFFECT_BIND && w->pods[sim_index(e->name)].group != SIM_NONE) {
        struct sim_group *own = &s->world.groups[w->pods[sim_index(e->name)].group];
        own->grown_with = 0;
        own->changed_ns = s->now;
    }
    /* Placeholders make a gang whole too, and are lost with their nodes. */
    if (e->kind == MST_EFFECT_GROUP_STATUS &&
        mst_str_is(e->condition.type, MST_COND_PLACEHOLDERS) &&
        mst_str_is(e->condition.status, "True") && sim_group_of(s, e))
        sim_group_of(s, e)->grown_with = 0;
    if (e->kind == MST_EFFECT_EVENT && mst_str_contains(e->note, INTACT))
        s->counts[SIM_COUNT_GROWN]++;
    if (e->kind != MST_EFFECT_EVENT || !mst_str_is(e->reason, "GangReleased"))
        return;
    if (e->object_kind == MST_KIND_POD && is_about_victim(s, e))
        return;
    s->counts[SIM_COUNT_RELEASE]++;
    const bool yields = mst_str_contains(e->note, "can repair another");
    if (yields && mst_str_is(e->type, "Warning"))
        check_yield(s, e);
    if (!(w->release_after_s || yields) || s->forbidden)
        sim_fail(s, "%.*s is released although %s", MST_ARG(e->name),
                 s->forbidden ? "budgets cannot be listed" : "release is off");
    if (mst_str_contains(e->note, "cannot run")) {
        if (!mst_str_is(e->type, "Warning")) /* The Event of an eviction may come late. */
            return;
        const struct sim_pod *culprit = &w->pods[sim_index(e->note)];
        if (!culprit->waiting || !strcmp(culprit->waiting, "ContainerCreating"))
            sim_fail(s, "%.*s is released although it can run", MST_ARG(e->name));
        s->counts[SIM_COUNT_STUCK_RELEASE]++;
        return;
    }
    const struct sim_group *g = sim_group_of(s, e);
    for (int group = 0; group < SIM_GROUPS; group++) {
        if (g != &w->groups[group] || sim_parent(w, group) != SIM_NONE)
            continue;
        struct sim_roles live = { 0 }; /* without bindings and evictions that may be retried */
        for (int i = 0; i < SIM_PODS; i++)
            if (w->pods[i].group == group && w->pods[i].node != SIM_NONE && !s->attempts[i].victim)
                live.n[w->pods[i].role] += sim_is_live(s, i);
        if (sim_suffice(g, live))
            sim_fail(s, "g%d is released with %d live members of %d", group, sim_total(live),
                     g->min);
        if (has_only_grown(s, group))
            sim_fail(s, "g%d is released, although it has lost no member", group);
        if (!g->roles && budget_against(s, group, sim_total(live)))
            sim_fail(s, "the release of g%d violates its budget", group);
    }
}

static void check_gang(struct sim *s, int group)
{
    const struct sim_world *w = &s->world;
    const struct sim_group *g = &w->groups[group];
    const struct sim_members m = sim_members_of(s, group);
    const int live = sim_total(m.live);
    bool ours = false, nominated = false;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        ours |= p->group == group && sim_is_live(s, i) && !p->other_scheduler;
        nominated |= p->group == group && p->live && p->nominated != SIM_NONE;
    }
    if (!g->live || !g->gang || !g->was_true || !ours || sim_parent(w, group) != SIM_NONE)
        return;
    const bool broken = g->health.set && mst_str_is(g->health.c.reason, "Broken");
    /* After a success the gang may be Completing instead. */
    if (broken ? live >= g->min : live < g->min && !g->had_success)
        sim_flaw(s, SIM_FLAW_REPORT, "g%d has %d live members of %d, and is %sBroken", group, live,
                 g->min, broken ? "" : "not ");
    const bool intact = broken && mst_str_contains(g->health.c.message, INTACT);
    if (intact && !g->edits)
        sim_flaw(s, SIM_FLAW_REPORT, "g%d has kept its minimum, and its loss is not known", group);
    if (broken && !intact && w->release_after_s && !nominated && !budget_against(s, group, live))
        sim_flaw(s, SIM_FLAW_HOLD, "g%d is Broken, and is not released", group);
}

static void rest(struct sim *s, enum sim_stage stage)
{
    for (int i = 0; i < SIM_GROUPS && stage == SIM_LATE && !s->o.upstream; i++)
        check_gang(s, i);
}

const struct sim_check sim_check_health = { .effect = effect, .rest = rest };
