/*
 * surge.h - keeps a node that joins with a newer kubelet for the members that a drain will
 * displace.
 *
 * The members of one older node get their stand-ins early, on the new node. Nobody knows which node
 * is drained next, so these stand-ins only keep the room, and make way for those of any real loss.
 *
 * The older node must have the same instance type. A node is not kept if a Broken gang needs it, or
 * if it seems bought for a waiting job. No team is charged for it.
 *
 * Invariants: which nodes are kept follows from the objects and the time. No more nodes are kept
 *             than older ones run members, and none beyond MST_KEEP_NS after its creation.
 */
#ifndef MST_RESTART_SURGE_H
#define MST_RESTART_SURGE_H

#include "backlog/stand_in.h"

struct mst_young_node {
    mst_sym name;
    int64_t created_ns;
    uint64_t stamp; /* of its row when `free` was counted */
    int64_t free;   /* accelerators, while older nodes run members */
};

struct mst_early_hold {
    struct mst_stand_in stand_in;
    uint64_t key; /* a hash of the member and the new node */
};

/* Zero-initialised is empty. */
struct mst_surge {
    MST_VEC(struct mst_young_node) young;
    MST_VEC(struct mst_early_hold) holds;
    int64_t due_ns; /* of the next review, while there are young nodes */
    bool has_old;   /* The last review found members on older nodes. */
};
void mst_surge_done(struct mst_surge *surge);

/* Notes the node if it is young, and its kubelet is known. */
void mst_surge_node_added(struct mst_engine *engine, struct mst_surge *surge, uint32_t row,
                          struct mst_time created);
/* Has the next step review the holds, if the node is young. */
void mst_surge_node_changed(struct mst_surge *surge, mst_sym name);
/* A review costs O(nodes) for each young node, and O(pods) if older kubelets exist. */
void mst_surge_poll(struct mst_engine *engine, struct mst_surge *surge);
/* Takes the holds off their nodes if the trial is of displaced pods, until mst_surge_restore. */
void mst_surge_lift(struct mst_engine *engine, struct mst_surge *surge,
                    const struct mst_trial_scope *trial);
void mst_surge_restore(struct mst_engine *engine, struct mst_surge *surge);

#endif
