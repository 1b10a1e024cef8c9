/*
 * workload_notes.h - what the tables of pods cannot show: workloads whose pods do not exist, and
 * documents that were ignored.
 */
#ifndef MST_WORKLOAD_NOTES_H
#define MST_WORKLOAD_NOTES_H

#include "diagnosis/diagnosis.h"
#include "inspect/scope.h"

/* Selects workloads: by namespace and, if `kind` is set, by kind and name. */
struct mst_workload_filter {
    struct mst_ns_scope scope;
    const struct mst_workload_kind *kind;
    struct mst_str name;
};

/* Whether the filter selects a workload; false for NULL. */
bool mst_workload_selected(const struct mst_syms *syms, const struct mst_workload_filter *filter,
                           const struct mst_plan *plan);
/*
 * Appends one line per finding to `out`; with NULL, prints them to standard error.
 * Returns the number of workloads that lack pods, which makes the exit code 3.
 */
uint32_t mst_workload_notes(struct mst_apiserver *server, const struct mst_workload_filter *filter,
                            struct mst_buf *out);
/* The same for a command that shows the holds of `d` itself. */
uint32_t mst_workload_notes_beside(const struct mst_diagnosis *d,
                                   const struct mst_workload_filter *filter, struct mst_buf *out);

/* Appends a line if anything arrives later. It counts the jobs of which nothing is there yet. */
void mst_note_later_jobs(const struct mst_scenario *scenario, const struct mst_ns_scope *scope,
                         struct mst_buf *out);

#endif
