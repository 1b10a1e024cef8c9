/*
 * tree.h - the tree of team queues, and the leaf to which a job belongs.
 *
 * In code a team queue is a "team", because "queue" is the scheduling queue.
 *
 * Owns:       all that a tree points to. A tree never changes; an edit makes a new one (store.h).
 * Invariants: teams[0] is the cluster. The order is depth first with siblings by name, so the
 *             subtree of team i is [i, end). Amounts are as in struct mst_request: CPU in
 *             thousandths, all else in whole units. unlent <= guarantee <= limit.
 */
#ifndef MST_TEAMS_TREE_H
#define MST_TEAMS_TREE_H

#include "api/types.h"
#include "base/map.h"

/* On a group, a pod or a namespace. */
#define MST_LABEL_QUEUE "scheduling.muster/queue"
#define MST_LABEL_USER "scheduling.muster/user"
/* On a foreign Queue: who may submit to it. */
#define MST_ANN_NAMESPACES "scheduling.muster/namespaces"
/* These annotations are the maxRuntime and the maxRunningJobs of such a Queue. */
#define MST_ANN_TIME_LIMIT "scheduling.muster/max-runtime"
#define MST_ANN_JOB_CAP "scheduling.muster/max-running-jobs"
/* These are its allocation and its whenSpent. */
#define MST_ANN_ALLOCATION "scheduling.muster/allocation"
#define MST_ANN_WHEN_SPENT "scheduling.muster/when-spent"
#define MST_TIME_LIMIT_MIN_NS (60 * MST_NS_PER_S)
#define MST_LABEL_NODE_GROUP "volcano.sh/nodegroup-name"
#define MST_LABEL_KAI_POOL "kai.scheduler/node-pool"
/* On Volcano's Queues; they are only reported as ignored. */
#define MST_ANN_HIERARCHY "volcano.sh/hierarchy"
#define MST_ANN_HIERARCHY_WEIGHTS "volcano.sh/hierarchy-weights"
#define MST_TEAM_DEFAULT "default"
#define MST_DEVICE_CLASS_PREFIX "deviceclass/"
#define MST_TEAM_RESOURCES                                                                         \
    "write cpu, memory, pods, a name such as nvidia.com/gpu, or deviceclass/NAME"

#define MST_TEAM_NONE UINT32_MAX
#define MST_TEAM_UNLIMITED INT64_MAX
/* No other amount is larger, sums of guarantees included. */
#define MST_TEAM_AMOUNT_MAX (INT64_C(1) << 60)
enum {
    MST_TEAM_ROOT = 0,
    MST_TEAMS_MAX = 10000,
    MST_TEAM_DEPTH_MAX = 16, /* of a leaf; the cluster has depth 0 */
    MST_TEAM_RESOURCES_MAX = 64,
    MST_TEAM_POOLS_MAX = 63,
    MST_TEAM_WEIGHT_ONE = 1000, /* weights are in thousandths */
    MST_TEAM_WEIGHT_MAX = 1000000 * MST_TEAM_WEIGHT_ONE,
};

typedef enum {
    MST_TEAMS_OFF,
    MST_TEAMS_CONFIG_MAP,
    MST_TEAMS_VOLCANO,
    MST_TEAMS_KAI,
} mst_team_source;

struct mst_team_resource {
    mst_sym name;         /* "cpu", "nvidia.com/gpu", "deviceclass/NAME"; each may end in "@POOL" */
    mst_sym device_class; /* NAME, or MST_SYM_NONE */
    bool guaranteed;      /* some guarantee names it, so it is shared by default */
};

struct mst_team_amounts {
    int64_t guarantee; /* a parent without its own has its children's sum; at most `limit` */
    int64_t unlent;
    int64_t limit;      /* its own, not its ancestors'; MST_TEAM_UNLIMITED: none */
    int64_t user_limit; /* its own or inherited, for each user of a leaf; none as above */
    int64_t weight;     /* may be 0 */
};

