/*
 * release.c - see release.h.
 */
#include "health/release.h"

#include "backlog/backlog.h"
#include "cluster/budgets.h"
#include "cluster/tree.h"
#include "effects/effects.h"
#include "effects/evict.h"
#include "effects/requeue.h"

/* MST_ROW_NONE begins and ends the walk. */
static uint32_t next_pod(const struct mst_cluster *c, struct mst_ref job, uint32_t pod)
{
    if (!mst_ref_is_group(job))
        return pod == MST_ROW_NONE ? job.row : MST_ROW_NONE;
    return pod == MST_ROW_NONE ? mst_tree_first_pod(c, job.row)
                               : mst_tree_next_pod(c, job.row, pod);
}

static bool is_victim(const struct mst_cluster *c, uint32_t pod)
{
    return mst_member_is_live(c, pod) && !c->pods.v[pod].placeholder;
}

/* The live members; with a budget, only those that it covers. */
static uint32_t count_victims(const struct mst_cluster *c, struct mst_ref job,
                              const struct mst_budget *budget)
{
    uint32_t n = 0;
    for (uint32_t pod = next_pod(c, job, MST_ROW_NONE); pod != MST_ROW_NONE;
         pod = next_pod(c, job, pod))
        n += is_victim(c, pod) && (!budget || mst_budget_covers(c, budget, pod));
    return n;
}

struct mst_str mst_release_obstacle(struct mst_engine *engine, struct mst_ref job)
{
    const struct mst_cluster *c = &engine->cluster;
    if (mst_apis_unreadable(&c->apis, MST_KIND_PDB))
        return mst_apis_reason(&c->apis, MST_KIND_BIT(MST_KIND_PDB), &engine->arena);
    const bool enough_pods = mst_ref_is_group(job) && c->groups.v[job.row].tree.ready;
    for (uint32_t pod = next_pod(c, job, MST_ROW_NONE); enough_pods && pod != MST_ROW_NONE;
         pod = next_pod(c, job, pod)) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        /* A member whose binding is refused stays nominated too, perhaps for good. */
        if (p->nominated != MST_SYM_NONE && !mst_str_is(p->scheduled.reason, "SchedulerError"))
            return mst_arena_printf(&engine->arena, "replacement %.*s is nominated to node %.*s",
                                    MST_ARG(p->name), MST_ARG(mst_sym_str(c->syms, p->nominated)));
    }
    for (uint32_t i = 0; c->budgets && i < c->budgets->list.n; i++) {
        const struct mst_budget *budget = &c->budgets->list.v[i];
        const int64_t allowed = MST_MAX(budget->allowed, (int64_t)0);
        const uint32_t needed =
            budget->ns == mst_ref_meta(c, job).ns ? count_victims(c, job, budget) : 0;
        if (needed > allowed)
            return mst_arena_printf(&engine->arena,
                                    "PodDisruptionBudget %.*s allows %lld of %u evictions",
                                    MST_ARG(budget->name), (long long)allowed, needed);
    }
    return MST_STR_NONE;
}

void mst_release(struct mst_engine *engine, struct mst_ref job, uint32_t profile,
                 struct mst_str what, bool repairs)
{
    struct mst_cluster *c = &engine->cluster;
    const uint32_t n = count_victims(c, job, NULL);
    mst_assert(n > 0 && profile < engine->framework_count);
    const struct mst_str why =
        mst_arena_printf(&engine->arena, "%.*s: releasing %.*s",
                         MST_ARG(engine->frameworks[profile].scheduler_name), MST_ARG(what));
    if (mst_ref_is_group(job)) {
        mst_effect_group_released(engine, job.row, why);
        mst_effect_group_event(engine, job.row, true, "GangReleased", "Releasing", why);
    } else {
        mst_effect_event(engine, job.row, true, "GangReleased", "Releasing", why);
    }
    struct mst_eviction *e = mst_eviction_release_new(engine, why, n, repairs);
    for (uint32_t pod = next_pod(c, job, MST_ROW_NONE); pod != MST_ROW_NONE;
         pod = next_pod(c, job, pod)) {
        if (is_victim(c, pod)) {
            mst_eviction_rest_add(engine, e, pod);
            if (c->victim_rule) /* parked jobs of other team queues may wait for it from now on */
                mst_backlog_recount_node(engine, c->pods.v[pod].node);
        } else if (c->pods.v[pod].nominated != MST_SYM_NONE) {
            mst_engine_end_nomination(engine, pod);
        }
    }
}
