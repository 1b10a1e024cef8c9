/*
 * job_fields.h - the field names of a Job's spec and policies.
 *
 * Not here: the pod template, which is decoded as a pod.
 */
#ifndef MST_JOB_FIELDS_H
#define MST_JOB_FIELDS_H

#include "codec/tape.h"

enum { MST_JOB_BACKOFF_LIMIT = 6 }; /* A Job has this backoffLimit by default. */

#define MST_JOB_FIELDS                                                                             \
    "parallelism completions activeDeadlineSeconds podFailurePolicy successPolicy backoffLimit "   \
    "backoffLimitPerIndex maxFailedIndexes selector manualSelector template "                      \
    "ttlSecondsAfterFinished completionMode suspend podReplacementPolicy managedBy scheduling"

struct mst_job_visitor {
    /* `fields` has the names that the object may have, separated by spaces. */
    void (*visit)(void *ctx, const struct mst_value *object, const char *fields);
    void *ctx;
};

/* Visits each object within the podFailurePolicy and successPolicy of a Job's spec. */
void mst_job_visit_policies(const struct mst_value *spec, struct mst_job_visitor visitor);

#endif
