/*
 * idle.h - why accelerators are free: the one rule behind the metrics, `top` and the web view.
 *
 * A free card has the first of these reasons that applies: its node takes no pods (closing), it is
 * held, it is reserved, maintenance is near (closing), it is stranded, it is unlent, or unwanted.
 *
 * Invariants: amounts are thousandths of a card, and never negative. The reasons add up to what
 *             no bound or assumed pod requests. Asking changes no decision.
 */
#ifndef MST_EXPLAIN_IDLE_H
#define MST_EXPLAIN_IDLE_H

#include "context/protocol.h"

typedef enum {
    MST_IDLE_RESERVED,
    MST_IDLE_HELD,
    MST_IDLE_UNLENT,
    MST_IDLE_CLOSING,
    MST_IDLE_STRANDED,
    MST_IDLE_UNWANTED,
} mst_idle_reason;
enum { MST_IDLE_REASONS = MST_IDLE_UNWANTED + 1 };
extern const char *const mst_idle_reason_names[MST_IDLE_REASONS];

struct mst_idle_node {
    int64_t milli[MST_IDLE_REASONS]; /* of all accelerators; unlent cards count as unwanted */
    bool reserved, held;             /* for its cards if it has any, even while they are in use */
    bool maintenance;                /* under way or near */
    struct mst_str fault;            /* a taint's key or "not ready"; absent if it is healthy */
    uint32_t lost;                   /* devices that have failed or are tainted */
    /* As in "a=b:NoSchedule", if a taint keeps every waiting job from the node's free cards. */
    struct mst_str taint;
};

struct mst_idle_accelerator {
    struct mst_str name;
    int64_t total_milli, milli[MST_IDLE_REASONS];
    /* The rest leaves out cordoned nodes. */
    uint32_t nodes;
    uint32_t empty_nodes;   /* All cards are there and free, and the node is not closing. */
    uint32_t kept_nodes;    /* the empty ones that are held or reserved; the others are whole */
    uint32_t restart_nodes; /* the kept ones that are held for a restart */
    uint32_t tainted_nodes; /* the empty ones that are not kept, and have a `taint` */
    int64_t free_milli, stranded_milli; /* whatever else keeps them; see mst_stranded */
};

struct mst_idle {
    MST_LIST(struct mst_idle_accelerator) accelerators; /* by name */
    struct mst_idle_node *nodes;                        /* by row */
};

/* Not during an attempt or a preview. O(pods + nodes * (accelerators + pools)). */
struct mst_idle mst_idle_of(struct mst_engine *engine, int64_t now_ns, struct mst_arena *arena);

#endif
