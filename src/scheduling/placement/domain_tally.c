/*
 * domain_tally.c - see domain_tally.h.
 */
#include "placement/domain_tally.h"

void mst_domain_tally_reset(struct mst_domain_tally *tally, struct mst_nodes *nodes, mst_sym key)
{
    while (tally->used.n)
        tally->by_value.v[tally->used.v[--tally->used.n]] = 0;
    tally->values = key == MST_SYM_NONE ? NULL : mst_nodes_label(nodes, key);
    tally->max = 0;
}

void mst_domain_tally_add(struct mst_domain_tally *tally, uint32_t row, int64_t count)
{
    const mst_sym value = tally->values ? tally->values[row] : MST_SYM_EMPTY;
    if (value == MST_SYM_NONE || count <= 0)
        return;
    while (tally->by_value.n <= value)
        mst_vec_push(&tally->by_value, 0);
    if (!tally->by_value.v[value])
        mst_vec_push(&tally->used, value);
    tally->by_value.v[value] += count;
    tally->max = MST_MAX(tally->max, tally->by_value.v[value]);
}

void mst_domain_tally_done(struct mst_domain_tally *tally)
{
    mst_vec_done(&tally->by_value);
    mst_vec_done(&tally->used);
}
