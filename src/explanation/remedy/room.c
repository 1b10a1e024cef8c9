/*
 * room.c - see room.h.
 */
#include "remedy/room.h"

#include "cluster/fit.h"
#include "cluster/tree.h"
#include "dra/supply.h"

/* Only a pod that awaits an attempt has a class. */
static bool has_claims(const struct mst_cluster *c, uint32_t pod)
{
    const uint32_t class_id = c->pods.v[pod].class_id;
    return class_id != UINT32_MAX && mst_devices_needed(c->devices, mst_cluster_class(c, class_id));
}

int64_t mst_room_by_claims(const struct mst_cluster *c, uint32_t pod, uint32_t row)
{
    if (!has_claims(c, pod))
        return INT64_MAX;
    return mst_devices_room(c->devices,
                            &(struct mst_supply_question){ .pod = pod,
                                                           .row = row,
                                                           .gang = mst_pod_entity(c, pod),
                                                           .strongest = mst_pod_ref(pod),
                                                           .passes = true });
}

int64_t mst_room_by_claims_if_empty(const struct mst_cluster *c, uint32_t pod, uint32_t row)
{
    const int64_t least = has_claims(c, pod) ? mst_devices_least(c->devices, pod) : 0;
    return least ? mst_devices_offered(c->devices, row) / least : INT64_MAX;
}

int64_t mst_room_now(const struct mst_cluster *c, uint32_t pod, const struct mst_usage *usage,
                     uint32_t row)
{
    const int64_t by_requests = mst_fit_count(&c->nodes, usage, row, MST_FIT_ALL);
    const int64_t by_claims = by_requests ? mst_room_by_claims(c, pod, row) : 0;
    return MST_MIN(by_requests, by_claims);
}
