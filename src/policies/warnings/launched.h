/*
 * launched.h - the pods of each job that only a launcher's label ties together (api/launchers.h).
 */
#ifndef MST_LAUNCHED_H
#define MST_LAUNCHED_H

#include "adapters/undeclared.h"
#include "api/launchers.h"
#include "base/map.h"

struct mst_launched {
    const struct mst_launcher *launcher;
    mst_sym key[2]; /* namespace and name */
    struct mst_undeclared undeclared;
    MST_VEC(uint32_t) pods;
};

struct mst_launched_jobs {
    struct mst_map by_key, by_pod;
};

/* Returns the pod's job, or NULL. */
static inline struct mst_launched *mst_launched_of(const struct mst_launched_jobs *all,
                                                   uint32_t pod)
{
    return mst_map_count(&all->by_pod) ? mst_map_get_ptr(&all->by_pod, MST_KEY(pod)) : NULL;
}
/* Follows a pod that is new or has changed. */
void mst_launched_set(struct mst_launched_jobs *all, struct mst_syms *syms, uint32_t pod,
                      const struct mst_meta *meta);
/* A job ends with its last pod. O(pods of the job). */
void mst_launched_remove(struct mst_launched_jobs *all, uint32_t pod);
/* Frees every job. */
void mst_launched_jobs_done(struct mst_launched_jobs *all);

#endif
