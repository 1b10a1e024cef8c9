/*
 * batch_pods.h - which pods are packed by CPU and memory.
 *
 * Packing trusts requests. Those that are tiny, or below the limits, say little about real use.
 */
#ifndef MST_CLUSTER_BATCH_PODS_H
#define MST_CLUSTER_BATCH_PODS_H

#include "cluster/cluster.h"

/* Returns whether the pod ends by itself, and its requests, which are `usage`, can be trusted. */
bool mst_pod_is_batch(const struct mst_cluster *cluster, const struct mst_pod_spec *spec,
                      const struct mst_usage *usage);

#endif
