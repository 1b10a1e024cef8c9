/*
 * publish.h - writes each waiting job's prospect as an Event on its workload.
 *
 * Invariants: a workload has one such Event, which is overwritten. Whether to write follows from
 *             that Event, so a new process needs no memory. A message names no other job.
 */
#ifndef MST_PUBLISH_H
#define MST_PUBLISH_H

#include "cli/live.h"
#include "inspect/job_list.h"

/* After mst_job_list_forecast. Appends its counts to a line. Returns false after a refusal. */
bool mst_publish_starts(struct mst_live *live, struct mst_job_list *list, struct mst_buf *line);

#endif
