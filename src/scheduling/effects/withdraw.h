/*
 * withdraw.h - bindings that must not be sent any more because a node was deleted.
 *
 * The API server accepts a binding to a node that does not exist. Only the driver knows which
 * bindings it has not sent yet; it answers those with EFFECT_FAILED, which requeues the pods.
 */
#ifndef MST_WITHDRAW_H
#define MST_WITHDRAW_H

#include "context/protocol.h"

struct mst_withdrawal {
    uint64_t effect_id;
    struct mst_str ns, name; /* of the pod */
    struct mst_str reason;
};
typedef MST_LIST(struct mst_withdrawal) mst_withdrawals;

/*
 * The unanswered bindings to the node, and those of gangs that miss their minimum without them.
 * The result is allocated in `arena`. Does not change the engine.
 */
mst_withdrawals mst_engine_withdrawals(const struct mst_engine *engine, struct mst_str node,
                                       struct mst_arena *arena);

#endif
