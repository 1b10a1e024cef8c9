/*
 * fragility.h - whether one eviction can end a Job or a JobSet for good.
 *
 * Not here: Jobs of another owner, which decides itself whether to restart them; which of muster's
 *           evictions a Job counts (cluster/returning.h).
 */
#ifndef MST_DIAGNOSIS_FRAGILITY_H
#define MST_DIAGNOSIS_FRAGILITY_H

#include "diagnosis/diagnosis.h"

struct mst_fragility {
    const char *why; /* NULL: the workload returns, or is of another kind */
    bool worn;       /* The cause is retries that have been used. */
    bool wanted;     /* The workload's author has asked for that. */
    bool once;       /* The Job has one pod, which muster does not let run twice. */
    bool last;       /* The Job has no `completions`, and makes no more pods. */
};

/* A Job counts a drain and a time limit, and seldom one of muster's other evictions. */
typedef enum {
    MST_LOSS_EVICTION,
    MST_LOSS_TIME_LIMIT,
    MST_LOSS_DRAIN,
    MST_LOSS_NODE, /* without notice; only the kinds above can be foreseen */
    MST_LOSS_KINDS
} mst_loss_kind;

struct mst_pod_loss {
    mst_loss_kind kind;
    uint32_t pod;  /* the row of one of the workload's pods */
    uint32_t most; /* Outside a gang, the eviction takes no more pods than this. */
};
struct mst_fragility mst_fragility_of(const struct mst_diagnosis *d, uint32_t workload,
                                      struct mst_pod_loss loss, struct mst_arena *arena);
/* Returns whether other pods fail when this one is lost. */
bool mst_pod_has_peers(const struct mst_cluster *c, uint32_t pod);
bool mst_plan_is_job_set(const struct mst_plan *plan);

#endif
