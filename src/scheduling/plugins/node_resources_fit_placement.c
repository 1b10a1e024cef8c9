/*
 * node_resources_fit_placement.c - NodeResourcesFit at PlacementScore: MostAllocated over a whole
 * domain, whatever the strategy for nodes is.
 */
#include "framework/placements.h"
#include "plugins/node_resources_fit.h"

static mst_nano request_of(const struct mst_cluster *cluster, const struct mst_proposal *proposal,
                           uint32_t resource)
{
    mst_nano sum = 0;
    for (uint32_t i = 0; i < proposal->pod_count; i++) {
        const struct mst_class *klass =
            mst_cluster_class(cluster, cluster->pods.v[proposal->pods[i]].class_id);
        for (uint32_t k = 0; k < klass->score_amounts.n; k++)
            if (klass->score_amounts.v[k].resource == resource)
                sum += klass->score_amounts.v[k].amount;
    }
    return sum;
}

void mst_fit_score_placements(const struct mst_view *view, const struct mst_fit_args *args,
                              const struct mst_proposals *proposals, int64_t *scores)
{
    const struct mst_cluster *cluster = view->cluster;
    const struct mst_class *user =
        view->behaviour.score_usable_nodes ? proposals->typical.klass : NULL;
    int64_t *weights = MST_NEW_N(proposals->arena, int64_t, proposals->n);
    memset(scores, 0, proposals->n * sizeof(*scores));
    for (uint32_t r = 0; r < args->resources.n; r++) {
        const uint32_t resource =
            mst_nodes_resource_find(&cluster->nodes, args->resources.v[r].name);
        mst_nano request = 0;
        for (uint32_t i = 0; resource != MST_RES_NONE && i < proposals->n; i++) {
            const struct mst_proposal *p = &proposals->v[i];
            if (i == 0 || p->pods != p[-1].pods || p->pod_count != p[-1].pod_count)
                request = request_of(cluster, p, resource);
            if (resource >= MST_RES_FIXED && !request)
                continue;
            const struct mst_domain_usage usage =
                mst_domain_usage(&cluster->nodes, p->domain, resource, user);
            if (!usage.allocatable)
                continue;
            const mst_nano used = MST_MIN(MST_MAX(usage.requested + request, 0), usage.allocatable);
            scores[i] += args->resources.v[r].weight * (int64_t)(used * 100 / usage.allocatable);
            weights[i] += args->resources.v[r].weight;
        }
    }
    for (uint32_t i = 0; i < proposals->n; i++)
        scores[i] = weights[i] ? scores[i] / weights[i] : 0;
}
