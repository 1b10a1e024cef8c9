/*
 * placement.h - places the members of a group. The scheduling cycle, preemption and explanations
 * all call mst_place, so they cannot disagree.
 *
 * Every function works on the caller's open transaction. After a success the placed members are
 * assumed on their nodes. After a failure the members' states describe the attempt that is
 * reported, some of them may still be assumed, and the caller must call mst_placer_rollback.
 *
 * Not here:   effects, the queue, condition texts (cycle/).
 */
#ifndef MST_PLACEMENT_H
#define MST_PLACEMENT_H

#include "placement/placer.h"
#include "placement/search_outcome.h"

/* What happens to the nominatedNodeName of a pod that is not scheduled. */
typedef enum { MST_NNN_KEEP, MST_NNN_CLEAR, MST_NNN_SET } mst_nnn;

typedef enum {
    MST_MEMBER_UNTRIED,
    MST_MEMBER_PLACED,
    MST_MEMBER_REJECTED,
    MST_MEMBER_DISCARDED, /* found a node, but its branch of a tree failed and was rolled back */
} mst_member_state;

struct mst_member {
    uint32_t pod;
    mst_member_state state;
    uint32_t order; /* the placement is valid in this order; ties keep the order of the members */
    struct mst_pick pick;             /* placed: the node; rejected: message and slots */
    const struct mst_node_set *nodes; /* where it was tried; preemption moves it only within */
    uint64_t other_slots;             /* plugins that kept the group out of other domains */
    mst_nnn nominated;                /* set by the cycle when the group is not scheduled */
    mst_sym seat;                     /* with MST_NNN_SET */
};

/* True if the member found a node, whether or not it keeps it. */
static inline bool mst_member_fitted(const struct mst_member *m)
{
    return m->state == MST_MEMBER_PLACED || m->state == MST_MEMBER_DISCARDED;
}

struct mst_domain_fit {
    const struct mst_node_set *nodes;
    uint32_t placed;
};

/* The last topology level that was tried. */
struct mst_domain_result {
    mst_sym key;                          /* MST_SYM_NONE: the group was not confined to a domain */
    uint32_t count;                       /* its candidate domains */
    bool pinned;                          /* running members have excluded the others */
    const struct mst_node_set *nodes;     /* the domain of the result; NULL if there is none */
    MST_LIST(struct mst_domain_fit) fits; /* with keep_going: every domain that was tried */
};

/* One attempt for a PodGroup or a CompositePodGroup: its input, then its result. */
struct mst_group_try {
    uint32_t group;
    const struct mst_framework *fw;
    /* Pending pods in scheduling order. Those of a child are a slice of its parent's. */
    struct mst_member *members;
    uint32_t member_count;
    struct mst_group_try *children; /* of a composite, in child order */
    uint32_t child_count;

    uint32_t scheduled_before;        /* members that were assumed or bound already */
    uint32_t placed;                  /* members in state MST_MEMBER_PLACED */
    bool refused_early;               /* before the first pod */
    bool nothing_new;                 /* feasible, but no pod was placed */
    bool waits;                       /* for extenders; the other results are undefined */
    mst_code code;                    /* MST_SUCCESS, MST_UNSCHEDULABLE, MST_ERROR */
    struct mst_str text;              /* PlacementFeasible's, or the error's */
    struct mst_search_outcome search; /* of a root whose greedy pass failed */
    struct mst_domain_result domains;

    bool awaits_volume; /* The root is nominated instead of bound, and `text` names the claim. */

    /* Set by the cycle at PodGroupPostFilter. */
    bool evicting;       /* preemption found victims */
    struct mst_str post; /* the plugin's message, or empty */
    bool asks_what_if;   /* input: run preemption even if the policy is Never */
};

/* Returns whether a group that is not scheduled has found its nodes all the same. */
static inline bool mst_group_is_nominated(const struct mst_group_try *t)
{
    return t->evicting || t->awaits_volume;
}

/* The whole algorithm for a root group (avoid.c). It fails if it places no new pod. */
void mst_place(const struct mst_placer *placer, struct mst_group_try *t, struct mst_scope scope);

/* The unavailable kinds that the first such member needs (mst_framework_lacks), or 0. */
mst_kinds mst_members_lack(const struct mst_framework *fw, const struct mst_member *members,
                           uint32_t count);

/* Places one group of a tree, or a standalone PodGroup, in its best domain (domains.c). */
void mst_place_group(const struct mst_placer *placer, struct mst_group_try *t,
                     struct mst_scope scope);

/* One pass over the members of a PodGroup, each on its best node. Replaces earlier results. */
void mst_place_members(const struct mst_placer *placer, struct mst_group_try *t,
                       struct mst_scope scope);

/* Runs PlacementFeasible and stores its code and text in `t`. False: the attempt cannot succeed. */
bool mst_place_feasible(const struct mst_placer *placer, struct mst_group_try *t,
                        struct mst_progress progress);

/*
 * Assumes the placed members of a result that was rolled back, without filtering them again.
 * False: Reserve failed, and `t` holds the error.
 */
bool mst_place_again(const struct mst_placer *placer, struct mst_group_try *t,
                     struct mst_scope scope);

/* A new attempt with the same groups and pods as `t`, and no results. */
struct mst_group_try *mst_group_try_clone(const struct mst_group_try *t, struct mst_arena *arena);

/* Returns a hash of the member's index, or else of its name. A replacement has the same. */
uint64_t mst_index_key(const struct mst_cluster *cluster, uint32_t pod);

#endif
