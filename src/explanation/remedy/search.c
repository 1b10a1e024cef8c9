/*
 * search.c - drives the search for causes and remedies (remedy_internal.h).
 *
 * The required edits form the base. Each round tries every generator on top of it; if none
 * succeeds, the cheapest way to unblock nodes joins the base. A budget of steps bounds all trials.
 */
#include "base/sort.h"
#include "cluster/nominees.h"
#include "remedy/remedy_internal.h"
#include "remedy/survey.h"
#include "share/ledger.h"
#include "share/report.h"

enum { STEPS_MAX = 2000000, ROUNDS_MAX = 4, UNBLOCKS_MAX = 4, PRUNED_MAX = 16 };

/* ---- offers ---- */

void mst_draft_bisect(struct mst_advisor *a, struct mst_draft *d, uint32_t *count, uint32_t fails)
{
    uint32_t fits = *count;
    for (bool first = !fails; fails + 1 < fits || fits + 1 < fails; first = false) {
        *count = first ? fits - 1 : (fails + fits) / 2; /* estimates are mostly exact */
        *(mst_draft_fits(a, d) ? &fits : &fails) = *count;
    }
    *count = fits;
}

void mst_draft_prune(struct mst_advisor *a, struct mst_draft *d, mst_row_list *list)
{
    mst_draft_bisect(a, d, &list->n, 0);
    for (uint32_t i = list->n - 1; list->n <= PRUNED_MAX && i-- > 0;) {
        const mst_row_list before = *list;
        *list = (mst_row_list){ MST_NEW_N(&a->arena, uint32_t, before.n), 0 };
        for (uint32_t k = 0; k < before.n; k++)
            if (k != i)
                list->v[list->n++] = before.v[k];
        if (!mst_draft_fits(a, d))
            *list = before;
    }
}

static bool has_edit(const struct mst_draft *d, const struct mst_edit *e)
{
    for (uint32_t i = 0; i < d->n; i++)
        if (d->v[i].kind == e->kind && d->v[i].key == e->key && d->v[i].value == e->value &&
            d->v[i].selectors == e->selectors)
            return true;
    return false;
}

/* Apart from their order and amounts. */
static bool same_edits(const struct mst_draft *x, const struct mst_draft *y)
{
    for (uint32_t i = 0; i < x->n; i++)
        if (!has_edit(y, &x->v[i]))
            return false;
    return x->n == y->n;
}

void mst_advisor_offer(struct mst_advisor *a, const struct mst_draft *d)
{
    struct mst_draft best = *d;
    for (uint32_t i = best.n; i-- > 0 && best.n > 1;) {
        struct mst_draft without = best;
        memmove(&without.v[i], &without.v[i + 1], (--without.n - i) * sizeof(*without.v));
        /* The queue enforces the earlier kinds, so a trial cannot show that they are needed. */
        if (best.v[i].kind >= MST_FIX_MEMBERS && mst_draft_fits(a, &without))
            best = without;
    }
    for (struct mst_edit *e = best.v; e < best.v + best.n; e++)
        if (e->kind == MST_FIX_NODES || e->kind == MST_FIX_DOMAIN ||
            e->kind == MST_FIX_LARGER_NODES || e->kind == MST_FIX_ADVERTISE)
            mst_draft_bisect(a, &best, &e->count, 0);
        else if (e->kind >= MST_FIX_UNCORDON && e->kind <= MST_FIX_DEVICES && e->nodes.n)
            mst_draft_prune(a, &best, &e->nodes);
        else if (e->kind == MST_FIX_WAIT || e->kind == MST_FIX_WAIT_RESTART)
            mst_draft_prune(a, &best, &e->pods);
    for (uint32_t i = 0; i < a->offer_count; i++)
        if (same_edits(&a->offers[i], &best)) {
            if (best.v[best.n - 1].kind == MST_FIX_REQUEST &&
                best.v[best.n - 1].amount > a->offers[i].v[best.n - 1].amount)
                a->offers[i] = best;
            return;
        }
    if (a->offer_count < MST_OFFERS_MAX)
        a->offers[a->offer_count++] = best;
}

