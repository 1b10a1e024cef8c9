/*
 * card_count.h - a pod's accelerators and a node's free ones as one number, whether a device plugin
 * or a DRA driver provides them.
 *
 * The number adds up all kinds, so it serves estimates and comparisons. Filters decide what fits.
 */
#ifndef MST_PACKING_CARD_COUNT_H
#define MST_PACKING_CARD_COUNT_H

#include "packing/accelerators.h"

struct mst_card_count {
    const struct mst_cluster *cluster;
    uint32_t profile;
    struct mst_accelerators kinds;
    struct mst_takes_memo memo;
};

/* `wanted` is as for mst_accelerators_find, which this costs. */
struct mst_card_count mst_card_count_of(const struct mst_cluster *cluster, uint32_t profile,
                                        mst_sym_list wanted);
void mst_card_count_done(struct mst_card_count *count);

/* Returns whether a request of this resource is one for accelerators. */
bool mst_card_count_includes(const struct mst_card_count *count, mst_sym resource);
/* Both return cards in units of MST_CARD. A claim that does not exist yet counts as none. */
int64_t mst_card_count_pod(struct mst_card_count *count, uint32_t pod);
int64_t mst_card_count_free(const struct mst_card_count *count, uint32_t row);

#endif
