/*
 * stand_in.h - the life of a stand-in (cluster/movable.h): what it takes over from a pod, what it
 * passes on to the replacement, how it makes way for that, and how it ends.
 *
 * Not here: who gets one, and for how long (consolidate/, restart/); where (restart/relocate.h).
 */
#ifndef MST_STAND_IN_H
#define MST_STAND_IN_H

#include "cycle/trial.h"
#include "packing/levels.h"

enum { MST_DOMAINS_MAX = 5 }; /* Each group on the way to the root has one at most. */

/* The topology domains that a pod must share, innermost first. */
struct mst_domains {
    mst_sym keys[MST_DOMAINS_MAX];
    uint64_t scopes[MST_DOMAINS_MAX]; /* Hashes of the groups whose pods share each. */
    uint32_t n;
};

/* How a stand-in has lost a node. The values are stored (restart/stored.h). */
typedef enum { MST_LOSS_NONE, MST_LOSS_DRAINED, MST_LOSS_FAILED } mst_node_loss;

struct mst_stand_in {
    uint32_t row;
    mst_sym node; /* It is MST_SYM_NONE while no node has room. */
    bool lifted;  /* Its pod is in a trial. */
    bool had_claims;
    uint64_t claims_seen; /* The demand of its replacement at the last review. */
    bool outranked;       /* A job may have taken its room under a limit since the last step. */

    /* The state of restart/relocate.h. */
    struct mst_domains required;
    /* The labels of its first node: the required keys, then the cluster's levels. */
    struct mst_label place[MST_DOMAINS_MAX + MST_LEVELS_MAX];
    uint32_t place_count;
    uint32_t common_levels; /* At so many of the widest levels, its gang's nodes were one domain. */
    uint64_t kubelet;       /* It prefers nodes with a newer mst_nodes.kubelet, unless this is 0. */
    uint32_t loose;         /* A bit for each required key whose value is being chosen. */
    uint64_t stamp;         /* The newest stamp of any node when its own was last checked. */
    uint32_t team;  /* The team queue at the last check, whose pools and limits apply; 0 before. */
    bool contested; /* A pod that may take the room has come to its node. */
    bool displaced; /* Such a pod has taken the room, and the last check found no other. */
    bool drained;   /* The last check found its node deleted or withdrawn, and took it away. */
    bool sick;      /* The node had a fault when the hold began. */
    mst_node_loss loss; /* the last one */
    bool refused;       /* The kubelet of its node has refused such a pod. */
    bool bare;          /* Restored without its constraints, the stand-in cannot move. */
};

/*
 * Holds the node with the size, rank, queue and times of the pod. If that is bound, the stand-in
 * follows it until mst_stand_in_detach, which must precede its removal.
 */
struct mst_stand_in mst_stand_in_begin(struct mst_engine *engine, mst_nominee_kind kind,
                                       uint32_t pod, mst_sym node, struct mst_str holder);
void mst_stand_in_detach(struct mst_cluster *cluster, const struct mst_stand_in *s);
/* Gives it another node, or none. */
void mst_stand_in_move(struct mst_engine *engine, struct mst_stand_in *s, mst_sym node);

/* Returns whether the pending pod declares no longer a run time. */
bool mst_stand_in_outlasts(const struct mst_engine *engine, const struct mst_stand_in *s,
                           uint32_t pod);
/* Returns whether that is so, and both are unassigned. */
bool mst_stand_in_accepts(const struct mst_engine *engine, const struct mst_stand_in *s,
                          uint32_t pod);
/* Gives it a replacement, or with MST_ROW_NONE takes that away. */
void mst_stand_in_assign(struct mst_cluster *cluster, const struct mst_stand_in *s, uint32_t pod);
/*
 * Decides again whether the replacement inherits, if its claims have come or changed since. If a
 * volume's claim has gone with the old pod, the stand-in loses its volumes, as new ones will come.
 */
void mst_stand_in_review(struct mst_cluster *cluster, struct mst_stand_in *s);

/* Returns whether the trial finds nodes for stand-ins, which precede all reservations. */
static inline bool mst_trial_relocates(const struct mst_cluster *c,
                                       const struct mst_trial_scope *trial)
{
    return trial->popped->pod_count && mst_pod_stands_in(&c->pods.v[trial->popped->pods[0]]);
}

/* Takes it off its node if the trial is of its pod, and returns whether it is. */
bool mst_stand_in_lift(struct mst_engine *engine, struct mst_stand_in *s,
                       const struct mst_trial_scope *trial);
/* Lets the pod of a lifted stand-in try that node first. */
void mst_stand_in_guide(struct mst_cluster *cluster, struct mst_stand_in *s);
/* Undoes both after the trial, unless its pod has got a node there. */
void mst_stand_in_restore(struct mst_cluster *cluster, struct mst_stand_in *s);
/* Removes its row. With `requeue`, the entities that it may have kept out are attempted again. */
void mst_stand_in_end(struct mst_engine *engine, const struct mst_stand_in *s, bool requeue);

#endif
