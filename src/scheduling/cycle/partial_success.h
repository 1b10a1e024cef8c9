/*
 * partial_success.h - a running gang that grows preempts before it binds (option partialSuccess).
 *
 * KEP-4671 describes it, but neither v1.37 nor v1.38 has it. It is off by default because it delays
 * pods that could run: no member is bound until the victims are gone, even while evictions fail.
 * Such an attempt can use attemptBudget twice.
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
