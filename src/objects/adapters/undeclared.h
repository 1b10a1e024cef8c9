/*
 * undeclared.h - the jobs of several pods that are no gangs, and that one line would make gangs.
 *
 * The Event PartialStart covers Jobs, CronJobs, JobSets, RayClusters, RayJobs, elastic PyTorchJobs
 * and SkyPilot's clusters, once per job and run of the scheduler. It skips a job that already has
 * the pods that its gang would need.
 *
 * Owns: a record for each such workload object. Services, arrays and jobs that have declined
 *       have none.
 */
#ifndef MST_ADAPTERS_UNDECLARED_H
#define MST_ADAPTERS_UNDECLARED_H

#include "adapters/adapters.h"
#include "adapters/inference.h"

struct mst_undeclared {
    uint64_t uid_hash;
    int64_t min;            /* The gang would need so many pods. */
    const char *place;      /* The annotation belongs there. It is NULL for an elastic job. */
    bool foreign, inferred; /* Its pods name Volcano or KAI. It would be a gang otherwise. */
    bool checked, reported; /* These belong to the caller, and are false for a new object. */
};

/* Returns whether a Job, or each role of a JobSet, has more completions than pods at once. */
bool mst_workload_is_array(const struct mst_value *manifest);
/* `in` is NULL if the object has been deleted. */
void mst_undeclared_set(struct mst_adapters *a, const struct mst_object *object,
                        const struct mst_inference *in);
/* Returns the record of the pod's job, or NULL. */
struct mst_undeclared *mst_undeclared_of(struct mst_adapters *a, uint32_t id);
/* The next two need a pod with a record. This one lists the unfinished pods of its job. */
bool mst_undeclared_next(struct mst_adapters *a, uint32_t id, uint32_t *at, uint32_t *ret_id);
struct mst_str mst_undeclared_text(struct mst_adapters *a, uint32_t id, struct mst_arena *arena);
void mst_undeclared_done(struct mst_adapters *a);

#endif
