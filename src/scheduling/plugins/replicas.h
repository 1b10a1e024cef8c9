/*
 * replicas.h - what PodTopologySpread's counters say about the replicas of a service.
 *
 * The node with more than half of them is the next replica's last choice, unless the pod prefers
 * it, or it is held or nominated for the pod. No pod waits, evicts or moves for this. The first of
 * the pod's constraints whose selector matches it decides which pods count as its replicas.
 */
#ifndef MST_REPLICAS_H
#define MST_REPLICAS_H

#include <stdint.h>

/*
 * Returns the row with more than half of the placed pods that the class is spread among, or
 * MST_ROW_NONE. There is none if the pod has its own constraint for nodes, or the profile has its
 * own defaults. `state` is the plugin's. The cost is O(rows), like that of its score.
 */
uint32_t mst_spread_majority_row(const void *state);

#endif
