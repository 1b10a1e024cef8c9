/*
 * choice.c - which of two sets of victims is better, and what a set costs in disruption budgets.
 */
#include "base/sort.h"
#include "cluster/budgets.h"
#include "preempt/preempt_internal.h"

void mst_note_unproven(const struct mst_preempt *x, struct mst_preemption *out)
{
    if (out->proven || !x->fw->view.behaviour.improve_victims || !x->fw->preemption.improve)
        return;
    out->message =
        mst_arena_printf(x->arena, "%.*s (the best that was found within the search budget)",
                         MST_ARG(out->message));
}

/*
 * Charges the set's pods only, the least important first, so that what a budget allows is used up
 * by those who matter least.
 */
uint32_t mst_units_violations(const struct mst_preempt *x, const struct mst_units *victims)
{
    const struct mst_cluster *c = x->fw->view.cluster;
    if (!c->budgets || !c->budgets->list.n)
        return 0;
    int64_t *left = MST_NEW_N(x->arena, int64_t, c->budgets->list.n);
    for (uint32_t i = 0; i < c->budgets->list.n; i++)
        left[i] = c->budgets->list.v[i].allowed;
    uint32_t violations = 0;
    for (uint32_t i = victims->n; i-- > 0;)
        for (uint32_t k = 0; k < victims->v[i].n; k++)
            if (!c->pods.v[victims->v[i].pods[k]].deleting)
                violations += mst_budgets_charge(x, victims->v[i].pods[k], left);
    return violations;
}

struct mst_units mst_choice_victims(const struct mst_preempt *x, const struct mst_choice *choice)
{
    struct mst_units victims = { .v = mst_arena_alloc(x->arena,
                                                      choice->units->n * sizeof(*victims.v)) };
    for (uint32_t i = 0; i < choice->units->n; i++)
        if (choice->evicted[i])
            victims.v[victims.n++] = choice->units->v[i];
    return victims;
}

uint32_t mst_choice_violations(const struct mst_preempt *x, const struct mst_choice *choice)
{
    const struct mst_budgets *budgets = x->fw->view.cluster->budgets;
    if ((!budgets || !budgets->list.n) && !mst_units_linked(choice->units) && !x->rule)
        return 0;
    struct mst_units victims = mst_choice_victims(x, choice);
    if (mst_units_settle(x, &victims) >= MST_LOSS_PROTECTED)
        return MST_FORBIDDEN;
    return mst_units_violations(x, &victims);
}

struct mst_choice mst_choice_of(const struct mst_preempt *x, const struct mst_units *units,
                                const struct mst_unit *victims, uint32_t n)
{
    MST_AUTO(mst_map) first_pods = { 0 };
    const struct mst_choice choice = { .units = units,
                                       .evicted = MST_NEW_N(x->arena, bool, units->n) };
    for (uint32_t i = 0; i < n; i++)
        mst_map_set(&first_pods,
                    (struct mst_str){ (const char *)victims[i].pods, sizeof(uint32_t) }, 0);
    for (uint32_t i = 0; i < units->n; i++)
        choice.evicted[i] =
            mst_map_has(&first_pods,
                        (struct mst_str){ (const char *)units->v[i].pods, sizeof(uint32_t) });
    return choice;
}

void mst_units_drop_leaving(const struct mst_preempt *x, struct mst_units *units)
{
    uint32_t kept = 0;
    while (kept < units->n && !mst_unit_leaves(x, &units->v[kept]))
        kept++;
    for (uint32_t i = kept; i < units->n; i++)
        if (!mst_unit_leaves(x, &units->v[i]))
            units->v[kept++] = units->v[i];
    units->n = kept;
}

static int sign_of(int64_t n)
{
    return (n > 0) - (n < 0);
}

/* ---- by importance ---- */

/* Side by side: at the first difference, the set that spares the more important unit is better. */
static int by_importance(const struct mst_preempt *x, const struct mst_units *a,
                         const struct mst_units *b)
{
    for (uint32_t i = 0; i < a->n && i < b->n; i++) {
        const int order = mst_unit_weigh(x, &b->v[i], &a->v[i]);
        if (order)
            return order;
    }
    int order = sign_of((int64_t)a->n - b->n);
    for (uint32_t i = 0; i < a->n && !order; i++)
        order = mst_str_cmp(mst_unit_uid(x, &b->v[i]), mst_unit_uid(x, &a->v[i]));
    return order;
}

/* ---- smallest ---- */

static uint32_t live_pods(const struct mst_preempt *x, const struct mst_unit *unit)
{
    uint32_t n = 0;
    for (uint32_t i = 0; i < unit->n; i++)
        n += !x->fw->view.cluster->pods.v[unit->pods[i]].deleting;
    return n;
}

