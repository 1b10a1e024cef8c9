/*
 * pools.c - the node pools that the subject's team queue may not use.
 */
#include "base/sort.h"
#include "remedy/remedy_internal.h"
#include "share/coverage.h"
#include "teams/tree.h"

static mst_sym pool_of(const struct mst_advisor *a, uint32_t pod, uint32_t row)
{
    const mst_sym pool = mst_nodes_label_of(a->nodes, row, mst_advisor_class(a, pod)->pool_key);
    return pool == MST_SYM_NONE ? MST_SYM_EMPTY : pool;
}

bool mst_queue_has_pool_of(const struct mst_advisor *a, uint32_t pod, uint32_t row)
{
    if (mst_advisor_class(a, pod)->pool_key == MST_SYM_NONE)
        return true;
    return !a->team || !a->team->lists_pools ||
           mst_pool_position(a->team->pools, pool_of(a, pod, row)) < a->team->pools.n;
}

bool mst_other_pools_cause(struct mst_advisor *a, const struct mst_shortfall *s)
{
    MST_AUTO(mst_map) seen = { 0 };
    const uint32_t pod = s->member->pod;
    mst_sym_list others = { MST_NEW_N(&a->arena, mst_sym, a->node_count), 0 };
    for (uint32_t row = 0; row < a->node_count; row++) {
        if (mst_queue_has_pool_of(a, pod, row) || s->blocks[row] != MST_BLOCK_FINAL ||
            !mst_holds_if_empty(a, pod, &s->usage, row))
            continue;
        const mst_sym pool = pool_of(a, pod, row);
        if (mst_map_set(&seen, MST_KEY(pool), 0))
            others.v[others.n++] = pool;
    }
    if (!others.n)
        return false;
    mst_sort(others.v, others.n, sizeof(*others.v), mst_sym_compare, a->syms);
    MST_WHY(a, MST_WHY_OTHER_POOLS);
    MST_CAUSE(
        a, "no suitable node in its queue's pools",
        "queue %s may use only the pools [%s], but the suitable nodes have [%s] in their label %s",
        mst_advisor_text(a, a->team->name), mst_quoted_pools(a->syms, a->team->pools, &a->arena).p,
        mst_quoted_pools(a->syms, others, &a->arena).p,
        mst_advisor_text(a, mst_advisor_class(a, pod)->pool_key));
    return true;
}

mst_sym mst_forbidden_pool(struct mst_advisor *a, const struct mst_draft *base,
                           const struct mst_shortfall *s)
{
    MST_AUTO(mst_map) tried = { 0 };
    const uint32_t pod = a->pending.v[0];
    for (uint32_t row = 0; row < a->node_count; row++) {
        if (mst_queue_has_pool_of(a, pod, row) ||
            !mst_room_now(a->cluster, s->member->pod, &s->usage, row))
            continue;
        const mst_sym pool = pool_of(a, pod, row);
        if (!mst_map_set(&tried, MST_KEY(pool), 0))
            continue;
        const struct mst_draft d =
            mst_draft_with(base, (struct mst_edit){ MST_FIX_QUEUE, .value = pool });
        if (mst_draft_fits(a, &d))
            return pool;
    }
    return MST_SYM_NONE;
}
