/*
 * ration.c - narrows the candidates of a search whose victims were more than their teams may lose.
 *
 * Among few units, backtracking finds a permitted set (improve.c). Among many, the search is
 * repeated. First each node offers only what may go if nothing else does. After each further
 * failure, the nodes whose victims may go together are granted, and the others offer only what may
 * go with those.
 */
#include "base/sort.h"
#include "preempt/preempt_internal.h"

enum { ROUNDS_MAX = 12 };

const struct mst_preempt *mst_preempt_for(const struct mst_preempt *x, struct mst_ref preemptor)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    if (mst_rights_of(c, preemptor) < MST_RIGHTS_ENTITLED)
        return x;
    struct mst_preempt *ruled = MST_NEW(x->arena, struct mst_preempt);
    *ruled = *x;
    ruled->rule = c->victim_rule;
    ruled->preemptor = preemptor;
    return ruled;
}

bool mst_units_permitted(const struct mst_preempt *x, const struct mst_unit *v, uint32_t n)
{
    struct mst_victims victims;
    if (!x->rule)
        return true;
    mst_units_victims(x, v, n, MST_ROW_NONE, &victims);
    return x->rule->permits(x->rule->ctx, x->preemptor, victims.pods, victims.n);
}

static bool has(const struct mst_units *set, const struct mst_unit *unit)
{
    for (uint32_t i = 0; i < set->n; i++)
        if (set->v[i].pods == unit->pods)
            return true;
    return false;
}

/* Adds the units to the set, if all of it may go then. */
static bool try_add(const struct mst_preempt *x, struct mst_units *set, const struct mst_unit *v,
                    uint32_t n, struct mst_arena *scratch)
{
    struct mst_preempt asking = *x;
    struct mst_units more = *set;
    for (uint32_t i = 0; i < n; i++)
        if (!has(set, &v[i]))
            more.v[more.n++] = v[i];
    const uint32_t count = more.n;
    asking.arena = scratch;
    const bool permitted = mst_units_settle(&asking, &more) < MST_LOSS_PROTECTED;
    mst_arena_reset(scratch);
    set->n = permitted ? count : set->n;
    return permitted;
}

/* On each node the least important unit comes first. */
static int by_row(const void *a, const void *b, void *x)
{
    const struct mst_unit *u = a, *v = b;
    if (u->rows[0] != v->rows[0])
        return u->rows[0] < v->rows[0] ? -1 : 1;
    return mst_unit_compare(x, MST_AS_MUSTER, v, u);
}

static struct mst_units sorted_by_row(const struct mst_preempt *x, const struct mst_units *units)
{
    const struct mst_units copy = { .v = MST_NEW_N(x->arena, struct mst_unit, units->n),
                                    .n = units->n };
    memcpy(copy.v, units->v, units->n * sizeof(*copy.v));
    mst_sort(copy.v, copy.n, sizeof(*copy.v), by_row, (void *)x);
    return copy;
}

static uint32_t row_end(const struct mst_units *units, uint32_t from)
{
    uint32_t to = from + 1;
    while (to < units->n && units->v[to].rows[0] == units->v[from].rows[0])
        to++;
    return to;
}

/* Returns whether it has removed a candidate. */
static bool trim(const struct mst_preempt *x, struct mst_ration *ration, struct mst_arena *scratch)
{
    const struct mst_units all = sorted_by_row(x, &ration->candidates);
    struct mst_units *kept = &ration->candidates;
    *kept = (struct mst_units){ .v = all.v };
    for (uint32_t from = 0, to; from < all.n; from = to) {
        struct mst_units set = ration->granted;
        to = row_end(&all, from);
        const bool whole = try_add(x, &set, all.v + from, to - from, scratch);
        for (uint32_t i = from; i < to; i++)
            if (whole || try_add(x, &set, &all.v[i], 1, scratch))
                kept->v[kept->n++] = all.v[i];
    }
    return kept->n < all.n;
}

/* The last unit of a node is its most important one. */
static int by_cost(const void *a, const void *b, void *x)
{
    const struct mst_units *u = a, *v = b;
    return mst_unit_compare(x, MST_AS_MUSTER, &v->v[v->n - 1], &u->v[u->n - 1]);
}

static void grant(const struct mst_preempt *x, struct mst_ration *ration,
                  const struct mst_units *victims, struct mst_arena *scratch)
{
    const struct mst_units all = sorted_by_row(x, victims);
    struct mst_units *nodes = MST_NEW_N(x->arena, struct mst_units, all.n);
    uint32_t count = 0;
    for (uint32_t from = 0; from < all.n; from += nodes[count++].n)
        nodes[count] = (struct mst_units){ .v = all.v + from, .n = row_end(&all, from) - from };
    mst_sort(nodes, count, sizeof(*nodes), by_cost, (void *)x);
    for (uint32_t i = 0; i < count; i++)
        (void)try_add(x, &ration->granted, nodes[i].v, nodes[i].n, scratch);
}

bool mst_ration_narrow(const struct mst_preempt *x, struct mst_ration *ration,
                       const struct mst_units *forbidden)
{
    MST_AUTO(mst_arena) scratch = { 0 };
    if (!x->rule || ++ration->rounds > ROUNDS_MAX)
        return false;
    if (!ration->granted.v) {
        ration->granted.v = MST_NEW_N(x->arena, struct mst_unit, ration->candidates.n);
        if (trim(x, ration, &scratch))
            return ration->candidates.n > 0;
    }
    grant(x, ration, forbidden, &scratch);
    return trim(x, ration, &scratch) && ration->candidates.n;
}
