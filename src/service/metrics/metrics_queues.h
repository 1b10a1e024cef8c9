/*
 * metrics_queues.h - the metrics of team queues.
 *
 * They are made anew for each scrape, so a deleted queue leaves no series.
 */
#ifndef MST_METRICS_QUEUES_H
#define MST_METRICS_QUEUES_H

#include "share/report.h"

/* A queue whose series would exceed this total is counted in muster_queues_omitted. */
enum { MST_QUEUE_SERIES_MAX = 25000 };

void mst_queue_metrics_print(const struct mst_share_report *report, struct mst_buf *out);

#endif
