/*
 * holdings.h - capacity that is held without a bound pod, and for whom.
 */
#ifndef MST_HOLDINGS_H
#define MST_HOLDINGS_H

#include "context/protocol.h"

typedef enum {
    MST_HOLDING_PLACEHOLDERS,
    MST_HOLDING_NOMINATION,
    MST_HOLDING_RESERVATION,
    MST_HOLDING_RESTART,
    MST_HOLDING_MOVE,
} mst_holding_kind;

/* The capacity for one pod. */
struct mst_held_place {
    mst_holding_kind kind;
    struct mst_ref holder;
    struct mst_str ns, name, node;
    uint32_t pod, row;
};
typedef MST_LIST(struct mst_held_place) mst_held_places;

struct mst_held_amount {
    struct mst_str resource; /* or a DeviceClass */
    struct mst_str text;
    int64_t amount; /* CPU in thousandths */
};
typedef MST_LIST(struct mst_held_amount) mst_held_amounts;

struct mst_held_node {
    struct mst_str name;
    uint32_t pods;
    mst_held_amounts amounts;
};

struct mst_holding {
    mst_holding_kind kind;
    struct mst_ref holder; /* This pod or root group may have no row during a restart. */
    struct mst_str ns, name;
    const char *service; /* This is the holder's kind if it is a service, or else NULL. */
    uint32_t replaced;   /* So many of a service's stand-ins have a pending pod. */
    bool early;          /* The holder of a restart has lost no pod yet (restart/surge.h). */
    int32_t priority;
    uint32_t nominee;      /* This is the row of one of its pods or stand-ins. */
    struct mst_time until; /* A restart has it once a lost member has left its node. */
    uint32_t pods;
    const struct mst_held_place *places; /* one for each pod, by node */
    mst_held_amounts amounts;
    MST_LIST(struct mst_held_node) nodes; /* by name */
};
typedef MST_LIST(struct mst_holding) mst_holdings;

/* "placeholders", "nomination", "reservation", "restart" or "move". */
const char *mst_holding_kind_name(mst_holding_kind kind);
/* By kind, namespace and name; in `arena`. Not during an attempt or a preview. O(placed pods). */
mst_holdings mst_holdings_of(struct mst_engine *engine, struct mst_arena *arena);
/* This adds the places of lost members that still terminate, and so still use them. */
mst_holdings mst_holdings_with_dormant(struct mst_engine *engine, struct mst_arena *arena);
/* The same without `amounts` and `nodes`, which cost the most. mst_holdings_measure adds them. */
mst_holdings mst_holdings_unmeasured(struct mst_engine *engine, struct mst_arena *arena);
mst_holdings mst_holdings_measure(const struct mst_engine *engine, mst_holdings held,
                                  struct mst_arena *arena);
/* What mst_holdings_of sums up, in no order. */
mst_held_places mst_held_places_of(struct mst_engine *engine, struct mst_arena *arena);

#endif
