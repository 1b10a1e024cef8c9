/*
 * dry_run.c - one node: everybody who may go goes, then as many as possible come back.
 *
 * Upstream's order of coming back: units that violate a budget first, in both lists the most
 * important first. Profile muster looks for the best set instead (improve.c); where it cannot prove
 * that it has it, it takes upstream's if that is better.
 *
 * Invariants: a unit comes back whole or not at all.
 * Source:     kubernetes v1.37 defaultpreemption (SelectVictimsOnNode).
 */
#include "preempt/preempt_internal.h"

static void say(struct mst_dry_run *out, mst_code code, struct mst_str reason)
{
    out->code = code;
    mst_reason_add(&out->reasons, reason);
}

/*
 * Upstream cannot look at a unit that has a pod on a node it does not know; profile muster takes
 * such a pod as a victim like the others that happens to free nothing.
 */
static bool refuse_unknown(const struct mst_preempt *x, mst_sym node, struct mst_dry_run *out)
{
    if (node == MST_SYM_NONE || x->fw->view.behaviour.evict_on_unknown_nodes)
        return false;
    struct mst_str name = mst_sym_str(x->fw->view.syms, node);
    say(out, MST_ERROR,
        mst_arena_printf(x->arena,
                         "failed to get node info for node \"%.*s\" from snapshot: nodeinfo not "
                         "found for node name \"%.*s\"",
                         MST_ARG(name), MST_ARG(name)));
    return true;
}

/* With everybody gone the pod must fit, or this node is none. */
static bool fits_when_all_gone(struct mst_seats *seats, uint32_t row, const struct mst_units *units,
                               struct mst_dry_run *out)
{
    struct mst_eval *eval = seats->v[0].eval;
    for (uint32_t i = 0; i < units->n; i++)
        mst_seats_take(seats, &units->v[i]);
    const uint32_t pod = seats->v[0].a.pod;
    mst_verdict verdict = mst_eval_verdict(eval, pod, row);
    if (verdict == MST_VERDICT_OK)
        return true;
    if (!seats->x->fw->view.behaviour.filter_error_rejects_node &&
        mst_eval_is_error(eval, verdict)) {
        say(out, MST_ERROR, mst_eval_error_text(eval, pod, row, verdict, seats->x->arena));
        return false;
    }
    out->code = verdict & MST_VERDICT_UNRESOLVABLE ? MST_UNRESOLVABLE : MST_UNSCHEDULABLE;
    if (mst_verdict_slot(verdict) < MST_SLOTS_MAX)
        out->rejecter = UINT64_C(1) << mst_verdict_slot(verdict);
    mst_eval_reasons(eval, pod, row, verdict, &out->reasons);
    return false;
}

static bool keep(void *seats, const struct mst_unit *unit)
{
    mst_seats_give_back(seats, unit);
    const bool holds = mst_seats_hold(seats, unit);
    if (!holds)
        mst_seats_take(seats, unit);
    return holds;
}

static void drop(void *seats, const struct mst_unit *unit)
{
    mst_seats_take(seats, unit);
}

static uint32_t collect(const struct mst_choice *choice, struct mst_unit *victims)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < choice->units->n; i++)
        if (choice->evicted[i])
            victims[n++] = choice->units->v[i];
    return n;
}

uint32_t mst_reprieve(struct mst_seats *seats, const struct mst_units *units,
                      struct mst_unit *victims)
{
    const struct mst_reprieval how = { .keep = keep, .drop = drop, .ctx = seats };
    const struct mst_choice choice = { units, MST_NEW_N(seats->x->arena, bool, units->n), 0 };
    mst_units_reprieve(seats->x, units, &how, choice.evicted);
    return collect(&choice, victims);
}

/* Upstream's choice. All units are gone before and, but for those kept, after. */
static uint32_t choose_as_upstream(const struct mst_preempt *x, struct mst_seats *seats,
                                   struct mst_units *units, struct mst_unit *victims)
{
    mst_units_sort(x, units->v, units->n);
    uint32_t violating = mst_units_charge(x, units);
    uint32_t n = mst_reprieve(seats, units, victims);
    if (violating && violating < units->n)
        mst_units_sort(x, victims, n);
    return n;
}

/* What upstream would evict, as a choice among the units in muster's order. */
static void choice_as_upstream(struct mst_seats *seats, const struct mst_units *units,
                               struct mst_choice *out)
{
    const struct mst_preempt *x = seats->x;
    struct mst_units copy = { .v = MST_NEW_N(x->arena, struct mst_unit, units->n), .n = units->n };
    struct mst_unit *victims = MST_NEW_N(x->arena, struct mst_unit, units->n);
    if (units->n)
        memcpy(copy.v, units->v, units->n * sizeof(*copy.v));
    uint32_t n = choose_as_upstream(x, seats, &copy, victims);
    *out = mst_choice_of(x, units, victims, n);
    out->violations = mst_choice_violations(x, out);
}

bool mst_choose_better(struct mst_seats *seats, struct mst_units *units, bool movable,
                       int64_t *steps, struct mst_unit *victims, uint32_t *ret_n,
                       uint32_t *ret_violations)
{
    const struct mst_preempt *x = seats->x;
    const mst_victim_order order = mst_order_of(x);
    uint32_t *rows = MST_NEW_N(x->arena, uint32_t, seats->n);
    for (uint32_t i = 0; i < seats->n; i++)
        rows[i] = seats->v[i].a.node;
    mst_units_sort(x, units->v, units->n);
    struct mst_choice best, other;
    bool proven = mst_improve(seats, units, order, movable, steps, &best);
    if (!proven && !seats->starved) {
        uint32_t *better_rows = MST_NEW_N(x->arena, uint32_t, seats->n);
        for (uint32_t i = 0; i < seats->n; i++)
            better_rows[i] = seats->v[i].a.node;
        for (uint32_t i = 0; i < units->n; i++)
            if (!best.evicted[i])
                mst_seats_take(seats, &units->v[i]);
        mst_seats_move(seats, rows);
        choice_as_upstream(seats, units, &other);
        seats->starved = false; /* `other` is taken only if it is better all the same */
        if (mst_choice_compare(x, order, &other, &best) < 0)
            best = other;
        else
            mst_seats_move(seats, better_rows);
    }
    *ret_n = collect(&best, victims);
    *ret_violations = best.violations;
    return proven;
}

