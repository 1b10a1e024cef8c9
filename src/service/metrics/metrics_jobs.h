/*
 * metrics_jobs.h - waits and evictions of jobs, by team queue.
 *
 * DELETE on /metrics resets neither these counters nor those of team queues.
 */
#ifndef MST_METRICS_JOBS_H
#define MST_METRICS_JOBS_H

#include "context/protocol.h"
#include "context/stats.h"

/* Further queues share the label "(other)". */
enum { MST_JOB_METRICS_QUEUES_MAX = 250 };

struct mst_job_metrics;
struct mst_job_metrics *mst_job_metrics_new(void);
void mst_job_metrics_free(struct mst_job_metrics *m);
void mst_job_metrics_take(struct mst_job_metrics *m, struct mst_engine *engine,
                          const struct mst_stats *stats);
/* O(pods). */
void mst_job_metrics_print(struct mst_job_metrics *m, struct mst_engine *engine, int64_t now_ns,
                           struct mst_buf *out);

#endif
