/*
 * report_page.h - the monthly report of muster history, as one HTML document without scripts.
 *
 * Invariants: a figure that `--by` prints too is the same there.
 */
#ifndef MST_ANALYSIS_REPORT_PAGE_H
#define MST_ANALYSIS_REPORT_PAGE_H

#include "analysis/accounting.h"

struct mst_report_queues {
    const struct mst_team_tree *tree; /* may be NULL */
    const char *lack;                 /* a sentence on why there is none, or NULL */
    struct mst_allocation_terms terms;
    struct mst_str pool_label;
    const struct mst_spending *published; /* by the scheduler, with the tree's symbols; or NULL */
    bool lacks_hours; /* The source has only part of the cluster's, so only `published` serves. */
};

/* Takes the totals by team, and asks their source for the others. */
void mst_report_page(const struct mst_accounting *teams, const struct mst_report_queues *queues,
                     struct mst_buf *out);

#endif
