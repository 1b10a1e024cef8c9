/*
 * reserved.h - reservations as filters see them during a trial.
 *
 * Reserved members are nominated to their nodes. The running pods that they wait for are
 * "replaced": both need the same capacity, but never at the same time. Members and replaced pods
 * carry the "turn" of their gang: 1 for the reservation that is expected to start first, and so on.
 */
#ifndef MST_RESERVED_H
#define MST_RESERVED_H

#include "cluster/cluster.h"

#define MST_REASON_RESERVED "node(s) were reserved for a waiting gang"
#define MST_REASON_HELD "node(s) were held for a restarting gang or service"

/* True if a pod on the row is replaced. */
bool mst_row_has_replaced(const struct mst_cluster *cluster, uint32_t row);
/* The first turn after `turn` of a member that is nominated to the row, or 0. */
uint32_t mst_row_next_turn(const struct mst_cluster *cluster, uint32_t row, uint32_t turn);
/* Removes the row's pods that are replaced in `turn` or earlier. Only within a transaction. */
void mst_row_vacate(struct mst_cluster *cluster, uint32_t row, uint32_t turn);

/* True if the pod has required anti-affinity in a domain other than the single node. */
bool mst_pod_repels_in_domain(const struct mst_cluster *cluster, uint32_t pod);
/* Sets whether anti-affinity to and from the nominee counts beyond its node, for one trial. */
void mst_nominee_set_domain(struct mst_cluster *cluster, uint32_t pod, bool on);

#endif
