/*
 * returning.c - see returning.h.
 */
#include "cluster/returning.h"

#include "cluster/job_queue.h"
#include "cluster/tree.h"
#include "cluster/victims.h"
#include "rules/rules.h"

/* Some systems put every pod into a gang, so a gang of one counts as none. */
static bool has_peers(const struct mst_cluster *c, uint32_t pod)
{
    const uint32_t root = mst_pod_root(c, pod);
    if (root == MST_ROW_NONE)
        return false;
    const struct mst_group_row *g = &c->groups.v[root];
    return g->composite || (g->policy == MST_POLICY_GANG && g->declared_min_count > 1);
}

mst_counting mst_eviction_counts(const struct mst_cluster *c, uint32_t pod, bool whole)
{
    const struct mst_job_pod *p = mst_job_pod_of(c, pod);
    if (!p)
        return MST_COUNTS_UNKNOWN;
    const struct mst_job_terms terms = mst_job_terms_of(p);
    if (!terms.active || terms.delegated)
        return MST_COUNTS_UNKNOWN;
    if (terms.asks_to_count)
        return MST_COUNTS_ASKED;
    if (terms.open_ended && p->job->has_success)
        return MST_COUNTS_LAST;
    if (terms.ignores) /* The failure would only delay the replacement. */
        return MST_COUNTS_NOT;
    if (terms.once && !has_peers(c, pod)) {
        if (!c->job_records->has_accelerator(c->job_records->ctx, pod))
            return MST_COUNTS_ONCE;
        if (p->launcher_retries)
            return MST_COUNTS_LAUNCHER;
    }
    return !whole && p->set && p->set->has_restart ? MST_COUNTS_RESTART : MST_COUNTS_NOT;
}

mst_counting mst_victim_counts(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_job_pod *p = mst_job_pod_of(c, pod);
    mst_assert(!p || p->role != MST_JOB_POD_RUNNING);
    return mst_eviction_counts(c, pod, p && p->set && !p->set->counts[MST_JOB_POD_RUNNING]);
}

/* A filler's limit only makes it yield, and one that evicts nothing takes no turns with others. */
bool mst_time_limit_counts(const struct mst_cluster *c, uint32_t pod)
{
    return !c->pods.v[pod].never_preempts || !mst_pod_is_filler(c, pod);
}

bool mst_pod_returns(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_pod_row *p = &c->pods.v[pod];
    if (p->runtime.of_kubeflow) /* With Never, a failed pod fails its job. */
        return !mst_str_is(mst_sym_str(c->syms, p->runtime.restart_policy), "Never");
    /* The Job controller applies rules for exit codes to untracked pods too. */
    return mst_eviction_counts(c, pod, true) == MST_COUNTS_NOT &&
           !mst_job_terms_of(mst_job_pod_of(c, pod)).ends_by_code;
}

bool mst_pod_returns_alone(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_job_pod *p = mst_job_pod_of(c, pod);
    if (!mst_pod_returns(c, pod))
        return false;
    if (!p)
        return true;
    const struct mst_job_terms terms = mst_job_terms_of(p);
    /* In a JobSet, the pod itself may count, and its other Jobs tend to have the same limit. */
    return terms.ignores || terms.slack >= (p->set ? 1 : 0) ||
           !mst_rule_acts(c->rules, MST_RULE_frail_job_spared, pod);
}

static bool awaits_all(const struct mst_cluster *c, uint32_t pod)
{
    const struct mst_job_pod *p = mst_job_pod_of(c, pod);
    if (!p || p->role != MST_JOB_POD_PENDING || !mst_job_awaits(p->job, true))
        return false;
    const bool in_gang = c->pods.v[pod].group != MST_ROW_NONE && !mst_pod_is_task(c, pod);
    return (in_gang || p->index == MST_JOB_NO_INDEX) && mst_job_awaits(p->job, in_gang) &&
           mst_rule_acts(c->rules, MST_RULE_predecessors_awaited, pod);
}

/*
 * A Job that has lost all its pods would evict jobs that end before it can start. A task that got
 * its room while a sibling ran keeps it, also under a new leader.
 */
static bool may_keep_room(const struct mst_cluster *c, uint32_t pod)
{
    return !mst_job_awaits(mst_job_pod_of(c, pod)->job, false) ||
           c->pods.v[pod].status_nominated != MST_SYM_NONE;
}

static bool awaits_index(const struct mst_cluster *c, uint32_t pod, bool without_room)
{
    const struct mst_job_pod *p = mst_job_pod_of(c, pod);
    if (!p || p->role != MST_JOB_POD_PENDING || p->index == MST_JOB_NO_INDEX ||
        !p->job->counts[MST_JOB_POD_LEAVING])
        return false;
    const struct mst_job_pod *pods = c->job_records->pods.v;
    const bool only_distant = without_room && may_keep_room(c, pod);
    for (uint32_t at = mst_job_first_of_index(p); at != MST_ROW_NONE; at = pods[at].same_index)
        if (pods[at].role == MST_JOB_POD_LEAVING && (pods[at].distant || !only_distant))
            return mst_rule_acts(c->rules, MST_RULE_own_index_awaited, pod);
    return false;
}

bool mst_awaits_predecessors(const struct mst_cluster *c, uint32_t pod)
{
    return awaits_all(c, pod) || awaits_index(c, pod, true);
}

bool mst_awaits_predecessor_alone(const struct mst_cluster *c, uint32_t pod)
{
    return !awaits_all(c, pod) && awaits_index(c, pod, true);
}

bool mst_awaits_own_index(const struct mst_cluster *c, uint32_t pod)
{
    return awaits_index(c, pod, false);
}
