/*
 * domain_tally.h - sums per topology domain, and the largest of them.
 */
#ifndef MST_DOMAIN_TALLY_H
#define MST_DOMAIN_TALLY_H

#include "cluster/nodes.h"

/* Zero-initialised is valid; it is reused to avoid allocations. */
struct mst_domain_tally {
    MST_VEC(int64_t) by_value;
    MST_VEC(mst_sym) used;
    const mst_sym *values; /* the label column, or NULL */
    int64_t max;
};
void mst_domain_tally_reset(struct mst_domain_tally *tally, struct mst_nodes *nodes, mst_sym key);
void mst_domain_tally_add(struct mst_domain_tally *tally, uint32_t row, int64_t count);
void mst_domain_tally_done(struct mst_domain_tally *tally);

#endif