/* With `broken`, the victims so far by gang, a gang that breaks costs at least its minimum. */
static uint32_t lost_pods(const struct mst_preempt *x, const struct mst_unit *unit,
                          struct mst_map *broken)
{
    const uint32_t gang = broken ? mst_unit_breaks(x, unit) : MST_ROW_NONE;
    const struct mst_str key = { (const char *)&gang, sizeof(gang) };
    if (gang == MST_ROW_NONE)
        return live_pods(x, unit);
    const uint32_t minimum = (uint32_t)MST_MAX(1, x->fw->view.cluster->groups.v[gang].min_count);
    uint64_t before = 0;
    (void)mst_map_get(broken, key, &before);
    mst_map_set(broken, key, before + 1);
    return before ? before >= minimum : minimum;
}

static int compare_pods(const struct mst_preempt *x, const struct mst_units *a,
                        const struct mst_units *b, struct mst_map *broken_a,
                        struct mst_map *broken_b)
{
    int64_t difference = 0;
    for (uint32_t i = 0, k = 0; !difference && (i < a->n || k < b->n);) {
        const int64_t u = i < a->n ? mst_unit_level(&a->v[i]) : INT64_MIN;
        const int64_t v = k < b->n ? mst_unit_level(&b->v[k]) : INT64_MIN, level = MST_MAX(u, v);
        for (; i < a->n && mst_unit_level(&a->v[i]) == level; i++)
            difference += lost_pods(x, &a->v[i], broken_a);
        for (; k < b->n && mst_unit_level(&b->v[k]) == level; k++)
            difference -= lost_pods(x, &b->v[k], broken_b);
    }
    return sign_of(difference);
}

int mst_victims_compare_losses(const struct mst_preempt *x, const struct mst_units *a,
                               const struct mst_units *b)
{
    MST_AUTO(mst_map) broken_a = { 0 };
    MST_AUTO(mst_map) broken_b = { 0 };
    return compare_pods(x, a, b, &broken_a, &broken_b);
}

static int64_t whole_groups(const struct mst_units *victims)
{
    int64_t n = 0;
    for (uint32_t i = 0; i < victims->n; i++)
        n += victims->v[i].group != MST_ROW_NONE;
    return n;
}

static int64_t firm_cards(const struct mst_units *victims)
{
    int64_t cards = 0;
    for (uint32_t i = 0; i < victims->n; i++)
        cards += victims->v[i].firm_cards;
    return cards;
}

static int compare_starts(const void *a, const void *b, void *ctx)
{
    (void)ctx;
    int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

static const int64_t *sorted_starts(const struct mst_preempt *x, const struct mst_units *victims)
{
    int64_t *starts = MST_NEW_N(x->arena, int64_t, victims->n);
    for (uint32_t i = 0; i < victims->n; i++)
        starts[i] = victims->v[i].start_ns;
    mst_sort(starts, victims->n, sizeof(*starts), compare_starts, NULL);
    return starts;
}

/* Of equally many. Those that ran the longest first: the later they started, the better. */
static int by_starts(const struct mst_preempt *x, const struct mst_units *a,
                     const struct mst_units *b)
{
    const int64_t *u = sorted_starts(x, a), *v = sorted_starts(x, b);
    for (uint32_t i = 0; i < a->n; i++)
        if (u[i] != v[i])
            return u[i] > v[i] ? -1 : 1;
    return 0;
}

static const struct mst_str *sorted_uids(const struct mst_preempt *x,
                                         const struct mst_units *victims)
{
    struct mst_str *uids = MST_NEW_N(x->arena, struct mst_str, victims->n);
    for (uint32_t i = 0; i < victims->n; i++)
        uids[i] = mst_unit_uid(x, &victims->v[i]);
    mst_sort_strs(uids, victims->n);
    return uids;
}

static int by_uids(const struct mst_preempt *x, const struct mst_units *a,
                   const struct mst_units *b)
{
    const struct mst_str *u = sorted_uids(x, a), *v = sorted_uids(x, b);
    int order = 0;
    for (uint32_t i = 0; i < a->n && !order; i++)
        order = mst_str_cmp(u[i], v[i]);
    return order;
}

int mst_victims_compare(const struct mst_preempt *x, mst_victim_order order,
                        const struct mst_units *a, const struct mst_units *b)
{
    if (order == MST_ORDER_IMPORTANCE)
        return by_importance(x, a, b);
    int c = compare_pods(x, a, b, NULL, NULL);
    if (!c)
        c = sign_of(whole_groups(a) - whole_groups(b));
    if (!c)
        c = sign_of((int64_t)a->n - b->n);
    if (!c)
        c = sign_of(firm_cards(b) - firm_cards(a));
    if (!c)
        c = by_starts(x, a, b);
    return c ? c : by_uids(x, a, b);
}

static struct mst_units live_victims(const struct mst_preempt *x, const struct mst_choice *choice)
{
    struct mst_units victims = mst_choice_victims(x, choice);
    mst_units_drop_leaving(x, &victims);
    (void)mst_units_settle(x, &victims);
    return victims;
}

int mst_choice_compare(const struct mst_preempt *x, mst_victim_order order,
                       const struct mst_choice *a, const struct mst_choice *b)
{
    if (a->violations != b->violations)
        return a->violations < b->violations ? -1 : 1;
    const struct mst_units u = live_victims(x, a), v = live_victims(x, b);
    return mst_victims_compare(x, order, &u, &v);
}
