/*
 * domain_choice.c - see domain_choice.h.
 *
 * Invariants: an estimate handles only the units of its domain, so one level costs about as much
 *             as one selection of victims on the whole cluster. Bounds only save estimates: of
 *             equally cheap domains the first wins, in whatever order they were estimated.
 */
#include "preempt/domain_choice.h"

#include "base/sort.h"
#include "placement/domains.h"

bool mst_has_domain_choice(const struct mst_preempting_group *g)
{
    const struct mst_placements first = mst_placements_of(g->placer, g->attempt->group, NULL, 0);
    return first.n > 1 || first.preferred;
}

/* ---- units by domain ---- */

/* Stores each unit once in every domain where it has a pod. Without an array, counts the pods. */
static void distribute(const struct mst_units *units, struct mst_units *const *of_row)
{
    for (uint32_t u = 0; u < units->n; u++) {
        const struct mst_unit *unit = &units->v[u];
        for (uint32_t i = 0; i < unit->n; i++) {
            struct mst_units *to = unit->rows[i] == MST_ROW_NONE ? NULL : of_row[unit->rows[i]];
            if (to && !to->v)
                to->n++;
            else if (to && (!to->n || to->v[to->n - 1].pods != unit->pods))
                to->v[to->n++] = *unit;
        }
    }
}

void mst_units_distribute(const struct mst_preempt *x, const struct mst_units *units,
                          struct mst_units *const *of_row)
{
    distribute(units, of_row);
    for (struct mst_units *const *to = of_row; to < of_row + x->fw->view.nodes->count; to++)
        if (*to && (*to)->n)
            **to = (struct mst_units){ .v = MST_NEW_N(x->arena, struct mst_unit, (*to)->n) };
    distribute(units, of_row);
}

static struct mst_domain_cost *domains_of(const struct mst_preempt *x,
                                          const struct mst_placements *placements,
                                          const struct mst_units *units)
{
    const struct mst_nodes *nodes = x->fw->view.nodes;
    struct mst_domain_cost *costs = MST_NEW_N(x->arena, struct mst_domain_cost, placements->n);
    struct mst_units **of_row = MST_NEW_N(x->arena, struct mst_units *, nodes->count);
    for (uint32_t d = 0; d < placements->n; d++) {
        costs[d].nodes = placements->v[d];
        for (uint32_t i = 0; i < mst_node_set_size(costs[d].nodes, nodes); i++)
            of_row[mst_node_set_row(costs[d].nodes, i)] = &costs[d].units;
    }
    mst_units_distribute(x, units, of_row);
    return costs;
}

/* ---- the order of costs ---- */

void mst_domain_cost_normalize(const struct mst_preempt *x, struct mst_domain_cost *cost)
{
    struct mst_units *victims = &cost->victims;
    mst_units_drop_leaving(x, victims);
    (void)mst_units_settle(x, victims);
    mst_units_sort(x, victims->v, victims->n);
}

static bool is_cheaper(const struct mst_preempt *x, const struct mst_domain_cost *a,
                       const struct mst_domain_cost *b, bool same_tier)
{
    if (a->placed != b->placed)
        return a->placed > b->placed;
    if (a->violations != b->violations)
        return a->violations < b->violations;
    const int difference = mst_victims_compare_losses(x, &a->victims, &b->victims);
    if (difference)
        return difference < 0;
    return same_tier && a->victims.n && mst_unit_compare(x, a->victims.v, b->victims.v) > 0;
}

bool mst_domain_costs_more(const struct mst_preempt *x, const struct mst_domain_cost *a,
                           const struct mst_domain_cost *b)
{
    return is_cheaper(x, b, a, false);
}

/* ---- the choice ---- */

static int by_bound(const void *a, const void *b, void *ctx)
{
    const struct mst_domain_cost *const *u = a, *const *v = b;
    const int order = mst_domain_bound_compare(ctx, &(*u)->bound, &(*v)->bound);
    return order ? order : (*u > *v) - (*u < *v);
}

