/*
 * resizes.h - running pods whose in-place resize the kubelet has deferred for lack of capacity.
 *
 * They are not in the scheduling queue: each has one candidate node, and is evaluated again when
 * that node or a pod on it changes.
 *
 * A resize is evaluated at most once a second. Its victims respect the minimums of gangs, but are
 * not optimised. A resize that does not fit gets the Event FailedScheduling.
 */
#ifndef MST_RESIZES_H
#define MST_RESIZES_H

#include "context/protocol.h"

/* Makes every resize due. */
void mst_resizes_retry(struct mst_engine *engine);
/* The number of resizes that did not fit at their last evaluation. */
uint32_t mst_resizes_waiting(const struct mst_engine *engine);

#endif
