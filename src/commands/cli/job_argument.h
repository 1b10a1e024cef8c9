/*
 * job_argument.h - finds the job that a command line names, as "job/train", "job train" or "train".
 */
#ifndef MST_JOB_ARGUMENT_H
#define MST_JOB_ARGUMENT_H

#include "cli/explain_target.h"
#include "inspect/job_list.h"

#define MST_AMBIGUOUS_JOB "\"%s\" is ambiguous: choose %.*s -n %.*s, or %.*s -n %.*s"

/*
 * Narrows `scope` to the job that the argument names, if there is an argument. A pod or a group
 * stands for its job. The scope then borrows from the list.
 *
 * Returns  an exit code; an unknown or ambiguous name has been reported.
 */
int mst_job_argument_select(const struct mst_args *args, struct mst_job_list *list,
                            struct mst_ns_scope *scope);
/* Returns whether the target is that job, or one of its groups, in whichever namespace. */
bool mst_job_argument_names(const struct mst_explain_target *t, struct mst_str job);
/*
 * Returns the end of the error for a target that was not found: the eviction of an object whose
 * name begins with the target's, or "; did you mean -n NAMESPACE?", or an empty text.
 */
const char *mst_job_argument_hint(const struct mst_explain_target *target,
                                  struct mst_job_list *list, const struct mst_ns_scope *scope);
/* Returns the Event of the target's last eviction if nothing else is left of it, or else NULL. */
const struct mst_failure_event *mst_job_argument_vanished(const struct mst_explain_target *target,
                                                          struct mst_job_list *list,
                                                          struct mst_ns_scope scope);

/*
 * After that selection by a name without a kind: returns KIND/NAME of the pod or Job of that name,
 * or else of the whole job.
 */
struct mst_str mst_job_argument_part(struct mst_str name, struct mst_job_list *list,
                                     const struct mst_ns_scope *scope);

#endif
