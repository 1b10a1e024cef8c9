/*
 * accelerators.h - which extended resources and DRA drivers count as accelerators, and what a node
 * has free of one of them.
 */
#ifndef MST_PACKING_ACCELERATORS_H
#define MST_PACKING_ACCELERATORS_H

#include "dra/cards.h"

enum { MST_ACCELERATORS_MAX = 16 };
enum { MST_UNITS_MAX = 1 << 20 }; /* of one extended resource on a node or in a pod; more are cut */

struct mst_accelerator {
    mst_sym name;
    uint32_t column; /* MST_RES_NONE: a DRA driver */
    int32_t most;    /* extended resource: the largest amount on one node */
};

struct mst_accelerators {
    uint32_t n;
    struct mst_accelerator v[MST_ACCELERATORS_MAX]; /* by name; unused entries are zero */
};

/*
 * Those of `wanted` that some node offers. If that is empty: all but network and virtualisation
 * devices, and resources that come by the thousand. O(nodes * extended resources).
 */
struct mst_accelerators mst_accelerators_find(const struct mst_cluster *cluster,
                                              mst_sym_list wanted);
/* Whether the function above would take it. */
bool mst_accelerator_counts(const struct mst_syms *syms, mst_sym_list wanted,
                            struct mst_accelerator accelerator);
/* The result of mst_accelerators_find holds while this number does. */
uint64_t mst_accelerators_version(const struct mst_cluster *cluster);

/* What is free on a node. Without padding, so equal values have equal bytes. */
struct mst_spare {
    int64_t cpu, memory;
    struct mst_cards cards;
    int32_t users; /* pods on the node that hold some of the cards */
};

/* Of the row, with no cards and no users. */
static inline struct mst_spare mst_spare_of(const struct mst_nodes *nodes, uint32_t row)
{
    return (struct mst_spare){ .cpu = mst_nodes_free(nodes, MST_RES_CPU, row),
                               .memory = mst_nodes_free(nodes, MST_RES_MEMORY, row) };
}
struct mst_cards mst_accelerator_cards(const struct mst_cluster *cluster,
                                       const struct mst_accelerator *accelerator, uint32_t row);
/* O(pods on the row). */
int32_t mst_accelerator_users(const struct mst_cluster *cluster,
                              const struct mst_accelerator *accelerator, uint32_t row);

/* What a pod requests. */
struct mst_appetite {
    int64_t cpu, memory;
    struct mst_takes takes;
};
/* Without its claims. */
struct mst_appetite mst_appetite_of(const struct mst_accelerators *accelerators,
                                    const struct mst_usage *usage);

#endif
