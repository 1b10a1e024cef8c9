/*
 * idle_cards.h - what keeps pods from accelerators that are free.
 *
 * On a busy cluster most nodes lack accelerators, even when enough of them idle on the others.
 *
 * Not here: counting the devices of DRA drivers, which the caller does.
 */
#ifndef MST_IDLE_CARDS_H
#define MST_IDLE_CARDS_H

#include "cluster/cluster.h"

struct mst_card_demand {
    const struct mst_usage *usage; /* of each pod */
    int64_t pods;
    const uint32_t *rows; /* the nodes that the pods may use */
    uint32_t row_count;
    const int64_t *by_devices; /* for each of `rows`, the pods that its DRA devices take; or NULL */
};

struct mst_lack {
    uint32_t resource;
    int64_t largest;   /* the most that is free of it beside free accelerators */
    const char *where; /* a phrase such as " on the nodes with free GPUs" */
};

/*
 * Finds the resource that keeps most pods out. Returns false unless the nodes have the accelerators
 * for all pods, and too little of something else. O(rows * resources).
 */
bool mst_lack_beside_cards(const struct mst_cluster *c, struct mst_card_demand demand,
                           struct mst_lack *out);
/* Whether `by_devices` is given, and too small for the pods whatever else the nodes lack. */
bool mst_lacks_devices(struct mst_card_demand demand);

#endif
