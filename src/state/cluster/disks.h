/*
 * disks.h - the claims that several pods can share only on one node.
 *
 * A pod on another node waits with a Multi-Attach error until the disk's users have ended. A claim
 * goes by its key, "ns/name".
 */
#ifndef MST_CLUSTER_DISKS_H
#define MST_CLUSTER_DISKS_H

#include "cluster/volumes.h"

/* Returns whether the volume is only ReadWriteOnce, and is not known to need no attachment. */
bool mst_claim_is_disk(const struct mst_cluster *cluster, struct mst_str claim);
bool mst_pod_mounts(const struct mst_cluster *cluster, uint32_t pod, struct mst_str claim);
/* Returns a pod that has been given the row and mounts the claim, or MST_ROW_NONE. */
uint32_t mst_disk_user_on(const struct mst_cluster *cluster, uint32_t row, struct mst_str claim);
/* Returns the first disk whose node the pending pod should prefer, or an absent span. */
struct mst_str mst_disk_in_use(const struct mst_cluster *cluster, uint32_t pod);

#endif
