/*
 * improve.c - the best victims, not the first ones: exact as long as the steps last.
 *
 * Two orders of sets. By importance: few budget violations first, then
 * whoever matters most stays, whatever that costs among those who matter less. Smallest: few
 * violations, then few pods, at the highest priorities first.
 *
 * By importance and without violations the answer is greedy: in order of importance a unit stays if
 * all who stay so far and the preemptor find room, in whatever rows. With violations, and for
 * Smallest, keep-or-evict is decided unit by unit with backtracking; a partial set that is not
 * better than the best one so far is given up, and one that leaves no room is, too.
 *
 * The greedy pass takes every member of a gang for spare that may be. If that costs a gang its
 * minimum, two passes that know minimums (reprieve.c) replace it, and backtracking follows.
 *
 * Invariants: proofs hold for monotone filters (who fits still fits when others leave), which is
 *             all but required affinity to a victim, and spreading. They do not cover the choice
 *             among units of equal importance (ties.c).
 */
#include "preempt/preempt_internal.h"

bool mst_unit_leaves(const struct mst_preempt *x, const struct mst_unit *unit)
{
    for (uint32_t i = 0; i < unit->n; i++)
        if (!x->fw->view.cluster->pods.v[unit->pods[i]].deleting)
            return false;
    return true;
}

struct task {
    struct mst_seats *seats;
    const struct mst_units *units;
    mst_victim_order order;
    bool movable;
    int64_t *steps;
    bool proven;
    bool linked;                 /* some unit is */
    bool moved;                  /* the seats are not where they were in the beginning */
    bool *leaves;                /* [unit]: goes anyway */
    uint32_t *first_rows, *rows; /* [seat]: where they were in the beginning; scratch */
    struct mst_arena *scratch;   /* reset after each question */
};

enum { EXTRA_SHARE = 4 }; /* of the steps, for each pass that knows minimums */
enum { UNITS_MAX = 64 };  /* more than that are not backtracked over: a hopeless number of sets */

/* ---- can this unit stay, too? ---- */

/* The seats go back to their first rows if they hold there. */
static bool move_back(struct task *t)
{
    struct mst_seats *s = t->seats;
    for (uint32_t i = 0; i < s->n; i++)
        t->rows[i] = s->v[i].a.node;
    mst_seats_move(s, t->first_rows);
    if (mst_seats_hold(s, NULL)) {
        t->moved = false;
        return true;
    }
    mst_seats_move(s, t->rows);
    return false;
}

/* After the unit came back. What holds at the first rows is never lost by having moved. */
static bool can_stay(struct task *t, const struct mst_unit *unit)
{
    (*t->steps)--;
    if (mst_seats_hold(t->seats, unit))
        return true;
    if (!t->movable || !mst_seats_within_limits(t->seats))
        return false;
    if (*t->steps <= 0 || *t->seats->probe.placer.steps <= 0) {
        t->proven = false;
        return false;
    }
    if (t->moved && move_back(t))
        return true;
    mst_search_result answer = mst_seats_find(t->seats, t->steps);
    t->proven &= answer != MST_SEARCH_EXHAUSTED;
    t->moved |= answer == MST_SEARCH_PLACED;
    return answer == MST_SEARCH_PLACED;
}

/* ---- greedy, by importance ---- */

static inline bool reprieve(struct task *t, const struct mst_unit *unit)
{
    mst_seats_give_back(t->seats, unit);
    const bool stays = can_stay(t, unit);
    if (!stays)
        mst_seats_take(t->seats, unit);
    return stays;
}

static bool keep(void *ctx, const struct mst_unit *unit)
{
    struct task *t = ctx;
    return !mst_unit_leaves(t->seats->x, unit) && reprieve(t, unit);
}

static void drop(void *ctx, const struct mst_unit *unit)
{
    mst_seats_take(((struct task *)ctx)->seats, unit);
}

typedef enum { PASS_PLAIN, PASS_MINIMUMS, PASS_MINIMUMS_LAST } pass_kind;

/* `order`: of the units, or NULL. */
static void greedy(struct task *t, pass_kind kind, const uint32_t *order, bool *evicted)
{
    const struct mst_preempt *x = t->seats->x;
    const uint32_t n = t->units->n;
    if (kind == PASS_PLAIN) {
        for (uint32_t i = 0; i < n; i++) {
            const uint32_t unit = order ? order[i] : i;
            evicted[unit] = t->leaves[unit] || !reprieve(t, &t->units->v[unit]);
        }
        return;
    }
    const struct mst_reprieval how = { keep, drop, t, kind == PASS_MINIMUMS_LAST };
    const struct mst_units ordered = { .v = MST_NEW_N(x->arena, struct mst_unit, n), .n = n };
    bool *gone = MST_NEW_N(x->arena, bool, n);
    for (uint32_t i = 0; i < n; i++)
        ordered.v[i] = t->units->v[order ? order[i] : i];
    mst_units_reprieve(x, &ordered, &how, gone);
    for (uint32_t i = 0; i < n; i++)
        evicted[order ? order[i] : i] = gone[i];
}

