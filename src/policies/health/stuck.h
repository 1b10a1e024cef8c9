/*
 * stuck.h - the policy that finds the jobs whose containers cannot run, and releases them.
 *
 * A pod is stuck while its kubelet reports an error (api/progress.h), and a whole gang if it needs
 * such pods for its minimum. Ranks crash for want of a peer, so their crashes do not count while
 * their gang lacks a member, and for an hour while one is still starting.
 *
 * Owns:       the pod row's `stuck`, which puts it first among the victims of its priority.
 * Invariants: a job is released only while it is stuck.
 */
#ifndef MST_HEALTH_STUCK_H
#define MST_HEALTH_STUCK_H

#include "context/context.h"

/* Returns the accelerators of all stuck pods, in units of MST_CARD. */
int64_t mst_stuck_cards(const struct mst_engine *engine);
/* Returns whether a release can follow from the passing of time alone. */
bool mst_stuck_may_release(const struct mst_engine *engine);

#endif
