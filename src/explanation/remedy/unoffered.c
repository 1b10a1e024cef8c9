/*
 * unoffered.c - nodes whose accelerators idle because they offer none of another requested device.
 */
#include "api/device_names.h"
#include "remedy/remedy_internal.h"

static bool is_accelerator(const struct mst_advisor *a, const struct mst_amount *want)
{
    return mst_is_accelerator(mst_sym_str(a->syms, want->name));
}

static bool lacks_only(const struct mst_advisor *a, const struct mst_shortfall *s,
                       const struct mst_amount *device, uint32_t row)
{
    if (s->blocks[row] != MST_BLOCK_FINAL || a->nodes->allocatable[device->resource][row] > 0 ||
        !mst_class_has_pool_of(mst_advisor_class(a, s->member->pod), a->nodes, row))
        return false;
    MST_EACH_ITEM (want, s->usage.amounts)
        if (want != device && mst_nodes_free(a->nodes, want->resource, row) < want->amount)
            return false;
    return mst_room_by_claims(a->cluster, s->member->pod, row) > 0;
}

struct mst_edit mst_unoffered_device(struct mst_advisor *a, const struct mst_shortfall *s)
{
    bool accelerated =
        s->member && mst_devices_needed(a->cluster->devices, mst_advisor_class(a, s->member->pod));
    MST_EACH_ITEM (want, s->usage.amounts)
        accelerated |= is_accelerator(a, want);
    if (!accelerated)
        return (struct mst_edit){ 0 };
    MST_EACH_ITEM (want, s->usage.amounts) {
        if (!a->nodes->resource_extended[want->resource] || is_accelerator(a, want))
            continue;
        mst_row_list rows = mst_advisor_rows(a, a->node_count);
        int64_t most = 0;
        for (uint32_t row = 0; row < a->node_count; row++) {
            most = MST_MAX(most, a->nodes->allocatable[want->resource][row]);
            if (lacks_only(a, s, want, row))
                rows.v[rows.n++] = row;
        }
        if (rows.n)
            return (struct mst_edit){ MST_FIX_ADVERTISE, .key = want->name, .nodes = rows,
                                      .count = (uint32_t)MST_MIN(most, (int64_t)INT32_MAX) };
    }
    return (struct mst_edit){ 0 };
}

/* When a device plugin stops, the kubelet keeps its resource with a capacity of 0. */
static bool once_offered(const struct mst_advisor *a, uint32_t row, mst_sym resource)
{
    const struct mst_str name = mst_sym_str(a->syms, a->nodes->name[row]);
    const struct mst_object *node = mst_advisor_find(a, MST_KIND_NODE, MST_SYM_EMPTY, name).object;
    if (node)
        MST_EACH_ITEM (has, node->u.node.capacity)
            if (has->name == resource)
                return true;
    return false;
}

void mst_remedy_device_plugin(struct mst_advisor *a, const struct mst_draft *base,
                              const struct mst_shortfall *s)
{
    struct mst_edit e = mst_unoffered_device(a, s);
    uint32_t kept = 0;
    MST_EACH_ITEM (row, e.nodes)
        if (once_offered(a, *row, e.key))
            e.nodes.v[kept++] = *row;
    e.nodes.n = kept;
    if (kept)
        (void)mst_advisor_try(a, base, e);
}
