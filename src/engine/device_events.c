/*
 * device_events.c - resource.k8s.io objects: into the device store, then to PreBind and the queue.
 */
#include "context/engine_marks.h"
#include "dra/devices.h"
#include "effects/pre_bind.h"
#include "effects/requeue.h"
#include "engine/handlers.h"
#include "packing/levels.h"

void mst_engine_devices_init(struct mst_engine *engine)
{
    const bool *gate = engine->config->gates.on;
    const struct mst_behaviour *behaviour = &engine->config->behaviour;
    const struct mst_device_options options = {
        .partitionable = gate[MST_GATE_DRAPartitionableDevices],
        .consumable = gate[MST_GATE_DRAConsumableCapacity],
        .fractional = gate[MST_GATE_DRAFractionalCapacityRange],
        .taints = gate[MST_GATE_DRADeviceTaints],
        .taint_rules = gate[MST_GATE_DRADeviceTaintRules],
        .binding_conditions = gate[MST_GATE_DRADeviceBindingConditions],
        .list_attributes = gate[MST_GATE_DRAListTypeAttributes],
        .group_claims = gate[MST_GATE_DRAWorkloadResourceClaims],
        .extended_resources = gate[MST_GATE_DRAExtendedResource],
        .preempt_for_devices = behaviour->preempt_for_devices,
        .fix_device_allocator = behaviour->fix_device_allocator,
        .share_pending_claims = behaviour->share_pending_claims,
        .limit_claim_consumers = behaviour->limit_claim_consumers,
        .release_unused_claims = behaviour->release_unused_claims,
        .park_for_shares = behaviour->park_for_shares,
        .now_ns = &engine->now_ns,
    };
    mst_devices_init(&engine->cluster, &options);
}

static void inventory_changed(struct mst_engine *engine, mst_kind kind, uint32_t action)
{
    MST_CALL_HOOKS(inventory_changed, engine, kind);
    if (kind == MST_KIND_DEVICE_TAINT_RULE)
        action = MST_ACT_UPDATE; /* a rule changes the slices it selects */
    const bool klass = kind == MST_KIND_DEVICE_CLASS;
    const struct mst_cluster_event event = {
        .resource = klass ? MST_ON_DEVICE_CLASS : MST_ON_RESOURCE_SLICE,
        .actions = action,
        .label = klass ? MST_DRA_EVENT_LABEL("DeviceClass", action)
                       : MST_DRA_EVENT_LABEL("ResourceSlice", action),
        .pod = MST_ROW_NONE,
        .group = MST_ROW_NONE,
    };
    mst_engine_handles(engine, event.label);
    mst_queue_event(engine->queue, &event, engine->now_ns);
}

static void label_model(struct mst_engine *engine, mst_sym node)
{
    struct mst_nodes *nodes = &engine->cluster.nodes;
    const uint32_t row = node == MST_SYM_NONE ? MST_ROW_NONE : mst_nodes_row(nodes, node);
    if (row == MST_ROW_NONE)
        return;
    const struct mst_label_set old = nodes->label_sets.v[nodes->label_set[row]];
    const mst_labels labels =
        mst_labels_with_model(&engine->cluster, node,
                              (mst_labels){ (struct mst_label *)old.v, old.n }, &engine->arena);
    mst_nodes_relabel(nodes, row, &labels);
}

void mst_engine_inventory_set(struct mst_engine *engine, const struct mst_object *object)
{
    const bool known = mst_inventory_set(engine->cluster.devices, object);
    if (object->kind == MST_KIND_RESOURCE_SLICE)
        label_model(engine, object->u.slice.access.node_name);
    inventory_changed(engine, object->kind, known ? MST_ACT_UPDATE : MST_ACT_ADD);
}

void mst_engine_inventory_removed(struct mst_engine *engine, const struct mst_object *object)
{
    if (mst_inventory_remove(engine->cluster.devices, object))
        inventory_changed(engine, object->kind, MST_ACT_DELETE);
}

void mst_engine_claim_set(struct mst_engine *engine, const struct mst_object *object)
{
    const struct mst_claim_change change = mst_claim_set(engine->cluster.devices, &object->u.claim);
    const uint32_t action = change.added ? MST_ACT_ADD : MST_ACT_UPDATE;
    mst_engine_handles(engine, MST_DRA_EVENT_LABEL("ResourceClaim", action));
    mst_engine_claim_changed(engine, &change, action);
}

void mst_engine_claim_removed(struct mst_engine *engine, const struct mst_object *object)
{
    const struct mst_claim_change change =
        mst_claim_remove(engine->cluster.devices, &object->u.meta);
    mst_engine_handles(engine, "resource.k8s.io/ResourceClaimDelete");
    mst_engine_claim_changed(engine, &change, MST_ACT_DELETE);
}

void mst_engine_release_held(struct mst_engine *engine, const struct mst_held *held, uint32_t count)
{
    uint32_t *pods = MST_NEW_N(&engine->arena, uint32_t, count);
    for (uint32_t i = 0; i < count; i++)
        pods[i] = held[i].pod;
    mst_engine_release_claims(engine, pods, count);
}
