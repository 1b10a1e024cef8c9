/*
 * queue_tree.c - moves pods between entities when a tree of groups gains or loses its root.
 *
 * A tree is one entity: the pods of all its PodGroups are queued under the root's row. While a
 * PodGroup has no root, its pods are incomplete under its own row.
 */
#include "cluster/tree.h"
#include "queue/queue_internal.h"

/* Makes the pod an incomplete member of `to`. It stays held if it was, since the same time. */
static void move_pod(struct mst_queue *queue, uint32_t pod, uint32_t to, int64_t now_ns)
{
    struct mst_q_pod *p = &queue->pods.v[pod];
    const bool queued = p->at != MST_AT_NONE; /* else assumed: it returns if its binding fails */
    if (queued)
        mst_q_detach_member(queue, pod);
    mst_q_want_group(queue, to);
    p->group = to;
    if (queued)
        mst_q_to_incomplete(queue, pod, now_ns);
}

void mst_queue_tree_changed(struct mst_queue *queue, uint32_t group, uint32_t old_root,
                            int64_t now_ns)
{
    const struct mst_cluster *cluster = queue->o.cluster;
    const struct mst_group_row *row = &cluster->groups.v[group];
    const uint32_t root = row->live ? row->tree.root : MST_ROW_NONE;
    mst_assert(queue->popped == MST_Q_NONE);
    mst_assert(root == MST_ROW_NONE || old_root == MST_ROW_NONE);
    mst_q_first_use(queue, now_ns);
    mst_q_cause(queue, "UnscheduledPodUpdate");
    uint32_t pod = row->live ? mst_tree_first_pod(cluster, group) : MST_ROW_NONE;
    for (; pod != MST_ROW_NONE; pod = mst_tree_next_pod(cluster, group, pod)) {
        if (pod >= queue->pods.n || queue->pods.v[pod].group == MST_ROW_NONE)
            continue;
        move_pod(queue, pod, mst_pod_root(cluster, pod), now_ns);
        queue->pods.v[pod].told = 0; /* a new ancestor needs the notice too */
    }
    if (old_root < queue->groups.n && queue->groups.v[old_root].e.store != MST_STORE_NONE)
        mst_q_members_left(queue, old_root, now_ns);
    if (root != MST_ROW_NONE)
        mst_queue_group_updated(queue, root, now_ns);
}

void mst_queue_pod_regrouped(struct mst_queue *queue, uint32_t pod)
{
    if (pod >= queue->pods.n)
        return;
    struct mst_q_pod *p = &queue->pods.v[pod];
    mst_assert(p->at == MST_AT_NONE);
    p->group = mst_pod_root(queue->o.cluster, pod);
    p->e.priority = mst_q_row(queue, pod)->priority;
    if (p->group != MST_ROW_NONE)
        mst_q_want_group(queue, p->group);
}
