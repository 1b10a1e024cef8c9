/*
 * eval_cache.h - what a trial that is taken back can take from the verdict cache, and spare it.
 */
#ifndef MST_EVAL_CACHE_H
#define MST_EVAL_CACHE_H

#include "eval/eval.h"

/*
 * As mst_eval_for_filters, but in the arena, and with the states that the cache has compiled for
 * the node-local filters. NULL if it has none, or if the class has devices or exclusive claims.
 * The result is valid until the next call of mst_eval_of, and only its `renewed` is freed.
 */
struct mst_eval *mst_eval_borrow(struct mst_evals *evals, const struct mst_framework *fw,
                                 uint32_t pod, const struct mst_eval *peer,
                                 struct mst_arena *arena);

/*
 * Every row is again as it was when mst_nodes_change_end returned `mark`. The classes that have
 * looked since then catch up now, and no other class ever sees those changes. O(cached classes).
 */
void mst_evals_forget_changes(struct mst_evals *evals, struct mst_cluster *cluster, uint64_t mark);

#endif
