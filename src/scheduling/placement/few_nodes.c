/*
 * few_nodes.c - the node is the narrowest level of a gang whose members can share one.
 */
#include "base/sort.h"
#include "packing/rack_use.h"
#include "placement/domains_internal.h"

static int32_t most_cards(const struct mst_cluster *c, const struct mst_accelerator *a)
{
    return a->column == MST_RES_NONE ? mst_devices_card_totals(c->devices, a->name).most : a->most;
}

static bool is_small(const struct mst_levels *levels, const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[pod].usage);
    struct mst_takes takes = mst_appetite_of(&levels->accelerators, usage).takes;
    if (mst_devices_pod_has_claims(c->devices, pod)) {
        MST_AUTO(mst_takes_memo) memo = { 0 };
        mst_devices_pod_takes(c->devices, pod, &memo, &takes);
    }
    for (uint32_t k = 0; k < takes.n; k++) {
        const int64_t for_two =
            ((int64_t)takes.v[k].count * takes.v[k].share * 2 + MST_CARD - 1) / MST_CARD;
        for (uint32_t i = 0; i < levels->accelerators.n; i++)
            if (levels->accelerators.v[i].name == takes.v[k].kind)
                return most_cards(c, &levels->accelerators.v[i]) >= for_two;
    }
    return false;
}

bool mst_has_small_members(const struct mst_cluster *c, const struct mst_levels *levels,
                           const struct mst_group_try *t)
{
    if (!levels->has_node_level)
        return false;
    uint32_t last = UINT32_MAX;
    for (const struct mst_member *m = t->members; m < t->members + t->member_count; m++) {
        if (c->pods.v[m->pod].class_id != last && is_small(levels, c, m->pod))
            return true;
        last = c->pods.v[m->pod].class_id;
    }
    return false;
}

/* Members on one such node could share a card, which node scores avoid. */
static bool may_get_time_slices(const struct mst_placer *placer, const struct mst_levels *levels,
                                const struct mst_group_try *t)
{
    if (!levels->sliced_rows.n || !placer->fw->view.behaviour.spread_time_slices)
        return false;
    const struct mst_group_demand demand = mst_group_demand_of(placer, t, levels);
    const struct mst_eval *eval = mst_eval_of(placer->evals, placer->fw, demand.classes[0].pod);
    if (eval->pre_code != MST_SUCCESS)
        return false;
    MST_EACH_ITEM (row, levels->sliced_rows)
        if (eval->verdict[*row] == MST_VERDICT_OK)
            return true;
    return false;
}

void mst_compact_add_node_level(const struct mst_placer *placer, const struct mst_group_try *t,
                                const struct mst_levels *levels, struct mst_compact *compact)
{
    if (compact->one_per_node || compact->spreads_over_nodes ||
        levels->n == MST_TOPOLOGY_LEVELS_MAX || !mst_has_small_members(placer->cluster, levels, t))
        return;
    if (may_get_time_slices(placer, levels, t))
        return;
    mst_sym *keys = MST_NEW_N(placer->arena, mst_sym, levels->n + 1);
    keys[0] = mst_sym_of_text(placer->cluster->syms, MST_LEVEL_NODE);
    memcpy(keys + 1, levels->keys, levels->n * sizeof(*keys));
    compact->keys = (mst_sym_list){ keys, levels->n + 1 };
    compact->network_tier = 1;
    if (compact->spreads)
        compact->spread_tier++;
}

static int busiest_rack_first(const void *a_, const void *b_, void *use)
{
    const struct mst_domain_candidate *a = *(struct mst_domain_candidate *const *)a_;
    const struct mst_domain_candidate *b = *(struct mst_domain_candidate *const *)b_;
    const uint64_t x = mst_rack_cost(use, a->nodes->rows[0]);
    const uint64_t y = mst_rack_cost(use, b->nodes->rows[0]);
    return (x > y) - (x < y);
}

void mst_nodes_sort_by_rack(const struct mst_placer *placer, struct mst_domain_candidate **v,
                            uint32_t n)
{
    if (n < 2 || !placer->fw->levels->network_count)
        return;
    const struct mst_rack_use *use =
        mst_rack_use_at(placer->fw->levels, placer->cluster, v[0]->nodes->rows[0]);
    if (use)
        mst_sort(v, n, sizeof(struct mst_domain_candidate *), busiest_rack_first, (void *)use);
}
