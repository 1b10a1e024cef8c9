/*
 * reserved.c - see reserved.h.
 */
#include "cluster/reserved.h"

#include "cluster/affinity.h"

bool mst_row_has_replaced(const struct mst_cluster *cluster, uint32_t row)
{
    uint32_t pod = cluster->nodes.first_pod[row];
    while (pod != MST_ROW_NONE && !cluster->pods.v[pod].turn)
        pod = cluster->pods.v[pod].node_next;
    return pod != MST_ROW_NONE;
}

uint32_t mst_row_next_turn(const struct mst_cluster *cluster, uint32_t row, uint32_t turn)
{
    uint32_t next = 0, pod = mst_cluster_nominated_first(cluster, row);
    for (; pod != MST_ROW_NONE; pod = cluster->pods.v[pod].nominated_next) {
        const uint32_t own = cluster->pods.v[pod].turn;
        if (own > turn && (!next || own < next))
            next = own;
    }
    return next;
}

void mst_row_vacate(struct mst_cluster *cluster, uint32_t row, uint32_t turn)
{
    mst_assert(cluster->txn_depth > 0);
    const uint32_t *link = &cluster->nodes.first_pod[row];
    while (*link != MST_ROW_NONE) {
        const struct mst_pod_row *p = &cluster->pods.v[*link];
        if (p->turn && p->turn <= turn && p->nominee != MST_NOMINEE_RESERVED)
            mst_cluster_unplace(cluster, *link);
        else
            link = &p->node_next;
    }
}

bool mst_pod_repels_in_domain(const struct mst_cluster *cluster, uint32_t pod)
{
    const struct mst_affinity *a = mst_cluster_affinity(cluster, cluster->pods.v[pod].affinity);
    for (uint32_t i = 0; a && i < a->anti.required.n; i++)
        if (!mst_str_is(mst_sym_str(cluster->syms, a->anti.required.v[i].topology_key),
                        "kubernetes.io/hostname"))
            return true;
    return false;
}

void mst_nominee_set_domain(struct mst_cluster *cluster, uint32_t pod, bool on)
{
    const uint32_t row = mst_nodes_row(&cluster->nodes, cluster->pods.v[pod].nominated);
    cluster->pods.v[pod].reserves_domain = on;
    if (row != MST_ROW_NONE) /* Counters of anti-affinity follow the rows that change. */
        mst_nodes_touch(&cluster->nodes, row);
}
