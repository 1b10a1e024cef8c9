/*
 * stats.h - what the engine counts for metrics, to be read and reset by its host after each call.
 *
 * The engine knows no clock: durations here are differences of the times it was given. What a step
 * took is for the host to measure. Nothing here is ever read by a decision, and with
 * mst_engine_options.stats NULL nothing is counted.
 *
 * Owns:   its lists. Zero-initialised is valid and empty.
 */
#ifndef MST_STATS_H
#define MST_STATS_H

#include "cluster/eviction_reasons.h"
#include "context/protocol.h"
#include "eval/batch.h"
#include "framework/marks.h"
#include "placement/search_outcome.h"
#include "queue/queue_stats.h"

typedef enum {
    MST_RESULT_SCHEDULED, /* of a pod: bound */
    MST_RESULT_UNSCHEDULABLE,
    MST_RESULT_WAITING, /* of a group: on victims */
    MST_RESULT_ERROR,
    MST_RESULT_COUNT,
} mst_result;

/* The end of an attempt for one pod, or for one group. */
struct mst_stat_attempt {
    uint32_t profile;
    mst_result result;
    int64_t ns; /* from the attempt's step to the answer of the bind; 0: ended within its step */
};

/* A pod that was bound. */
struct mst_stat_bound {
    uint32_t attempts;
    int64_t sli_ns;   /* since it could first be tried; -1: not known */
    bool after_flush; /* nothing but the unschedulable timeout had woken it */
};

/* Victims chosen for somebody. */
struct mst_stat_victims {
    mst_entity_kind kind;
    bool resize; /* The preemptor is a deferred resize. */
    uint32_t victims, violations;
    uint32_t units[MST_ENTITY_KINDS]; /* what is evicted as one, by its kind */
};

/* Evictions for somebody, from the first to the last answer. */
struct mst_stat_eviction {
    mst_entity_kind kind;
    bool resize, failed;
    int64_t ns;
};

/* A job has started, or was evicted. */
struct mst_stat_job {
    mst_sym team;
    const char *evicted; /* one of mst_eviction_reasons; NULL for a start */
    bool accelerated;
    int64_t waited_s;
};

/* An extension point that ended with the answer of the API server: PreBind, Bind. */
struct mst_stat_point {
    uint32_t profile;
    mst_part point;
    mst_code code;
    const char *plugin; /* as mst_sample.plugin */
    int64_t ns;
};

/* A pod between its placing and the answer of its bind; by row, not reset. */
struct mst_stat_begun {
    int64_t start_ns, initial_ns;
    int64_t sent_ns; /* of the bind */
    uint32_t attempts;
    bool after_flush;
    bool plugins; /* single plugins are measured in its attempt */
};

/* A device of a pod whose wait for binding conditions has ended. */
struct mst_stat_device_wait {
    uint32_t profile;
    char driver[64];
    const char *status;
    bool has_conditions;
    int64_t ns;
};

struct mst_stat_searches {
    uint64_t count[MST_SEARCH_RESULTS], steps[MST_SEARCH_RESULTS];
    uint32_t budgets_spent; /* attempts that used up their own budget */
};

struct mst_stats {
    struct mst_queue_stats queue;
    uint32_t pod_cycles;       /* attempts for lone pods that ended in this step */
    mst_entity_kind attempted; /* the kind of the last attempt */
    MST_VEC(struct mst_stat_attempt) pods;
    MST_VEC(struct mst_stat_attempt) groups;
    MST_VEC(struct mst_stat_bound) bound;
    MST_VEC(struct mst_stat_point) points;
    uint32_t preemption_attempts;
    struct mst_stat_searches searches;
    uint32_t device_budgets_spent;
    uint32_t missed_retries;
    uint32_t eviction_loops;   /* suspensions for MST_SETBACK_LOOP */
    uint32_t claim_creates[2]; /* by whether they failed */
    MST_VEC(struct mst_stat_device_wait) device_waits;
    MST_VEC(mst_code) group_preemptions; /* how each search for a group ended */
    MST_VEC(struct mst_stat_victims) victims;
    MST_VEC(struct mst_stat_eviction) evictions;
    MST_VEC(struct mst_stat_job) jobs;
    MST_VEC(struct mst_stat_begun) begun;
};

void mst_stats_done(struct mst_stats *stats);
/* Forgets what was counted; pods that are being bound stay known. */
void mst_stats_reset(struct mst_stats *stats);

/* What the profile's batching has counted since the engine began; zero without batching. */
struct mst_batch_counts mst_engine_batch_counts(const struct mst_engine *engine, uint32_t profile);

#endif
