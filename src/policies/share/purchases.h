/*
 * purchases.h - jobs that wait for nodes count against the limits of their queues.
 *
 * A buyer is a gang, or a pod that starts by itself. A buyer beyond a limit is deferred, so that
 * autoscalers do not see it. It is still attempted, preempts and reserves. So a job that can never
 * start keeps no other off the present nodes.
 */
#ifndef MST_PURCHASES_H
#define MST_PURCHASES_H

#include "cycle/attempt.h"

/* Decides whether the gang of this attempt must not ask for nodes. It is idempotent. */
bool mst_purchase_defer(struct mst_engine *engine, const struct mst_group_try *t);

#endif
