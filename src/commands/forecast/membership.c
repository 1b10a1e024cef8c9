/*
 * membership.c - see membership.h.
 */
#include "forecast/membership.h"

#include "adapters/adapters.h"
#include "cluster/split.h"
#include "cluster/tree.h"
#include "engine/adapt.h"

/* Returns MST_ROW_NONE unless the pod belongs to an adapted gang that does not list it. */
static uint32_t unjoined_root(struct mst_engine *engine, const struct mst_pod *pod, uint32_t row)
{
    struct mst_adapters *adapters = mst_engine_adapters(engine);
    if (!adapters || (row != MST_ROW_NONE && !pod->spec.scheduling_gates.n))
        return MST_ROW_NONE;
    const struct mst_str root = mst_adapters_root_of(adapters, &pod->meta);
    if (!root.n)
        return MST_ROW_NONE;
    return mst_adapted_root_row(mst_engine_cluster(engine), pod->meta.namespace_, root);
}

uint32_t mst_group_in_fact(struct mst_engine *engine, const struct mst_pod *pod, uint32_t row)
{
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const uint32_t adapted = unjoined_root(engine, pod, row);
    if (adapted != MST_ROW_NONE)
        return adapted;
    if (row != MST_ROW_NONE)
        return c->pods.v[row].group;
    return pod->spec.group_name.n ? mst_cluster_group(c, pod->meta.namespace_, pod->spec.group_name)
                                  : MST_ROW_NONE;
}

struct mst_ref mst_entity_in_fact(struct mst_engine *engine, const struct mst_pod *pod,
                                  uint32_t row)
{
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const uint32_t adapted = unjoined_root(engine, pod, row);
    return adapted == MST_ROW_NONE ? mst_pod_entity(c, row) : mst_group_ref(c, adapted);
}
