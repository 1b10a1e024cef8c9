/*
 * audit.h - a safety net under parking: dry runs of the jobs that wait without a timer.
 *
 * A parked or stopped job is retried only if some cache notices a change, so one missed change
 * could keep it waiting for ever. The audit relies on none of those caches.
 *
 * Invariants: while the caches are right, the audit changes no decision and writes nothing.
 */
#ifndef MST_AUDIT_H
#define MST_AUDIT_H

#include "base/base.h"

struct mst_engine;

/* The reason of the Event on a job that the audit has rescued. */
#define MST_REASON_MISSED_RETRY "MissedRetry"

/*
 * For a slow assertion on an engine that rests until `until_ns`. Returns false if the audit of a
 * live scheduler would rescue a job by then. Costs at most one slice, and changes no decision.
 */
bool mst_audit_would_pass(struct mst_engine *engine, int64_t until_ns);

#endif
