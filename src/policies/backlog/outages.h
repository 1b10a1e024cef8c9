/*
 * outages.h - the nodes that have just closed, and that reservations expect back.
 *
 * A node closes when it is cordoned, gets a taint or loses extended resources. Many such nodes are
 * back within seconds, but a lapse or a backfill cannot be undone.
 *
 * Invariants: an outage changes only plans; attempts see the node as it is.
 * Not here:   which plan a job takes (reservation_choice.c).
 */
#ifndef MST_OUTAGES_H
#define MST_OUTAGES_H

#include "cluster/whatif.h"
#include "context/context.h"

struct mst_former_amount {
    mst_sym resource;
    int64_t amount;
};

/* A node as it was before it closed. */
struct mst_outage {
    mst_sym node;
    int64_t until_ns;      /* The node is expected back before then. */
    int64_t left_ns;       /* Once the node is back, a further outage may last so long, */
    int64_t period_end_ns; /* if it begins before then. */
    bool unschedulable;
    MST_VEC(struct mst_taint) taints;
    MST_VEC(struct mst_former_amount) amounts; /* of extended resources */
};

/* The hook node_updated. */
void mst_outages_node_updated(struct mst_engine *engine, uint32_t row, const struct mst_node *node,
                              const struct mst_node_facts *before);
/* Of a node that a new instance lists, only the condition Ready tells since when it is closed. */
void mst_outages_node_added(struct mst_engine *engine, uint32_t row, const struct mst_node *node);
void mst_outages_node_removed(struct mst_engine *engine, uint32_t row);
void mst_outages_done(struct mst_engine *engine);

/* Returns whether some node is expected back. These functions take O(outages). */
bool mst_outages_any(const struct mst_engine *engine);
/* Returns until when the node is expected back, or 0 if it is not. */
int64_t mst_outage_end(const struct mst_engine *engine, mst_sym node);
/* Returns what a plan that expects the node back may have counted on. */
int64_t mst_outage_allocatable(const struct mst_engine *engine, uint32_t row, uint32_t resource);
/* Opens the nodes that are expected back. Outside of any transaction. */
void mst_outages_suppose_over(const struct mst_engine *engine, struct mst_whatif *whatif);

#endif
