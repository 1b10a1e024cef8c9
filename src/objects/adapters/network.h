/*
 * network.h - Volcano's HyperNodes and Koordinator's ClusterNetworkTopology, as node label keys.
 *
 * The engine knows topology only by node labels. HyperNodes list their nodes instead, so each tier
 * becomes a label in memory, whose value is the node's widest HyperNode of at most that tier.
 *
 * A gang that allows tier 2 stays in a HyperNode of tier 1 if it fits. A tier above the highest is
 * the whole cluster. Nodes are selected by exactMatch, regexMatch or labelMatch, but children only
 * by exactMatch. A layer's key is its first labelKey in the ClusterNetworkTopology `default`.
 */
#ifndef MST_ADAPTERS_NETWORK_H
#define MST_ADAPTERS_NETWORK_H

#include "adapters/adapter_internal.h"

/* Zero-initialised is valid. */
struct mst_network {
    struct mst_map specs;  /* HyperNode name -> struct mst_buf * with JSON */
    struct mst_buf layers; /* JSON of the ClusterNetworkTopology's spec */
    bool stale, used;

    /* Built from the above. */
    struct mst_arena arena;
    MST_VEC(struct mst_hyper_node) hyper_nodes; /* by tier, then name */
    MST_VEC(struct mst_tier) tiers;             /* ascending */
    MST_VEC(struct mst_node_rule) rules;        /* in the order of hyper_nodes */
    struct mst_map nodes, parents, tier_names;  /* name -> index of hyper_nodes */
    const struct mst_value *layer_list;
    struct mst_str error; /* of the first malformed HyperNode */
};
void mst_network_done(struct mst_network *n);

/* Takes an object of either kind; sets `stale` if its spec has changed. */
void mst_network_object(struct mst_network *n, const struct mst_object *object, bool exists);
/* Clears `stale`. The look-ups below use the last build. */
void mst_network_build(struct mst_network *n, struct mst_syms *syms);

/* See mst_adapters_node_labels. O(patterns and label selectors). */
mst_labels mst_network_labels(const struct mst_network *n, const struct mst_syms *syms,
                              struct mst_str node, mst_labels labels, struct mst_arena *arena);
/* The key of a tier, given by number or name; else an absent span. */
struct mst_str mst_network_tier_key(struct mst_layout *l, struct mst_str tier);
/* If the part has the key of a tier, makes it prefer the lowest tier that fits. */
void mst_network_prefer_low_tiers(struct mst_layout *l, struct mst_gang_part *part);
/* In Volcano, a tier above the highest HyperNode is the whole cluster. */
bool mst_network_tier_is_cluster(const struct mst_layout *l, struct mst_str tier);
/* The key of a Koordinator layer, or an absent span. */
struct mst_str mst_network_layer_key(const struct mst_layout *l, struct mst_str layer);

#endif
