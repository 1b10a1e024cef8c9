/*
 * elastic.c - see elastic.h.
 */
#include "cluster/elastic.h"

int64_t mst_job_missing(const struct mst_cluster *cluster, uint32_t root)
{
    int64_t missing = 0;
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(cluster, root, at))
        if (!cluster->groups.v[at].composite)
            missing += mst_group_missing(&cluster->groups.v[at]);
    return missing;
}

/* The first members would choose a topology domain, or among optional branches, for all. */
static bool starts_at_once(const struct mst_group_row *g, const struct mst_group_row *root)
{
    if (g->topology_keys.n || g->topology_preferred != MST_SYM_NONE)
        return true;
    if (g->disrupted_whole && !root->whole_below_min)
        return true;
    return g->composite && (g->policy != MST_POLICY_GANG || g->min_count < g->tree.child_count);
}

bool mst_job_starts_in_parts(const struct mst_cluster *cluster, uint32_t root)
{
    int64_t pending = 0;
    for (uint32_t at = root; at != MST_ROW_NONE; at = mst_tree_next(cluster, root, at)) {
        const struct mst_group_row *g = &cluster->groups.v[at];
        if (starts_at_once(g, &cluster->groups.v[root]))
            return false;
        if (!g->composite)
            pending += g->all_count - g->scheduled_count;
    }
    return pending > 1 && pending > mst_job_missing(cluster, root);
}