/* The most promising domains first. `bounder` may be NULL. */
static struct mst_domain_cost **order_of(const struct mst_preempt *x,
                                         struct mst_domain_bounder *bounder,
                                         struct mst_domain_cost *costs, uint32_t n)
{
    struct mst_domain_cost **order = MST_NEW_N(x->arena, struct mst_domain_cost *, n);
    for (uint32_t d = 0; d < n; d++) {
        order[d] = &costs[d];
        if (bounder)
            costs[d].bound = mst_domain_bound_of(bounder, costs[d].nodes, &costs[d].units);
    }
    mst_sort(order, n, sizeof(struct mst_domain_cost *), by_bound, (void *)x);
    return order;
}

static bool is_ruled_out(const struct mst_preempt *x, const struct mst_preempting_group *g,
                         const struct mst_domain_cost *cost, const struct mst_domain_cost *best)
{
    return cost->bound.hopeless || (best->placed == g->attempt->member_count && !best->violations &&
                                    mst_domain_bound_exceeds(x, &cost->bound, &best->victims));
}

static struct mst_domain_cost cheapest(const struct mst_preempt *x,
                                       const struct mst_preempting_group *g,
                                       const struct mst_units *units,
                                       const struct mst_domain_survey *survey,
                                       struct mst_domain_bounder *bounder)
{
    const int64_t *steps = g->placer->steps, reserved = *steps / 2;
    const struct mst_domain_cost none = { .code = MST_UNSCHEDULABLE }, *best = &none;
    struct mst_placements placements = { .preferred = true };
    for (uint32_t tier = 0; placements.preferred; tier++) {
        placements =
            mst_placements_for(g->placer, g->attempt->group, survey->parent, tier, survey->compact);
        if (survey->compact && (!placements.preferred || best != &none))
            break;
        struct mst_domain_cost **order =
            order_of(x, bounder, domains_of(x, &placements, units), placements.n);
        bool same_tier = false;
        for (uint32_t d = 0; d < placements.n && reserved < *steps; d++) {
            struct mst_domain_cost *cost = order[d];
            if (is_ruled_out(x, g, cost, best) ||
                (survey->compact && (is_ruled_out(x, g, cost, survey->limit) ||
                                     mst_devices_run_low(g->placer->cluster->devices))))
                continue;
            survey->estimate(survey->ctx, x->fw->preemption.search_steps / placements.n, cost);
            if (cost->code == MST_WAIT)
                return *cost;
            if (cost->code != MST_SUCCESS ||
                (placements.preferred && cost->placed < g->attempt->member_count))
                continue;
            mst_domain_cost_normalize(x, cost);
            mst_assert_slow(!mst_domain_bound_exceeds(x, &cost->bound, &cost->victims));
            if (survey->compact && mst_domain_costs_more(x, cost, survey->limit))
                continue;
            if (is_cheaper(x, cost, best, same_tier) ||
                (same_tier && cost < best && !is_cheaper(x, best, cost, true))) {
                best = cost;
                same_tier = true;
            }
        }
    }
    return *best;
}

struct mst_domain_cost mst_cheapest_domain(const struct mst_preempt *x,
                                           const struct mst_preempting_group *g,
                                           const struct mst_units *units,
                                           const struct mst_domain_survey *survey)
{
    struct mst_domain_bounder bounder = { 0 };
    /* A member without accelerators may leave a compact domain, so it bounds nothing there. */
    const bool bounded = survey->units_present && mst_domain_bounder_init(&bounder, x, g) &&
                         (!survey->compact ||
                          mst_levels_concern(x->fw->levels, g->placer->cluster, bounder.need.pod));
    const struct mst_domain_cost best = cheapest(x, g, units, survey, bounded ? &bounder : NULL);
    mst_domain_bounder_done(&bounder);
    return best;
}
