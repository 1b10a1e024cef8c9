/*
 * report.h - the state of team queues, for drivers.
 *
 * Every function may be called between steps, also before the first, and changes no decision.
 * Amounts are as in teams/tree.h, times mst_share_unit.
 */
#ifndef MST_SHARE_REPORT_H
#define MST_SHARE_REPORT_H

#include "context/protocol.h"
#include "queue/turn.h"
#include "teams/store.h"

bool mst_share_is_on(const struct mst_engine *engine);
/* NULL if queues are off. */
struct mst_team_store *mst_share_store(const struct mst_engine *engine);
/* The history that this leader has stored last; empty if it has stored none. */
struct mst_str mst_share_stored_history(const struct mst_engine *engine);

struct mst_share_resource {
    struct mst_str name; /* "cpu", "nvidia.com/gpu", "deviceclass/NAME" */
    bool shared;         /* otherwise it has no demand, share or borrowed amount */
    int64_t capacity;
};

/* Descendants included. */
struct mst_share_amounts {
    int64_t usage, terminating, demand, guarantee, unlent, share, borrowed;
    int64_t limit, user_limit;          /* MST_TEAM_UNLIMITED: none */
    double usage_seconds, held_seconds; /* Only mst_share_read_meters sets them. */
};

struct mst_share_queue {
    const struct mst_team *team;       /* depth, leaf, closed, weight, priority, ... */
    struct mst_str name, parent;       /* empty for the cluster */
    struct mst_share_amounts *amounts; /* by resource */
    uint32_t running_jobs, pending_jobs;
    uint32_t counted_jobs;   /* against its maxRunningJobs, if it has one */
    uint32_t stopped_jobs;   /* the pending ones that a queue stops, but not by a cap */
    uint64_t reclaimed_pods; /* evicted for other queues since the engine began */
    double history;          /* its recent fraction of the cluster; 0 without usageHalfLife */
    double spent_s;          /* weighted GPU seconds in the period of allocations */
    int64_t runs_out_s;      /* see mst_allocation_end */
};

struct mst_share_report {
    struct mst_str error; /* see mst_team_store_error */
    MST_LIST(struct mst_share_resource) resources;
    MST_LIST(struct mst_share_queue) queues; /* by team, so the cluster is first; none: no tree */
    struct mst_period period;                /* of allocations; zero if no queue has one */
    const struct mst_value *weights; /* the poolWeights, with which `spent_s` counts; or NULL */
    int64_t counted_s; /* until when `spent_s` counts; 0: the accounts are not known */
};
/* Empty if queues are off. `team` is valid until the next event. */
struct mst_share_report mst_share_report(struct mst_engine *engine, struct mst_arena *arena);
/* Adds to a fresh report the usage, summed over the time from the first step until `now_ns`. */
void mst_share_read_meters(const struct mst_engine *engine, int64_t now_ns,
                           struct mst_share_report *report);

/* Returns whether past usage, and no priority, puts a leaf before another in the order of teams. */
bool mst_share_history_favours(const struct mst_engine *engine, uint32_t leaf, uint32_t other);

/* Whether a resource is worth showing for a queue. */
static inline bool mst_share_concerns(const struct mst_share_report *report,
                                      const struct mst_share_queue *queue, uint32_t resource)
{
    const struct mst_share_amounts *amounts = &queue->amounts[resource];
    return report->resources.v[resource].shared || amounts->guarantee ||
           amounts->limit != MST_TEAM_UNLIMITED;
}

/*
 * The leaf of a pod or of a group's job, running or pending: an index into the report's queues.
 * MST_TEAM_NONE if it is exempt, has no pods, or there is no tree.
 */
uint32_t mst_share_leaf_of(struct mst_engine *engine, struct mst_ref entity);
/* Returns the name of that leaf, or an absent span. */
struct mst_str mst_share_leaf_name(struct mst_engine *engine, struct mst_ref entity);
/* The same for a job without pods, whose template names `queue` or MST_SYM_EMPTY. */
struct mst_str mst_share_leaf_name_for(struct mst_engine *engine, mst_sym ns, mst_sym queue);
/* Returns whether the running pod's user is above the userLimit of something that the pod has. */
bool mst_share_user_exceeds(const struct mst_engine *engine, uint32_t pod);
/* Returns the same for the limits of the queues on the pod's path. */
bool mst_share_team_exceeds(const struct mst_engine *engine, uint32_t pod);

/* A job's place among the waiting jobs of its leaf. Gated, held and exempt jobs have none. */
struct mst_share_position {
    struct mst_ref entity; /* It is a standalone pod or a root group. */
    uint32_t leaf;
    uint32_t position, waiting; /* The first job has 1, and a job without a place has 0. */
};
typedef MST_LIST(struct mst_share_position) mst_share_positions;
/* It takes O(jobs). */
struct mst_share_position mst_share_position(struct mst_engine *engine, struct mst_ref entity);
/* The list is sorted by leaf and position. */
mst_share_positions mst_share_all_positions(struct mst_engine *engine, struct mst_arena *arena);
/* The same, but without team queues all jobs stand in one line, that of MST_TEAM_ROOT. */
mst_share_positions mst_line_positions(struct mst_engine *engine, struct mst_arena *arena);

