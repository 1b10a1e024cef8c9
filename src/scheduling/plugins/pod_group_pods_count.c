/*
 * PodGroupPodsCount - prefers the placement in which the most members run.
 * Source: kubernetes v1.37 pkg/scheduler/framework/plugins/podgrouppodscount.
 */
#include "cluster/tree.h"
#include "framework/placements.h"
#include "plugins/registry.h"

static struct mst_str score(const struct mst_view *view, const void *instance,
                            const struct mst_proposals *proposals, int64_t *scores)
{
    (void)instance;
    const struct mst_cluster *cluster = view->cluster;
    int64_t running = 0, most = 0;
    for (uint32_t group = proposals->group; group != MST_ROW_NONE;
         group = mst_tree_next(cluster, proposals->group, group))
        if (!cluster->groups.v[group].composite)
            running += cluster->groups.v[group].scheduled_count;
    for (uint32_t i = 0; i < proposals->n; i++)
        most = MST_MAX(most, running + proposals->v[i].pod_count);
    /* A tree whose minimum is met by succeeded branches fits every domain with no pods. */
    if (!most && !view->behaviour.count_succeeded_members)
        return MST_STR("no pods from pod group are assigned to any of the candidate placements");
    for (uint32_t i = 0; i < proposals->n; i++)
        scores[i] = (running + proposals->v[i].pod_count) * 100 / MST_MAX(most, 1);
    return MST_STR_NONE;
}

const struct mst_plugin mst_plugin_pod_group_pods_count = {
    .name = "PodGroupPodsCount",
    .gate = "TopologyAwareWorkloadScheduling",
    .default_weight = 1,
    .placement_score = score,
};
