/*
 * disks.c - see disks.h.
 */
#include "cluster/disks.h"

static bool is_for_one_node(const struct mst_cluster *c, mst_sym_list modes)
{
    return modes.n == 1 && mst_str_is(mst_sym_str(c->syms, modes.v[0]), "ReadWriteOnce");
}

static bool attaches(const struct mst_cluster *c, mst_sym name)
{
    const struct mst_csi_driver *driver =
        name == MST_SYM_NONE ? NULL : mst_volumes_csi_driver(c, name);
    return !driver || !driver->attach_required.set || driver->attach_required.value;
}

bool mst_claim_is_disk(const struct mst_cluster *c, struct mst_str claim)
{
    const struct mst_stored *stored = mst_volumes_get(c, MST_VOL_PVC, claim);
    if (!stored)
        return false;
    const struct mst_pvc *pvc = &stored->object.u.pvc;
    const struct mst_stored *bound =
        pvc->volume_name.n ? mst_volumes_get(c, MST_VOL_PV, pvc->volume_name) : NULL;
    if (bound) {
        const struct mst_pv *pv = &bound->object.u.pv;
        return is_for_one_node(c, pv->access_modes) && (pv->sources & ~MST_PV_OTHER) &&
               attaches(c, pv->driver);
    }
    const struct mst_storage_class *class = mst_volumes_class(c, mst_pvc_class(c, pvc));
    return is_for_one_node(c, pvc->access_modes) && (!class || attaches(c, class->provisioner));
}

bool mst_pod_mounts(const struct mst_cluster *c, uint32_t pod, struct mst_str claim)
{
    const struct mst_pod_volumes *volumes = mst_cluster_volumes(c, c->pods.v[pod].volumes);
    if (!volumes)
        return false;
    for (uint32_t i = 0; i < volumes->list.n; i++)
        if (mst_str_eq(volumes->list.v[i].claim_key, claim))
            return true;
    return false;
}

uint32_t mst_disk_user_on(const struct mst_cluster *c, uint32_t row, struct mst_str claim)
{
    uint32_t pod = c->nodes.volume_pod_count[row] ? c->nodes.first_pod[row] : MST_ROW_NONE;
    for (; pod != MST_ROW_NONE; pod = c->pods.v[pod].node_next)
        if ((c->pods.v[pod].assigned || c->pods.v[pod].assumed) && mst_pod_mounts(c, pod, claim))
            break;
    return pod;
}

struct mst_str mst_disk_in_use(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_pod_volumes *volumes = mst_cluster_volumes(c, c->pods.v[pod].volumes);
    if (!volumes || !c->prefers_attached_disks)
        return MST_STR_NONE;
    for (uint32_t i = 0; i < volumes->list.n; i++) {
        const struct mst_str claim = volumes->list.v[i].claim_key;
        if (claim.n && mst_claim_uses(c, claim) && mst_claim_is_disk(c, claim))
            return claim;
    }
    return MST_STR_NONE;
}
