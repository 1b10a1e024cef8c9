/*
 * setbacks.h - suspends the preemption of a pod that evicts and then does not start.
 *
 * Its own writes may keep failing. Or the replacements of its victims may undo what the evictions
 * achieved: a nomination holds capacity, but not the pod's affinity or spread. Either way it would
 * evict without end.
 *
 * Owns:       the pod row's `setbacks`, which preempt/ reads.
 * Invariants: whatever the cause, a pod that does not start completes only a few preemptions
 *             between two suspensions.
 */
#ifndef MST_SETBACKS_H
#define MST_SETBACKS_H

#include "context/protocol.h"

#define MST_REASON_PREEMPTION_SUSPENDED "PreemptionSuspended"
/* The commands look for this text in the condition PodScheduled, also in older snapshots. */
#define MST_LOST_RACE "another scheduler took the node that was cleared for it (see dedicatedNodes)"

/* Victims are about to be evicted for the entity. */
void mst_setbacks_preempts(struct mst_engine *engine, struct mst_ref entity);
/* All victims have been evicted for these pods of one entity. */
void mst_setbacks_evicted(struct mst_engine *engine, const uint32_t *pods, uint32_t n);
/* Evictions for the pod have been in vain. This suspends its group too. */
void mst_setbacks_suspend(struct mst_engine *engine, uint32_t pod, struct mst_str cause);
/* The API server or an extender has refused a write that the assumed pod needs. */
void mst_setbacks_write_failed(struct mst_engine *engine, uint32_t pod, struct mst_str reason);

#endif
