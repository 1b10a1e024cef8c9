/*
 * end_order.h - the order in which a plan takes the leaving pods off their nodes.
 *
 * It is found on demand, because most plans need a short prefix.
 *
 * Borrows: the pods and the arena.
 */
#ifndef MST_END_ORDER_H
#define MST_END_ORDER_H

#include "backlog/backlog_internal.h"

struct mst_end_order {
    /* The caller sets these. */
    const struct mst_leaving *pods;
    uint32_t count;
    const struct mst_levels *levels; /* They are NULL unless the gang prefers to be compact. */
    const int64_t *liking;           /* It is by row, or NULL. */

    const uint32_t *rank; /* of the nodes' names */
    uint64_t *tree;       /* A tournament: the winner is at 1, and the pods begin at `count`. */
    uint32_t *sorted, sorted_count;
};

/* O(pods). No pod may end before `now_ns`. */
void mst_end_order_begin(struct mst_end_order *order, struct mst_nodes *nodes, int64_t now_ns,
                         struct mst_arena *arena);
/* Appends the next pod to `sorted`. O(log pods). */
void mst_end_order_extend(struct mst_end_order *order);

static inline const struct mst_leaving *mst_end_order_at(struct mst_end_order *order, uint32_t i)
{
    while (order->sorted_count <= i)
        mst_end_order_extend(order);
    return &order->pods[order->sorted[i]];
}

#endif
