/*
 * ration.c - narrows the candidates of a search whose victims were more than their teams may lose.
 *
 * Among few units, backtracking finds a permitted set (improve.c). Among many, the search is
 * repeated. First each node offers only what may go if nothing else does. After each further
 * failure, the nodes whose victims may go together are granted, and the others offer only what may
 * go with those. If that leads nowhere, all begins again without the first granted unit.
 */
#include "base/sort.h"
#include "preempt/preempt_internal.h"

enum { DEPTH_MAX = 12, ROUNDS_MAX = 200, VISITS_MAX = 50000 /* rounds times candidates */ };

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

static bool ask(const struct mst_preempt *x, const struct mst_unit *v, uint32_t n, bool grant)
{
    struct mst_victims victims;
    mst_units_victims(x, v, n, MST_ROW_NONE, &victims);
    return x->rule->permits(x->rule->ctx, x->preemptor, victims.pods, victims.n, grant);
}

bool mst_units_permitted(const struct mst_preempt *x, const struct mst_unit *v, uint32_t n)
{
    return !x->rule || ask(x, v, n, false);
}

/* During a round, the rule and the minimums count the granted units as gone. */
struct round {
    const struct mst_preempt *x;
    struct mst_ration *ration;
    struct mst_map granted; /* by first pod */
    struct mst_arena scratch;
};

/* Returns whether the units may go with the granted ones. */
static bool try_units(struct round *r, const struct mst_unit *v, uint32_t n, bool grant)
{
    struct mst_preempt asking = *r->x;
    asking.arena = &r->scratch;
    mst_arena_reset(&r->scratch);
    struct mst_units more = { .v = MST_NEW_N(&r->scratch, struct mst_unit, n) };
    for (uint32_t i = 0; i < n; i++)
        if (!mst_map_has(&r->granted, MST_KEY(v[i].pods[0])))
            more.v[more.n++] = v[i];
    struct mst_units settled = more;
    if (mst_units_settle(&asking, &settled) >= MST_LOSS_PROTECTED ||
        (grant && !ask(&asking, settled.v, settled.n, true)))
        return false;
    for (uint32_t i = 0; grant && i < more.n; i++) {
        mst_map_set(&r->granted, MST_KEY(more.v[i].pods[0]), 0);
        mst_minimums_count(&more.v[i], -1);
        r->ration->granted.v[r->ration->granted.n++] = more.v[i];
    }
    return true;
}

/* On each node the least important unit comes first. */
static int by_row(const void *a, const void *b, void *x)
{
    const struct mst_unit *u = a, *v = b;
    if (u->rows[0] != v->rows[0])
        return u->rows[0] < v->rows[0] ? -1 : 1;
    return mst_unit_compare(x, v, u);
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
static bool trim(struct round *r)
{
    struct mst_units *kept = &r->ration->candidates;
    const struct mst_units all = sorted_by_row(r->x, kept);
    *kept = (struct mst_units){ .v = all.v };
    for (uint32_t from = 0, to; from < all.n; from = to) {
        to = row_end(&all, from);
        const bool whole = try_units(r, all.v + from, to - from, false);
        for (uint32_t i = from, first = kept->n; i < to; i++) {
            kept->v[kept->n] = all.v[i];
            kept->n += whole || try_units(r, kept->v + first, kept->n + 1 - first, false);
        }
    }
    return kept->n < all.n;
}

/* The last unit of a node is its most important one. */
static int by_cost(const void *a, const void *b, void *x)
{
    const struct mst_units *u = a, *v = b;
    return mst_unit_compare(x, &v->v[v->n - 1], &u->v[u->n - 1]);
}

static void grant(struct round *r, const struct mst_units *victims)
{
    const struct mst_preempt *x = r->x;
    const struct mst_units all = sorted_by_row(x, victims);
    struct mst_units *nodes = MST_NEW_N(x->arena, struct mst_units, all.n);
    uint32_t count = 0;
    for (uint32_t from = 0; from < all.n; from += nodes[count++].n)
        nodes[count] = (struct mst_units){ .v = all.v + from, .n = row_end(&all, from) - from };
    mst_sort(nodes, count, sizeof(*nodes), by_cost, (void *)x);
    for (uint32_t i = 0; i < count; i++)
        (void)try_units(r, nodes[i].v, nodes[i].n, true);
}

/* Grants what it can of `wanted`, which may be NULL. Returns whether a search is worth it. */
static bool run_round(const struct mst_preempt *x, struct mst_ration *ration,
                      const struct mst_units *wanted)
{
    struct round r = { .x = x, .ration = ration };
    const uint32_t before = ration->granted.n;
    ration->granted.n = 0;
    (void)try_units(&r, ration->granted.v, before, true);
    if (wanted)
        grant(&r, wanted);
    const bool narrowed = trim(&r);
    for (uint32_t i = 0; i < ration->granted.n; i++)
        mst_minimums_count(&ration->granted.v[i], +1);
    x->rule->revoke(x->rule->ctx);
    mst_map_done(&r.granted);
    mst_arena_done(&r.scratch);
    return narrowed && ration->candidates.n;
}

static bool begin(const struct mst_preempt *x, struct mst_ration *ration)
{
    /* Whether a gang may go whole is kept, so it must not depend on what is granted. */
    for (uint32_t i = 0; i < ration->candidates.n; i++)
        for (struct mst_minimum *m = ration->candidates.v[i].minimum; m; m = m->parent)
            (void)mst_minimum_protected(x, m);
    ration->granted.v = MST_NEW_N(x->arena, struct mst_unit, ration->candidates.n);
    const bool narrowed = run_round(x, ration, NULL);
    ration->offered = ration->candidates;
    return narrowed;
}

static bool begin_again(struct mst_ration *ration)
{
    struct mst_units *offered = &ration->offered;
    if (!ration->granted.n || ration->rounds > ROUNDS_MAX || *ration->steps <= 0 ||
        (uint64_t)ration->rounds * offered->n > VISITS_MAX)
        return false;
    for (uint32_t i = 0; i < offered->n; i++)
        if (offered->v[i].pods == ration->granted.v->pods)
            offered->v[i] = offered->v[--offered->n];
    ration->candidates = *offered;
    ration->granted.n = ration->depth = 0;
    return offered->n > 0;
}

bool mst_ration_narrow(const struct mst_preempt *x, struct mst_ration *ration,
                       const struct mst_units *forbidden)
{
    if (!x->rule || (!ration->rounds && !forbidden->n))
        return false;
    if (!ration->rounds++ && begin(x, ration))
        return true;
    return (forbidden->n && ration->depth++ < DEPTH_MAX && run_round(x, ration, forbidden)) ||
           begin_again(ration);
}
