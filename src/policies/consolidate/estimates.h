/*
 * estimates.h - requests and free capacity as the estimates of a plan see them.
 *
 * All accelerators are one resource, so the estimates are the same for a device plugin and for DRA.
 * Other devices that a DeviceClass provides are left to the filters.
 */
#ifndef MST_CONSOLIDATE_ESTIMATES_H
#define MST_CONSOLIDATE_ESTIMATES_H

#include "context/context.h"
#include "packing/card_count.h"

enum { MST_RES_CARDS = UINT32_MAX - 1 }; /* in place of a column of the nodes */

struct mst_request_amount {
    uint32_t resource;
    double amount;
};
typedef MST_LIST(struct mst_request_amount) mst_request_amounts;

struct mst_estimates {
    struct mst_card_count cards;
    struct mst_arena *arena;
    struct mst_map lists; /* by pod */
};

/* For the profile of this pod. */
struct mst_estimates mst_estimates_of(const struct mst_engine *engine, uint32_t pod,
                                      struct mst_arena *arena);
void mst_estimates_done(struct mst_estimates *estimates);

/* The amounts are positive. */
mst_request_amounts mst_estimate_requests(struct mst_estimates *estimates, uint32_t pod);
double mst_estimate_request(struct mst_estimates *estimates, uint32_t pod, uint32_t resource);
double mst_estimate_free(const struct mst_estimates *estimates, uint32_t row, uint32_t resource);
bool mst_estimate_fits(const struct mst_estimates *estimates, mst_request_amounts wanted,
                       uint32_t row);

#endif
