/*
 * allocation_print.h - what the queues have used of their allocations, as a table and as JSON.
 *
 * Dates are in UTC, as the periods are.
 */
#ifndef MST_ALLOCATION_PRINT_H
#define MST_ALLOCATION_PRINT_H

#include "codec/json.h"
#include "share/report.h"

/* Returns what the allocations on the queue's path leave to it. */
struct mst_hours_left mst_queue_hours_left(const struct mst_share_report *report,
                                           const struct mst_share_queue *q);
/* Prints a title and a row for each of `queues` that has any of those; nothing if none has. */
void mst_allocations_print(const struct mst_share_report *report, const uint32_t *queues,
                           uint32_t count, bool colours, struct mst_buf *out);
/* Adds "allocation" to the open object if the queue has one, and "hours" if its path has one. */
void mst_allocation_json(const struct mst_share_report *report, const struct mst_share_queue *q,
                         struct mst_json_writer *w);
/* Adds "poolWeights" to the open object, if the hours are weighted. */
void mst_weights_json(const struct mst_share_report *report, struct mst_json_writer *w);

#endif
