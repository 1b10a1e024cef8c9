/*
 * doctor.h - the checks of `muster doctor`.
 */
#ifndef MST_DOCTOR_H
#define MST_DOCTOR_H

#include "inspect/scope.h"
#include "sim/run.h"
#include "view/findings.h"

struct mst_doctor_options {
    struct mst_ns_scope scope;
    struct mst_str name; /* of a group, a pod or a controller; absent: everything in the scope */
    struct mst_str kind; /* of `name`, as a title in any case: "Job", "PodGroup"; absent: any */
    struct mst_str job;  /* with a `kind` of workload, both as a job: "job/train" */
    bool lists_all;      /* Neither equal pods nor routine findings share a row. */
    bool configured;     /* the user gave a configuration */
    bool all_remedies;   /* A list has no limits, just as a named job has none. */
    /* It is called after each finding that a job does not fit, and may be NULL. */
    void (*on_unschedulable)(struct mst_findings *findings);
};

/* Checks a run that has not started. Returns how many objects were selected. */
uint32_t mst_doctor_check(struct mst_run *run, const struct mst_doctor_options *options,
                          struct mst_findings *out);

#endif
