/*
 * TopologyBestFit - prefers the domain with the least free capacity that holds the whole group, so
 * that large domains stay free for large groups. Capacity is counted in members, so every resource
 * they request matters, GPUs included. A domain that holds only some members scores their share.
 * kube-scheduler has no such plugin.
 */
#include "framework/placements.h"
#include "plugins/registry.h"

static struct mst_str score(const struct mst_view *view, const void *instance,
                            const struct mst_proposals *proposals, int64_t *scores)
{
    (void)view;
    (void)instance;
    int64_t least = INT64_MAX;
    for (uint32_t i = 0; i < proposals->n; i++)
        if (proposals->v[i].pod_count == proposals->pending)
            least = MST_MIN(least, proposals->v[i].capacity);
    for (uint32_t i = 0; i < proposals->n; i++) {
        const struct mst_proposal *p = &proposals->v[i];
        if (p->pod_count < proposals->pending)
            scores[i] = (int64_t)p->pod_count * 100 / proposals->pending;
        else
            scores[i] = p->capacity > least ? least * 100 / p->capacity : 100;
    }
    return MST_STR_NONE;
}

const struct mst_plugin mst_plugin_topology_best_fit = {
    .name = "TopologyBestFit",
    .gate = "TopologyAwareWorkloadScheduling",
    .extension = true,
    .default_weight = 100, /* one point equals the whole range of NodeResourcesFit */
    .placement_score = score,
};
