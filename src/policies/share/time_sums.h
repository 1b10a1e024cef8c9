/*
 * time_sums.h - amounts by the second at which they began.
 *
 * Invariants: the entries are sorted by time, and each amount is positive.
 */
#ifndef MST_TIME_SUMS_H
#define MST_TIME_SUMS_H

#include "base/mem.h"

struct mst_time_sum {
    int64_t at_s, amount;
};
typedef MST_VEC(struct mst_time_sum) mst_time_sums;

/* A negative amount takes back what was added for that second. */
void mst_time_sums_add(mst_time_sums *sums, int64_t at_s, int64_t amount);
/* Returns the total from that second on. O(the entries that count). */
int64_t mst_time_sums_since(const mst_time_sums *sums, int64_t from_s);
/* Returns how much that total falls short of `amount`, or 0. O(the entries that are needed). */
int64_t mst_time_sums_shortfall(const mst_time_sums *sums, int64_t from_s, int64_t amount);

#endif
