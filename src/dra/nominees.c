/*
 * nominees.c - see nominees.h.
 *
 * Invariants: `nominees` is a stack of the pods that hold devices without being on a node.
 */
#include "dra/nominees.h"

#include "cluster/tree.h"
#include "dra/allocator_internal.h"

static const struct mst_class *class_of(const struct mst_cluster *c, uint32_t pod)
{
    return mst_cluster_class(c, c->pods.v[pod].class_id);
}

static bool uses_remote_pools(const struct mst_devices *d, uint32_t pod)
{
    const struct mst_meter outer = mst_budget_enter(d, pod);
    const bool remote = mst_uses_remote_pools(d, class_of(d->cluster, pod));
    mst_budget_leave(d, &outer);
    return remote;
}

void mst_nominees_push(struct mst_devices *d, uint32_t pod, uint32_t row, bool remote_only)
{
    const struct mst_cluster *c = d->cluster;
    uint32_t other = mst_cluster_nominated_first(c, row);
    for (; other != MST_ROW_NONE; other = c->pods.v[other].nominated_next) {
        if (!mst_nominee_precedes(c, other, pod, true) ||
            !mst_devices_needed(d, class_of(c, other)) || mst_pod_claims_of(d, other)->hold ||
            (remote_only && !uses_remote_pools(d, other)))
            continue;
        d->pods.v[other]->nominee = true;
        mst_hold_on(d, other, row);
        mst_vec_push(&d->nominees, other);
    }
}

void mst_nominees_pop(struct mst_devices *d, uint32_t kept)
{
    while (d->nominees.n > kept) {
        struct mst_pod_claims *pod = d->pods.v[d->nominees.v[--d->nominees.n]];
        pod->nominee = false;
        mst_hold_release(d, pod);
    }
}

void mst_devices_hold_for_nominees(struct mst_devices *d, const uint32_t *pods, uint32_t n)
{
    const struct mst_cluster *c = d->cluster;
    bool remote = false;
    mst_assert(!d->nominees.n);
    if (!d->options.preempt_for_devices || !c->nominated_pod_count)
        return;
    for (uint32_t i = 0; i < n && !remote; i++)
        remote = mst_uses_remote_pools(d, class_of(c, pods[i]));
    for (uint32_t row = 0; remote && row < c->nodes.count; row++)
        mst_nominees_push(d, pods[0], row, true);
}

void mst_devices_release_nominees(struct mst_devices *d)
{
    mst_nominees_pop(d, 0);
}
