/*
 * elastic.h - what a job needs to start and what it can add later, for flat groups and trees alike.
 */
#ifndef MST_ELASTIC_H
#define MST_ELASTIC_H

#include "cluster/tree.h"

/* Returns how many more members a PodGroup needs for its minimum. */
static inline int64_t mst_group_missing(const struct mst_group_row *g)
{
    return MST_MAX(g->min_count - g->scheduled_count, (int64_t)0);
}

/* Returns the sum of mst_group_missing over the PodGroups at or below `root`. */
int64_t mst_job_missing(const struct mst_cluster *cluster, uint32_t root);

/* Returns whether the gang is Broken, and needs no more for its minimum than it has lost. */
static inline bool mst_gang_awaits_repair(const struct mst_cluster *cluster, struct mst_ref job)
{
    return mst_ref_is_group(job) && cluster->groups.v[job.row].repairable &&
           !mst_tree_satisfied(cluster, job.row, NULL, NULL);
}

/*
 * Returns whether the job has more pending members than it needs, and may start them later.
 * O(groups of the job).
 */
bool mst_job_starts_in_parts(const struct mst_cluster *cluster, uint32_t root);

#endif
