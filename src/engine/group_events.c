/*
 * group_events.c - PodGroups and CompositePodGroups that are added, changed or deleted.
 */
#include "adapters/adapters.h"
#include "cluster/tree.h"
#include "context/engine_marks.h"
#include "effects/evict.h"
#include "engine/handlers.h"

/* By mst_pod_group.composite. */
static const struct {
    mst_event_resource resource;
    const char *added, *updated, *deleted;
} EVENTS[] = {
    { MST_ON_POD_GROUP, "scheduling.k8s.io/PodGroupAdd", "scheduling.k8s.io/PodGroupUpdate",
      "scheduling.k8s.io/PodGroupDelete" },
    { MST_ON_COMPOSITE_POD_GROUP, "scheduling.k8s.io/CompositePodGroupAdd",
      "scheduling.k8s.io/CompositePodGroupUpdate", "scheduling.k8s.io/CompositePodGroupDelete" },
};

/* The row of the object of this kind and name, if it exists. */
static uint32_t known_row(const struct mst_cluster *c, const struct mst_object *object)
{
    const struct mst_meta *meta = &object->u.meta;
    const uint32_t row = mst_cluster_group_as(c, object->kind == MST_KIND_COMPOSITE_POD_GROUP,
                                              meta->namespace_, meta->name);
    return row != MST_ROW_NONE && c->groups.v[row].known ? row : MST_ROW_NONE;
}

void mst_engine_group_removed(struct mst_engine *engine, const struct mst_object *object)
{
    struct mst_cluster *c = &engine->cluster;
    const uint32_t row = known_row(c, object);
    if (row == MST_ROW_NONE)
        return;
    const bool in_tree = mst_in_tree(&c->groups.v[row]);
    const uint32_t old_root = c->groups.v[row].tree.root;
    mst_engine_handles(engine, EVENTS[c->groups.v[row].composite].deleted);
    mst_devices_group_set(c->devices, row, NULL);
    MST_CALL_HOOKS(group_removed, engine, row);
    mst_cluster_group_remove(c, row);
    mst_awaited_changed(engine);
    if (in_tree)
        mst_queue_tree_changed(engine->queue, row, old_root, engine->now_ns);
    mst_queue_group_removed(engine->queue, row, engine->now_ns);
}

static int64_t gang_minimum(const struct mst_group_row *g)
{
    return g->policy == MST_POLICY_GANG ? g->min_count : -1;
}

/* The parent is immutable in the API. Another one, like another UID, makes it a new object. */
static bool is_replaced(const struct mst_cluster *c, const struct mst_group_row *g,
                        const struct mst_pod_group *group)
{
    const struct mst_str parent =
        g->tree.parent == MST_ROW_NONE ? MST_STR("") : c->groups.v[g->tree.parent].name;
    return !mst_str_eq(g->uid, group->meta.uid) ||
           (c->trees_enabled && !mst_str_eq(parent, group->spec.parent));
}

/* The annotation stands in for spec.schedulingConstraints. */
static uint32_t set_row(struct mst_engine *engine, const struct mst_pod_group *group)
{
    const struct mst_str text = group->meta.annotations.n && !group->spec.topology_keys.n &&
                                        engine->config->behaviour.preferred_topology
                                    ? mst_meta_annotation(&group->meta, MST_ANN_TOPOLOGY_KEY)
                                    : MST_STR_NONE;
    if (!text.n)
        return mst_cluster_group_set(&engine->cluster, group);
    struct mst_pod_group constrained = *group;
    mst_sym key = mst_sym_of(engine->syms, text);
    constrained.spec.topology_keys = (mst_sym_list){ &key, 1 };
    return mst_cluster_group_set(&engine->cluster, &constrained);
}

void mst_engine_group_set(struct mst_engine *engine, const struct mst_object *object)
{
    struct mst_cluster *c = &engine->cluster;
    const struct mst_pod_group *group = &object->u.group;
    if (!c->groups_enabled || (group->composite && !c->trees_enabled))
        return;
    uint32_t row = known_row(c, object);
    const bool known = row != MST_ROW_NONE && !is_replaced(c, &c->groups.v[row], group);
    if (!known && row != MST_ROW_NONE)
        mst_engine_group_removed(engine, object);
    const int64_t old_min = known ? gang_minimum(&c->groups.v[row]) : -1;
    if (known)
        MST_CALL_HOOKS(group_changing, engine, row);
    row = set_row(engine, group);
    mst_devices_group_set(c->devices, row, group);
    const struct mst_cluster_event event = {
        .resource = EVENTS[group->composite].resource,
        .actions = known ? MST_ACT_UPDATE : MST_ACT_ADD,
        .label = known ? EVENTS[group->composite].updated : EVENTS[group->composite].added,
        .pod = MST_ROW_NONE,
        .group = row,
        .old_min_count = old_min,
        .new_min_count = gang_minimum(&c->groups.v[row]),
    };
    mst_engine_handles(engine, event.label);
    if (!known && mst_in_tree(&c->groups.v[row]))
        mst_queue_tree_changed(engine->queue, row, MST_ROW_NONE, engine->now_ns);
    else
        mst_queue_group_updated(engine->queue, row, engine->now_ns);
    if (!known || event.new_min_count < old_min) /* a new group may be a branch of a waiting tree */
        mst_queue_group_changed(engine->queue, mst_group_root(c, row), engine->now_ns);
    MST_CALL_HOOKS(group_set, engine, row, object, !known);
    mst_queue_event(engine->queue, &event, engine->now_ns);
}
