/*
 * members.c - see members.h.
 */
#include "cluster/members.h"

#include "cluster/cluster_internal.h"
#include "cluster/journal.h"
#include "cluster/tree.h"

mst_pod_state mst_pod_state_of(const struct mst_cluster *cluster, uint32_t pod)
{
    const struct mst_pod_row *p = &cluster->pods.v[pod];
    struct mst_member_facts facts = mst_member_presence(p);
    facts.gated = p->gates.n > 0;
    /* A binding that has failed may be retried for good, so it counts once it is accepted. */
    const bool will_bind = p->bind_done || !mst_str_is(p->scheduled.reason, "SchedulerError");
    facts.bound = p->assigned || (p->assumed && !p->lost && will_bind);
    return mst_member_classify(facts);
}

struct mst_member_census mst_members_census(const struct mst_cluster *cluster, uint32_t top)
{
    struct mst_member_census census = { 0 };
    for (uint32_t pod = mst_tree_first_pod(cluster, top); pod != MST_ROW_NONE;
         pod = mst_tree_next_pod(cluster, top, pod)) {
        const mst_pod_state state = mst_pod_state_of(cluster, pod);
        census.in[state]++;
        census.live_placeholders += state == MST_STATE_LIVE && cluster->pods.v[pod].placeholder;
    }
    return census;
}

uint32_t mst_members_live(const struct mst_cluster *cluster, uint32_t top, const void *ctx)
{
    (void)ctx;
    return mst_members_census(cluster, top).in[MST_STATE_LIVE];
}

void mst_member_set(struct mst_cluster *cluster, struct mst_pod_row *pod, bool *fact, bool value)
{
    if (*fact == value)
        return;
    mst_group_count(cluster, pod, -1);
    *fact = value;
    mst_journal_pod(cluster, (uint32_t)(pod - cluster->pods.v));
    mst_group_count(cluster, pod, +1);
    if (pod->group != MST_ROW_NONE)
        mst_tree_recount(cluster, pod->group);
}

void mst_member_set_succeeded(struct mst_cluster *cluster, uint32_t pod)
{
    struct mst_pod_row *p = &cluster->pods.v[pod];
    mst_member_set(cluster, p, &p->succeeded, true);
}

void mst_group_set_minimum(struct mst_cluster *cluster, uint32_t group, int64_t min_count)
{
    struct mst_group_row *g = &cluster->groups.v[group];
    mst_assert(min_count >= 0 && min_count <= g->declared_min_count);
    g->min_count = min_count;
    mst_journal_group(cluster, group);
    mst_tree_recount(cluster, group);
}

void mst_group_log_add(struct mst_group_log *log, uint32_t group)
{
    while (log->listed.n <= group)
        mst_vec_push(&log->listed, false);
    if (!log->listed.v[group])
        mst_vec_push(&log->rows, group);
    log->listed.v[group] = true;
}

void mst_group_log_clear(struct mst_group_log *log)
{
    while (log->rows.n)
        log->listed.v[log->rows.v[--log->rows.n]] = false;
}

void mst_group_log_done(struct mst_group_log *log)
{
    mst_vec_done(&log->rows);
    mst_vec_done(&log->listed);
}
