/*
 * check_units.c - pods that must be evicted together are, despite failures and restarts: a group
 * with disruptionMode all, and a gang that preemption takes below its minimum if it is foreign or
 * in a team queue.
 */
#include "members.h"

static bool is_running(const struct sim_pod *p, uint32_t uid)
{
    return p->live && p->uid == uid && !p->deleting && p->node != SIM_NONE;
}

/* The followers of an earlier leader are no members while the next one waits for their end. */
static bool may_fall_apart(const struct sim *s, int group)
{
    const struct sim_world *w = &s->world;
    uint32_t leader = 0, oldest = UINT32_MAX;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++) {
        if (!p->live || p->group != group)
            continue;
        oldest = MST_MIN(oldest, p->uid);
        if (p->leads && p->node == SIM_NONE && s->now / SIM_SECOND - p->created_s <= 31)
            leader = MST_MAX(leader, p->uid);
    }
    return oldest < leader || sim_may_be_dissolved(s, group);
}

/* ---- groups that are evicted whole ---- */

static void add_part(struct sim *s, int pod, uint32_t cycle, bool went)
{
    const struct sim_pod *p = &s->world.pods[pod];
    const struct sim_group *g = &s->world.groups[p->group];
    if (g->live)
        mst_vec_push(&s->parts,
                     (struct sim_part){ .pod = pod,
                                        .group = p->group,
                                        .uid = p->uid,
                                        .group_uid = g->uid,
                                        .cycle = cycle,
                                        .whole = g->whole && !may_fall_apart(s, p->group),
                                        .went = went });
}

/* Members for which no eviction is ever sent belong to the unit too. */
static void note_unit(struct sim *s, int group, uint32_t cycle)
{
    for (int i = 0; i < SIM_PODS && s->world.groups[group].whole; i++)
        if (s->world.pods[i].group == group && s->world.pods[i].node != SIM_NONE &&
            sim_is_live(s, i))
            add_part(s, i, cycle, false);
}

static void answered(struct sim *s, mst_effect_kind kind, const struct sim_request *r, bool done)
{
    const struct sim_pod *p = &s->world.pods[r->pod];
    if (kind == MST_EFFECT_EVICT && p->live && p->uid == r->uid && p->group != SIM_NONE) {
        const uint32_t before = s->parts.n;
        add_part(s, r->pod, r->cycle, done);
        if (r->move.p && s->parts.n > before) /* every gang is moved whole */
            s->parts.v[before].whole = sim_moves_whole(s, p->group);
    }
}

static void check_parts(struct sim *s)
{
    for (uint32_t i = 0; i < s->parts.n; i++) {
        const struct sim_part *a = &s->parts.v[i];
        const struct sim_group *g = &s->world.groups[a->group];
        const bool stays = !a->went && a->whole && is_running(&s->world.pods[a->pod], a->uid) &&
                           g->live && g->uid == a->group_uid;
        for (uint32_t k = 0; stays && k < s->parts.n; k++)
            if (s->parts.v[k].went && s->parts.v[k].group == a->group &&
                s->parts.v[k].cycle == a->cycle)
                sim_fail(s, "p%d stays, although p%d of its unit was evicted", a->pod,
                         s->parts.v[k].pod);
    }
}

/* ---- gangs that must not stay below their minimum ---- */

static bool needs_minimum(const struct sim_world *w, int group)
{
    bool queued = w->queues.on;
    for (const struct sim_pod *p = w->pods; p < w->pods + SIM_PODS; p++)
        queued &= !p->live || p->group != group || !p->other_scheduler;
    return queued || w->groups[group].form != SIM_NATIVE;
}

static void note_blow(struct sim *s, int group, uint32_t cycle)
{
    const struct sim_group *g = &s->world.groups[group];
    const struct sim_members m = sim_members_of(s, group);
    struct sim_blow blow = { .group = group,
                             .cycle = cycle,
                             .gang = *g,
                             .succeeded = { m.succeeded.n[0], m.succeeded.n[1] } };
    for (uint32_t k = 0; k < s->blows.n; k++)
        if (s->blows.v[k].group == group && s->blows.v[k].cycle == blow.cycle)
            return;
    if (!g->live || !sim_suffice(g, m.live) || sim_total(m.preparing) || may_fall_apart(s, group))
        return;
    for (int i = 0; i < SIM_PODS; i++)
        if (s->world.pods[i].group == group && sim_is_live(s, i))
            blow.members[i] =
                (struct sim_blow_member){ s->world.pods[i].uid, s->world.pods[i].role };
    s->counts[SIM_COUNT_FOREIGN_VICTIM] += g->form != SIM_NATIVE;
    mst_vec_push(&s->blows, blow);
}

