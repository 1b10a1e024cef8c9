/*
 * parts_nodes.c - see parts_nodes.h.
 */
#include "trace/parts_nodes.h"

#include "api/api.h"
#include "dra/cards.h"
#include "dra/gpus.h"
#include "packing/models.h"

void mst_parts_nodes_init(struct mst_parts *all)
{
    static const int64_t now_ns = 0;
    all->hardware = MST_NEW(&all->arena, struct mst_cluster);
    mst_cluster_init(all->hardware, all->syms);
    mst_devices_init(all->hardware, &(struct mst_device_options){ .partitionable = true,
                                                                  .consumable = true,
                                                                  .now_ns = &now_ns });
}

void mst_parts_nodes_done(struct mst_parts *all)
{
    mst_devices_done(all->hardware);
    mst_cluster_done(all->hardware);
    all->hardware = nullptr;
}

struct mst_object *mst_parts_decode(struct mst_parts *all, const struct mst_value *value)
{
    MST_AUTO(mst_diags) ignored = {};
    struct mst_api api = { .syms = all->syms, .arena = &all->scratch, .diags = &ignored };
    struct mst_object *object = nullptr;
    (void)mst_api_decode_item(&api, value, 0, mst_keep_object, &object);
    if (!object || !object->u.meta.name.n)
        return nullptr;
    mst_api_default(&api, object);
    return object;
}

void mst_parts_note_hardware(struct mst_parts *all, const struct mst_value *value)
{
    const struct mst_object *object = mst_parts_decode(all, value);
    if (!object)
        mst_trace_remark(all->rows->trace, "Node or devices that cannot be read", true,
                         value->line);
    else if (object->kind == MST_KIND_NODE)
        (void)mst_cluster_node_set(all->hardware, &object->u.node);
    else if (object->kind == MST_KIND_RESOURCE_SLICE || object->kind == MST_KIND_DEVICE_CLASS)
        (void)mst_inventory_set(all->hardware->devices, object);
}

void mst_parts_count_requests(struct mst_parts *all)
{
    const struct mst_cluster *c = all->hardware;
    const mst_sym pool_key =
        all->pool_label.n ? mst_sym_find(all->syms, all->pool_label) : MST_SYM_NONE;
    MST_EACH_ITEM (each, all->list) {
        struct mst_part *part = *each;
        const uint32_t row = part->node.n
                                 ? mst_nodes_row(&c->nodes, mst_sym_of(all->syms, part->node))
                                 : MST_ROW_NONE;
        MST_EACH_ITEM (request, part->gpus)
            part->amounts[MST_TRACE_GPUS] += (double)request->amount * part->pods *
                                             (double)mst_gpu_cost(c, request->resource, row) /
                                             MST_CARD;
        const mst_sym model =
            row == MST_ROW_NONE ? MST_SYM_EMPTY : mst_accounted_model(c, row, pool_key);
        if (model == MST_SYM_EMPTY)
            continue;
        part->model = mst_sym_str(all->syms, model);
        all->rows->trace->has_node_models = true;
    }
}
