/*
 * node_events.c - nodes that are added, changed or deleted.
 *
 * Invariants: the queue learns of a deletion while the node's row still exists.
 */
#include "cluster/tree.h"
#include "context/engine_marks.h"
#include "effects/requeue.h"
#include "engine/handlers.h"
#include "packing/levels.h"

/* Not zeroed: mst_nodes_facts fills as many as there are columns. */
static int64_t *room_for_amounts(struct mst_engine *engine)
{
    return mst_arena_alloc(&engine->arena, MST_RES_MAX * sizeof(int64_t));
}

static struct mst_cluster_event node_event(uint32_t action, const char *label,
                                           const struct mst_node_facts *before,
                                           const struct mst_node_facts *after)
{
    return (struct mst_cluster_event){
        .resource = MST_ON_NODE,
        .actions = action,
        .label = label,
        .pod = MST_ROW_NONE,
        .group = MST_ROW_NONE,
        .old_node = before,
        .new_node = after,
    };
}

static bool same_allocatable(const struct mst_node_facts *a, const struct mst_node_facts *b)
{
    if (a->pods_allowed != b->pods_allowed)
        return false;
    for (uint32_t r = 0; r < b->resource_count; r++)
        if ((r < a->resource_count ? a->allocatable[r] : 0) != b->allocatable[r])
            return false;
    return true;
}

static void node_updated(struct mst_engine *engine, const struct mst_node_facts *before,
                         const struct mst_node_facts *after)
{
    struct mst_cluster_event events[4];
    uint32_t n = 0;
    if (!same_allocatable(before, after))
        events[n++] =
            node_event(MST_ACT_UPDATE_NODE_ALLOCATABLE, "NodeUpdateNodeAllocatable", before, after);
    if (before->labels.v != after->labels.v)
        events[n++] = node_event(MST_ACT_UPDATE_NODE_LABEL, "NodeUpdateNodeLabel", before, after);
    if (before->taints.v != after->taints.v || (before->unschedulable && !after->unschedulable))
        events[n++] = node_event(MST_ACT_UPDATE_NODE_TAINT, "NodeUpdateNodeTaint", before, after);
    if (before->features.v != after->features.v || before->features.n != after->features.n)
        events[n++] = node_event(MST_ACT_UPDATE_NODE_DECLARED_FEATURE,
                                 "NodeUpdateNodeDeclaredFeature", before, after);
    for (uint32_t i = 0; i < n; i++) {
        mst_engine_handles(engine, events[i].label);
        mst_queue_event(engine->queue, &events[i], engine->now_ns);
    }
}

/* The members on a node count for their groups only while it exists. */
static void members_changed(struct mst_engine *engine, uint32_t node, bool lost)
{
    const struct mst_cluster *c = &engine->cluster;
    if (!c->quorum_of_live_members)
        return;
    for (uint32_t pod = c->nodes.first_pod[node]; pod != MST_ROW_NONE;
         pod = c->pods.v[pod].node_next) {
        const uint32_t root = mst_pod_root(c, pod);
        if (engine->adapters && c->pods.v[pod].assigned)
            mst_adapters_pod_lost(engine->adapters, pod, lost);
        if (root == MST_ROW_NONE)
            continue;
        mst_queue_group_changed(engine->queue, root, engine->now_ns);
        if (!lost) /* no hint tells a group that is held for its quorum */
            mst_queue_activate(engine->queue, mst_group_ref(c, root), engine->now_ns);
    }
}

/* No plugin has rejected a pod that found no nodes at all, so it backs off as after an error. */
static void end_backoffs(struct mst_engine *engine)
{
    const struct mst_cluster *c = &engine->cluster;
    bool gated;
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        if (c->pods.v[pod].live && c->pods.v[pod].group == MST_ROW_NONE &&
            mst_queue_store_of(engine->queue, pod, &gated) == MST_STORE_ERROR_BACKOFF)
            mst_queue_activate(engine->queue, mst_pod_ref(pod), engine->now_ns);
}

