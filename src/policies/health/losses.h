/*
 * losses.h - what a gang has lost, which bounds what may have its old place in the queue.
 */
#ifndef MST_HEALTH_LOSSES_H
#define MST_HEALTH_LOSSES_H

#include "context/context.h"

struct mst_lost_amount {
    mst_sym resource; /* With MST_SYM_NONE, it counts the pods that have claims. */
    __int128 amount;
};

/* Zero-initialised is empty. */
struct mst_losses {
    MST_VEC(struct mst_lost_amount) amounts;
    int64_t runtime_ns; /* This is the longest limit, or INT64_MAX if some pod had none. */
};

/* The pod may be a stand-in. */
void mst_losses_add(struct mst_losses *losses, const struct mst_engine *engine, uint32_t pod);
/* For a new leader, raises them as if each missing member had been like the largest bound one. */
void mst_losses_assume(struct mst_losses *losses, const struct mst_engine *engine, uint32_t root);
/*
 * Returns whether the pending members that complete the minimum need no more than `gone` and the
 * members that are leaving, whichever of them are chosen. O(members).
 */
bool mst_losses_cover(const struct mst_losses *gone, const struct mst_engine *engine,
                      uint32_t root);
/* Returns whether `losses` is more than mst_losses_assume would find. */
bool mst_losses_exceed_assumed(const struct mst_losses *losses, const struct mst_engine *engine,
                               uint32_t root);
/* The suffix of the condition's message, such as " [lost cpu=4000 claims=1 seconds=60]", or "". */
struct mst_str mst_losses_text(const struct mst_losses *losses, struct mst_engine *engine);
/* Replaces the losses by those in the message, which may have none. */
void mst_losses_read(struct mst_losses *losses, struct mst_engine *engine, struct mst_str message);
void mst_losses_done(struct mst_losses *losses);

#endif
