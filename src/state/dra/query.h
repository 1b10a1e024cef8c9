/*
 * query.h - whether the claims of a pod class can be allocated on a node.
 *
 * Invariants: a query reads the live ledger, so it stays right while pods move in a transaction.
 */
#ifndef MST_DRA_QUERY_H
#define MST_DRA_QUERY_H

#include "dra/devices.h"

struct mst_device_query;

typedef enum {
    MST_DEVICES_FIT,
    MST_DEVICES_LACKING,
    MST_DEVICES_UNAVAILABLE, /* an allocated claim cannot be used on the node */
    MST_DEVICES_INVALID_POOL,
    MST_DEVICES_LEFTOVER,
    MST_DEVICES_NO_RESOURCE,
    MST_DEVICES_CLAIM_FULL,
    MST_DEVICES_ERROR,   /* bad input, or the limit of the search on one node */
    MST_DEVICES_CUT_OFF, /* unknown: the attempt's budget is spent (budget.h) */
} mst_device_outcome;

struct mst_device_fit {
    mst_device_outcome outcome;
    bool resolvable; /* evicting pods may help */
    int64_t score;
    uint16_t error_id; /* equal on nodes that fail for the same cause */
};

/* Why a claim of the class cannot be used at all (missing, deleted, not owned), or absent. */
struct mst_str mst_devices_refusal(const struct mst_class *klass);
/* Changes when cached results are stale on nodes that were not touched. */
uint64_t mst_devices_generation(struct mst_devices *devices, const struct mst_class *klass);

/* For a class with mst_devices_needed. Valid until its generation changes by an event. */
struct mst_device_query *mst_device_query(struct mst_devices *devices,
                                          const struct mst_class *klass, struct mst_arena *arena);
/* Why no node can fit, or absent. The other functions require that it is absent. */
struct mst_str mst_query_refusal(const struct mst_device_query *query);
/* Whether some request has alternatives, so that nodes can differ in score. */
bool mst_query_scores(const struct mst_device_query *query);
struct mst_device_fit mst_query_fit(struct mst_device_query *query, uint32_t row);
/* Whether the error is only a request for all devices while a pool is incomplete or invalid. */
bool mst_fit_awaits_pool(struct mst_device_fit fit);
/* kube-scheduler's message for an outcome on the row. */
struct mst_str mst_query_reason(struct mst_device_query *query, uint32_t row,
                                struct mst_device_fit fit, struct mst_arena *arena);
/* Whether placing or removing the pod can change the class's result on other nodes. */
bool mst_query_linked(const struct mst_device_query *query, uint32_t pod);
/* An upper bound on the pods of the class that the row can take. */
int64_t mst_query_room(struct mst_device_query *query, uint32_t row);

#endif