bool mst_advisor_try(struct mst_advisor *a, const struct mst_draft *base, struct mst_edit edit)
{
    struct mst_draft d = mst_draft_with(base, edit);
    const bool fits = mst_draft_fits(a, &d);
    if (fits)
        mst_advisor_offer(a, &d);
    return fits;
}

/* Less cpu or memory leaves a job its size. A job without its devices is the last resort. */
static uint32_t rank_of(const struct mst_advisor *a, const struct mst_edit *e)
{
    if (e->mistake)
        return 0;
    if (e->kind != MST_FIX_REQUEST)
        return e->kind;
    if (!e->amount)
        return MST_FIX_PRIORITY + 1;
    return mst_nodes_resource_find(a->nodes, e->key) < MST_RES_FIXED ? MST_FIX_DROP_FIELD : e->kind;
}

/* A draft ranks by its most disruptive edit, then by its next. */
static uint64_t disruption(const struct mst_advisor *a, const struct mst_draft *d)
{
    uint64_t kinds = 0;
    for (uint32_t i = 0; i < d->n; i++)
        kinds |= UINT64_C(1) << rank_of(a, &d->v[i]);
    return kinds;
}

static int least_disruptive_first(const void *a, const void *b, void *ctx)
{
    return (disruption(ctx, a) > disruption(ctx, b)) - (disruption(ctx, a) < disruption(ctx, b));
}

/* ---- the search ---- */

static void generate(struct mst_advisor *a, const struct mst_draft *base, struct mst_shortfall *s)
{
    /* Roughly in the order of advice, in case the budget runs out. */
    static const struct {
        mst_remedy_generator *run;
        bool needs_node; /* one without blocks */
    } generators[] = {
        { mst_remedy_backfill, false },     { mst_remedy_restart, true },
        { mst_remedy_own_head, true },      { mst_remedy_repair, false },
        { mst_remedy_relax, false },        { mst_remedy_evict, true },
        { mst_remedy_volumes, true },       { mst_remedy_add_nodes, true },
        { mst_remedy_fewer_pods, false },   { mst_remedy_lower_request, true },
        { mst_remedy_edit_claims, true },   { mst_remedy_no_gang, true },
        { mst_remedy_device_plugin, true },
    };
    for (size_t i = 0; i < MST_COUNT(generators) && a->steps > 0; i++) {
        mst_draft_load(a, base);
        if (s->generation != mst_advisor_generation(a))
            mst_draft_diagnose(a, base, s);
        if (s->eligible || !generators[i].needs_node)
            generators[i].run(a, base, s);
    }
}

/* `base` is loaded, and fails as `s` describes. */
static void search(struct mst_advisor *a, struct mst_draft base, struct mst_shortfall *s)
{
    const uint32_t before = a->offer_count;
    for (uint32_t round = 0; round < ROUNDS_MAX && a->steps > 0; round++) {
        struct mst_draft drafts[UNBLOCKS_MAX];
        const uint32_t n = s->member ? mst_remedy_unblock(a, &base, s, drafts, UNBLOCKS_MAX) : 0;
        bool cheapest_fits = false;
        for (uint32_t i = 0; i < n; i++)
            if (mst_draft_fits(a, &drafts[i])) {
                cheapest_fits |= i == 0;
                mst_advisor_offer(a, &drafts[i]);
            }
        generate(a, &base, s);
        if (!n || cheapest_fits || (s->eligible && a->offer_count > before))
            return;
        base = drafts[0];
        mst_draft_diagnose(a, &base, s);
    }
}

static void try_without_holds(struct mst_advisor *a, const struct mst_draft *base)
{
    const struct mst_cluster *c = a->cluster;
    mst_row_list held = { MST_NEW_N(&a->arena, uint32_t, c->restart_holds), 0 };
    for (uint32_t pod = 0; pod < c->pods.n; pod++)
        if (c->pods.v[pod].nominee == MST_NOMINEE_RESTART && !mst_nominee_is_dormant(c, pod) &&
            c->pods.v[pod].nominated != MST_SYM_NONE)
            held.v[held.n++] = pod;
    if (held.n)
        (void)MST_TRY(a, base, MST_FIX_WAIT_RESTART, .pods = held);
}

