/*
 * queue_print.h - the team queues as a table and as JSON, and a job's queue in an explanation.
 */
#ifndef MST_QUEUE_PRINT_H
#define MST_QUEUE_PRINT_H

#include "codec/json.h"
#include "config/evictions.h"
#include "config/queue_args.h"
#include "explain/explain.h"

/* Zero-initialised: queues are off. Valid until the engine's next event. */
struct mst_queues_view {
    mst_team_source source;
    mst_reclaim_mode reclaim;
    struct mst_share_report report;
    struct mst_str warning;
    bool protects_covered;
    struct mst_eviction_list evictions;
};
struct mst_queues_view mst_queues_view_of(struct mst_engine *engine,
                                          const struct mst_config *config, struct mst_arena *arena);

struct mst_queues_printing {
    bool colours, wide;
    bool brief;     /* of many queues, only those that have jobs */
    bool only_rows; /* without the cluster's row, and without the lines below the table */
};
/* A row for each queue and resource, the source, errors and allocations. Queues must be on. */
void mst_queues_print(const struct mst_queues_view *view, struct mst_queues_printing how,
                      struct mst_buf *out);
/* Prints only the last of those, after an empty line, or nothing. */
void mst_queues_print_allocations(const struct mst_queues_view *view,
                                  struct mst_queues_printing how, struct mst_buf *out);
/* One object; whole units: thousandths of CPU, bytes, devices. Queues must be on. */
void mst_queues_json(const struct mst_queues_view *view, struct mst_json_writer *w);

/* The lines "queue" and "borrowed", and the key "teamQueue"; nothing if queues do not apply. */
void mst_explanation_queue_print(const struct mst_explanation *e, bool colours,
                                 struct mst_buf *out);
/* Prints only the line "position" of those. */
void mst_explanation_position_print(const struct mst_explanation *e, bool colours,
                                    struct mst_buf *out);
void mst_explanation_queue_json(const struct mst_explanation *e, struct mst_json_writer *w);

#endif