struct mst_team {
    mst_sym name;    /* MST_SYM_EMPTY for the cluster */
    uint32_t parent; /* MST_TEAM_NONE for the cluster */
    uint32_t end;    /* after its last descendant; also its next sibling, if it has one */
    uint32_t depth;
    struct mst_team_amounts *amounts; /* by index into the tree's resources */
    int64_t weight;                   /* for the resources that the tree does not name */
    int32_t priority;     /* in force; while a queue goes last, all are renumbered (allocation.h) */
    int32_t own_priority; /* as it is declared */
    struct mst_opt_int allocation_s;     /* its own, in GPU seconds */
    bool closes_when_spent;              /* Otherwise it goes last. */
    bool spent;                          /* its own allocation */
    int64_t min_runtime_ns;              /* its own, or inherited */
    int64_t max_runtime_ns;              /* It is inherited too, and 0 if there is none. */
    struct mst_opt_int max_running_jobs; /* its own */
    bool leaf;
    bool implicit;           /* the leaf `default`, if nobody declared it */
    bool reclaimable;        /* its own */
    bool closed;             /* it or an ancestor, also by an allocation */
    bool declared_closed;    /* likewise, but only by the field */
    bool any_namespace;      /* "*", or a foreign Queue that has no list */
    mst_sym_list namespaces; /* its own, or inherited; without "*" */
    bool lists_pools;        /* Otherwise it may use all nodes. */
    mst_sym_list pools;      /* They are its own or inherited, and the best comes first. */
    struct mst_str invalid;  /* why it or an ancestor is invalid; absent: neither is */
    struct mst_str ignored;  /* the fields of its object that have no effect, or absent */
};

struct mst_team_tree {
    struct mst_syms *syms;
    MST_LIST(struct mst_team) teams;
    bool has_time_limits, has_allocations;
    bool weighs_hours; /* The allocations have poolWeights. */
    int64_t renews_s;  /* when the spent allocations renew; 0: none will */
    MST_LIST(struct mst_team_resource) resources; /* all that some team names, by name */
    mst_sym_list pools;                           /* Some team names each of these. */
    uint32_t pools_line;                          /* This line uses pools; it is 0 if none does. */
    uint32_t fallback;                            /* the leaf of namespaces without a team */
    bool fallback_open;                           /* it has no list of namespaces */
    struct mst_map by_name, by_namespace;         /* private */
    struct mst_arena arena;
};

#define MST_EACH_CHILD_TEAM(child, tree, team)                                                     \
    for (uint32_t child = (team) + 1; child < (tree)->teams.v[team].end;                           \
         child = (tree)->teams.v[child].end)

/* Whether `team` is `ancestor` or lies below it. */
static inline bool mst_team_within(const struct mst_team_tree *tree, uint32_t team,
                                   uint32_t ancestor)
{
    return team >= ancestor && team < tree->teams.v[ancestor].end;
}

void mst_team_tree_free(struct mst_team_tree *tree);
/* MST_TEAM_NONE if there is none. O(1). */
uint32_t mst_team_find(const struct mst_team_tree *tree, mst_sym name);
/* The index of a resource, or MST_TEAM_NONE. O(resources). */
uint32_t mst_team_resource_find(const struct mst_team_tree *tree, mst_sym name);
/* Whether a queue may name this resource. */
bool mst_team_resource_ok(struct mst_str name);
/* Both return a part of RESOURCE@POOL. Without the "@", the pool is an absent span. */
struct mst_str mst_amount_resource(struct mst_str name);
struct mst_str mst_amount_pool(struct mst_str name);
/* Returns the length of the list if the pool is not in it. */
uint32_t mst_pool_position(mst_sym_list pools, mst_sym pool);

/* ---- access ---- */

struct mst_team_request {
    mst_sym ns;
    mst_sym named;    /* by the job (cluster/job_queue.h); MST_SYM_NONE or empty: none */
    mst_sym ns_label; /* the namespace's MST_LABEL_QUEUE; likewise */
};

typedef enum {
    MST_TEAM_ADMITTED,
    MST_TEAM_MISSING,
    MST_TEAM_NOT_LEAF,
    MST_TEAM_FORBIDDEN,
    MST_TEAM_AMBIGUOUS, /* it names none, and several leaves list its namespace */
    MST_TEAM_INVALID,
    MST_TEAM_CLOSED,  /* holds only jobs that have not started */
    MST_TEAM_NO_POOL, /* The job selects only nodes outside the pools of its queue. */
} mst_team_hold;

struct mst_team_choice {
    uint32_t leaf;      /* always a leaf: what the job's running pods are charged to */
    mst_team_hold hold; /* why its pending pods must wait */
    mst_sym wanted;     /* the queue that `hold` is about */
};

/* Returns whether some leaf lists the namespace by name. */
bool mst_team_lists_namespace(const struct mst_team_tree *tree, mst_sym ns);
/* O(1), plus the namespaces that the named queue lists. */
struct mst_team_choice mst_team_choose(const struct mst_team_tree *tree,
                                       struct mst_team_request request);
/* The reason for a hold and its remedy; an absent span for MST_TEAM_ADMITTED. */
struct mst_str mst_team_hold_text(const struct mst_team_tree *tree, struct mst_team_request request,
                                  struct mst_team_choice choice, struct mst_arena *arena);

#endif
