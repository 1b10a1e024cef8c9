/*
 * placements.h - the input and output of PlacementGenerate and PlacementScore plugins.
 */
#ifndef MST_FRAMEWORK_PLACEMENTS_H
#define MST_FRAMEWORK_PLACEMENTS_H

#include "cluster/topology.h"
#include "framework/plugin.h"

enum { MST_TOPOLOGY_LEVELS_MAX = 8, MST_TIER_REQUIRED = MST_TOPOLOGY_LEVELS_MAX };

/* The rows of running members, beside which the pending ones should be. */
typedef MST_LIST(uint32_t) mst_anchors;

struct mst_placement_request {
    uint32_t group;                    /* a PodGroup or a CompositePodGroup */
    const struct mst_node_set *parent; /* a domain's; NULL: all nodes */
    uint32_t tier; /* 0: the most preferred placements; past the preferred ones: the required */
    struct mst_arena *arena;
    /* If there are `levels`, they replace the group's own, and only `anchors` count as running. */
    mst_sym_list levels;
    mst_anchors anchors;
};

/* It starts as the one placement `parent`, which means no constraint. */
struct mst_placements {
    const struct mst_node_set **v; /* of disjoint domains */
    uint32_t n;
    mst_sym key;        /* the label that each of them shares, or MST_SYM_NONE */
    bool preferred;     /* one must hold every pending member, else the next tier applies */
    bool pinned;        /* running members have excluded the other domains */
    mst_sym_list inner; /* levels within a placement to use few domains of, narrowest first */
    struct mst_str error;
};

/* A placement and the pods proposed for it. They are not on its nodes while it is scored. */
struct mst_proposal {
    struct mst_domain *domain;
    const uint32_t *pods;
    uint32_t pod_count;
    int64_t capacity; /* how many pods like most members the domain has free capacity for */
};

/* The class of most members. */
struct mst_typical_member {
    const struct mst_class *klass; /* NULL: no node can take it */
    const mst_verdict *verdict;    /* [row]: of the node-local filters */
    uint64_t version;              /* changes with anything but the nodes' own state */
};

struct mst_proposals {
    uint32_t group;
    uint32_t pending; /* members that the attempt tries to place */
    const struct mst_proposal *v;
    uint32_t n;
    struct mst_arena *arena;
    struct mst_typical_member typical;
};

#endif
