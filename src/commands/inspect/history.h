/*
 * history.h - resource use of nodes and phases of jobs over a run.
 *
 * Owns:       the changes between samples. Borrows the cluster's symbols.
 * Invariants: times are milliseconds since the start, and never decrease.
 */
#ifndef MST_HISTORY_H
#define MST_HISTORY_H

#include "sim/run.h"
#include "view/level_print.h"

/* A value that holds until the next point. */
struct mst_history_point {
    int64_t at_ms, used, capacity;
};

struct mst_history_series {
    MST_VEC(struct mst_history_point) points;
    uint32_t sample; /* the last one that included it */
};

struct mst_history_resource {
    struct mst_str name;
    struct mst_history_series total;
    MST_VEC(struct mst_history_series) by_node; /* may be shorter than the list of nodes */
};

/* A job's pod counts until the next phase; no members: finished or deleted. */
struct mst_history_phase {
    int64_t at_ms;
    bool running; /* A standalone pod has a node, or a group has all that it needs or has left. */
    uint32_t members;
    uint64_t node_hash;
    mst_sym_list nodes; /* one per bound pod */
};

struct mst_history_request {
    struct mst_str resource;
    int64_t amount;
};

/* The pods of a job that left for one reason at about one time. */
struct mst_history_eviction {
    int64_t at_ms;
    uint32_t pods;
    struct mst_str for_ns, for_job; /* absent for a move or a release */
    struct mst_str why;             /* only then */
};

/* A job as in job_list.h. Services and daemons are among them. */
struct mst_history_job {
    struct mst_str ns, job, user, team;
    bool listed; /* It is a job even while it neither waits nor uses accelerators. */
    uint32_t members_max;
    /* These three are of the time when it had most members. */
    int32_t priority;
    int64_t cards;
    MST_VEC(struct mst_history_request) requests;
    MST_VEC(struct mst_history_phase) phases;
    MST_VEC(struct mst_history_eviction) evictions;
    uint32_t bound_max;
    struct mst_extent extent; /* It is of the last phase with `bound_max` bound pods. */
    MST_VEC(uint32_t) rows;   /* of its members in the last sample */
};

struct mst_history_pod {
    uint64_t identity; /* Rows are reused, and a pod can join a group. */
    uint32_t job;
};

/* Zero-initialised is valid and empty. */
struct mst_history {
    struct mst_arena arena;
    uint32_t sample;
    int64_t at_ms;
    struct mst_map node_ids, job_ids; /* name, "ns/job" -> index */
    MST_VEC(mst_sym) nodes;
    MST_VEC(uint32_t) node_of_row; /* hints: rows are reused */
    MST_VEC(struct mst_history_pod) pod_of_row;
    MST_VEC(uint32_t) job_of_served; /* index + 1, or 0; may be shorter than `served` */
    MST_VEC(struct mst_history_resource) resources;
    MST_VEC(struct mst_history_job) jobs;
    struct mst_map topology_keys; /* that groups require */
};

/* Records what changed since the last call. O(nodes x resources + pods + jobs). */
void mst_history_sample(struct mst_history *history, const struct mst_run *run, int64_t at_ms);
/* Returns the pod if the effect is the Event of its eviction, and otherwise nullptr. */
const struct mst_served *mst_history_victim(struct mst_run *run, const struct mst_effect *effect);
/* Returns what such an Event says, without its time. */
struct mst_history_eviction mst_history_eviction_of(const struct mst_run *run,
                                                    const struct mst_effect *event,
                                                    struct mst_arena *arena);
/* Takes every effect of the run, and keeps the evictions among them. */
void mst_history_add_effect(struct mst_history *history, struct mst_run *run,
                            const struct mst_effect *effect, int64_t at_ms);
/* Returns the job of a pod or group, as the rows of job_list.h name it. */
struct mst_str mst_history_job_name(const struct mst_run *run, mst_kind kind, struct mst_str ns,
                                    struct mst_str name, struct mst_arena *arena);
/* Returns NULL for a job that no sample has seen with a pod. */
const struct mst_history_job *mst_history_job(const struct mst_history *history, struct mst_str ns,
                                              struct mst_str job);
void mst_history_done(struct mst_history *history);

#endif
