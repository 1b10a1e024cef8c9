/*
 * time_slices.c - see time_slices.h.
 */
#include "packing/time_slices.h"

#include <stdlib.h>

#include "api/unmodelled.h"

#define REPLICAS "nvidia.com/gpu.replicas"

static struct mst_str label_of(const struct mst_nodes *nodes, uint32_t row, struct mst_str name)
{
    const mst_sym key = mst_sym_find(nodes->syms, name);
    const mst_sym value = key == MST_SYM_NONE ? key : mst_nodes_label_of(nodes, row, key);
    return value == MST_SYM_NONE ? MST_STR("") : mst_sym_str(nodes->syms, value);
}

struct mst_time_slices mst_time_slices_of(const struct mst_nodes *nodes, uint32_t column,
                                          uint32_t row)
{
    const int64_t replicas = strtoll(label_of(nodes, row, MST_STR(REPLICAS)).p, NULL, 10);
    if (replicas < 2 || column == MST_RES_NONE)
        return (struct mst_time_slices){ 0 };
    const struct mst_str resource = mst_sym_str(nodes->syms, nodes->resource_name[column]);
    if (!mst_word_in(resource, "nvidia.com/gpu nvidia.com/gpu.shared") ||
        mst_str_is(label_of(nodes, row, MST_STR("nvidia.com/gpu.sharing-strategy")), "mps"))
        return (struct mst_time_slices){ 0 };
    return (struct mst_time_slices){ nodes->allocatable[column][row] / replicas,
                                     nodes->requested[column][row] };
}

bool mst_may_have_time_slices(const struct mst_syms *syms)
{
    return mst_sym_find(syms, MST_STR(REPLICAS)) != MST_SYM_NONE;
}
