/*
 * evict.c - four ways past the running pods that are in the way: wait for them, move them,
 * stop them, or preempt them.
 *
 * The pods to stop or preempt come from the scheduler's own preemption, run with a raised priority.
 * The subject's own workload is never among them.
 */
#include "base/sort.h"
#include "cluster/nominees.h"
#include "cluster/victims.h"
#include "consolidate/consolidate.h"
#include "consolidate/plan.h"
#include "context/context.h"
#include "remedy/remedy_internal.h"

/* ---- preemption ---- */

bool mst_advisor_can_preempt(const struct mst_advisor *a)
{
    const struct mst_framework *fw = a->placer.fw;
    return !a->extenders &&
           (mst_ref_is_group(a->entity) ? fw->preempts_groups : fw->preempts_pods) != MST_ROW_NONE;
}

static bool is_spared(struct mst_advisor *a, uint32_t pod, bool daemons)
{
    return (daemons && a->cluster->pods.v[pod].per_node) || mst_advisor_owns(a, pod);
}

struct choice {
    mst_row_list victims;
    bool spared; /* the first search chose a pod that must stay */
};

/* At that priority. Few searches choose a pod that is spared, so only those are repeated. */
static struct choice choose(struct mst_advisor *a, const struct mst_draft *base, int64_t priority,
                            bool spare_daemons)
{
    const struct mst_cluster *c = a->cluster;
    struct mst_draft d =
        mst_draft_with(base, (struct mst_edit){ MST_FIX_PRIORITY, .amount = priority });
    mst_draft_load(a, &d);
    struct choice out = { .victims = mst_draft_victims(a) };
    for (uint32_t i = 0; i < out.victims.n && !out.spared; i++)
        out.spared = is_spared(a, out.victims.v[i], spare_daemons);
    if (!out.spared)
        return out;
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        if (mst_pod_is_placed(&c->pods.v[pod]) && is_spared(a, pod, spare_daemons))
            mst_whatif_pod(&a->whatif, pod)->non_preemptible = true;
    out.victims = mst_draft_victims(a);
    return out;
}

/* Whether preemption sees the same pods at this priority as at the highest. */
static bool outranks_all(const struct mst_cluster *c, int64_t priority)
{
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_row *p = &c->pods.v[pod];
        if (!p->live || (p->node == MST_ROW_NONE && p->nominated == MST_SYM_NONE))
            continue;
        const int64_t needed = mst_priority_to_evict(c, pod);
        if (needed > priority && needed <= MST_USER_PRIORITY_MAX)
            return false;
    }
    return true;
}

/* The lowest existing class that preempts from `needed` on; else `value` stays absent. */
static struct mst_edit priority_class(struct mst_advisor *a, int64_t needed)
{
    struct mst_edit e = { MST_FIX_PRIORITY, .amount = needed };
    const struct mst_object *object;
    for (uint32_t at = 0; (object = mst_advisor_next(a, MST_KIND_PRIORITY_CLASS, &at));) {
        const struct mst_priority_class *k = &object->u.priority_class;
        if (k->value < needed || k->value > MST_USER_PRIORITY_MAX ||
            strcmp(mst_advisor_text(a, k->preemption_policy), "Never") == 0 ||
            (e.value != MST_SYM_NONE && k->value >= e.amount))
            continue;
        e.value = mst_sym_of(a->syms, k->meta.name);
        e.amount = k->value;
    }
    return e;
}

static void offer_priority(struct mst_advisor *a, const struct mst_draft *base,
                           struct choice highest)
{
    const mst_row_list victims = highest.victims;
    for (uint32_t i = 0; i < base->n; i++)
        if (base->v[i].kind == MST_FIX_GROUP_NAME || base->v[i].kind == MST_FIX_CREATE_GROUP)
            return; /* that group has a priority of its own */
    mst_draft_load(a, base);
    const struct mst_pod_row *own = &a->cluster->pods.v[a->pods.v[0]];
    int64_t needed = INT32_MIN;
    for (uint32_t i = 0; i < victims.n; i++)
        needed = MST_MAX(needed, mst_priority_to_evict(a->cluster, victims.v[i]));
    if (needed <= own->priority && !own->never_preempts)
        return;
    struct mst_edit e = priority_class(a, MST_MAX(needed, (int64_t)own->priority));
    if (e.amount > MST_USER_PRIORITY_MAX)
        return;
    e.pods = !highest.spared && outranks_all(a->cluster, e.amount)
                 ? victims
                 : choose(a, base, e.amount, false).victims;
    MST_EACH_ITEM (pod, e.pods)
        if (mst_advisor_ending(a, *pod).ending == MST_STAYS_TERMINATING)
            return; /* The job would wait for that victim for ever. */
    if (e.pods.n && !mst_splits_fixed_job(a, e.pods))
        (void)mst_advisor_try(a, base, e);
}

