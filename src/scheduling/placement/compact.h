/*
 * compact.h - a gang with accelerators prefers one model and few network domains without asking.
 *
 * The cluster's levels (packing/levels.h) are tried like those of the annotation
 * topology-preferred, within the domain that the group's own constraints have led to.
 *
 * A job that ranks nodes gets the best ones of one model, even in several domains. Nodes without a
 * level's label are used only when no domain holds the gang.
 *
 * Invariants: a gang gets at least the members that it would get without this preference.
 *             Members without accelerators are neither confined, nor do they anchor the others.
 */
#ifndef MST_PLACEMENT_COMPACT_H
#define MST_PLACEMENT_COMPACT_H

#include "framework/placements.h"
#include "placement/placement.h"

/* Returns the levels if the root is a gang with pending members that they concern, or NULL. */
const struct mst_levels *mst_compact_levels(const struct mst_placer *placer,
                                            const struct mst_group_try *t);
/* Places a root like mst_place_group. If it returns false, nothing has changed. */
bool mst_place_compactly(const struct mst_placer *placer, struct mst_group_try *t,
                         struct mst_scope scope);

/* What one group of such a gang prefers. */
struct mst_compact {
    mst_sym_list keys;
    mst_anchors anchors;
    uint32_t spread_tier;  /* This is the widest network level that its terms name, or 0. */
    uint32_t network_tier; /* 1 if the first key is that of the node, and else 0 */
    bool spreads, spreads_over_nodes; /* Its terms name a network level; they name host names. */
    bool one_per_node;                /* Its members avoid each other's nodes. */
    bool by_role; /* Its roles prefer different nodes, so each is placed by itself. */
};
/* Returns false for a single pod, and for a group whose own preferences could contradict. */
bool mst_compact_of(const struct mst_placer *placer, const struct mst_group_try *t,
                    struct mst_scope scope, struct mst_compact *out);

/* Members of one PodGroup that request accelerators and have the same mst_class_role. */
struct mst_role {
    uint64_t id;
    uint32_t count;
};
enum { MST_ROLES_MAX = 8 };
struct mst_roles {
    uint32_t n; /* A group with too many has none. */
    struct mst_role v[MST_ROLES_MAX];
    uint8_t *of; /* Each member has an index, or MST_ROLES_MAX without accelerators. */
};
struct mst_roles mst_roles_of(const struct mst_placer *placer, const struct mst_levels *levels,
                              const struct mst_group_try *t);

/* Returns whether a group or pod below `t`, or with `itself` also `t`, has topology-preferred. */
bool mst_states_preference(const struct mst_cluster *cluster, const struct mst_group_try *t,
                           bool itself);
/* Returns whether pods of the class keep away from a node that runs a pod with these labels. */
bool mst_avoids(const struct mst_cluster *cluster, const struct mst_class *klass, uint32_t labels);
/* Returns the weight of the pod's preferred node affinity on each row, or NULL without one. */
int64_t *mst_affinity_of_rows(const struct mst_placer *placer, uint32_t pod);

#endif
