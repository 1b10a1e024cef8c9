/*
 * head_room.c - see head_room.h.
 */
#include "restart/head_room.h"

#include "cluster/tree.h"
#include "placement/need.h"

static int64_t request_of(const struct mst_cluster *c, uint32_t pod, uint32_t resource)
{
    MST_EACH_ITEM (amount, mst_cluster_usage(c, c->pods.v[pod].usage)->amounts)
        if (amount->resource == resource)
            return amount->amount;
    return 0;
}

/* Returns how many workers fit beside the node's daemons and `head`, which may be MST_ROW_NONE. */
static int64_t capacity_beside(const struct mst_need *need, const struct mst_cluster *c,
                               uint32_t row, uint32_t head)
{
    int64_t capacity = mst_need_capacity(need, c, row);
    for (uint32_t i = 0; i < need->request_count; i++) {
        const struct mst_amount *wanted = &need->requests[i];
        __int128 left = c->nodes.allocatable[wanted->resource][row];
        if (head != MST_ROW_NONE)
            left -= request_of(c, head, wanted->resource);
        for (uint32_t pod = c->nodes.first_pod[row]; pod != MST_ROW_NONE;
             pod = c->pods.v[pod].node_next)
            if (c->pods.v[pod].runtime.daemon)
                left -= request_of(c, pod, wanted->resource);
        capacity = MST_MIN(capacity, (int64_t)MST_MAX(left / wanted->amount, (__int128)0));
    }
    return capacity;
}

/* Returns how many workers of this one's size its group needs, whether they run or wait. */
static int64_t count_needed(const struct mst_cluster *c, uint32_t head, uint32_t worker)
{
    const struct mst_pod_row *p = &c->pods.v[worker];
    const struct mst_group_row *g = &c->groups.v[p->group];
    const int64_t minimum = g->min_count - (c->pods.v[head].group == p->group);
    int64_t alike = 0;
    for (uint32_t pod = g->first_pod; pod != MST_ROW_NONE; pod = c->pods.v[pod].group_next)
        alike += pod != head && !c->pods.v[pod].deleting && c->pods.v[pod].usage == p->usage;
    /* Even a cluster without a minimum does no work without its first worker. */
    return MST_MIN(alike, MST_MAX(minimum, (int64_t)1));
}

static bool blocks_worker(const struct mst_placer *placer, uint32_t head, uint32_t row,
                          uint32_t worker)
{
    const struct mst_cluster *c = placer->cluster;
    MST_AUTO(mst_need) need = { 0 };
    if (!mst_need_init_pod(&need, placer, worker))
        return false;
    int64_t capacity = capacity_beside(&need, c, row, head);
    /* Workers that lack nodes anyway lose nothing by a head that takes none of their places. */
    if (capacity == capacity_beside(&need, c, row, MST_ROW_NONE))
        return false;
    const int64_t needed = count_needed(c, head, worker);
    for (uint32_t other = 0; other < c->nodes.count && capacity < needed; other++)
        if (other != row)
            capacity += capacity_beside(&need, c, other, MST_ROW_NONE);
    return capacity < needed;
}

bool mst_head_blocks_workers(const struct mst_placer *placer, uint32_t head, uint32_t row)
{
    const struct mst_cluster *c = placer->cluster;
    const uint32_t root = mst_pod_root(c, head);
    uint32_t known_class = UINT32_MAX;
    if (root == MST_ROW_NONE)
        return false;
    MST_EACH_TREE_POD (pod, c, root) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        const bool waits = pod != head && !p->assigned && !p->assumed && !p->deleting;
        if (!waits || p->profile != c->pods.v[head].profile || p->class_id == known_class)
            continue;
        known_class = p->class_id;
        if (blocks_worker(placer, head, row, pod))
            return true;
    }
    return false;
}
