/*
 * levels.h - the topology levels of the nodes with accelerators, found from their labels.
 *
 * A label is a level only if it tells such nodes apart, and does so differently from the others.
 *
 * A label that splits an NVLink domain is skipped. A node that lacks its rack's zone or model is
 * outside that rack, and a model from a label is never compared with one from a device.
 *
 * Invariants: the result depends only on the nodes, their devices and the arguments.
 * Not here:   how gangs use the levels (placement/compact.h).
 */
#ifndef MST_PACKING_LEVELS_H
#define MST_PACKING_LEVELS_H

#include "api/device_names.h"
#include "packing/accelerators.h"

#define MST_LEVEL_NODE "kubernetes.io/hostname"

enum { MST_NETWORK_LEVELS_MAX = 6, MST_MODEL_LEVELS_MAX = 2 };
enum { MST_LEVELS_MAX = MST_NETWORK_LEVELS_MAX + MST_MODEL_LEVELS_MAX };

/* A site can name the keys of its network. Naming none turns all levels off, the models too. */
struct mst_level_args {
    bool named;
    uint32_t n;
    mst_sym keys[MST_NETWORK_LEVELS_MAX];
};

struct mst_level {
    uint32_t domain_count;
    uint32_t node_count; /* So many nodes with accelerators have the label. */
    uint32_t *domain_of; /* Each row has a number from 1, or 0 without label or accelerators. */
};

/* The network's levels come first, narrowest first. The models follow, as the widest levels. */
struct mst_levels {
    struct mst_level_args args;
    mst_sym_list wanted; /* It is borrowed; see mst_accelerators_find. */

    uint64_t version;
    struct mst_arena arena;
    struct mst_accelerators accelerators;
    uint32_t n, network_count;
    mst_sym keys[MST_LEVELS_MAX];
    struct mst_level v[MST_LEVELS_MAX];
    MST_LIST(uint32_t) rows;        /* These nodes have accelerators. */
    MST_LIST(uint32_t) sliced_rows; /* the nodes that offer time slices */
    bool has_node_level;            /* Gangs of small pods get MST_LEVEL_NODE before `keys`. */
    struct mst_rack_use *use;       /* See rack_use.h. */
};

/* The caller sets `args` and `wanted`, and zeroes the rest. O(1) unless the nodes have changed. */
void mst_levels_update(struct mst_levels *levels, const struct mst_cluster *cluster);
void mst_levels_done(struct mst_levels *levels);

/* Adds a label with the model of the node's DRA devices, unless another label names a model. */
mst_labels mst_labels_with_model(const struct mst_cluster *cluster, mst_sym node, mst_labels labels,
                                 struct mst_arena *arena);
/* Returns false for an absent or empty value, and for those that owners set when they know none. */
bool mst_level_value_is_known(const struct mst_syms *syms, mst_sym value);
/* Returns whether the pod requests accelerators or has device claims. */
bool mst_levels_concern(const struct mst_levels *levels, const struct mst_cluster *cluster,
                        uint32_t pod);
/* Returns MST_SYM_NONE if the model is unknown, or the cluster has only one. */
mst_sym mst_levels_model(const struct mst_levels *levels, const struct mst_nodes *nodes,
                         uint32_t row);
/* This order keeps the nodes of each domain together. */
int mst_levels_compare(const struct mst_levels *levels, uint32_t row_a, uint32_t row_b);

#endif
