/*
 * movable.h - pods that their owner allows to be moved, and stand-ins that hold capacity for a pod.
 *
 * A movable pod or a member of a gang keeps a class while it runs: that of its replacement. A
 * stand-in is a row without an API object or a place in the queue. It has the shape of another pod,
 * and holds capacity by being nominated.
 *
 * Not here: which pods move, and when (consolidate/).
 */
#ifndef MST_MOVABLE_H
#define MST_MOVABLE_H

#include "api/tracking.h"
#include "cluster/cluster.h"

#define MST_ANN_MOVABLE "scheduling.muster/movable"

/*
 * Identifies the controller by namespace, kind and name, which a restarted workload keeps. 0 unless
 * the annotation is "true" and the pod has a controller that may create it on another node.
 */
uint64_t mst_movable_owner(const struct mst_cluster *cluster, const struct mst_pod *pod);
/* mst_class_of for the pod without its nodeName. */
uint32_t mst_class_of_replacement(struct mst_cluster *cluster, const struct mst_pod *pod,
                                  uint32_t profile);

/* Gives a stand-in the same class without volumes. */
void mst_class_drop_volumes(struct mst_cluster *cluster, uint32_t pod);

/*
 * Lets a movable pod count as pending, or as running again. A transaction must have taken it off
 * its node, and it must count as running before that is rolled back.
 */
void mst_movable_set_pending(struct mst_cluster *cluster, uint32_t pod, bool pending);

/* mst_devices_copy_claims must follow. mst_cluster_pod_remove ends the stand-in. */
uint32_t mst_stand_in_add(struct mst_cluster *cluster, mst_nominee_kind kind, uint32_t model,
                          struct mst_str holder);

/* Returns the name of the pod or gang that it was made for. */
struct mst_str mst_stand_in_holder(const struct mst_pod_row *stand_in);

#endif