/* ---- stopping ---- */

/* Preemption also makes room for the members beyond the minimum, and takes whole groups. */
static mst_row_list needed_victims(struct mst_advisor *a, const struct mst_draft *base,
                                   const struct mst_shortfall *s, mst_row_list victims)
{
    struct mst_draft d = mst_draft_with(base, (struct mst_edit){ MST_FIX_FREE, .pods = victims });
    if (!victims.n || d.n == base->n || !mst_draft_fits(a, &d))
        return (mst_row_list){ 0 };
    if (s->attempt.member_count > s->placed + s->missing)
        mst_draft_prune(a, &d, &d.v[d.n - 1].pods);
    return d.v[d.n - 1].pods;
}

struct mst_edit mst_free_edit(struct mst_advisor *a, uint32_t resource, mst_row_list victims)
{
    struct mst_cluster *c = a->cluster;
    struct mst_edit e = { MST_FIX_FREE, .pods = victims };
    for (uint32_t i = 0; i < victims.n; i++) {
        const int64_t held = mst_pod_amount(c, victims.v[i], resource);
        e.amount += MST_MIN(held, INT64_MAX - e.amount);
    }
    e.key = e.amount ? c->nodes.resource_name[resource] : MST_SYM_NONE;
    return e;
}

/* What the nodes with idle accelerators lack need not be what the victims' nodes lack. */
static struct mst_edit stop_edit(struct mst_advisor *a, const struct mst_draft *base,
                                 const struct mst_shortfall *s, mst_row_list victims)
{
    if (!s->where)
        return mst_free_edit(a, s->resource, victims);
    mst_draft_load(a, base);
    const int64_t request = mst_usage_amount(&s->usage, s->resource);
    MST_EACH_ITEM (pod, victims) {
        const uint32_t row = a->cluster->pods.v[*pod].node;
        if (row != MST_ROW_NONE && mst_nodes_free(a->nodes, s->resource, row) >= request)
            return (struct mst_edit){ MST_FIX_FREE, .pods = victims, .key = MST_SYM_NONE };
    }
    return mst_free_edit(a, s->resource, victims);
}

/* Preemption passes over the pods that are stuck in Terminating, but ending them loses no work. */
static mst_row_list hung_victims(struct mst_advisor *a, const struct mst_draft *base,
                                 const struct mst_shortfall *s)
{
    if (!a->cluster->overdue.n)
        return (mst_row_list){ 0 };
    mst_draft_load(a, base);
    bool *allowed = MST_NEW_N(&a->arena, bool, a->cluster->pods.n);
    MST_EACH_ITEM (pod, a->cluster->overdue)
        allowed[*pod] = true;
    return mst_remedy_clear(a, base, s, allowed, NULL);
}

/* A job that has failed to start for an hour has no work to lose, even if a wait would do too. */
static mst_row_list stalled_victims(struct mst_advisor *a, const struct mst_draft *base,
                                    const struct mst_shortfall *s)
{
    enum { STALLED_S = 3600 };
    mst_draft_load(a, base);
    bool *allowed = MST_NEW_N(&a->arena, bool, a->cluster->pods.n), any = false;
    for (uint32_t pod = 0; pod < a->cluster->pods.n; pod++) {
        const struct mst_pod_ending e = mst_advisor_ending(a, pod);
        if (!mst_pod_is_placed(&a->cluster->pods.v[pod]) || !e.stalled)
            continue;
        allowed[pod] = mst_advisor_ran_s(a, pod) >= STALLED_S && !is_spared(a, pod, true);
        any |= allowed[pod];
    }
    return any ? mst_remedy_clear(a, base, s, allowed, NULL) : (mst_row_list){ 0 };
}

/* ---- waiting ---- */