/* Offers that wait, unless the jobs ahead would take the room. */
static bool awaits_terminating(struct mst_advisor *a, const struct mst_draft *base)
{
    const uint32_t ahead = a->catalog ? a->catalog->ahead.n : 0;
    if (!a->terminating.n || ahead > MST_AHEAD_MAX)
        return false;
    a->behind = ahead > 0;
    const bool fits = MST_TRY(a, base, MST_FIX_WAIT, .pods = a->terminating);
    a->behind = false;
    return fits;
}

static void advise(struct mst_advisor *a, const struct mst_draft *base, bool causes, bool remedies)
{
    const struct mst_str refusal = mst_advisor_refusal(a);
    if (refusal.p) {
        if (!causes)
            return;
        MST_WHY(a, MST_WHY_MISTAKE);
        mst_advisor_cause(a, "invalid group", refusal);
        return;
    }
    if (!mst_draft_is_triable(base)) { /* how much capacity it needs is unknown */
        if (remedies && a->offer_count < MST_OFFERS_MAX)
            a->offers[a->offer_count++] = *base;
        return;
    }
    if (mst_draft_fits(a, base)) {
        if (base->n && remedies)
            mst_advisor_offer(a, base);
        return;
    }
    if (awaits_terminating(a, base)) {
        if (causes)
            MST_CAUSE(a, "waiting for terminating pods",
                      "terminating pods still hold the capacity it needs");
        return;
    }
    if (mst_agreement_preempts(a, base, remedies))
        return;
    if (a->cluster->restart_holds && remedies)
        try_without_holds(a, base);
    mst_stuck_find(a, base);
    const uint32_t deadlocked = base->n ? 0 : mst_replicas_deadlocked(a);
    if (deadlocked && causes) {
        MST_WHY(a, MST_WHY_REPLICAS);
        MST_CAUSE(a, "replicas block each other",
                  "%u gangs of %.*s are each partly bound and block each other", deadlocked,
                  MST_ARG(mst_advisor_job(a, a->pending.v[0])));
    }
    struct mst_shortfall s;
    mst_draft_diagnose(a, base, &s);
    if (causes)
        mst_remedy_cause(a, base, &s);
    if (causes && (a->stuck.n || a->doubtful.n) && !deadlocked)
        mst_stuck_cause(a);
    a->omitted = a->brief && remedies && a->node_count;
    if (a->omitted)
        return;
    if (remedies && a->node_count)
        search(a, *base, &s);
    if (remedies && deadlocked)
        mst_remedy_replicas(a);
}

static void advise_on_all_bases(struct mst_advisor *a, bool remedies)
{
    struct mst_draft base;
    const bool has_alternative = mst_remedy_required(a, false, &base);
    if (base.n)
        MST_WHY(a, MST_WHY_MISTAKE);
    advise(a, &base, true, remedies);
    if (has_alternative && remedies && a->steps > 0) {
        (void)mst_remedy_required(a, true, &base);
        advise(a, &base, false, true);
    }
    if (remedies && a->steps > 0 && mst_dedicated_labels(a, &base))
        advise(a, &base, false, true);
    mst_remedy_reshape(a);
}

/* ---- setting up ---- */

/* The victims of an attempt in memory still run, so no answer may call them terminating. */
static mst_row_list terminating_in_fact(struct mst_advisor *a, const struct mst_node_survey *s)
{
    if (!a->catalog || !a->catalog->outlook.evicted.n)
        return (mst_row_list){ s->terminating.v, s->terminating.n };
    bool *evicted = MST_NEW_N(&a->arena, bool, a->cluster->pods.n);
    mst_row_list pods = mst_advisor_rows(a, s->terminating.n);
    MST_EACH_ITEM (pod, a->catalog->outlook.evicted)
        evicted[*pod] = true;
    MST_EACH_ITEM (pod, s->terminating)
        if (!evicted[*pod])
            pods.v[pods.n++] = *pod;
    return pods;
}

static void take_survey(struct mst_advisor *a)
{
    const struct mst_node_survey *s = a->catalog ? a->catalog->survey : NULL;
    if (!s || s->resource_count != a->nodes->resource_count)
        s = mst_node_survey_of(a->cluster, a->catalog, &a->arena);
    a->daemons = s->daemons;
    a->capacity = s->capacity;
    a->terminating = terminating_in_fact(a, s);
}

