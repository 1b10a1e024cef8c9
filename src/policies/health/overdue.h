/*
 * overdue.h - the policy that marks the pods that are stuck in Terminating.
 *
 * A pod is overdue five minutes after its grace period. Most such pods do end, so a gang that can
 * neither evict others nor reserve elsewhere keeps its nodes for twice assumedRuntime.
 *
 * Owns:     mst_pod_row.overdue and mst_cluster.overdue, which follow from the pods and the time.
 * Not here: what a preemptor makes of such a pod (cluster/victims.h).
 */
#ifndef MST_OVERDUE_H
#define MST_OVERDUE_H

#include <stdint.h>

struct mst_engine;

/* No further pod is overdue before the returned time, which may be INT64_MAX. */
int64_t mst_overdue_deadline(const struct mst_engine *engine, int64_t now_ns);

#endif
