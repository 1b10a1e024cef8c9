/*
 * plan.h - the running pods whose move lets a waiting job start, and where they go.
 *
 * The scheduler and `explain` both call this within a preview of the job, so the reservations that
 * it must respect hold for the moved pods too.
 *
 * Invariants: the cluster is unchanged afterwards. A plan was verified by placing the job and then
 *             every moved pod or gang. It has few pods, but is not proven minimal.
 */
#ifndef MST_CONSOLIDATE_PLAN_H
#define MST_CONSOLIDATE_PLAN_H

#include "consolidate/pauses.h"
#include "cycle/preview.h"

/* The longest grace period of a pod that is moved; it bounds how long capacity is held. */
enum { MST_MOVE_GRACE_MAX_S = 600 };

struct mst_move_rules {
    int64_t now_ns, min_runtime_ns;
    uint32_t pods_max;
    const struct mst_pauses *pauses; /* of workloads; may be NULL */
};

struct mst_pod_node {
    uint32_t pod, node;
};
typedef MST_LIST(struct mst_pod_node) mst_pod_nodes;

struct mst_move_plan {
    mst_pod_nodes moves;   /* empty: there is no plan. The pods of a gang are adjacent */
    mst_pod_nodes members; /* of the job, up to its minimum */
    int64_t retry_ns;      /* time alone may change the result then; INT64_MAX: never */
    int64_t steps;
};

/*
 * False if a plan cannot tell where the pod fits: it shares a claim, an extender decides, or its
 * volumes are still reserved for a binding whose answer is outstanding.
 */
bool mst_mover_can_place(const struct mst_engine *engine, uint32_t pod);
/* False if the free capacity of all nodes together is too small for the job. O(nodes + pods). */
bool mst_free_capacity_suffices(const struct mst_engine *engine, const struct mst_popped *job,
                                struct mst_arena *arena);
/* Outside of any transaction. The result is in `arena`. */
struct mst_move_plan mst_plan_moves(const struct mst_preview *preview,
                                    const struct mst_move_rules *rules, struct mst_arena *arena);

#endif
