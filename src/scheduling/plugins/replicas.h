/*
 * replicas.h - what PodTopologySpread's counters say about the replicas of a service.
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
