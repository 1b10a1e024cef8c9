/*
 * report_queues.h - the queues whose allocations the monthly report shows, from --queues or from a
 * cluster, which is asked without any list of its workloads.
 */
#ifndef MST_REPORT_QUEUES_H
#define MST_REPORT_QUEUES_H

#include "analysis/report_page.h"
#include "cli/setup.h"

/* Zero-initialised is valid. It must not move. */
struct mst_fetched_queues {
    struct mst_report_queues queues;
    struct mst_setup setup; /* has the symbols, and the terms of a file */
    struct mst_team_tree *of_file;
    struct mst_team_store *store;
    struct mst_arena arena;
};

/*
 * Without --queues, only `reads_cluster` makes it connect `live`. Returns an exit code. That the
 * cluster's queues are missing, invalid or forbidden is no failure, but their `lack`.
 */
int mst_report_queues_fetch(struct mst_live *live, const struct mst_args *args, bool reads_cluster,
                            struct mst_fetched_queues *out);
void mst_fetched_queues_done(struct mst_fetched_queues *fetched);

#endif
