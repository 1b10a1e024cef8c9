/*
 * fragility.h - whether one eviction can end a Job or a JobSet for good.
 *
 * Not here: Jobs of another owner, which decides itself whether to restart them.
 */
#ifndef MST_DIAGNOSIS_FRAGILITY_H
#define MST_DIAGNOSIS_FRAGILITY_H

#include "cluster/cluster.h"
#include "controllers/reconcile.h"

struct mst_fragility {
    const char *why; /* NULL: the workload returns, or is of another kind */
    bool worn;       /* The cause is retries that have been used. */
    bool wanted;     /* The workload's author has asked for that. */
};

struct mst_pod_loss {
    bool gang;     /* mst_pod_has_peers of one of its pods */
    uint32_t most; /* Outside a gang, the eviction takes no more pods than this. */
};
struct mst_fragility mst_fragility_of(const struct mst_reconciler *r, uint32_t workload,
                                      struct mst_pod_loss loss, struct mst_arena *arena);
/* Returns whether other pods fail when this one is lost. */
bool mst_pod_has_peers(const struct mst_cluster *c, uint32_t pod);
bool mst_plan_is_job_set(const struct mst_plan *plan);

#endif