/* Removes the units that the choice keeps, and moves the seats to `rows`. */
static void undo(struct task *t, const bool *evicted, const uint32_t *rows)
{
    for (uint32_t i = 0; i < t->units->n; i++)
        if (!evicted[i])
            mst_seats_take(t->seats, &t->units->v[i]);
    mst_seats_move(t->seats, rows);
    t->moved = rows != t->first_rows;
}

/* Brings them back. */
static void redo(struct task *t, const bool *evicted)
{
    for (uint32_t i = 0; i < t->units->n; i++)
        if (!evicted[i])
            mst_seats_give_back(t->seats, &t->units->v[i]);
}

static uint32_t *rows_now(const struct task *t)
{
    uint32_t *rows = MST_NEW_N(t->seats->x->arena, uint32_t, t->seats->n);
    for (uint32_t i = 0; i < t->seats->n; i++)
        rows[i] = t->seats->v[i].a.node;
    return rows;
}

static bool costs_a_minimum(const struct task *t, const struct mst_choice *choice)
{
    if (!t->linked)
        return false;
    struct mst_units victims = mst_choice_victims(t->seats->x, choice);
    return mst_units_settle(t->seats->x, &victims) != MST_LOSS_NONE;
}

/* Another pass, with `steps` of its own. Its choice replaces `best` if it is better. */
static void try_pass(struct task *t, pass_kind kind, const uint32_t *order, int64_t steps,
                     struct mst_choice *best)
{
    const struct mst_preempt *x = t->seats->x;
    const uint32_t *best_rows = rows_now(t);
    struct mst_choice other = { t->units, MST_NEW_N(x->arena, bool, t->units->n), 0 };
    struct task own = *t;
    own.steps = &steps;
    undo(&own, best->evicted, t->first_rows);
    greedy(&own, kind, order, other.evicted);
    other.violations = mst_choice_violations(x, &other);
    t->moved = true;
    if (!t->seats->starved && mst_choice_compare(x, t->order, &other, best) < 0 &&
        (kind != PASS_PLAIN || !costs_a_minimum(t, &other))) {
        *best = other;
        return;
    }
    t->seats->starved = false;
    undo(t, other.evicted, best_rows);
    redo(t, best->evicted);
}

/* A crowded node spares many pods if a member needs a whole one, and a large victim otherwise. */
static void try_ties(struct task *t, pass_kind kind, struct mst_choice *best)
{
    const struct mst_preempt *x = t->seats->x;
    const uint32_t *order = mst_tie_order(x, best, t->movable, false);
    if (order)
        try_pass(t, kind, order, *t->steps, best);
    order = x->rule && t->movable ? mst_tie_order(x, best, true, true) : NULL;
    if (order)
        try_pass(t, kind, order, *t->steps, best);
}

/* ---- backtracking ---- */

struct walk {
    bool *evicted; /* [unit], decided up to `depth` */
    bool *tried;   /* [unit]: both ways */
    uint32_t depth;
    struct mst_choice best; /* complete */
    uint32_t *best_rows;    /* [seat] */
};

/* What questions about sets are asked with: their memory is given back at once. */
static struct mst_preempt asking(const struct task *t)
{
    struct mst_preempt x = *t->seats->x;
    x.arena = t->scratch;
    return x;
}

static uint32_t violations_of(const struct task *t, bool *evicted)
{
    if (!t->linked && !t->seats->x->rule && !t->seats->x->fw->view.cluster->budgets)
        return 0;
    struct mst_preempt x = asking(t);
    uint32_t n = mst_choice_violations(&x, &(struct mst_choice){ t->units, evicted, 0 });
    mst_arena_reset(t->scratch);
    return n;
}

/* The partial set can still become better than the best one: beyond `depth` nobody goes. */
static bool is_promising(const struct task *t, const struct walk *w)
{
    struct mst_preempt x = asking(t);
    struct mst_choice partial = { .units = t->units, .evicted = w->evicted };
    if (t->linked && !mst_choice_closed(&partial, w->depth))
        return false;
    partial.violations = violations_of(t, w->evicted);
    if (x.rule && partial.violations == MST_FORBIDDEN)
        return false;
    bool better = mst_choice_compare(&x, t->order, &partial, &w->best) < 0;
    mst_arena_reset(t->scratch);
    return better;
}

static void keep_best(const struct task *t, struct walk *w)
{
    memcpy(w->best.evicted, w->evicted, t->units->n * sizeof(bool));
    w->best.violations = violations_of(t, w->evicted);
    for (uint32_t i = 0; i < t->seats->n; i++)
        w->best_rows[i] = t->seats->v[i].a.node;
}

/*
 * Returns whether a victim shares its nodes with units that stay and leave no room there. A rule
 * can forbid every set, and then no best one would cut these countless branches off.
 */
static bool has_useless_victim(const struct task *t, const struct walk *w)
{
    if (!t->seats->x->rule)
        return false;
    for (uint32_t i = 0; i < w->depth; i++) {
        const struct mst_unit *unit = &t->units->v[i];
        if (w->evicted[i] && !t->leaves[i] && !unit->minimum && !mst_seats_may_need(t->seats, unit))
            return true;
    }
    return false;
}

