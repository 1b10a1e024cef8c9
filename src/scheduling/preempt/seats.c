/*
 * seats.c - the assignments of a preemptor's pods while victims are removed and reprieved.
 *
 * A reprieved unit is checked only against the members that it can affect: those on its nodes, and
 * those that it is linked to (framework/links.h).
 *
 * Invariants: between calls none of the pods is on a node.
 */
#include "cluster/copy.h"
#include "cluster/limits.h"
#include "placement/solver.h"
#include "preempt/preempt_internal.h"

void mst_seats_begin(struct mst_seats *s, const struct mst_preempt *x,
                     const struct mst_placer *placer)
{
    *s = (struct mst_seats){ .x = x };
    if (placer)
        mst_probe_init(&s->probe, placer);
}

void mst_seats_done(struct mst_seats *s)
{
    mst_probe_done(&s->probe);
    mst_arena_done(&s->scratch);
}

void mst_seats_limit(struct mst_seats *s, const struct mst_member *members, uint32_t n)
{
    const struct mst_cluster *c = s->x->fw->view.cluster;
    if (!c->limits)
        return;
    for (uint32_t i = 0; i < n; i++)
        c->limits->moved(c->limits->ctx, members[i].pod, +1);
    s->limited = !mst_limits_hold(c);
    for (uint32_t i = 0; i < n; i++)
        c->limits->moved(c->limits->ctx, members[i].pod, -1);
}

bool mst_seats_within_limits(const struct mst_seats *s)
{
    const struct mst_cluster *c = s->x->fw->view.cluster;
    if (!s->limited)
        return true;
    for (uint32_t i = 0; i < s->n; i++)
        c->limits->moved(c->limits->ctx, s->v[i].a.pod, +1);
    const bool within = mst_limits_hold(c);
    for (uint32_t i = 0; i < s->n; i++)
        c->limits->moved(c->limits->ctx, s->v[i].a.pod, -1);
    return within;
}

void mst_seats_lend(struct mst_seats *s, struct mst_eval *eval)
{
    mst_assert(!s->n);
    s->lent = eval;
}

void mst_seats_know(struct mst_seats *s, uint32_t pod)
{
    (void)mst_probe_class(&s->probe, pod);
}

/* The plugins that are not run again for the pod. */
static uint64_t skips_of(const struct mst_seats *s, const struct mst_seat *seat)
{
    return s->x->fw->view.behaviour.refilter_on_reprieve ? 0 : seat->a.skips;
}

static void unthread_rows(struct mst_seats *s)
{
    for (uint32_t i = 0; s->first && i < s->n; i++)
        s->first[s->v[i].a.node] = MST_ROW_NONE;
}

/* Links the seats of each row, in scheduling order. */
static void thread_rows(struct mst_seats *s)
{
    for (uint32_t i = s->n; s->first && i-- > 0;) {
        s->v[i].next = s->first[s->v[i].a.node];
        s->first[s->v[i].a.node] = i;
    }
    s->verified = false;
    s->checks = 0;
}

void mst_seats_set(struct mst_seats *s, const struct mst_assignment *v, uint32_t n)
{
    const uint32_t rows = s->x->fw->view.nodes->count;
    mst_assert(!s->lent || n == 1);
    unthread_rows(s);
    if (!s->lent && !s->first) {
        s->first = mst_arena_alloc(s->x->arena, rows * sizeof(*s->first));
        for (uint32_t row = 0; row < rows; row++)
            s->first[row] = MST_ROW_NONE;
    }
    s->v = MST_NEW_N(s->x->arena, struct mst_seat, n);
    s->n = n;
    s->all_local = true;
    s->stateful = s->starved = false;
    s->quorums.n = 0;
    for (uint32_t i = 0; i < n; i++) {
        struct mst_seat *seat = &s->v[i];
        *seat = (struct mst_seat){ .a = v[i], .eval = s->lent };
        if (s->lent)
            continue;
        seat->class = mst_probe_class(&s->probe, v[i].pod);
        seat->eval = seat->class->eval;
        s->stateful |= seat->class->stateful;
        s->all_local &= !s->stateful && !(seat->eval->counting & ~skips_of(s, seat));
    }
    thread_rows(s);
}

void mst_seats_move(struct mst_seats *s, const uint32_t *rows)
{
    unthread_rows(s);
    for (uint32_t i = 0; i < s->n; i++)
        s->v[i].a.node = rows[i];
    thread_rows(s);
}

/* ---- what a unit can affect ---- */

typedef enum {
    REACH_OWN_NODES,
    REACH_ALL,
    REACH_CONFLICT, /* some member cannot keep its node */
} reach;

