/*
 * mishaps.h - what goes wrong around the two steps in which a Job's pod is evicted: the removal of
 * its finalizer, and its deletion. Chance alone would seldom hit those milliseconds.
 *
 * A pod ends, its kubelet writes, its Job is suspended, the leader is disturbed, or a policy
 * refuses one of the steps for a while. All of that begins only while sim.faulty.
 */
#ifndef MST_DAEMON_SIM_MISHAPS_H
#define MST_DAEMON_SIM_MISHAPS_H

#include "network.h"
#include "workload.h"

#define POLICY_MESSAGE "a webhook denies the request"

/* After workload_init and batch_choose. Refusals of removals begin within `span_ns`. */
void mishaps_init(int64_t span_ns);
/* The server has accepted this step for a Job's pod. */
void mishaps_after(const struct exchange *x, struct object *pod, eviction_step step);
/* Returns whether a policy refuses the step. The request has had its response then. */
bool mishaps_refuse(struct exchange *x, const struct job *job, eviction_step step);

#endif
