/*
 * random_json.h - random JSON texts for the codec's property tests: valid ones, and mutations.
 */
#ifndef MST_RANDOM_JSON_H
#define MST_RANDOM_JSON_H

#include "base/mem.h"
#include "base/rng.h"

uint32_t random_below(struct mst_rng *rng, uint32_t bound);

void random_space(struct mst_rng *rng, struct mst_buf *out);

/* The inside of a string. Pieces that are special to JSON, YAML or both come up often. */
void random_string(struct mst_rng *rng, struct mst_buf *out);

/* Canonical numbers only: YAML and JSON give the same text for them. */
void random_number(struct mst_rng *rng, struct mst_buf *out);

void random_scalar(struct mst_rng *rng, struct mst_buf *out);

/* Keys may repeat only if `repeat`. */
void random_value(struct mst_rng *rng, struct mst_buf *out, uint32_t depth, bool repeat);

/* Changes, removes, doubles or inserts a byte or two. */
void random_mutation(struct mst_rng *rng, struct mst_buf *text);

#endif
