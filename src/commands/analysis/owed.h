/*
 * owed.h - the GPU hours that a trace's teams lack of their guarantees while jobs wait that fit.
 *
 * A waiting job counts if it fits, beside the running ones, into the guarantee of its queue or of
 * one above, and under its limits. Such jobs together count at most for the room that is left.
 *
 * Invariants: measuring changes no decision.
 * Not here:   a job's right to evict, so that the rules of reclaim can be compared by this figure.
 */
#ifndef MST_ANALYSIS_OWED_H
#define MST_ANALYSIS_OWED_H

#include "analysis/job_objects.h"
#include "analysis/outcome.h"
#include "context/protocol.h"

struct mst_owed;

/* Borrows its arguments, and sums into `out`. Queues must be on. */
struct mst_owed *mst_owed_new(const struct mst_job_maker *maker, struct mst_engine *engine,
                              struct mst_outcome *out);
void mst_owed_free(struct mst_owed *owed);
/* The job begins to wait. The name of `pod`, its last one, must stay valid until the removal. */
void mst_owed_add(struct mst_owed *owed, const struct mst_trace_job *job,
                  const struct mst_meta *pod);
void mst_owed_remove(struct mst_owed *owed, const struct mst_trace_job *job);
/* Sums the last measurement up to `to_ms`. */
void mst_owed_pass(struct mst_owed *owed, int64_t to_ms);
/* The engine must be idle. Visits the jobs that count, and one of each other shape and team. */
void mst_owed_measure(struct mst_owed *owed);

#endif
