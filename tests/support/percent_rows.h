/*
 * percent_rows.h - amounts of cpu and memory that scorers by percent (plugins/percent.h) might get
 * wrong: whole percents, one unit beside them, nothing allocatable, overfull, huge, negative.
 */
#ifndef MST_TESTS_PERCENT_ROWS_H
#define MST_TESTS_PERCENT_ROWS_H

#include "base/rng.h"
#include "cluster/nodes.h"

int64_t percent_random(struct mst_rng *rng, uint32_t bits);

/* An allocatable of up to `bits` bits; half of them round numbers. */
int64_t percent_allocatable(struct mst_rng *rng, uint32_t bits);

/* What is used so that with the request a whole percentage is, or just is not, taken. */
int64_t percent_used(struct mst_rng *rng, int64_t alloc, int64_t request);

/*
 * Fills the first two resources of every row. odd_of_64: how many rows in 64 are of the kinds
 * above; the others are random.
 */
void percent_rows_fill(struct mst_nodes *nodes, struct mst_rng *rng, uint32_t bits,
                       const int64_t *request, uint32_t odd_of_64);

/* Requests to go with rows of that size, now and then larger than any of them. */
int64_t percent_request(struct mst_rng *rng, uint32_t bits);

#endif
