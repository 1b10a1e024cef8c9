/*
 * volume_lists.c - see volume_lists.h.
 *
 * An inline disk needs claims and volumes too: those of other pods count towards the attach limit.
 */
#include "plugins/volume_lists.h"

#include "cluster/volumes.h"

mst_kinds mst_volume_lists(const struct mst_view *view, const void *instance,
                           const struct mst_class *klass)
{
    (void)instance;
    const struct mst_pod_volumes *volumes = mst_cluster_volumes(view->cluster, klass->volumes);
    if (!volumes || !view->cluster->apis.unreadable)
        return 0;
    mst_kinds kinds = MST_KIND_BIT(MST_KIND_PV) | MST_KIND_BIT(MST_KIND_PVC) |
                      MST_KIND_BIT(MST_KIND_STORAGE_CLASS) | MST_KIND_BIT(MST_KIND_CSI_NODE) |
                      MST_KIND_BIT(MST_KIND_CSI_DRIVER) | MST_KIND_BIT(MST_KIND_VOLUME_ATTACHMENT);
    for (uint32_t i = 0; i < volumes->list.n; i++) {
        const struct mst_str key = volumes->list.v[i].claim_key;
        const struct mst_stored *pvc =
            key.n ? mst_volumes_get(view->cluster, MST_VOL_PVC, key) : NULL;
        if (pvc && !mst_pvc_fully_bound(&pvc->object.u.pvc))
            kinds |= MST_KIND_BIT(MST_KIND_CSI_STORAGE_CAPACITY);
    }
    return kinds;
}

uint64_t mst_claims_generation(const struct mst_view *view, const struct mst_class *klass)
{
    const struct mst_pod_volumes *volumes = mst_cluster_volumes(view->cluster, klass->volumes);
    return volumes && volumes->claim_count ? mst_volumes_generation(view->cluster) : 0;
}
