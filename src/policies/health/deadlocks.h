/*
 * deadlocks.h - releases a broken gang whose nodes are the only repair of a costlier one.
 *
 * The rule applies to gangs for which nobody has set `releaseBrokenAfter`. A release must also wait
 * for what mst_release_obstacle names, but does so without an Event.
 *
 * The costlier gang has the higher priority, or else more live members, or else broke later, or
 * else is older. It must have been Broken for 20 minutes, and the cheaper one for 30. Bare pods and
 * services are never released. Gangs still block each other if a repair needs two releases, or
 * awaits a pod that never ends. A waiting job of higher priority can take the freed nodes.
 *
 * Invariants: the state only says when to look again, so a new leader decides alike.
 */
#ifndef MST_HEALTH_DEADLOCKS_H
#define MST_HEALTH_DEADLOCKS_H

#include "context/context.h"

/* Zero-initialised is valid. */
struct mst_deadlocks {
    bool watched;        /* Some gangs may block each other. Each check of a Broken one sets it. */
    uint64_t stamp;      /* of the cluster at the last review */
    int64_t earliest_ns; /* No change of the cluster causes a review before then. */
    int64_t due_ns;      /* A gang will have been Broken for long enough then; 0: none will. */
};

/* Returns when the next review is due, or INT64_MAX. */
int64_t mst_deadlocks_deadline(const struct mst_engine *engine, int64_t now_ns);
/* Returns whether a review is ahead that may end otherwise than the last. */
bool mst_deadlocks_may_release(const struct mst_engine *engine);
/* Makes that review if it is due, which releases at most one gang. */
void mst_deadlocks_poll(struct mst_engine *engine);

#endif
