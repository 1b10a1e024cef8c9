/*
 * job_view.h - what `jobs` and `forecast` share: the loaded input and the list of its jobs.
 */
#ifndef MST_JOB_VIEW_H
#define MST_JOB_VIEW_H

#include "cli/snapshot_run.h"
#include "inspect/published.h"

struct mst_job_view {
    const struct mst_args *args;
    struct mst_setup *setup;
    struct mst_run run;
    struct mst_diagnosis diagnosis;
    struct mst_job_list list;              /* of all namespaces */
    struct mst_ns_scope scope;             /* what the command line selects */
    const struct mst_published *published; /* may be NULL */
    bool uses_published;                   /* Only their namespace was read. */
};

/* Loads the input into the initialised `setup`, and returns the exit code of `answer`. */
int mst_job_view_answer(struct mst_setup *setup, const struct mst_args *args,
                        int (*answer)(struct mst_job_view *view));
/* The same for a command that has looked for published answers, whatever it has found. */
int mst_job_view_answer_with(struct mst_setup *setup, const struct mst_args *args,
                             const struct mst_published *published,
                             int (*answer)(struct mst_job_view *view));
/* After a table: says how old the published answers are, if it has used any. */
void mst_job_view_tell_age(const struct mst_job_view *view);
/* Prints the list in the format of --output, and returns an exit code. */
int mst_job_view_print(const struct mst_job_view *view);

#endif
