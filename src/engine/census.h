/*
 * census.h - how much the engine holds, for gauges.
 */
#ifndef MST_CENSUS_H
#define MST_CENSUS_H

#include "context/protocol.h"
#include "context/stats.h"

/* O(pods and groups). */
struct mst_census {
    struct mst_queue_depths queue;
    uint64_t nodes, pods, assumed_pods; /* of the cache: pods with a node */
    uint64_t binding;                   /* pods that wait for a write or for the answer of a bind */
};
void mst_census_of(struct mst_engine *engine, struct mst_census *out);

#endif
