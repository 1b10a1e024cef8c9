/*
 * series_requests.h - checks that an export from Prometheus has a reply to each of its requests.
 *
 * An empty reply has neither a name nor a time, and a failed request may leave no reply. So the
 * commands in docs/replay.md write a heading before each reply:
 *
 *     {"request":{"name":"kube_pod_info","day":3,"days":30,"until":1772600000}}
 *
 * Invariants: a file may join several exports, and replies without a heading, in any order.
 * Not here:   what the series mean (parts_series.c).
 */
#ifndef MST_TRACE_SERIES_REQUESTS_H
#define MST_TRACE_SERIES_REQUESTS_H

#include "base/map.h"
#include "codec/tape.h"

/* The period of one export. Its last day ends at `until_s`. */
struct mst_export_period {
    int64_t until_s, days;
};

struct mst_series_request {
    struct mst_str name; /* absent: no heading awaits its reply */
    struct mst_export_period period;
    int64_t day; /* from 1 */
    uint32_t line;
};

/* Zero-initialised with `diags` is valid and empty. */
struct mst_series_requests {
    struct mst_diags *diags;
    struct mst_series_request open;
    int64_t from_s, until_s; /* of all periods; 0 without a heading */
    MST_VEC(struct mst_export_period) periods;
    struct mst_map series_counts; /* by period, day and name */
    struct mst_arena arena;
};

/* Opens the request that `heading` describes. Reports a damaged heading, or a reply that is due. */
void mst_series_requests_open(struct mst_series_requests *requests,
                              const struct mst_value *heading);
/* Closes the open request, if any, with a successful reply. */
void mst_series_requests_answer(struct mst_series_requests *requests, uint64_t series_count);
/* Reports the open request, if any, as failed. */
void mst_series_requests_fail(struct mst_series_requests *requests);
/* Reports the first missing reply as an error. Warns of days and metrics without data. */
void mst_series_requests_check(struct mst_series_requests *requests);
void mst_series_requests_done(struct mst_series_requests *requests);

#endif
