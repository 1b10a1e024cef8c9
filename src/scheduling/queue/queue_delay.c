/*
 * queue_delay.c - the delay by which smallJobsFirst moves a job back in the order.
 *
 * Only what is enforced counts: requests, claims and the kubelet's deadline. A pod without a
 * deadline counts like one with the longest, so that leaving it out gains nothing.
 *
 * Invariants: a delay lies between 0 and smallJobsFirst, and does not change with time.
 * Source:     spec/reservations.md 3.
 */
#include "packing/accelerators.h"
#include "queue/queue_backlog.h"
#include "queue/queue_internal.h"

/* A job with so many accelerators for so long gets the whole delay. */
enum { CARDS_MAX = 64, RUNTIME_MAX_S = 24 * 3600 };

static int64_t claimed_cards(const struct mst_cluster *c, uint32_t pod, mst_sym_list wanted)
{
    MST_AUTO(mst_takes_memo) memo = { .declared_only = true };
    struct mst_takes takes = { 0 };
    mst_devices_pod_takes(c->devices, pod, &memo, &takes);
    int64_t cards = takes.n ? 0 : MST_CARD; /* Only an allocation would tell their size. */
    for (uint32_t i = 0; i < takes.n; i++)
        if (mst_accelerator_counts(c->syms, wanted,
                                   (struct mst_accelerator){ .name = takes.v[i].kind }))
            cards += (int64_t)takes.v[i].count * takes.v[i].share;
    return cards;
}

int64_t mst_queue_pod_cards(const struct mst_queue *queue, uint32_t pod)
{
    struct mst_cluster *c = queue->o.cluster;
    const mst_sym_list wanted = mst_framework_accelerators(
        c->pods.v[pod].known_profile ? mst_q_framework(queue, pod) : queue->o.frameworks);
    const struct mst_usage *usage = mst_cluster_usage(c, c->pods.v[pod].usage);
    int64_t cards =
        mst_devices_pod_declares_claims(c->devices, pod) ? claimed_cards(c, pod, wanted) : 0;
    for (uint32_t i = 0; i < usage->amounts.n; i++) {
        const struct mst_amount *a = &usage->amounts.v[i];
        if (a->resource >= c->nodes.resource_count || !c->nodes.resource_extended[a->resource])
            continue;
        const int64_t most = MST_MAX(a->amount, mst_nodes_most_extended(&c->nodes, a->resource));
        const struct mst_accelerator kind = { a->name, a->resource,
                                              (int32_t)MST_MIN(most, (int64_t)MST_UNITS_MAX) };
        if (mst_accelerator_counts(c->syms, wanted, kind))
            cards += MST_MIN(a->amount, (int64_t)MST_UNITS_MAX) * MST_CARD;
    }
    return cards;
}

int64_t mst_q_pod_delay(const struct mst_queue *queue, uint32_t pod)
{
    const int64_t max_ns = mst_q_framework(queue, pod)->reservation.delay_max_ns;
    if (!max_ns)
        return 0;
    const int64_t limit_s = mst_runtime_limit(queue->o.cluster, pod, false) / MST_Q_SECOND;
    const __int128 full = (__int128)CARDS_MAX * MST_CARD * RUNTIME_MAX_S;
    const __int128 work = (__int128)mst_queue_pod_cards(queue, pod) *
                          (limit_s && limit_s < RUNTIME_MAX_S ? limit_s : RUNTIME_MAX_S);
    return (int64_t)(max_ns * MST_MIN(work, full) / full);
}

void mst_q_weigh_group(struct mst_queue *queue, uint32_t group)
{
    struct mst_q_group *g = &queue->groups.v[group];
    if (!g->members.delay_sum_ns && !g->e.delay_ns)
        return;
    const uint32_t id = mst_q_group_id(group);
    const int64_t max_ns =
        mst_q_framework(queue, mst_q_member(&g->members, 0))->reservation.delay_max_ns;
    const __int128 wanted_ns = mst_entity_runs_singly(queue->o.cluster, mst_q_ref(queue, id))
                                   ? g->members.delay_most_ns
                                   : g->members.delay_sum_ns;
    const int64_t delay_ns = (int64_t)MST_MIN(wanted_ns, (__int128)max_ns);
    if (delay_ns == g->e.delay_ns)
        return;
    g->e.delay_ns = delay_ns;
    mst_q_reorder(queue, id);
}

void mst_queue_weigh_pod(struct mst_queue *queue, uint32_t pod)
{
    if (pod >= queue->pods.n || queue->pods.v[pod].at == MST_AT_NONE)
        return;
    struct mst_q_pod *p = &queue->pods.v[pod];
    const int64_t before_ns = p->e.delay_ns;
    p->e.delay_ns = mst_q_pod_delay(queue, pod);
    if (p->e.delay_ns == before_ns)
        return;
    if (p->group == MST_ROW_NONE) {
        mst_q_reorder(queue, mst_q_pod_id(pod));
    } else if (p->at == MST_AT_ENTITY) {
        struct mst_q_members *members = &queue->groups.v[p->group].members;
        members->delay_sum_ns -= before_ns;
        mst_q_members_add_delay(members, p->e.delay_ns);
        mst_q_weigh_group(queue, p->group);
        mst_q_unpark(queue, p->group); /* Other reservations may be ahead of it now. */
    }
}
