/*
 * audit.h - a safety net under parking: dry runs of the jobs that wait without a timer.
 *
 * A parked or stopped job is retried only if some cache notices a change, so one missed change
 * could keep it waiting for ever. The audit relies on none of those caches.
 *
 * Invariants: while the caches are right, the audit changes no decision and writes nothing.
 * Source:     spec/reservations.md 10.
 */
#ifndef MST_AUDIT_H
#define MST_AUDIT_H

/* The reason of the Event on a job that the audit has rescued. */
#define MST_REASON_MISSED_RETRY "MissedRetry"

#endif
