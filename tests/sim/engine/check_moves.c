/*
 * check_moves.c - consolidation moves only marked pods with a controller, gangs whole, within the
 * budgets and limits, and no workload twice within half an hour. Without faults, the job starts,
 * and so do the replacements.
 *
 * Not here: that a gang is evicted whole although evictions fail (check_units.c).
 */
#include "holds.h"

enum { PAUSE_S = 1800, HOUR_S = 3600 };

/* Equal for the pods of one controller; 0 without one. */
static uint32_t controller_of(const struct sim_world *w, const struct sim_pod *p)
{
    if (p->group == SIM_NONE)
        return p->controller;
    const bool owned = sim_has_job(p->group) || w->groups[p->group].form == SIM_OWNER;
    return owned ? UINT32_MAX - (uint32_t)p->group : 0;
}

static void note_job(struct sim *s, const struct mst_effect *e)
{
    const struct sim_world *w = &s->world;
    const bool pod = e->object_kind == MST_KIND_POD;
    const struct sim_group *g = sim_group_of(s, e);
    struct sim_move *m = &s->move;
    m->step = s->steps;
    m->pods = m->job = 0;
    m->priority = INT32_MIN;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        if (!sim_waits(p) || !(pod ? sim_together(w, i, sim_index(e->name))
                                   : p->group != SIM_NONE && sim_root(w, p) == g))
            continue;
        m->job |= UINT64_C(1) << i;
        m->priority = MST_MAX(m->priority, p->priority);
    }
    m->judged = m->undisturbed = s->rested && m->job;
    m->last_uid = w->uids;
    m->single_ops = s->single_ops;
    s->counts[SIM_COUNT_MOVE]++;
}

static void check_history(struct sim *s, int pod)
{
    const uint32_t controller = controller_of(&s->world, &s->world.pods[pod]);
    int recent = 1;
    for (uint32_t i = 0; i < s->moved.n; i++) {
        const struct sim_moved *m = &s->moved.v[i];
        recent += s->now - m->at_ns < HOUR_S * SIM_SECOND;
        if (m->controller == controller && m->step != s->steps &&
            s->now - m->at_ns < PAUSE_S * SIM_SECOND)
            sim_fail(s, "p%d is moved, although its workload has just been", pod);
    }
    if (recent > s->world.moves.per_hour)
        sim_fail(s, "p%d is move number %d of this hour", pod, recent);
    mst_vec_push(&s->moved, (struct sim_moved){ controller, s->steps, s->now });
}

static void check_victim(struct sim *s, int pod)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    if (!p->extras.movable || !controller_of(w, p))
        sim_fail(s, "p%d is moved without %s", pod,
                 p->extras.movable ? "a controller" : "its mark");
    if (p->other_scheduler || p->extras.device == SIM_SHARED || p->extras.device == SIM_NETWORK)
        sim_fail(s, "p%d is moved, although no plan can place it", pod);
    if (s->move.step != s->steps)
        return; /* the rest of a gang */
    if (!sim_is_live(s, pod) || p->node == SIM_NONE || s->forbidden)
        sim_fail(s, "p%d is moved in vain, or although budgets cannot be listed", pod);
    if (s->move.job && p->group == SIM_NONE && p->priority > s->move.priority)
        sim_fail(s, "p%d is moved for a job of lower priority", pod);
    if (s->now / SIM_SECOND - p->started_s < w->moves.min_runtime_s)
        sim_fail(s, "p%d is moved before its minimum run time", pod);
    check_history(s, pod);
    s->move.pods |= UINT64_C(1) << pod;
    s->move.controllers[pod] = controller_of(w, p);
}

static void note_binding(struct sim *s, int pod)
{
    struct sim_move *m = &s->move;
    if (m->job >> pod & 1) {
        s->counts[SIM_COUNT_MOVE_JUDGED] += m->judged;
        m->judged = false;
    }
    /* A job may take the place of a pod that it could evict, unless the plan knew of it. */
    SIM_EACH_HOLD (h, &s->holds)
        m->undisturbed &= !h->move || m->step == s->steps || m->job >> pod & 1 ||
                          sim_hold_may_be_for(s, h, pod) || !sim_hold_may_yield(s, h, pod);
    m->judged &= m->undisturbed;
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (e->kind == MST_EFFECT_EVENT && mst_str_is(e->reason, "Consolidating"))
        note_job(s, e);
    else if (e->kind == MST_EFFECT_EVICT && sim_is_move(e))
        check_victim(s, sim_index(e->name));
    else if (e->kind == MST_EFFECT_BIND)
        note_binding(s, sim_index(e->name));
}

