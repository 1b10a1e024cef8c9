/*
 * false_starts.h - the policy that suspends the preemption of a job which evicts others, and then
 * fails right after its start. Each suspension lasts twice as long as the last.
 *
 * A job goes by its name (mst_pod_lineage), because a script may submit a failed one again.
 *
 * Not here: a pod that evicts and never starts (effects/setbacks.h).
 */
#ifndef MST_HEALTH_FALSE_STARTS_H
#define MST_HEALTH_FALSE_STARTS_H

#include "context/context.h"

/* The pod's job is released as stuck, and must not evict those that take its nodes. */
void mst_false_starts_released(struct mst_engine *engine, uint32_t pod);

#endif