static bool repels_a_member(struct mst_seats *s, uint32_t family, const struct mst_link *link,
                            uint32_t row)
{
    struct mst_nodes *nodes = s->x->fw->view.nodes;
    const mst_sym domain = mst_link_domain(nodes, link, row);
    s->probe.steps += s->n / MST_CHEAP_PER_STEP;
    for (uint32_t i = 0; domain != MST_SYM_NONE && i < s->n; i++)
        if (s->v[i].class->family == family &&
            mst_link_domain(nodes, link, s->v[i].a.node) == domain)
            return true;
    return false;
}

static reach reach_of(struct mst_seats *s, const struct mst_unit *unit)
{
    struct mst_probe *probe = &s->probe;
    reach widest = REACH_OWN_NODES;
    probe->steps += (int64_t)unit->n * probe->families.n / 4;
    for (uint32_t i = 0; i < unit->n; i++)
        for (uint32_t f = 0; unit->rows[i] != MST_ROW_NONE && f < probe->families.n; f++) {
            const struct mst_links *links =
                mst_probe_links(probe, probe->families.v[f], unit->pods[i]);
            for (uint32_t k = 0; k < links->n; k++) {
                if (links->v[k].kind != MST_LINK_REPELS)
                    widest = REACH_ALL;
                else if (repels_a_member(s, f, &links->v[k], unit->rows[i]))
                    return s->x->fw->view.behaviour.refilter_on_reprieve ? REACH_CONFLICT
                                                                         : REACH_ALL;
            }
        }
    return widest;
}

/* ---- moves of units ---- */

static void rows_changed(struct mst_seats *s, const struct mst_unit *unit)
{
    for (uint32_t i = 0; i < unit->n; i++) {
        if (unit->rows[i] == MST_ROW_NONE)
            continue;
        if (s->lent)
            mst_eval_dry_row_changed(s->lent, unit->rows[i]);
        else
            mst_probe_row_changed(&s->probe, unit->rows[i]);
    }
}

void mst_seats_follow(struct mst_seats *s, const struct mst_units *units)
{
    for (uint32_t i = 0; i < units->n; i++)
        rows_changed(s, &units->v[i]);
    s->verified = false;
}

void mst_seats_take(struct mst_seats *s, const struct mst_unit *unit)
{
    mst_unit_take(s->x, NULL, unit);
    rows_changed(s, unit);
    /* A member may have depended on the unit, unless the unit had only just been refused. */
    if (s->verified && !s->all_local && s->refused != unit->pods)
        s->verified = reach_of(s, unit) == REACH_OWN_NODES;
}

void mst_seats_give_back(struct mst_seats *s, const struct mst_unit *unit)
{
    mst_unit_give_back(s->x, NULL, unit);
    rows_changed(s, unit);
}

/* ---- checks ---- */

/* Every member, with those before it in place. */
static bool all_fit(struct mst_seats *s)
{
    uint32_t placed = 0;
    bool fit = true;
    for (uint32_t i = 0; i < s->n && fit; i++) {
        const struct mst_seat *seat = &s->v[i];
        seat->eval->skips_now = skips_of(s, seat);
        fit = mst_probe_fits(&s->probe, seat->class, seat->a.pod, seat->a.node);
        if (fit && i + 1 < s->n) {
            fit =
                mst_probe_push(&s->probe, seat->class, seat->a.pod, seat->a.node, seat->a.devices);
            placed += fit;
        }
    }
    while (placed-- > 0)
        mst_probe_pop(&s->probe, s->v[placed].a.node);
    return fit;
}

static bool row_fits(struct mst_seats *s, uint32_t row)
{
    uint32_t placed = 0;
    bool fit = true;
    for (uint32_t i = s->first[row]; i != MST_ROW_NONE && fit; i = s->v[i].next) {
        const struct mst_seat *seat = &s->v[i];
        fit = mst_probe_fits_locally(&s->probe, seat->class, seat->a.pod, row);
        if (fit && seat->next != MST_ROW_NONE) {
            fit = mst_probe_push(&s->probe, seat->class, seat->a.pod, row, seat->a.devices);
            placed += fit;
        }
    }
    while (placed-- > 0)
        mst_probe_pop(&s->probe, row);
    return fit;
}

/* The first check of an assignment is always made; further ones only within the budget. */
static bool check_all(struct mst_seats *s)
{
    if (s->checks++ && s->x->fw->view.behaviour.bounded_attempts && *s->probe.placer.steps <= 0) {
        s->starved = true;
        return false;
    }
    const bool fit = all_fit(s);
    s->verified |= fit;
    return fit;
}