/* Decides the unit at this depth: it stays, or, if that was tried or cannot be, it goes. */
static bool decide(struct task *t, struct walk *w)
{
    uint32_t i = w->depth;
    if (!w->tried[i] && !t->leaves[i]) {
        mst_seats_give_back(t->seats, &t->units->v[i]);
        if (can_stay(t, &t->units->v[i])) {
            w->evicted[i] = false;
            w->depth++;
            return !has_useless_victim(t, w);
        }
        mst_seats_take(t->seats, &t->units->v[i]);
    }
    w->tried[i] = true;
    w->evicted[i] = true;
    w->depth++;
    return !has_useless_victim(t, w) && is_promising(t, w);
}

/* Back to the last unit that stays: next it goes. False: there is none. */
static bool step_back(struct task *t, struct walk *w)
{
    while (w->depth > 0) {
        w->depth--;
        if (w->evicted[w->depth]) {
            w->evicted[w->depth] = false;
        } else {
            mst_seats_take(t->seats, &t->units->v[w->depth]);
            w->tried[w->depth] = true;
            return true;
        }
    }
    return false;
}

static void backtrack(struct task *t, struct walk *w)
{
    w->tried[0] = false;
    for (;;) {
        bool on = (w->depth < t->units->n) && (*t->steps > 0);
        if (on && decide(t, w)) {
            if (w->depth < t->units->n)
                w->tried[w->depth] = false;
            else if (is_promising(t, w))
                keep_best(t, w);
            continue;
        }
        t->proven &= *t->steps > 0 || w->depth == t->units->n;
        if (!step_back(t, w))
            return;
    }
}

static void search_all(struct task *t, struct mst_choice *out)
{
    struct mst_arena *arena = t->seats->x->arena;
    uint32_t n = t->units->n;
    struct walk w = {
        .evicted = MST_NEW_N(arena, bool, n + 1),
        .tried = MST_NEW_N(arena, bool, n + 1),
        .best = *out,
        .best_rows = rows_now(t),
    };
    for (uint32_t i = 0; i < n; i++)
        if (!out->evicted[i])
            mst_seats_take(t->seats, &t->units->v[i]);
    t->proven = true;
    backtrack(t, &w);
    *out = w.best;
    redo(t, out->evicted);
    mst_seats_move(t->seats, w.best_rows);
}

/* Units that leave anyway are victims only where their room is needed. */
static void spare_leaving(struct task *t, bool *evicted)
{
    for (uint32_t i = 0; i < t->units->n; i++) {
        if (!t->leaves[i])
            continue;
        mst_seats_give_back(t->seats, &t->units->v[i]);
        evicted[i] = !mst_seats_hold(t->seats, &t->units->v[i]);
        if (evicted[i])
            mst_seats_take(t->seats, &t->units->v[i]);
    }
}

bool mst_improve(struct mst_seats *seats, const struct mst_units *units, mst_victim_order order,
                 bool movable, int64_t *steps, struct mst_choice *out)
{
    struct mst_arena *arena = seats->x->arena;
    MST_AUTO(mst_arena) scratch = { 0 };
    struct task t = {
        .seats = seats,
        .units = units,
        .order = order,
        .movable = movable,
        .steps = steps,
        .proven = true,
        .linked = !units->lasting && mst_units_linked(units),
        .leaves = MST_NEW_N(arena, bool, units->n),
        .first_rows = MST_NEW_N(arena, uint32_t, seats->n),
        .rows = MST_NEW_N(arena, uint32_t, seats->n),
        .scratch = &scratch,
    };
    for (uint32_t i = 0; i < units->n; i++)
        t.leaves[i] = mst_unit_leaves(seats->x, &units->v[i]);
    for (uint32_t i = 0; i < seats->n; i++)
        t.first_rows[i] = seats->v[i].a.node;
    *out = (struct mst_choice){ .units = units, .evicted = MST_NEW_N(arena, bool, units->n) };
    const int64_t extra_steps = *steps / EXTRA_SHARE;
    greedy(&t, PASS_PLAIN, NULL, out->evicted);
    const bool by_minimums = !seats->starved && costs_a_minimum(&t, out);
    if (by_minimums) {
        *steps = MST_MAX(*steps, extra_steps);
        undo(&t, out->evicted, t.first_rows);
        greedy(&t, PASS_MINIMUMS, NULL, out->evicted);
    }
    if (seats->starved)
        return false;
    out->violations = violations_of(&t, out->evicted);
    if (by_minimums)
        try_pass(&t, PASS_MINIMUMS_LAST, NULL, extra_steps, out);
    if (t.proven)
        try_ties(&t, by_minimums ? PASS_MINIMUMS : PASS_PLAIN, out);
    bool settled = order == MST_ORDER_IMPORTANCE && !out->violations && !by_minimums;
    if (!settled && units->n && units->n <= UNITS_MAX && *steps > 0)
        search_all(&t, out);
    else
        t.proven &= settled;
    spare_leaving(&t, out->evicted);
    t.proven &= !seats->starved;
    seats->starved = false; /* the choice is no worse than the complete greedy one */
    return t.proven;
}
