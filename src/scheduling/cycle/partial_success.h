/*
 * partial_success.h - a running gang that grows preempts before it binds (option partialSuccess).
 */
#ifndef MST_PARTIAL_SUCCESS_H
#define MST_PARTIAL_SUCCESS_H

#include "cycle/attempt.h"

/*
 * True if only some members fit and preemption places more, or extenders must answer first: `t` and
 * `out` are then the result of the attempt. Otherwise both are unchanged. Emits no effect.
 */
bool mst_group_preempts_first(struct mst_engine *engine, struct mst_group_try *t,
                              struct mst_preemption *out);

#endif
