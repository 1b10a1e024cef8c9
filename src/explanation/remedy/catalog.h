/*
 * catalog.h - the objects behind the engine's rows, for remedies that name the user's own fields.
 *
 * The engine keeps only what decides placement. A driver that has the manifests offers them here.
 * Without a catalog, remedies name pods and groups, and those that need an object are left out.
 */
#ifndef MST_CATALOG_H
#define MST_CATALOG_H

#include "cluster/cluster.h"
#include "controllers/plan.h"

struct mst_catalog_entry {
    const struct mst_object *object;       /* NULL: there is none */
    bool stored;                           /* an API server has it */
    bool generated;                        /* it exists only in the simulation */
    const struct mst_admission *admission; /* It may be NULL. */
    /* Of a pod whose workload is known. */
    const struct mst_plan *plan;
    const struct mst_pod_set *set;
};

static inline uint32_t mst_set_size(const struct mst_pod_set *set)
{
    return MST_MIN(set->total, set->parallelism);
}

static inline struct mst_str mst_plan_job(const struct mst_plan *plan, struct mst_arena *arena)
{
    return mst_workload_argument(plan->kind, plan->head.meta.name, arena);
}

/* A longer list only says that there are more. */
enum { MST_AHEAD_MAX = 32 };
typedef MST_LIST(struct mst_ref) mst_jobs_ahead;

/* A driver that can forecast asks with this for changes that might bring the start closer. */
struct mst_proposing {
    bool wanted;
    bool thorough;    /* Changes that seldom help are wanted too; a list cannot afford them. */
    bool user_capped; /* A userLimit stops the job. */
    int64_t window_s; /* until the job for which a queue keeps room starts; 0: unknown */
};

struct mst_named_cause {
    const char *label; /* the short cause; NULL: there is none */
    struct mst_str text;
};

/* A job without a start time is not thereby one that never starts. */
typedef enum {
    MST_FATE_NEVER,     /* The forecast has run to its end without a start. */
    MST_FATE_UNREACHED, /* The forecast has stopped early, so any start is later than that. */
    MST_FATE_TIMED,
} mst_fate;

typedef enum { MST_HELPS_NOT, MST_HELPS, MST_HELPS_UNKNOWN } mst_helps;

/* What a driver's forecast knows about the subject's wait. */
struct mst_wait_outlook {
    bool known;
    mst_fate fate;
    uint32_t jobs_ahead; /* So many start earlier on its nodes, as far as the forecast goes. */
    bool order_is_open;  /* Beyond the forecast, jobs may go first by another rule than `order`. */
    /* Pods that end well before the earliest start, or that only a trial has placed. */
    MST_LIST(uint32_t) leaving;
    /* Pods that only a trial has evicted. The list is valid even without `known`. */
    MST_LIST(uint32_t) evicted;
    struct mst_named_cause order;     /* the rule by which other jobs start first */
    struct mst_named_cause policy;    /* why the subject does not reclaim its guarantee */
    struct mst_named_cause guarantee; /* why the queues do not give the subject its guarantee */
    /* Returns whether it would start sooner if no node were cordoned or unhealthy. This is slow. */
    mst_helps (*healing_helps)(void *ctx);
    void *ctx;
};

struct mst_catalog {
    void *ctx;
    /* `ns` is empty for a cluster-scoped kind. */
    struct mst_catalog_entry (*find)(void *ctx, mst_kind kind, struct mst_str ns,
                                     struct mst_str name);
    /* Iterates from *at = 0; NULL ends. */
    const struct mst_object *(*next)(void *ctx, mst_kind kind, uint32_t *at);
    /* "job/train", or absent for a pod without an owner. */
    struct mst_str (*job)(void *ctx, const struct mst_meta *pod);
    /*
     * Returns why a pod that came with a node cannot start, as in "container main is in
     * ImagePullBackOff: ...". The result is absent if it runs or is starting normally.
     */
    struct mst_str (*cannot_start)(void *ctx, struct mst_str ns, struct mst_str name,
                                   struct mst_arena *arena);
    /* Returns what has added a key to the pod's node selector, or NULL if the user wrote it. */
    const char *(*selector_source)(void *ctx, const struct mst_catalog_entry *pod, mst_sym key,
                                   struct mst_arena *arena);
    /* Returns the amount of a resource that generated nodes have only by default, or NULL. */
    const char *(*node_default)(void *ctx, struct mst_str resource);
    const struct mst_endings *endings;    /* See endings.h; it may be NULL. */
    const struct mst_node_survey *survey; /* NULL: each question makes its own */
    mst_jobs_ahead ahead; /* the waiting jobs that would get new capacity before the subject */
    struct mst_proposing proposing;
    struct mst_wait_outlook outlook;
};

/* These return the entry and the `job` of a row. The catalog may be NULL. */
struct mst_catalog_entry mst_catalog_pod(const struct mst_catalog *catalog,
                                         const struct mst_cluster *c, uint32_t pod);
struct mst_str mst_catalog_job(const struct mst_catalog *catalog, const struct mst_cluster *c,
                               uint32_t pod);

#endif
