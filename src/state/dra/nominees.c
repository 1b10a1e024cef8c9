/*
 * nominees.c - see nominees.h.
 *
 * Invariants: `nominees` is a stack of the pods that hold devices without being on a node.
 */
#include "dra/nominees.h"

#include "cluster/nominees.h"
#include "cluster/reserved.h"
#include "dra/allocator_internal.h"

static const struct mst_class *class_of(const struct mst_cluster *c, uint32_t pod)
{
    return mst_cluster_class(c, c->pods.v[pod].class_id);
}

bool mst_devices_may_be_remote(const struct mst_devices *d, uint32_t pod)
{
    if (!d || !mst_devices_needed(d, class_of(d->cluster, pod)))
        return false;
    const struct mst_meter outer = mst_budget_enter(d, pod);
    const bool remote = mst_uses_remote_pools(d, class_of(d->cluster, pod));
    mst_budget_leave(d, &outer);
    return remote;
}

static bool lacks_hold(struct mst_devices *d, uint32_t nominee, uint32_t pod)
{
    return mst_nominee_precedes(d->cluster, nominee, pod, true) &&
           mst_devices_needed(d, class_of(d->cluster, nominee)) &&
           !mst_pod_claims_of(d, nominee)->hold;
}

static void push(struct mst_devices *d, uint32_t nominee, uint32_t row)
{
    d->pods.v[nominee]->nominee = true;
    mst_hold_on(d, nominee, row);
    mst_vec_push(&d->nominees, nominee);
}

void mst_nominees_push(struct mst_devices *d, uint32_t pod, uint32_t row)
{
    const struct mst_cluster *c = d->cluster;
    uint32_t other = mst_cluster_nominated_first(c, row);
    for (; other != MST_ROW_NONE; other = c->pods.v[other].nominated_next)
        if (lacks_hold(d, other, pod))
            push(d, other, row);
}

void mst_nominees_pop(struct mst_devices *d, uint32_t kept)
{
    while (d->nominees.n > kept) {
        struct mst_pod_claims *pod = d->pods.v[d->nominees.v[--d->nominees.n]];
        pod->nominee = false;
        mst_hold_release(d, pod);
    }
}

/* The shared devices that are not in use. */
static struct mst_grant *free_devices(struct mst_devices *d)
{
    MST_VEC(struct mst_device_result) results = { 0 };
    const struct mst_slice *slice;
    for (uint32_t at = 0; (slice = mst_dra_next(&d->slices, &at));)
        for (uint32_t i = 0; slice->pool->node == MST_SYM_NONE && i < slice->spec->devices.n; i++)
            if (!slice->offers[i].account->charges.n)
                mst_vec_push(&results,
                             (struct mst_device_result){ .id = slice->offers[i].account->id });
    struct mst_grant *grant =
        mst_grant_new(d, &(struct mst_allocation){ .results = { results.v, results.n } });
    mst_vec_done(&results);
    return grant;
}

/* The nominees of one turn (cluster/reserved.h) take devices, if possible none of `spared`. */
static void push_turn(struct mst_devices *d, uint32_t pod, uint32_t turn,
                      const struct mst_grant *spared)
{
    const struct mst_cluster *c = d->cluster;
    mst_grant_charge(d, spared, NULL, true);
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        uint32_t other = mst_cluster_nominated_first(c, row);
        for (; other != MST_ROW_NONE; other = c->pods.v[other].nominated_next) {
            if (c->pods.v[other].turn != turn || !lacks_hold(d, other, pod) ||
                !mst_devices_may_be_remote(d, other))
                continue;
            push(d, other, row);
            if (spared && d->pods.v[other]->hold->blocked)
                mst_nominees_pop(d, d->nominees.n - 1);
        }
    }
    mst_grant_charge(d, spared, NULL, false);
}

/* Reserved members take the devices of the pods that they replace before any that are free. */
static void push_reserved(struct mst_devices *d, uint32_t pod)
{
    struct mst_cluster *c = d->cluster;
    struct mst_grant *spared = NULL;
    uint32_t last = 0;
    for (uint32_t row = 0; row < c->nodes.count; row++)
        for (uint32_t next; (next = mst_row_next_turn(c, row, last));)
            last = next;
    mst_grant_set(d, &spared, free_devices(d));
    const uint32_t savepoint = mst_txn_begin(c);
    for (uint32_t turn = 1; turn <= last; turn++) {
        for (uint32_t row = 0; row < c->nodes.count; row++)
            mst_row_vacate(c, row, turn);
        push_turn(d, pod, turn, spared);
        push_turn(d, pod, turn, NULL);
    }
    mst_txn_rollback(c, savepoint);
    mst_grant_set(d, &spared, NULL);
}

void mst_devices_hold_for_nominees(struct mst_devices *d, const uint32_t *pods, uint32_t n)
{
    const struct mst_cluster *c = d->cluster;
    bool remote = false, nominated = false;
    mst_assert(!d->nominees.n);
    if (!d->options.preempt_for_devices || !c->nominated_pod_count)
        return;
    for (uint32_t i = 0; i < n && !remote; i++)
        remote = mst_uses_remote_pools(d, class_of(c, pods[i]));
    if (remote)
        push_turn(d, pods[0], 0, NULL);
    /* Stand-ins have no group, so those of one trial precede each other. None blocks itself. */
    for (uint32_t i = 0; i < n; i++) {
        struct mst_pod_claims *own = mst_pod_claims(d, pods[i]);
        nominated |= c->pods.v[pods[i]].status_nominated != MST_SYM_NONE;
        if (own && own->nominee) {
            own->nominee = false;
            mst_hold_release(d, own);
        }
    }
    /* With team queues, a reservation drives no job off its nominated nodes, even from afar. */
    if (remote && c->reservations_applied && !(nominated && c->victim_rule))
        push_reserved(d, pods[0]);
}

void mst_devices_release_nominees(struct mst_devices *d)
{
    mst_nominees_pop(d, 0);
}
