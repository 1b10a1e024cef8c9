/*
 * guarantees.h - warnings about team queues that suit neither a trace's jobs nor the nodes.
 *
 * With node pools, a job is compared with its team's largest guarantee. If the team has none, its
 * parent's counts.
 */
#ifndef MST_ANALYSIS_GUARANTEES_H
#define MST_ANALYSIS_GUARANTEES_H

#include "analysis/job_objects.h"
#include "analysis/outcome.h"
#include "context/protocol.h"

/* Sets `warnings`, and each team's `above_guarantee`. The run must have ended, with queues on. */
void mst_guarantees_review(const struct mst_job_maker *maker, struct mst_engine *engine,
                           struct mst_outcome *out);

#endif
