/*
 * end_order.c - see end_order.h.
 *
 * An entry has the seconds until the pod's end in its upper half and the pod's index in the lower,
 * so only pods that end in the same second are read.
 */
#include "backlog/end_order.h"

#include "packing/levels.h"

#define TAKEN UINT64_MAX

static bool ends_before(const struct mst_end_order *o, const struct mst_leaving *a,
                        const struct mst_leaving *b)
{
    /* By domain and node, so that pods which end together vacate few of them. */
    if (o->levels && a->row != b->row && a->end_ns / MST_NS_PER_S == b->end_ns / MST_NS_PER_S) {
        if (o->liking && o->liking[a->row] != o->liking[b->row])
            return o->liking[a->row] > o->liking[b->row];
        const int order = mst_levels_compare(o->levels, a->row, b->row);
        if (order)
            return order < 0;
    }
    if (a->end_ns != b->end_ns)
        return a->end_ns < b->end_ns;
    return a->row != b->row ? o->rank[a->row] < o->rank[b->row] : a->pod < b->pod;
}

static inline uint64_t winner(const struct mst_end_order *o, uint64_t a, uint64_t b)
{
    if ((a ^ b) >> 32 || a == b)
        return MST_MIN(a, b);
    return ends_before(o, &o->pods[(uint32_t)a], &o->pods[(uint32_t)b]) ? a : b;
}

void mst_end_order_begin(struct mst_end_order *order, struct mst_nodes *nodes, int64_t now_ns,
                         struct mst_arena *arena)
{
    const size_t n = order->count;
    uint64_t *tree = order->tree = mst_arena_alloc(arena, 2 * n * sizeof(*tree));
    order->sorted = mst_arena_alloc(arena, n * sizeof(*order->sorted));
    order->sorted_count = 0;
    order->rank = mst_nodes_rank(nodes);
    for (size_t i = 0; i < n; i++) {
        const int64_t left_s = order->pods[i].end_ns / MST_NS_PER_S - now_ns / MST_NS_PER_S;
        mst_assert(left_s >= 0);
        tree[n + i] = (uint64_t)MST_MIN(left_s, (int64_t)INT32_MAX) << 32 | i;
    }
    for (size_t at = n; at-- > 1;)
        tree[at] = winner(order, tree[2 * at], tree[2 * at + 1]);
}

void mst_end_order_extend(struct mst_end_order *order)
{
    mst_assert(order->sorted_count < order->count);
    uint64_t *tree = order->tree, best = TAKEN;
    const uint32_t first = order->sorted[order->sorted_count++] = (uint32_t)tree[1];
    mst_assert_slow(order->sorted_count == 1 ||
                    ends_before(order, &order->pods[order->sorted[order->sorted_count - 2]],
                                &order->pods[first]));
    for (size_t at = (size_t)order->count + first; at > 1; at /= 2) {
        tree[at] = best;
        best = winner(order, best, tree[at ^ 1]);
    }
    tree[1] = best;
}
