/*
 * spent_spans.h - when the allocations of queues are spent in a forecast, which counts on.
 */
#ifndef MST_FORECAST_SPENT_SPANS_H
#define MST_FORECAST_SPENT_SPANS_H

#include "share/report.h"

struct mst_spent_span {
    struct mst_str queue, text; /* the second: mst_spent_text */
    bool closes;
    bool is_present;                      /* It had begun before the forecast. */
    int64_t from_ns;                      /* when the forecast noticed it */
    int64_t until_ns;                     /* the renewal, or INT64_MAX */
    const struct mst_spent_span *earlier; /* of the same queue */
};

/* Zero-initialised is valid. */
struct mst_spent_spans {
    struct mst_map latest; /* by the queue's name */
    uint64_t generation;   /* of the tree at the last look */
    struct mst_arena arena;
};
void mst_spent_spans_done(struct mst_spent_spans *spans);

/* The first call takes the present. O(1) unless the tree has changed. */
void mst_spent_spans_follow(struct mst_spent_spans *spans, struct mst_engine *engine,
                            int64_t now_ns);

/* Returns the queue's last span that has begun by then, even if it has ended, or NULL. */
const struct mst_spent_span *mst_spent_span_by(const struct mst_spent_spans *spans, mst_sym queue,
                                               int64_t at_ns);
/* Returns the last such span that has closed the leaf or a queue above it, or NULL. */
const struct mst_spent_span *mst_closing_span_by(const struct mst_spent_spans *spans,
                                                 struct mst_engine *engine, struct mst_str leaf,
                                                 int64_t at_ns);

/* Returns a short cause, such as "allocation spent until 2028-01-01". */
struct mst_str mst_spent_span_label(const struct mst_spent_span *span, struct mst_arena *arena);

#endif
