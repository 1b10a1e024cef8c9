/*
 * allocation_print.h - what the queues have used of their allocations, as a table and as JSON.
 *
 * Dates are in UTC, as the periods are.
 */
#ifndef MST_ALLOCATION_PRINT_H
#define MST_ALLOCATION_PRINT_H

#include "codec/json.h"
#include "share/report.h"

/* Prints a title and a row for each of `queues` that has an allocation; nothing if none has. */
void mst_allocations_print(const struct mst_share_report *report, const uint32_t *queues,
                           uint32_t count, bool colours, struct mst_buf *out);
/* Adds the key "allocation" to the open object, if the queue has one. */
void mst_allocation_json(const struct mst_share_report *report, const struct mst_share_queue *q,
                         struct mst_json_writer *w);

#endif