/*
 * Completes the gangs that go whole, whose pods on other nodes were no candidates. False if that is
 * not allowed, or if the pod depends on them.
 */
static bool settle(struct mst_seats *seats, uint32_t row, struct mst_units *victims,
                   struct mst_dry_run *out)
{
    const struct mst_preempt *x = seats->x;
    const mst_loss loss = mst_units_settle(x, victims);
    if (loss >= MST_LOSS_PROTECTED) {
        say(out, MST_UNRESOLVABLE, mst_loss_text(loss));
        return false;
    }
    if (loss == MST_LOSS_NONE || !seats->lent->counting)
        return true;
    struct mst_cluster *c = x->fw->view.cluster;
    struct mst_units rest = { .v = MST_NEW_N(x->arena, struct mst_unit, victims->n) };
    for (; rest.n < victims->n; rest.n++) {
        struct mst_unit *unit = &rest.v[rest.n];
        *unit = victims->v[rest.n];
        unit->rows = MST_NEW_N(x->arena, uint32_t, unit->n);
        for (uint32_t i = 0; i < unit->n; i++)
            unit->rows[i] = c->pods.v[unit->pods[i]].node;
    }
    const uint32_t savepoint = mst_txn_begin(c);
    const bool fits = fits_when_all_gone(seats, row, &rest, out);
    mst_txn_rollback(c, savepoint);
    mst_seats_follow(seats, &rest);
    return fits;
}

static void choose(const struct mst_preempt *x, struct mst_seats *seats, uint32_t row,
                   struct mst_units *units, int64_t *steps, struct mst_dry_run *out)
{
    if (!fits_when_all_gone(seats, row, units, out))
        return;
    struct mst_unit *victims = MST_NEW_N(x->arena, struct mst_unit, units->n);
    uint32_t n, violations = 0;
    bool better = x->fw->view.behaviour.improve_victims && x->fw->preemption.improve;
    mst_seats_move(seats, &row);
    if (better)
        out->proven = mst_choose_better(seats, units, false, steps, victims, &n, &violations);
    else
        n = choose_as_upstream(x, seats, units, victims);
    struct mst_units settled = { .v = victims, .n = n };
    if (!settle(seats, row, &settled, out))
        return;
    mst_units_victims(x, settled.v, settled.n, row, &out->victims);
    if (better || settled.v != victims)
        out->victims.violations = better ? violations : mst_units_violations(x, &settled);
    mst_units_drop_leaving(x, &settled); /* nodes are compared by the others */
    out->units = settled.v;
    out->unit_count = settled.n;
    if (!n)
        say(out, mst_preempt_extended(x, seats->v[0].a.pod) ? MST_SUCCESS : MST_UNRESOLVABLE,
            MST_STR(MST_NO_VICTIMS_TEXT));
}

/* Counters that followed the pods about see them where they were again. */
static void follow_back(struct mst_eval *eval, const struct mst_units *units)
{
    for (uint32_t i = 0; eval->counting && i < units->n; i++)
        for (uint32_t k = 0; k < units->v[i].n; k++)
            if (units->v[i].rows[k] != MST_ROW_NONE)
                mst_eval_dry_row_changed(eval, units->v[i].rows[k]);
}

bool mst_dry_fits(const struct mst_preempt *x, struct mst_seats *seats, uint32_t row,
                  const struct mst_units *units)
{
    struct mst_cluster *c = x->fw->view.cluster;
    struct mst_dry_run ignored = { .reasons = { .arena = x->arena } };
    uint64_t change = mst_nodes_change_end(&c->nodes);
    uint32_t mark = mst_txn_begin(c);
    bool fits = fits_when_all_gone(seats, row, units, &ignored);
    mst_txn_rollback(c, mark);
    mst_nodes_forget_changes(&c->nodes, change);
    follow_back(seats->v[0].eval, units);
    return fits;
}

void mst_dry_run(const struct mst_preempt *x, struct mst_seats *seats, uint32_t row, int64_t *steps,
                 struct mst_dry_run *out)
{
    struct mst_cluster *c = x->fw->view.cluster;
    struct mst_units units;
    *out = (struct mst_dry_run){ .code = MST_SUCCESS,
                                 .proven = true,
                                 .reasons = { .arena = x->arena } };
    mst_units_find_for(x, seats->v[0].a.pod, row, &units);
    out->lasting = units.lasting;
    if (refuse_unknown(x, units.unknown_node, out))
        return;
    if (!units.n) {
        say(out, MST_UNRESOLVABLE, MST_STR(MST_NO_VICTIMS_TEXT));
        return;
    }
    uint64_t change = mst_nodes_change_end(&c->nodes), stamp = c->nodes.stamp[row];
    uint32_t mark = mst_txn_begin(c);
    choose(x, seats, row, &units, steps, out);
    mst_txn_rollback(c, mark);
    mst_nodes_forget_changes(&c->nodes, change);
    if (units.lasting)
        c->nodes.stamp[row] = stamp; /* nobody was moved elsewhere */
    follow_back(seats->v[0].eval, &units);
}
