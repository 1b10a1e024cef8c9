/*
 * set_aside.h - keeps a job from being scheduled for a while, because it has crashed the scheduler.
 *
 * The queue gates the job's pending pods, and each policy that goes through jobs skips it
 * (cluster/aside.h). Its running pods are still charged, and can be victims like any others.
 *
 * If reading a pod caused the crash, the job's pending pods get no rows at all. The engine keeps no
 * objects, so it gets them back by patching their condition.
 *
 * The job evicts nothing and holds no nodes, but an eviction that had begun is finished. This also
 * covers a job that is submitted again under its name. `simulate` does try the job.
 * Each replica learns of the job by its own crash, so other jobs wait for one or two failovers:
 * about 40 s at most with two replicas, or two minutes after a hang.
 *
 * Invariants: all such jobs are known before the first object, so none has been attempted.
 *             No condition sets a job aside: a process without the note tries the job.
 */
#ifndef MST_SET_ASIDE_H
#define MST_SET_ASIDE_H

#include "cluster/aside.h"
#include "context/protocol.h"

/* Takes MST_EVENT_SET_ASIDE. Profile upstream ignores it. */
void mst_set_aside_add(struct mst_engine *engine, const struct mst_aside *aside);
/* Sees each event about a pod first. True: nothing else may read the pod. */
bool mst_set_aside_withholds(struct mst_engine *engine, const struct mst_event *event);
/* Returns how many of the jobs have pods. A standby sets none aside yet. O(pods). */
uint32_t mst_set_aside_count(const struct mst_engine *engine);

#endif
