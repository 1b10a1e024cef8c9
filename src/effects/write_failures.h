/*
 * write_failures.h - suspends the preemption of a pod whose own binding or PreBind writes keep
 * failing. Its victims' replacements take the capacity back, so it would evict without end.
 *
 * Owns: the pod row's `write_failures`, which preempt/ reads.
 */
#ifndef MST_WRITE_FAILURES_H
#define MST_WRITE_FAILURES_H

#include "context/protocol.h"

#define MST_REASON_PREEMPTION_SUSPENDED "PreemptionSuspended"

/* Victims are about to be evicted for the entity. */
void mst_write_failures_preempts(struct mst_engine *engine, struct mst_ref entity);
/* The API server or an extender has refused a write that the assumed pod needs. */
void mst_write_failures_add(struct mst_engine *engine, uint32_t pod, struct mst_str reason);

#endif