/* Waits for the cheapest victims, if they end. Only a forecast tells for how long. */
static void offer_wait(struct mst_advisor *a, const struct mst_draft *base,
                       const struct mst_shortfall *s, mst_row_list victims)
{
    mst_draft_load(a, base);
    bool *allowed = MST_NEW_N(&a->arena, bool, a->cluster->pods.n), all = victims.n;
    for (uint32_t pod = 0; pod < a->cluster->pods.n; pod++)
        allowed[pod] = mst_advisor_may_await(a, pod);
    for (uint32_t i = 0; i < victims.n; i++)
        all &= allowed[victims.v[i]];
    if (!all)
        victims = mst_remedy_clear(a, base, s, allowed, NULL);
    if (victims.n)
        (void)MST_TRY(a, base, MST_FIX_WAIT_JOBS, .pods = victims);
}

/* ---- moving ---- */

/* The scheduler's own plan; failing that, the one that its limits on time will allow later. */
static bool offer_consolidation(struct mst_advisor *a, const struct mst_draft *base)
{
    const struct mst_engine *engine = a->preview->engine;
    const struct mst_gang_options *options = &engine->gang_options[a->placer.fw->profile];
    struct mst_edit e = { .kind = MST_FIX_CONSOLIDATE };
    bool any = false;
    if (base->n)
        return false;
    for (uint32_t pod = 0; pod < a->cluster->pods.n && !any; pod++)
        any = a->cluster->pods.v[pod].movable_owner;
    if (!any)
        return false;
    struct mst_move_rules rules = { a->placer.batch.now_ns, options->move_min_runtime_ns,
                                    options->moves_per_hour, mst_consolidation_pauses(engine) };
    mst_draft_load(a, NULL);
    struct mst_move_plan plan = mst_plan_moves(a->preview, &rules, &a->arena);
    a->steps -= plan.steps;
    if (!plan.moves.n && plan.retry_ns != INT64_MAX) {
        e.premature = true;
        rules.min_runtime_ns = 0;
        rules.pauses = NULL;
        plan = mst_plan_moves(a->preview, &rules, &a->arena);
        a->steps -= plan.steps;
    }
    e.count = plan.moves.n;
    e.pods = mst_advisor_rows(a, e.count);
    e.nodes = mst_advisor_rows(a, e.count);
    for (uint32_t i = 0; i < e.count; i++) {
        e.pods.v[e.pods.n++] = plan.moves.v[i].pod;
        e.nodes.v[e.nodes.n++] = plan.moves.v[i].node;
    }
    return e.count && mst_advisor_try(a, base, e);
}

void mst_remedy_evict(struct mst_advisor *a, const struct mst_draft *base,
                      const struct mst_shortfall *s)
{
    struct mst_edit move = { .kind = MST_FIX_MOVE };
    const bool blocked = a->stuck.n && !mst_advisor_owns(a, a->stuck.v[0]);
    const mst_row_list idle = blocked ? mst_stuck_with_peers(a) : stalled_victims(a, base, s);
    if (idle.n) { /* Stopping these loses no work. */
        struct mst_edit stop = stop_edit(a, base, s, idle);
        stop.mistake = true;
        (void)mst_advisor_try(a, base, stop);
    }
    const bool consolidates = offer_consolidation(a, base);
    move.pods = mst_remedy_clear(a, base, s, NULL, &move.nodes);
    move.count = move.pods.n;
    if (!consolidates && move.nodes.n && !mst_splits_fixed_job(a, move.pods))
        (void)mst_advisor_try(a, base, move);
    const struct choice chosen = mst_advisor_can_preempt(a) && a->steps > 0
                                     ? choose(a, base, MST_USER_PRIORITY_MAX, true)
                                     : (struct choice){ 0 };
    mst_row_list victims = needed_victims(a, base, s, hung_victims(a, base, s));
    if (!victims.n)
        victims = needed_victims(a, base, s, chosen.victims);
    if (!victims.n)
        victims = needed_victims(a, base, s, move.pods);
    if (victims.n)
        (void)mst_advisor_try(a, base, stop_edit(a, base, s, victims));
    offer_wait(a, base, s, victims);
    if (chosen.victims.n && a->steps > 0 && !mst_spares_lower(a->cluster))
        offer_priority(a, base, chosen);
}
