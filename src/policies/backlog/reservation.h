/*
 * reservation.h - capacity held for gangs and pods that have waited long, and backfill around it.
 *
 * A reservation assigns members to nodes. While an entity that must respect it is attempted, those
 * members are nominated in memory, so filters, the search and preemption need no rule of their own.
 */
#ifndef MST_RESERVATION_H
#define MST_RESERVATION_H

#include "cycle/attempt.h"

/* Nodes come within this time or not at all; it is Cluster Autoscaler's default limit. */
#define MST_NODES_DUE_NS (900 * MST_NS_PER_S)

/* Around an attempt or a preview, outside of any transaction. */
void mst_reservations_apply(struct mst_engine *engine, const struct mst_popped *popped);
void mst_reservations_lift(struct mst_engine *engine);

/* Lets a waiting root gang reserve at once, whatever its wait or pause. */
void mst_reservation_expedite(struct mst_engine *engine, uint32_t root);
/*
 * Sets whether nodes have been ordered for a waiting root gang. If so, it reserves at once, for as
 * many members as fit, and nothing is backfilled.
 */
void mst_reservation_await_nodes(struct mst_engine *engine, uint32_t root, bool ordered);

/* Returns whether a reservation that began by that time plans on the node. */
bool mst_reservations_have_node(const struct mst_engine *engine, mst_sym node, int64_t by_ns);
/* For the rest of the trial, the anti-affinity of reserved members counts only on their nodes. */
void mst_reservations_lift_domains(struct mst_engine *engine);
/* For the rest of the trial, no member is reserved on the node. */
void mst_reservations_lift_node(struct mst_engine *engine, mst_sym node);

/* Whether nodes are reserved for the entity. */
bool mst_reservation_is_held(const struct mst_engine *engine, struct mst_ref entity);
/* Returns whether it is a sweep's further pod that has had to leave the reservations to others. */
bool mst_reservation_is_displaced_twin(const struct mst_engine *engine, struct mst_ref entity);
/* Lists the members of a root gang whose reserved capacity is free, in the engine's arena. */
uint32_t mst_reservation_free_members(struct mst_engine *engine, uint32_t root,
                                      uint32_t **ret_pods);
/* When a queued entity that evicts nothing expects the pod to end; INT64_MAX: never. */
int64_t mst_expected_end(struct mst_engine *engine, struct mst_ref entity,
                         const struct mst_reservation_args *args, uint32_t pod);

/* Before the first attempt: takes waiting times and reservations from the conditions. */
void mst_reservations_take_over(struct mst_engine *engine);
struct mst_adapted_root;
/* A foreign gang that gets a new row has lost its reservation, which a member may still report. */
void mst_reservation_gang_adapted(struct mst_engine *engine, uint32_t row,
                                  const struct mst_adapted_root *root);
/* The same for an engine on a snapshot: as of its newest timestamp, and publishing nothing. */
void mst_reservations_load(struct mst_engine *engine);

/* Emits a Warning if the max-runtime annotation of the pod or group is new and ignored. */
void mst_reservation_check_runtime(struct mst_engine *engine, struct mst_ref entity,
                                   int64_t before_ns);

typedef enum {
    MST_RESERVATION_STARTED,
    MST_RESERVATION_WITHDRAWN, /* the gang preempts, is gated, has an error or is deleted */
    MST_RESERVATION_DISPLACED,
    MST_RESERVATION_LAPSED,
} mst_reservation_end;
enum { MST_RESERVATION_ENDS = MST_RESERVATION_LAPSED + 1 };

/* `active` is a gauge; the others count since the engine began. */
struct mst_reservation_counts {
    uint32_t active;
    uint64_t ended[MST_RESERVATION_ENDS], backfilled_pods;
    uint64_t postponed; /* A start has moved later, which can let more jobs backfill. */
};
struct mst_reservation_counts mst_reservation_counts_of(const struct mst_engine *engine);
/* The amount of a resource column that was reserved and free when the holders last planned. */
double mst_reserved_idle(const struct mst_engine *engine, uint32_t resource);

/* The estimated start within the message of MST_COND_RESERVED, or an absent span. */
struct mst_str mst_reservation_estimate(struct mst_str message);

struct mst_reservation_view {
    struct mst_str group; /* "ns/name" of the holder */
    bool pod;             /* the holder is a standalone pod */
    bool own;             /* it is the entity that was asked about */
    bool declared;        /* no assumed run time went into the estimate */
    bool awaits_nodes;    /* from an autoscaler, or like `kept`: nothing is backfilled */
    bool trusting;        /* the max-runtime annotation suffices for backfill */
    struct mst_str start; /* estimated, RFC 3339 */
    int64_t start_in_s;   /* a shorter run time is backfilled */
    mst_strs nodes, pods; /* reserved nodes, and the pods that must end there; sorted */
    mst_strs kept;        /* those that have just become usable, and take no backfill */
    struct mst_str kept_until;
};
typedef MST_LIST(struct mst_reservation_view) mst_reservation_views;
/* The entity's own reservation and those that it must respect. */
mst_reservation_views mst_reservations_for(struct mst_engine *engine,
                                           const struct mst_popped *popped,
                                           struct mst_arena *arena);

#endif
