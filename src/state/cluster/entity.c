/*
 * entity.c - names and common properties of the kinds of entities.
 */
#include "cluster/entity.h"

#include "cluster/tree.h"

mst_kind mst_entity_api_kind(mst_entity_kind kind)
{
    switch (kind) {
    case MST_ENTITY_POD: break;
    case MST_ENTITY_GROUP: return MST_KIND_POD_GROUP;
    case MST_ENTITY_COMPOSITE: return MST_KIND_COMPOSITE_POD_GROUP;
    }
    return MST_KIND_POD;
}

const char *mst_entity_kind_name(mst_entity_kind kind)
{
    return mst_kind_name(mst_entity_api_kind(kind));
}

const char *mst_entity_label(mst_entity_kind kind)
{
    switch (kind) {
    case MST_ENTITY_POD: break;
    case MST_ENTITY_GROUP: return "podgroup";
    case MST_ENTITY_COMPOSITE: return "compositepodgroup";
    }
    return "pod";
}

struct mst_entity_meta mst_ref_meta(const struct mst_cluster *cluster, struct mst_ref ref)
{
    if (mst_ref_is_group(ref)) {
        const struct mst_group_row *g = &cluster->groups.v[ref.row];
        return (struct mst_entity_meta){ g->ns, g->name, g->uid, g->priority };
    }
    const struct mst_pod_row *p = &cluster->pods.v[ref.row];
    return (struct mst_entity_meta){ p->ns, p->name, p->uid, p->priority };
}

bool mst_ref_exists(const struct mst_cluster *cluster, struct mst_ref ref, struct mst_str uid)
{
    const bool present = mst_ref_is_group(ref)
                             ? ref.row < cluster->groups.n && cluster->groups.v[ref.row].known
                             : ref.row < cluster->pods.n && cluster->pods.v[ref.row].live;
    return present && mst_str_eq(mst_ref_meta(cluster, ref).uid, uid);
}

/* A missing group or ancestor may turn out to be a gang. */
static bool may_be_gang(const struct mst_group_row *g)
{
    return g->policy == MST_POLICY_GANG || !g->known || g->tree.root == MST_ROW_NONE;
}

static bool ties_pods(const struct mst_group_row *g)
{
    return may_be_gang(g) || g->disrupted_whole || g->topology_keys.n;
}

static bool any_group(const struct mst_cluster *cluster, uint32_t top,
                      bool (*matches)(const struct mst_group_row *))
{
    uint32_t g = top;
    while (g != MST_ROW_NONE && !matches(&cluster->groups.v[g]))
        g = mst_tree_next(cluster, top, g);
    return g != MST_ROW_NONE;
}

bool mst_entity_runs_singly(const struct mst_cluster *cluster, struct mst_ref entity)
{
    return !mst_ref_is_group(entity) || !any_group(cluster, entity.row, may_be_gang);
}

uint32_t mst_pod_moves_with(const struct mst_cluster *cluster, uint32_t pod)
{
    const uint32_t root = mst_pod_root(cluster, pod);
    return any_group(cluster, root, ties_pods) ? root : MST_ROW_NONE;
}