static bool went(const struct sim *s, const struct sim_blow *blow, int pod)
{
    for (uint32_t k = 0; k < s->parts.n; k++) {
        const struct sim_part *a = &s->parts.v[k];
        if (a->went && a->cycle == blow->cycle && a->uid == blow->members[pod].uid)
            return true;
    }
    return false;
}

static void check_blow(struct sim *s, const struct sim_blow *blow)
{
    struct sim_roles left = { { blow->succeeded[0], blow->succeeded[1] } };
    int survivor = SIM_NONE;
    for (int i = 0; i < SIM_PODS; i++) {
        if (!blow->members[i].uid || went(s, blow, i))
            continue;
        left.n[blow->members[i].role]++;
        if (!is_running(&s->world.pods[i], blow->members[i].uid))
            continue;
        if (!sim_is_lasting_head(&s->world, i))
            survivor = i;
    }
    if (survivor != SIM_NONE && !sim_suffice(&blow->gang, left))
        sim_fail(s, "p%d runs on, although preemption left g%d with %d members%s of minimum %d",
                 survivor, blow->group, sim_total(left),
                 blow->gang.roles ? ", short of a role," : "", blow->gang.min);
}

/* ---- both ---- */

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (e->kind != MST_EFFECT_EVICT || s->attempted == SIM_NONE)
        return;
    const int group = s->world.pods[sim_index(e->name)].group;
    if (group == SIM_NONE)
        return;
    note_unit(s, group, s->cycles_before + e->cycle);
    if (needs_minimum(&s->world, group))
        note_blow(s, group, s->cycles_before + e->cycle);
}

/* What a gang needs is known only while its minimum stays. */
static void step(struct sim *s)
{
    for (uint32_t k = s->blows.n; k-- > 0;) {
        const struct sim_blow *blow = &s->blows.v[k];
        const struct sim_group *g = &s->world.groups[blow->group];
        if (!g->live || g->uid != blow->gang.uid || g->min != blow->gang.min ||
            sim_may_be_dissolved(s, blow->group))
            s->blows.v[k] = s->blows.v[--s->blows.n];
    }
}

static void rest(struct sim *s, enum sim_stage stage)
{
    if (s->o.upstream || (stage == SIM_EARLY && !s->rested))
        return; /* a failed eviction is retried with backoff */
    check_parts(s);
    for (uint32_t k = 0; k < s->blows.n; k++)
        check_blow(s, &s->blows.v[k]);
    s->parts.n = s->blows.n = 0;
}

/* ---- restarts ---- */

static bool is_leaving(const struct sim_world *w, int group, int64_t *ret_since_s)
{
    *ret_since_s = INT64_MIN;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (p->live && p->group == group && p->deleting && p->disrupted && !p->released)
            *ret_since_s = MST_MAX(*ret_since_s, p->disrupted_s);
    }
    return *ret_since_s != INT64_MIN;
}

/* Members that were there when others of their unit were evicted have to follow those. */
static void expect_parts(struct sim *s, int group)
{
    const struct sim_world *w = &s->world;
    const struct sim_group *g = &w->groups[group];
    int64_t since_s;
    if (!g->live || !g->whole || sim_may_be_dissolved(s, group) || !is_leaving(w, group, &since_s))
        return;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        const bool evicted =
            p->deleting && p->disrupted && (g->form == SIM_NATIVE || p->node != SIM_NONE);
        const bool stays =
            p->node != SIM_NONE && !p->deleting && p->created_s < since_s && p->started_s < since_s;
        if (p->live && p->group == group && (evicted || stays))
            add_part(s, i, s->cycles_before, evicted);
    }
}

static void restarted(struct sim *s)
{
    s->parts.n = s->blows.n = 0;
    for (int i = 0; i < SIM_GROUPS; i++)
        expect_parts(s, i);
}

/* The first step continues with units that were being evicted, and with no other pod. */
static void taken_over(struct sim *s)
{
    const struct sim_world *w = &s->world;
    int64_t since_s;
    for (uint32_t k = 0; k < s->evictions.n; k++) {
        const struct sim_request *r = &s->evictions.v[k];
        const int group = w->pods[r->pod].group;
        if (r->effect_id > s->first_attempt_id || r->release)
            continue; /* decided anew */
        const struct sim_group *g = group == SIM_NONE ? NULL : &w->groups[group];
        if (s->o.upstream || !g || (!g->whole && g->form == SIM_NATIVE && !w->queues.on) ||
            (!g->disruption.set && !is_leaving(w, group, &since_s)))
            sim_fail(s, "a new leader evicts p%d without a reason", r->pod);
    }
}

const struct sim_check sim_check_units = {
    .effect = effect,
    .step = step,
    .answered = answered,
    .restarted = restarted,
    .taken_over = taken_over,
    .rest = rest,
};
