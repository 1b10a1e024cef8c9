/*
 * batch_pods.c - see batch_pods.h.
 */
#include "cluster/batch_pods.h"

#include "api/device_names.h"
#include "cluster/fit.h"

enum { BATCH_CPU_MILLI_MIN = 1000 };

/* Only CPU and memory matter, because batch pods are packed by those. */
static bool exceeds_requests(const struct mst_cluster *cluster,
                             const struct mst_requirements_resources *resources)
{
    MST_EACH_ITEM (limit, resources->limits)
        MST_EACH_ITEM (request, resources->requests) {
            if (limit->name != request->name || limit->quantity.nano <= request->quantity.nano)
                continue;
            const uint32_t column = mst_nodes_resource_find(&cluster->nodes, limit->name);
            if (column == MST_RES_CPU || column == MST_RES_MEMORY)
                return true;
        }
    return false;
}

static bool may_burst(const struct mst_cluster *cluster, const struct mst_pod_spec *spec)
{
    MST_EACH_ITEM (container, spec->containers)
        if (exceeds_requests(cluster, &container->resources))
            return true;
    MST_EACH_ITEM (container, spec->init_containers)
        if (exceeds_requests(cluster, &container->resources))
            return true;
    return exceeds_requests(cluster, &spec->resources);
}

bool mst_pod_is_batch(const struct mst_cluster *cluster, const struct mst_pod_spec *spec,
                      const struct mst_usage *usage)
{
    const struct mst_str restarts = mst_sym_str(cluster->syms, spec->restart_policy);
    if (!restarts.n || mst_str_eq(restarts, MST_STR("Always")) ||
        mst_usage_amount(usage, MST_RES_CPU) < BATCH_CPU_MILLI_MIN)
        return false;
    if (!may_burst(cluster, spec))
        return true;
    /* A node's accelerators bound how many of their pods can crowd it. */
    MST_EACH_ITEM (a, usage->amounts)
        if (a->amount > 0 && mst_is_accelerator(mst_sym_str(cluster->syms, a->name)))
            return true;
    return spec->claims.n > 0;
}
