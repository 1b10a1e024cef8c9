/*
 * node_copy.c - see node_copy.h.
 */
#include "dra/node_copy.h"

#include "dra/dra_internal.h"

void mst_devices_copy_node(struct mst_devices *d, mst_sym model, mst_sym copy)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_node_devices *node = mst_dra_get(&d->nodes, MST_KEY(model));
    for (uint32_t i = 0; node && i < node->local.n; i++) {
        const struct mst_pool *pool = node->local.v[i];
        const struct mst_str name = mst_arena_printf(&arena, "%s-%u", mst_dra_text(d, copy).p, i);
        for (uint32_t k = 0; k < pool->slices.n; k++) {
            struct mst_object object = { .kind = MST_KIND_RESOURCE_SLICE,
                                         .u.slice = *pool->slices.v[k]->spec };
            object.u.slice.meta.name = mst_arena_printf(&arena, "%s-%06u", name.p, k);
            object.u.slice.pool = mst_sym_of(d->syms, name);
            object.u.slice.access.node_name = copy;
            (void)mst_inventory_set(d, &object);
        }
    }
}

void mst_devices_drop_node(struct mst_devices *d, mst_sym copy)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_node_devices *node;
    while ((node = mst_dra_get(&d->nodes, MST_KEY(copy))) && node->local.n) {
        const struct mst_object object = {
            .kind = MST_KIND_RESOURCE_SLICE,
            .u.meta.name = mst_arena_str(&arena, node->local.v[0]->slices.v[0]->name),
        };
        const bool removed = mst_inventory_remove(d, &object);
        mst_assert(removed);
    }
    mst_devices_node_changed(d, copy);
}
