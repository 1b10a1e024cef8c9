/*
 * divide.h - divides a parent's share of one resource among its children.
 */
#ifndef MST_DIVIDE_H
#define MST_DIVIDE_H

#include "base/mem.h"

struct mst_claimant {
    int64_t guarantee, demand, weight; /* none is negative; the weight is below 2^40 */
    int32_t priority;
    int64_t share; /* the result */
};

/*
 * Each gets the smaller of guarantee and demand; if `total` is too small, by priority and then in
 * proportion. The rest goes by priority, then in proportion to weight, up to each demand. What
 * rounding leaves goes to the largest remainders, then to the first claimants.
 */
void mst_divide(int64_t total, struct mst_claimant *claimants, uint32_t count,
                struct mst_arena *arena);
/* Likewise, but if the total and the demands are multiples of `unit`, so are the shares. */
void mst_divide_units(int64_t total, int64_t unit, struct mst_claimant *claimants, uint32_t count,
                      struct mst_arena *arena);

#endif