/* Returns the key by which those functions sort a waiting job. */
struct mst_turn mst_position_turn(const struct mst_engine *engine, struct mst_ref entity);

typedef enum {
    MST_STOP_NONE,
    MST_STOP_NO_TREE,
    MST_STOP_HELD,      /* see `hold` */
    MST_STOP_TOO_LARGE, /* it exceeds a limit by itself */
    MST_STOP_LIMIT,
    MST_STOP_UNLENT,    /* `kept` is other queues' unused unlent amount */
    MST_STOP_GUARANTEE, /* it is non-preemptible; `used` and `bound` are of such pods */
    MST_STOP_RESERVED,  /* `kept` is reserved for `holder` */
    MST_STOP_JOBS,      /* maxRunningJobs; the amounts are jobs, and `resource` is absent */
    MST_STOP_USER,      /* userLimit; `used` is the usage of the job's user */
} mst_stop_kind;

struct mst_share_borrower {
    struct mst_str queue;
    int64_t amount;
};

/* What queues mean for a pending job. */
struct mst_share_verdict {
    struct mst_str claimant; /* If only a parent's guarantee entitles the job, that parent. */
    struct mst_str leaf;     /* absent: queues do not apply to it, or there is no tree */
    bool entitled, never_preempts;
    mst_stop_kind stop;
    mst_team_hold hold;
    struct mst_str message; /* as in its condition; absent without a stop */
    bool may_evict;         /* it is attempted all the same, since victims may make the room */

    /* From MST_STOP_TOO_LARGE on: requested + used + kept > bound. */
    struct mst_str queue; /* whose bound it is; empty: the capacity of the cluster */
    struct mst_str resource;
    int64_t requested, used, kept, bound;
    struct mst_str holder; /* "ns/name" */
    struct mst_str user;   /* of MST_STOP_USER */

    /*
     * The other leaves that borrow `borrowed_resource`, most first: below `queue` if it is stopped.
     * That is `resource`, or else the shared one of which it requests the largest fraction.
     */
    struct mst_str borrowed_resource;
    MST_LIST(struct mst_share_borrower) borrowers;
};
/* Of a standalone pod or a root group. Zero if queues are off or nothing of it is pending. */
struct mst_share_verdict mst_share_verdict(struct mst_engine *engine, struct mst_ref entity,
                                           struct mst_arena *arena);

/* Returns whether a guarantee covers the pending job, and its queue is open. */
bool mst_share_is_guaranteed(struct mst_engine *engine, struct mst_ref entity);
/* Returns whether that verdict has a stop, without the pass over all borrowers. */
bool mst_share_stops(struct mst_engine *engine, struct mst_ref entity);
/* Returns whether the queues allow an attempt of the job, if only with evictions. */
bool mst_share_admits(struct mst_engine *engine, struct mst_ref entity);
/* Returns a hash that waiting jobs share if caps, limits and reservations treat them alike. */
uint64_t mst_share_standing(struct mst_engine *engine, struct mst_ref entity);

/*
 * A preview (cycle/preview.h) places without the limits of queues. This applies them to the rest of
 * it, as in an attempt. Outside of any transaction; no effect if queues are off.
 */
void mst_share_limit_preview(struct mst_engine *engine);

/* If a pending job is within its guarantee, names exempt pods that hold `resource` on its nodes. */
struct mst_str mst_share_exempt_text(struct mst_engine *engine, struct mst_ref job,
                                     struct mst_str resource, struct mst_arena *arena);

/* Compares the guarantees of a ledger's counter with the nodes. Absent unless they exceed them. */
struct mst_str mst_share_overpromise_text(struct mst_engine *engine, uint32_t counter,
                                          struct mst_arena *arena);

/* An amount that the nodes do not provide, or an accelerator that no amount counts. */
struct mst_share_gap {
    struct mst_str message, remedy;
};
typedef MST_LIST(struct mst_share_gap) mst_share_gaps;
mst_share_gaps mst_share_find_gaps(struct mst_engine *engine, struct mst_arena *arena);

/* Returns what one of a resource is in the ledger: 1000 for nvidia.com/gpu, and otherwise 1. */
int64_t mst_share_unit(struct mst_str resource);
/* Returns the least amount that a queue can name and that covers `amount`. */
int64_t mst_share_round_up(struct mst_str resource, int64_t amount);
/* An amount as a decimal number of GPUs, or else as the integer that it is. */
struct mst_str mst_share_number(struct mst_str resource, int64_t amount, struct mst_arena *arena);
/* An amount of a resource as messages print it. */
struct mst_str mst_share_amount_text(struct mst_str resource, int64_t amount,
                                     struct mst_arena *arena);

#endif
