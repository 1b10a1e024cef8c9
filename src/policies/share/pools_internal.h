/*
 * pools_internal.h - the state of node pools.
 *
 * A set of pools is a mask. The pools that queues name come first, and all beyond the 63rd share
 * the last bit. A pod with a node or a nomination is charged in the pool of that node.
 *
 * A pending job has one option for each pool that it can be tried in. Its *view* is the set of
 * options that its pods' amounts and its `next` show. That is the chosen pool during a trial, and
 * otherwise the open pools in which it has the most rights. No sum depends on the view.
 */
#ifndef MST_POOLS_INTERNAL_H
#define MST_POOLS_INTERNAL_H

#include "cluster/members.h"
#include "cluster/victim_rule.h"
#include "share/ledger.h"
#include "share/pools.h"

struct mst_share;
struct mst_share_job;

#define MST_POOL_BIT(pool) (UINT64_C(1) << (pool))

/* This is what the nodes mean to the selectors and tolerations of a class. */
struct mst_reach {
    uint64_t selected, tolerated;  /* The second is a part of the first. */
    bool by_name;                  /* It names its pools, so no new node can add another. */
    int32_t liking[MST_POOLS_MAX]; /* Each is the best preferred affinity of a node. */
};

struct mst_pod_pools {
    uint64_t possible;
    uint64_t fallback; /* It uses this pool while its job tries one that it cannot use. */
    uint64_t view;
    bool pooled; /* It requests a resource that is counted by pool. */
};

/* Each mask has the options in which the job is so. The later ones are parts of `open`. */
struct mst_pool_standing {
    uint64_t open, preempts;
    uint64_t rights[MST_RIGHTS_WITHIN_GUARANTEE + 1]; /* It has at least these. */
    uint64_t strongest;    /* The job has the most rights, by the outermost level that differs. */
    uint64_t inner_rights; /* not a mask: the sum of its rights beyond level 0 */
};

struct mst_job_pools {
    struct mst_pool_list options;
    bool spans;       /* No member is pooled, so each option includes the ones before it. */
    uint64_t key;     /* It is a hash of the options and of each member's pools. */
    uint64_t reached; /* Some member can use each of these pools. */
    uint64_t viable;  /* In these options, the limits and the capacity are large enough. */
    uint64_t view, resting;
    struct mst_pool_standing seen;
    int64_t amounts[]; /* Each option has its `next`, then its `pending`. */
};

struct mst_confined_pod {
    uint32_t pod, own_class;
};

struct mst_pools {
    mst_sym key;
    bool on;                  /* The tree in force uses pools. */
    bool postpones_guarantee; /* The attempt returns to a pool where it reclaims at little cost. */
    MST_VEC(mst_sym) names;
    struct mst_map positions;            /* It maps a name to its index in `names`. */
    uint64_t present;                    /* These have a node. */
    uint64_t offering[MST_COUNTERS_MAX]; /* Only the totals of pooled resources have one. */
    struct mst_map nodes; /* It maps a name to a hash of labels and taints, and the pool. */
    bool nodes_changed, relabelled, warning_due;
    struct mst_map reach_ids;
    MST_VEC(struct mst_reach) reaches;
    struct mst_group_log watched; /* These slots may have options. */
    bool continues;  /* The members that this attempt leaves are tried in other pools next. */
    uint32_t chosen; /* This slot, less 1, has a chosen pool. */
    MST_VEC(struct mst_confined_pod) confined;
};

/* ---- pool_nodes.c ---- */

void mst_pools_done(struct mst_pools *pools);
/* Returns whether the node has moved to another pool. */
bool mst_pools_note_node(struct mst_share *s, uint32_t row, bool exists);
/* Lists the pools of the tree and the nodes. Returns whether any has another bit now. */
bool mst_pools_list(struct mst_share *s, const struct mst_team_tree *tree);
/* Notes the pending jobs, if nodes have changed in a way that can change their options. */
void mst_pools_note_jobs(struct mst_share *s);
/* Both return a mask, which is empty for an unknown name or for MST_ROW_NONE. */
uint64_t mst_pool_named(const struct mst_share *s, mst_sym name);
uint64_t mst_pool_of_node(const struct mst_share *s, uint32_t row);
uint64_t mst_pools_of_team(const struct mst_share *s, uint32_t team);
mst_sym_list mst_pool_names(const struct mst_share *s, uint64_t pools, struct mst_arena *arena);
/* The result is valid until the next call. */
const struct mst_reach *mst_reach_of(struct mst_share *s, uint32_t pod);
struct mst_str mst_no_pool_text(struct mst_share *s, uint32_t slot, struct mst_arena *arena);

/* ---- pool_options.c ---- */

/* Returns the pools that the pod is charged in. */
uint64_t mst_pools_of_pod(const struct mst_share *s, uint32_t pod, bool in_trial);
/* Returns where it may go: to the pools of its queue, but to no other that has its own amounts. */
uint64_t mst_pools_of_stand_in(const struct mst_share *s, uint32_t stand_in);
/* Sets job->pools, without amounts or a view, and holds a job that can use none. */
void mst_options_find(struct mst_share *s, uint32_t slot, struct mst_share_job *job);
/* Returns the pools that a pending member may use in these options. */
uint64_t mst_member_pools(const struct mst_share *s, const struct mst_share_job *job, uint32_t pod,
                          uint64_t options);
void mst_options_show(struct mst_share *s, uint32_t slot, struct mst_share_job *job, uint64_t view);

/* ---- pool_trials.c ---- */

/* Returns whether the job has a nomination outside the pools in view. */
bool mst_is_nominated_elsewhere(const struct mst_share *s, uint32_t slot);
/* Changes the view of a job that is in the ledger. */
void mst_pools_view(struct mst_share *s, uint32_t slot, uint64_t view);
/* Records the standing with which the job is attempted. */
void mst_pools_begin_attempt(struct mst_share *s, uint32_t slot);
void mst_pools_confine(struct mst_share *s, const struct mst_popped *popped);
void mst_pools_release(struct mst_share *s);
/* Makes the need of the job that has just failed count only its open pools. */
void mst_pools_narrow_need(struct mst_share *s);
/* Brings the resting views up to date, and requeues the jobs that have gained in some pool. */
void mst_pools_poll(struct mst_share *s);

#endif
