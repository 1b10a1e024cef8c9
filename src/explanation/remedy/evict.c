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

static bool can_preempt(const struct mst_advisor *a)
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

static struct mst_edit free_edit(struct mst_advisor *a, const struct mst_shortfall *s,
                                 mst_row_list victims)
{
    struct mst_cluster *c = a->cluster;
    struct mst_edit e = { MST_FIX_FREE, .pods = victims };
    for (uint32_t i = 0; i < victims.n; i++) {
        const struct mst_pod_row *p = &c->pods.v[victims.v[i]];
        const int64_t held = mst_usage_amount(mst_cluster_usage(c, p->usage), s->resource);
        e.amount += MST_MIN(held, INT64_MAX - e.amount);
    }
    e.key = e.amount ? c->nodes.resource_name[s->resource] : MST_SYM_NONE;
    return e;
}

/* ---- waiting ---- */

static int earliest_first(const void *a, const void *b, void *ctx)
{
    const int64_t *end = ctx;
    const uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;
    return end[x] != end[y] ? (end[x] < end[y] ? -1 : 1) : (x > y) - (x < y);
}

/* The pods that are terminating or within a run time or time limit, by `end`, which it fills. */
static mst_row_list timed_pods(struct mst_advisor *a, int64_t *end, int64_t *ret_now_ns)
{
    const struct mst_cluster *c = a->cluster;
    mst_row_list timed = mst_advisor_rows(a, c->pods.n);
    *ret_now_ns = 0;
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        if (!mst_pod_is_placed(&c->pods.v[pod]))
            continue;
        const int64_t limit_ns =
            mst_advisor_may_await(a, pod) ? mst_runtime_limit(c, pod, true) : -1;
        const int64_t expiry_ns = c->pods.v[pod].clock.end_ns;
        const bool yields = expiry_ns && mst_may_preempt(c, a->subject) &&
                            mst_evictable_from(c, a->subject, pod) == expiry_ns;
        if (!yields && (limit_ns < 0 || (!limit_ns && !c->pods.v[pod].deleting)))
            continue;
        if (!*ret_now_ns)
            *ret_now_ns = a->placer.batch.now_ns;
        if (limit_ns > INT64_MAX / 2 - *ret_now_ns) /* as good as undeclared */
            continue;
        end[pod] = c->pods.v[pod].deleting
                       ? *ret_now_ns + MST_USUAL_GRACE_S * MST_NS_PER_S
                       : MST_MIN(mst_runtime_start(c, pod, *ret_now_ns), *ret_now_ns) + limit_ns;
        if (yields && (end[pod] <= *ret_now_ns || expiry_ns < end[pod]))
            end[pod] = expiry_ns;
        if (end[pod] > *ret_now_ns)
            timed.v[timed.n++] = pod;
    }
    mst_sort(timed.v, timed.n, sizeof(*timed.v), earliest_first, end);
    return timed;
}

/* The earliest time at which it fits, if all pods that must end declare their run time. */
static bool offer_timed_wait(struct mst_advisor *a, const struct mst_draft *base,
                             const struct mst_shortfall *s)
{
    mst_draft_load(a, base);
    int64_t now_ns, *end = MST_NEW_N(&a->arena, int64_t, a->cluster->pods.n);
    bool *allowed = MST_NEW_N(&a->arena, bool, a->cluster->pods.n);
    struct mst_draft d =
        mst_draft_with(base,
                       (struct mst_edit){ MST_FIX_WAIT_JOBS, .pods = timed_pods(a, end, &now_ns) });
    struct mst_edit *e = &d.v[d.n - 1];
    if (d.n == base->n || !e->pods.n || !mst_draft_fits(a, &d))
        return false;
    mst_draft_bisect(a, &d, &e->pods.n, 0);
    const mst_row_list all = e->pods;
    for (uint32_t i = 0; i < all.n; i++)
        allowed[all.v[i]] = true;
    e->pods = mst_remedy_clear(a, base, s, allowed, NULL);
    if (!e->pods.n || !mst_draft_fits(a, &d)) {
        e->pods = all;
        mst_draft_prune(a, &d, &e->pods);
    }
    for (uint32_t i = 0; i < e->pods.n; i++)
        e->end_ns = MST_MAX(e->end_ns, end[e->pods.v[i]]);
    e->seconds = (e->end_ns - now_ns + MST_NS_PER_S - 1) / MST_NS_PER_S;
    mst_advisor_offer(a, &d);
    return true;
}

/* The scheduler holds nodes for a gang with a reservation, so its plan is the one that counts. */
static bool offer_reserved_wait(struct mst_advisor *a, const struct mst_draft *base)
{
    mst_draft_load(a, NULL);
    const mst_reservation_views all =
        mst_reservations_for(a->preview->engine, &a->preview->popped, &a->arena);
    for (const struct mst_reservation_view *r = all.v; r < all.v + all.n && !base->n; r++) {
        if (!r->own || r->awaits_nodes)
            continue;
        struct mst_edit e = { MST_FIX_WAIT_JOBS, .seconds = MST_MAX(r->start_in_s, (int64_t)1),
                              .assumed = !r->declared, .pods = mst_advisor_rows(a, r->pods.n) };
        for (uint32_t i = 0; i < r->pods.n; i++) {
            uint64_t row;
            if (mst_map_get(&a->cluster->pod_ids, r->pods.v[i], &row) &&
                mst_advisor_may_await(a, (uint32_t)row))
                e.pods.v[e.pods.n++] = (uint32_t)row;
        }
        return e.pods.n && mst_advisor_try(a, base, e);
    }
    return false;
}

/* Without an estimate: for the cheapest victims, if they end. */
static void offer_open_wait(struct mst_advisor *a, const struct mst_draft *base,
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
    struct mst_move_rules rules = { a->placer.batch.now_ns,
                                    options->move_min_runtime_ns, options->moves_per_hour,
                                    mst_consolidation_pauses(engine) };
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
    if (a->stuck.n && !mst_advisor_owns(a, a->stuck.v[0])) { /* Stopping these loses no work. */
        struct mst_edit stop = free_edit(a, s, mst_stuck_with_peers(a));
        stop.mistake = true;
        (void)mst_advisor_try(a, base, stop);
    }
    const bool consolidates = offer_consolidation(a, base);
    move.pods = mst_remedy_clear(a, base, s, NULL, &move.nodes);
    move.count = move.pods.n;
    if (!consolidates && move.nodes.n && !mst_splits_fixed_job(a, move.pods))
        (void)mst_advisor_try(a, base, move);
    const struct choice chosen = can_preempt(a) && a->steps > 0
                                     ? choose(a, base, MST_USER_PRIORITY_MAX, true)
                                     : (struct choice){ 0 };
    mst_row_list victims = needed_victims(a, base, s, chosen.victims);
    if (!victims.n)
        victims = needed_victims(a, base, s, move.pods);
    if (victims.n)
        (void)mst_advisor_try(a, base, free_edit(a, s, victims));
    if (!offer_reserved_wait(a, base) && !offer_timed_wait(a, base, s))
        offer_open_wait(a, base, s, victims);
    if (chosen.victims.n && a->steps > 0)
        offer_priority(a, base, chosen);
}