static void step(struct sim *s)
{
    const struct sim_world *w = &s->world;
    int taken[SIM_BUDGETS + 1] = { 0 };
    bool gang = false;
    if (s->move.step != s->steps)
        return;
    for (int pod = 0; pod < SIM_PODS; pod++) {
        const struct sim_pod *p = &w->pods[pod];
        if (!(s->move.pods >> pod & 1))
            continue;
        taken[p->extras.budget]++;
        if (p->group == SIM_NONE || !sim_moves_whole(s, p->group))
            continue;
        gang = true;
        for (int i = 0; i < SIM_PODS; i++)
            if (sim_together(w, i, pod) && sim_is_live(s, i) && !(s->move.pods >> i & 1) &&
                !sim_is_lasting_head(w, i))
                sim_fail(s, "p%d is moved without p%d of its gang", pod, i);
    }
    s->counts[SIM_COUNT_GANG_MOVE] += gang;
    for (int i = 0; i < SIM_BUDGETS; i++)
        if (w->budgets[i].live && taken[i + 1] > w->budgets[i].allowed)
            sim_fail(s, "%d pods of budget %d are moved, which allows %d", taken[i + 1], i + 1,
                     w->budgets[i].allowed);
}

/* A new leader knows only the moves that are in progress. */
static void restarted(struct sim *s)
{
    s->moved.n = 0;
}

/* Returns the new pods of a moved pod's controller, or 0 if it did not replace exactly those. */
static uint64_t replacements_of(const struct sim *s, int moved)
{
    const struct sim_world *w = &s->world;
    const struct sim_move *m = &s->move;
    uint64_t found = 0;
    int missing = 0;
    for (int i = 0; i < SIM_PODS; i++) {
        const struct sim_pod *p = &w->pods[i];
        missing += m->pods >> i & 1 && m->controllers[i] == m->controllers[moved];
        missing -= i < w->moves.missing_count &&
                   controller_of(w, &w->moves.missing[i]) == m->controllers[moved];
        if (!p->live || controller_of(w, p) != m->controllers[moved])
            continue;
        /* The generator gives a replacement new claims, which no plan can foresee. */
        if (sim_parent(w, p->group) != SIM_NONE || p->extras.device || p->extras.volume)
            return 0;
        /* An older pod of the same controller may take the destination. */
        if (p->uid <= m->last_uid && sim_waits(p))
            return 0;
        /* It has been preempted since, or waits for its owner or for the next wave of its gang. */
        if (p->recreated || (p->group != SIM_NONE &&
                             (!w->groups[p->group].live || w->groups[p->group].had_success)))
            return 0;
        found |= (uint64_t)(p->uid > m->last_uid) << i;
    }
    return __builtin_popcountll(found) == missing ? found : 0;
}

static void check_replacements(struct sim *s)
{
    uint64_t all = 0;
    /* A later preemptor may count on a destination until its own victims are gone. */
    for (const struct sim_pod *p = s->world.pods; p < s->world.pods + SIM_PODS; p++)
        if (sim_waits(p) && p->nominated != SIM_NONE && p->priority >= s->move.priority)
            return;
    for (int i = 0; i < SIM_PODS; i++)
        all |= s->move.pods >> i & 1 ? replacements_of(s, i) : 0;
    s->counts[SIM_COUNT_REPLACEMENT_JUDGED] += (uint64_t)__builtin_popcountll(all);
    for (int i = 0; i < SIM_PODS; i++)
        if (all >> i & 1 && sim_waits(&s->world.pods[i]))
            sim_flaw(s, SIM_FLAW_MOVE, "p%d replaces a moved pod, and does not start", i);
}

static void rest(struct sim *s, enum sim_stage stage)
{
    (void)stage;
    if (s->move.undisturbed && s->move.single_ops == s->single_ops)
        check_replacements(s);
    if (s->move.judged && s->move.single_ops == s->single_ops)
        sim_flaw(s, SIM_FLAW_MOVE, "pods were moved for p%d, which did not start",
                 __builtin_ctzll(s->move.job));
    s->move.judged = s->move.undisturbed = false;
}

const struct sim_check sim_check_moves = {
    .effect = effect,
    .step = step,
    .restarted = restarted,
    .rest = rest,
};
