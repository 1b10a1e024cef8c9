/*
 * refusals.h - lists the nodes whose kubelets have recently refused a job's pods, or on which its
 * pods keep failing first or could not start.
 *
 * The policy `refusals` keeps the list, and placement/avoid.h reads it within trials.
 */
#ifndef MST_CLUSTER_REFUSALS_H
#define MST_CLUSTER_REFUSALS_H

#include "cluster/cluster.h"

struct mst_refusal {
    mst_sym ns, node;
    uint64_t lineage;
    int64_t at_s;
    uint64_t gang;     /* An entry for failures also concerns the gang with this mst_gang_key. */
    uint32_t failures; /* So many in a row began on the node; 0: its kubelet has refused a pod. */
    uint64_t first;    /* of a streak: a hash of the UID of the pod that left at `at_s` */
    bool counted;      /* of a streak: the failure of that pod is among `failures` */
};
typedef MST_VEC(struct mst_refusal) mst_refusal_vec; /* The newest comes first. */

struct mst_refusals {
    mst_refusal_vec list;
    mst_refusal_vec streaks; /* one per job that has had a failure; only the policy reads them */
};

/* Returns a hash of the name of the group's root, which a restart keeps, or 0 without a group. */
static inline uint64_t mst_gang_key(const struct mst_cluster *c, uint32_t group)
{
    const uint32_t root = group == MST_ROW_NONE ? group : c->groups.v[group].tree.root;
    return root == MST_ROW_NONE ? 0 : mst_hash(c->groups.v[root].name.p, c->groups.v[root].name.n);
}

/* The caller compares the namespaces. */
static inline bool mst_refusal_concerns(const struct mst_refusal *r, uint64_t lineage,
                                        uint64_t gang)
{
    return r->lineage == lineage || (gang && r->gang == gang);
}

#endif
