/*
 * gpu_jobs.h - narrows a history to its jobs with GPUs.
 *
 * Exports also hold backups, services and CPU partitions. Those mostly ran on other nodes, and
 * would decide the mean wait, the period and the size of the cluster.
 */
#ifndef MST_ANALYSIS_GPU_JOBS_H
#define MST_ANALYSIS_GPU_JOBS_H

#include "trace/trace.h"

uint32_t mst_gpu_jobs_count(const struct mst_trace *trace);
/*
 * Removes the other jobs, and the teams and priority classes that only they have. The first job
 * that remains is submitted at 0. `trace` must be read completely, and have a job with GPUs.
 */
void mst_gpu_jobs_keep(struct mst_trace *trace);

#endif
