/*
 * explain_spared.c - why preemption has passed over the pods that it does not evict.
 *
 * Each reason is the first thing that sets a pod apart from the most important of the victims.
 */
#include "cluster/victims.h"
#include "explain/explain_internal.h"
#include "preempt/preempt.h"
#include "share/reclaim.h"
#include "share/spent.h"

static int32_t importance_of(const struct mst_sparing *s, uint32_t pod)
{
    const struct mst_victim_rule *rule = mst_victim_rule_for(s->cluster, s->preemptor);
    if (!rule)
        return mst_pod_victim_priority(s->cluster, pod);
    return rule->importance(rule->ctx, s->preemptor, pod, false);
}

static uint32_t most_important(const struct mst_sparing *s, const struct mst_victims *victims)
{
    uint32_t top = MST_ROW_NONE;
    for (uint32_t i = 0; i < victims->n; i++)
        if (top == MST_ROW_NONE || importance_of(s, victims->pods[i]) > importance_of(s, top))
            top = victims->pods[i];
    return top;
}

/* Returns NULL unless the pod ranks above `top`. */
static const char *by_importance(const struct mst_sparing *s, uint32_t pod, uint32_t top)
{
    const struct mst_cluster *c = s->cluster;
    const int32_t own = importance_of(s, pod), victim = importance_of(s, top);
    if (own <= victim)
        return NULL;
    const bool same_line = mst_pod_team(c, pod) == mst_pod_team(c, top);
    if (!mst_victim_rule_for(c, s->preemptor) ||
        (same_line && mst_pod_victim_priority(c, pod) > mst_pod_victim_priority(c, top)))
        return "its priority is higher than the victims'";
    const uint32_t spent = mst_spent_against(s->teams, mst_pod_team(c, top), mst_pod_team(c, pod));
    return mst_preference_reason(own, victim, spent != MST_TEAM_NONE);
}

const char *mst_why_plan_is_spared(const struct mst_sparing *s, const struct mst_victims *plan)
{
    const uint32_t pod = most_important(s, plan), top = most_important(s, s->chosen);
    if (plan->violations > s->chosen->violations)
        return "it would exceed a PodDisruptionBudget by more";
    if (pod == MST_ROW_NONE || top == MST_ROW_NONE)
        return "the chosen node needs no further eviction";
    const char *why = by_importance(s, pod, top);
    if (why)
        return why;
    if (plan->n > s->chosen->n)
        return "more pods would be evicted";
    return "it ranks no higher; size, start time or the node's name decided";
}

static const char *why_protected(const struct mst_sparing *s, uint32_t pod)
{
    const struct mst_cluster *c = s->cluster;
    if (c->pods.v[pod].non_preemptible)
        return "it is not preemptible";
    const int64_t from_ns = mst_evictable_from(c, s->preemptor, pod);
    if (from_ns != MST_EVICTABLE_NEVER)
        return from_ns == c->pods.v[pod].clock.end_ns ? "it has not reached its time limit"
                                                      : "minRuntime still protects it";
    const uint32_t team = mst_pod_team(c, pod);
    if (team != MST_ROW_NONE && team != mst_job_team(c, s->preemptor) &&
        mst_victim_rule_for(c, s->preemptor))
        return "this job may not evict it from its team";
    if (mst_pod_victim_priority(c, pod) >= mst_preemptor_priority(c, s->preemptor))
        return "its priority is not below this job's";
    return "this job has no right to evict it";
}

static const char *why_pod_is_spared(const struct mst_sparing *s, uint32_t pod, uint32_t top)
{
    if (!mst_may_evict(s->cluster, s->preemptor, pod))
        return why_protected(s, pod);
    const char *why = by_importance(s, pod, top);
    return why ? why : "it ranks no higher, but the victims make the room without it";
}

static bool mark_job(const struct mst_cluster *c, struct mst_ref job, bool *seen)
{
    bool *mark = &seen[mst_ref_is_group(job) ? c->pods.n + job.row : job.row];
    const bool was_seen = *mark;
    *mark = true;
    return was_seen;
}

mst_preempt_refusals mst_spared_jobs(const struct mst_sparing *s, struct mst_arena *arena)
{
    const struct mst_cluster *c = s->cluster;
    const uint32_t top = most_important(s, s->chosen);
    if (top == MST_ROW_NONE)
        return (mst_preempt_refusals){ 0 };
    mst_preempt_refusals all = { MST_NEW_N(arena, struct mst_preempt_refusal, c->pods.n), 0 };
    bool *seen = MST_NEW_N(arena, bool, c->pods.n + c->groups.n);
    (void)mark_job(c, mst_whole_of(c, s->preemptor), seen);
    for (uint32_t i = 0; i < s->chosen->n; i++)
        (void)mark_job(c, mst_pod_entity(c, s->chosen->pods[i]), seen);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!mst_pod_is_placed(p) || !p->assigned || p->per_node || p->deleting || p->placeholder)
            continue;
        const struct mst_ref job = mst_pod_entity(c, pod);
        if (mark_job(c, job, seen))
            continue;
        const struct mst_entity_meta meta = mst_ref_meta(c, job);
        all.v[all.n++] = (struct mst_preempt_refusal){
            mst_arena_printf(arena, "%s/%.*s", mst_sym_str(c->syms, meta.ns).p, MST_ARG(meta.name)),
            mst_str_of(why_pod_is_spared(s, pod, top))
        };
    }
    return all;
}
