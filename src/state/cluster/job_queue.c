/*
 * job_queue.c - see job_queue.h.
 */
#include "cluster/job_queue.h"

#include "cluster/affinity.h"
#include "cluster/entity.h"
#include "cluster/tree.h"

static mst_sym label_key(const struct mst_cluster *cluster)
{
    return mst_sym_find(cluster->syms, MST_STR(MST_LABEL_QUEUE));
}

static bool is_pinned(const struct mst_pod_row *p)
{
    return p->started_in != MST_SYM_NONE && (p->assigned || p->assumed || mst_pod_stands_in(p));
}

/* Started members come first, then pending ones, then those that are leaving or have no object. */
static int rank_of(const struct mst_pod_row *p)
{
    return p->deleting || p->placeholder ? 2 : !(p->assigned || is_pinned(p));
}

/* The member whose queue is the job's. */
static uint32_t speaker_of(const struct mst_cluster *c, uint32_t root, uint32_t member)
{
    for (uint32_t pod = mst_tree_first_pod(c, root); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(c, root, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod], *best = &c->pods.v[member];
        if (rank_of(p) != rank_of(best) ? rank_of(p) < rank_of(best) : mst_pod_is_older(p, best))
            member = pod;
    }
    return member;
}

mst_sym mst_pod_queue_shown(const struct mst_cluster *cluster, uint32_t pod)
{
    const uint32_t root = mst_pod_root(cluster, pod);
    if (root != MST_ROW_NONE && cluster->groups.v[root].queue > MST_SYM_EMPTY)
        return cluster->groups.v[root].queue;
    if (cluster->pods.v[pod].foreign_queue != MST_SYM_NONE)
        return cluster->pods.v[pod].foreign_queue;
    const struct mst_label_set *set =
        &mst_cluster_labels(cluster, cluster->pods.v[pod].labels)->set;
    const mst_sym key = label_key(cluster);
    for (uint32_t i = 0; i < set->n; i++)
        if (set->v[i].key == key)
            return set->v[i].value;
    return MST_SYM_EMPTY;
}

struct mst_team_request mst_job_queue_request(const struct mst_cluster *cluster, uint32_t pod)
{
    const struct mst_pod_row *p = &cluster->pods.v[pod];
    const uint32_t root = mst_pod_root(cluster, pod);
    if (root != MST_ROW_NONE && !p->assigned && !is_pinned(p))
        pod = speaker_of(cluster, root, pod);
    const struct mst_pod_row *speaker = &cluster->pods.v[pod];
    return mst_queue_request_of(cluster, p->ns,
                                is_pinned(speaker) ? speaker->started_in
                                                   : mst_pod_queue_shown(cluster, pod));
}

struct mst_team_request mst_queue_request_of(const struct mst_cluster *cluster, mst_sym ns,
                                             mst_sym named)
{
    const mst_labels labels = mst_cluster_namespace_labels(cluster, ns);
    return (struct mst_team_request){ ns, named, mst_labels_get(labels, label_key(cluster)) };
}

bool mst_pod_is_task(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (p->group == MST_ROW_NONE || !p->workload_name.n)
        return false;
    const struct mst_group_row *g = &c->groups.v[p->group];
    return g->known && g->tree.root == p->group && g->policy != MST_POLICY_GANG && !g->adapted &&
           !g->disrupted_whole;
}

uint64_t mst_job_id(const struct mst_cluster *c, uint32_t pod)
{
    const uint32_t root = mst_pod_root(c, pod);
    if (root != MST_ROW_NONE && !mst_pod_is_task(c, pod))
        return mst_job_id_named(c->groups.v[root].ns, c->groups.v[root].name);
    const struct mst_pod_row *p =
        &c->pods.v[c->pods.v[pod].stand_in ? c->pods.v[pod].stand_in - 1 : pod];
    if (p->head_of != MST_SYM_NONE)
        return mst_job_id_named(p->ns, mst_sym_str(c->syms, p->head_of));
    return p->job_id ? p->job_id : mst_job_id_named(p->ns, p->uid.n ? p->uid : p->name);
}