/* In the queue's order, then those that it does not hold. */
static void collect_pending(struct mst_advisor *a)
{
    const struct mst_cluster *c = a->cluster;
    const struct mst_popped *popped = &a->preview->popped;
    bool *seen = MST_NEW_N(&a->arena, bool, c->pods.n);
    for (uint32_t i = 0; i < popped->pod_count; i++)
        mst_vec_push(&a->pods, popped->pods[i]);
    if (mst_ref_is_group(a->subject))
        mst_add_pending(c, a->subject.row, &a->pods);
    a->pending.v = MST_NEW_N(&a->arena, uint32_t, a->pods.n);
    for (uint32_t i = 0; i < a->pods.n; i++) {
        const uint32_t pod = a->pods.v[i];
        if (seen[pod] || !mst_pod_awaits_attempt(&c->pods.v[pod]))
            continue;
        seen[pod] = true;
        a->pending.v[a->pending.n++] = pod;
        a->approximate |= c->pods.v[pod].extenders && a->placer.fw->extenders_choose;
    }
}

static const struct mst_team *team_of(const struct mst_advisor *a)
{
    struct mst_engine *engine = a->preview->engine;
    const struct mst_ledger *ledger = mst_ledger_of(engine);
    const uint32_t leaf = ledger ? mst_share_leaf_of(engine, a->subject) : MST_TEAM_NONE;
    return leaf == MST_TEAM_NONE ? NULL : &ledger->tree->teams.v[leaf];
}

static void run_advisor(struct mst_advisor *a, const struct mst_advice_request *r)
{
    /* Extenders know nothing of the edits, and a batch's signatures are those of the real pods. */
    struct mst_asks *asks = a->placer.evals->asks;
    const uint32_t evaluated_pod = a->cluster->evaluated_pod;
    a->extenders = asks != NULL;
    a->placer.evals->asks = NULL;
    a->placer.batch.batch = NULL;
    a->team = team_of(a);
    take_survey(a);
    mst_advisor_find_templates(a);
    if (r->proposes)
        mst_remedy_propose(a);
    else
        advise_on_all_bases(a, r->remedies);
    mst_draft_load(a, NULL);
    a->placer.evals->asks = asks;
    a->cluster->evaluated_pod = evaluated_pod;
}

void mst_advise(const struct mst_advice_request *r, struct mst_advice *out)
{
    struct mst_cluster *c = r->placer->cluster;
    struct mst_advisor a = { .preview = r->preview,
                             .cluster = c,
                             .nodes = &c->nodes,
                             .syms = c->syms,
                             .catalog = r->catalog,
                             .finding = r->finding,
                             .placer = *r->placer,
                             .subject = r->subject,
                             .steps = STEPS_MAX,
                             .brief = r->brief,
                             .omits_excess = r->omits_excess,
                             .node_count = c->nodes.count,
                             .whatif.cluster = c };
    out->fixes = (mst_fixes){ MST_NEW_N(r->arena, struct mst_fix, MST_FIXES_MAX), 0 };
    a.placer.arena = &a.arena;
    collect_pending(&a);
    if (a.pending.n)
        run_advisor(&a, r);
    if (!r->proposes)
        mst_sort(a.offers, a.offer_count, sizeof(*a.offers), least_disruptive_first, &a);
    for (uint32_t i = 0; r->remedies && i < a.offer_count && i < MST_FIXES_MAX; i++)
        out->fixes.v[out->fixes.n++] = r->proposes ? mst_draft_describe(&a, &a.offers[i], r->arena)
                                                   : mst_offer_describe(&a, &a.offers[i], r->arena);
    if (!r->proposes)
        mst_fixes_sort(out->fixes, false);
    out->omitted = a.omitted;
    out->never_fits = a.never_fits;
    out->blame = a.blame;
    out->steps = STEPS_MAX - a.steps;
    out->cause = mst_arena_str(r->arena, mst_buf_span(&a.cause));
    out->why = a.why;
    out->short_cause = mst_arena_str(r->arena, a.short_cause);
    mst_whatif_done(&a.whatif);
    mst_vec_done(&a.pods);
    mst_buf_done(&a.cause);
    mst_arena_done(&a.trial_arena);
    mst_arena_done(&a.arena);
}