void mst_engine_node_set(struct mst_engine *engine, const struct mst_object *object)
{
    struct mst_node labelled = object->u.node;
    const struct mst_node *node = &labelled;
    if (engine->adapters) {
        labelled.meta.labels = mst_adapters_node_labels(engine->adapters, node->meta.name,
                                                        node->meta.labels, &engine->arena);
        mst_adapters_node_zone(engine->adapters, mst_sym_of(engine->syms, node->meta.name), node);
    }
    labelled.meta.labels =
        mst_labels_with_model(&engine->cluster, mst_sym_of(engine->syms, node->meta.name),
                              node->meta.labels, &engine->arena);
    struct mst_nodes *nodes = &engine->cluster.nodes;
    struct mst_node_facts before, after;
    int64_t *old_amounts = room_for_amounts(engine);
    int64_t *new_amounts = room_for_amounts(engine);
    uint32_t row = mst_nodes_row(nodes, mst_sym_of(engine->syms, node->meta.name));
    bool known = row != MST_ROW_NONE;
    if (known)
        mst_nodes_facts(nodes, row, old_amounts, &before);
    row = mst_cluster_node_set(&engine->cluster, node);
    MST_CALL_HOOKS(node_set, engine, row, node, !known);
    mst_nodes_facts(nodes, row, new_amounts, &after);
    if (known) {
        MST_CALL_HOOKS(node_updated, engine, row, node, &before);
        if (before.labels.v != after.labels.v || before.features.known != after.features.known)
            mst_devices_node_changed(engine->cluster.devices, after.name);
        node_updated(engine, &before, &after);
    } else {
        struct mst_cluster_event e = node_event(MST_ACT_ADD, "NodeAdd", NULL, &after);
        members_changed(engine, row, false);
        mst_engine_handles(engine, e.label);
        mst_queue_event(engine->queue, &e, engine->now_ns);
        if (nodes->count == 1 && engine->config->behaviour.complete_hints)
            end_backoffs(engine);
    }
}

void mst_engine_node_removed(struct mst_engine *engine, const struct mst_object *object)
{
    const struct mst_str name = object->u.meta.name;
    struct mst_nodes *nodes = &engine->cluster.nodes;
    mst_sym sym = mst_sym_of(engine->syms, name);
    uint32_t row = mst_nodes_row(nodes, sym);
    if (row == MST_ROW_NONE)
        return;
    struct mst_node_facts before;
    mst_nodes_facts(nodes, row, room_for_amounts(engine), &before);
    struct mst_cluster_event e = node_event(MST_ACT_DELETE, "NodeDelete", &before, NULL);
    mst_engine_handles(engine, e.label);
    mst_queue_event(engine->queue, &e, engine->now_ns);
    mst_engine_wake_nominees(engine, row);
    MST_CALL_HOOKS(node_removed, engine, row);
    members_changed(engine, row, true);
    mst_cluster_node_remove(&engine->cluster, sym);
    if (engine->adapters)
        mst_adapters_node_zone(engine->adapters, sym, NULL);
    mst_devices_node_changed(engine->cluster.devices, sym);
}

void mst_engine_relabel_nodes(struct mst_engine *engine)
{
    struct mst_nodes *nodes = &engine->cluster.nodes;
    int64_t *amounts = room_for_amounts(engine);
    for (uint32_t row = 0; row < nodes->count; row++) {
        struct mst_node_facts before, after;
        mst_nodes_facts(nodes, row, amounts, &before);
        const mst_labels old = { (struct mst_label *)before.labels.v, before.labels.n };
        const mst_labels labels =
            mst_adapters_node_labels(engine->adapters, mst_sym_str(engine->syms, before.name), old,
                                     &engine->arena);
        mst_nodes_relabel(nodes, row, &labels);
        mst_nodes_facts(nodes, row, amounts, &after);
        node_updated(engine, &before, &after);
    }
}