static bool group_holds(struct mst_seats *s, const struct mst_unit *unit)
{
    /* kube-scheduler's books on volumes depend on every move, not only on the state. */
    if (!unit || (s->stateful && !s->x->fw->view.behaviour.members_see_assumed_volumes))
        return check_all(s);
    for (uint32_t i = 0; i < unit->n; i++)
        if (unit->rows[i] != MST_ROW_NONE && !row_fits(s, unit->rows[i]))
            return false;
    if (s->all_local) /* the other rows are the same for every unit */
        return true;
    const reach r = reach_of(s, unit);
    return r != REACH_CONFLICT && ((r == REACH_OWN_NODES && s->verified) || check_all(s));
}

static void charge(struct mst_seats *s)
{
    mst_placer_charge(&s->probe.placer, s->probe.steps);
    s->probe.steps = 0;
}

bool mst_seats_hold(struct mst_seats *s, const struct mst_unit *unit)
{
    if (s->lent) {
        s->lent->skips_now = skips_of(s, s->v);
        return s->lent->pre_code == MST_SUCCESS &&
               mst_eval_verdict(s->lent, s->v->a.pod, s->v->a.node) == MST_VERDICT_OK;
    }
    const bool hold = mst_seats_within_limits(s) && group_holds(s, unit);
    s->refused = hold || !unit ? NULL : unit->pods;
    charge(s);
    return hold;
}

static bool is_linked(struct mst_seats *s, const struct mst_unit *unit)
{
    for (uint32_t i = 0; i < unit->n; i++)
        for (uint32_t f = 0; f < s->probe.families.n; f++)
            if (mst_probe_links(&s->probe, s->probe.families.v[f], unit->pods[i])->n)
                return true;
    return false;
}

static bool takes_a_member(struct mst_seats *s, uint32_t row)
{
    for (uint32_t i = 0; i < s->n; i++) {
        const struct mst_seat *seat = &s->v[i];
        if (i && seat->class == s->v[i - 1].class)
            continue;
        if (mst_probe_fits_locally(&s->probe, seat->class, seat->a.pod, row))
            return true;
    }
    return false;
}

bool mst_seats_may_need(struct mst_seats *s, const struct mst_unit *unit)
{
    if (s->lent || s->limited)
        return true;
    if (!s->all_local && is_linked(s, unit))
        return true;
    for (uint32_t i = 0; i < unit->n; i++)
        if (unit->rows[i] != MST_ROW_NONE && takes_a_member(s, unit->rows[i]))
            return true;
    return false;
}

/* ---- another assignment ---- */

/* One for each run of seats with the same node set. */
static void make_quorums(struct mst_seats *s)
{
    uint32_t *pods = MST_NEW_N(s->x->arena, uint32_t, s->n);
    s->quorums.v = MST_NEW_N(s->x->arena, struct mst_quorum, s->n);
    for (uint32_t i = 0; i < s->n; i++) {
        pods[i] = s->v[i].a.pod;
        if (i == 0 || s->v[i].a.nodes != s->v[i - 1].a.nodes)
            s->quorums.v[s->quorums.n++] =
                (struct mst_quorum){ .pods = pods + i, .nodes = s->v[i].a.nodes };
        struct mst_quorum *last = &s->quorums.v[s->quorums.n - 1];
        last->need = ++last->pod_count;
    }
}

/* False: the solution holds only in another order than that of the seats. */
static bool adopt(struct mst_seats *s, const struct mst_solution *solution)
{
    struct mst_seat *before = mst_copy_bytes(&s->scratch, s->v, s->n * sizeof(*s->v));
    mst_assert(solution->move_count == s->n);
    unthread_rows(s);
    for (uint32_t i = 0; i < s->n; i++) {
        const struct mst_move *move = &solution->moves[i];
        struct mst_assignment *a =
            &s->v[s->quorums.v[move->quorum].pods - s->quorums.v[0].pods + move->member].a;
        a->node = move->node;
        a->devices = mst_device_choice_copy(move->devices, s->x->arena);
    }
    thread_rows(s);
    s->refused = NULL;
    s->verified = !solution->order_matters || all_fit(s);
    if (!s->verified) {
        unthread_rows(s);
        memcpy(s->v, before, s->n * sizeof(*s->v));
        thread_rows(s);
    }
    return s->verified;
}

mst_search_result mst_seats_find(struct mst_seats *s, int64_t *steps)
{
    mst_assert(!s->lent && s->n > 0);
    charge(s);
    s->probe.limit = MST_MIN(*steps, *s->probe.placer.steps);
    if (mst_probe_exhausted(&s->probe))
        return MST_SEARCH_EXHAUSTED;
    if (!s->quorums.n)
        make_quorums(s);
    struct mst_solution solution;
    mst_arena_reset(&s->scratch);
    mst_solve(&s->probe, s->quorums.v, s->quorums.n, &s->scratch, &solution);
    if (solution.result == MST_SEARCH_PLACED && !adopt(s, &solution))
        solution.result = MST_SEARCH_EXHAUSTED;
    *steps -= s->probe.steps;
    charge(s);
    return solution.result;
}
