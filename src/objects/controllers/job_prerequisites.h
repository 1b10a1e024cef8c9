/*
 * job_prerequisites.h - what else a Job must change before it can be Indexed and have a
 * podFailurePolicy, so that advice to add those gives a valid manifest.
 */
#ifndef MST_JOB_PREREQUISITES_H
#define MST_JOB_PREREQUISITES_H

#include "controllers/plan.h"

/* The hostname of an indexed pod is NAME-INDEX, which must be a DNS label. */
uint32_t mst_job_indexed_name_max(uint32_t completions);
bool mst_job_name_takes_indexes(struct mst_str name, uint32_t completions);

/* Zero-initialised, nothing is missing. */
struct mst_job_prerequisites {
    bool completions, replacement_policy;
    uint32_t name_max; /* 0: no name must change */
};

/* Adds what a Job or CronJob lacks. A JobSet adds nothing. */
void mst_job_prerequisites_add(struct mst_job_prerequisites *missing, const struct mst_plan *plan);
/* Returns a clause that starts with "; ". */
struct mst_str mst_job_prerequisites_text(struct mst_job_prerequisites missing,
                                          struct mst_arena *arena);

#endif
