/*
 * layer_teams.c - jobs that one of muster's team queues stops.
 *
 * Not here: the reasons, and the plainer advice of the scheduler (explain/explain_team.c).
 */
#include "backlog/suitability.h"
#include "cluster/tree.h"
#include "diagnosis/sums.h"
#include "manifest/job_names.h"
#include "share/ledger.h"

/*
 * Returns the usage at and below a queue. With a leaf in `lends_to`, what a queue with an unlent
 * amount releases may stay its own, so those holders are not named.
 */
static struct mst_sum *sum_of(struct mst_diagnosis *d, uint32_t team, uint32_t r, uint32_t lends_to)
{
    const struct mst_ledger *l = mst_ledger_of(d->options.run->engine);
    const struct mst_cluster *c = d->cluster;
    const struct mst_team *teams = l->tree->teams.v;
    struct mst_sum *sum =
        mst_sum_of(d, (struct mst_sum_key){ MST_BOOK_TEAM, teams[team].name, l->counters.v[r].name,
                                            teams[lends_to].name });
    if (sum->used)
        return sum;
    for (uint32_t pod = 0; pod < l->charges.n; pod++) {
        const struct mst_pod_charge charge = l->charges.v[pod];
        if (charge.state < MST_CHARGE_NOMINATED || !mst_team_within(l->tree, charge.leaf, team))
            continue;
        const struct mst_meta *meta =
            mst_job_pod_named(d->scenario, mst_sym_str(c->syms, c->pods.v[pod].ns),
                              c->pods.v[pod].name);
        for (uint32_t t = charge.leaf; lends_to && !mst_team_within(l->tree, lends_to, t);
             t = teams[t].parent)
            meta = l->accounts[t].of[r].unlent ? NULL : meta;
        mst_sum_charge(d, sum, meta ? mst_holder_of(d, "pod", meta) : NULL,
                       mst_ledger_amounts(l, pod)[r]);
    }
    return sum;
}

static struct mst_bound_check user_check(struct mst_diagnosis *d, uint32_t leaf,
                                         const struct mst_share_verdict *v)
{
    const struct mst_ledger *l = mst_ledger_of(d->options.run->engine);
    const mst_sym user = mst_sym_find(d->syms, v->user),
                  resource = mst_sym_find(d->syms, v->resource);
    const struct mst_sum_key key = { MST_BOOK_TEAM, l->tree->teams.v[leaf].name, resource,
                                     mst_sym_of(d->syms, TEXT(d, "user %s", v->user.p)) };
    const struct mst_bound_check check = { mst_sum_of(d, key), PHRASE(d, "queue %s", v->leaf.p),
                                           "userLimit", v->requested, .limit = v->bound };
    if (check.sum->used)
        return check;
    uint32_t r = 0;
    while (l->counters.v[r].name != resource)
        r++;
    for (uint32_t pod = 0; pod < l->charges.n; pod++) {
        const struct mst_pod_charge charge = l->charges.v[pod];
        if (charge.state < MST_CHARGE_NOMINATED || charge.leaf != leaf)
            continue;
        const struct mst_pod_row *p = &d->cluster->pods.v[pod];
        if (p->user != user)
            continue;
        const struct mst_meta *meta = mst_job_pod_named(d->scenario, SYM_STR(d, p->ns), p->name);
        mst_sum_charge(d, check.sum, meta ? mst_holder_of(d, "pod", meta) : NULL,
                       mst_ledger_amounts(l, pod)[r]);
    }
    return check;
}

/* The verdict has the first bound that stops the job, but a wait must get it past all of them. */
static struct mst_wait judge(struct mst_diagnosis *d, struct mst_ref entity,
                             const struct mst_share_verdict *v)
{
    struct mst_engine *engine = d->options.run->engine;
    const struct mst_cluster *c = mst_engine_cluster(engine);
    const struct mst_ledger *l = mst_ledger_of(engine);
    const struct mst_pod_row *p =
        &c->pods.v[mst_ref_is_group(entity) ? mst_tree_first_pod(c, entity.row) : entity.row];
    const struct mst_meta *meta =
        mst_job_pod_named(d->scenario, mst_sym_str(c->syms, p->ns), p->name);
    if (v->stop == MST_STOP_RESERVED)
        return mst_wait_unknown(d,
                                PHRASE(d, "%.*s starts first and may keep that room",
                                       MST_ARG(v->holder)),
                                "run explain for that job, or have the limit raised");
    const bool of_user = v->stop == MST_STOP_USER && !v->kept && v->requested <= v->bound;
    if (!meta || (v->stop != MST_STOP_LIMIT && v->stop != MST_STOP_UNLENT && !of_user))
        return (struct mst_wait){ 0 };
    mst_sums_open(d);
    const struct mst_group_row *g = p->group == MST_ROW_NONE ? NULL : &c->groups.v[p->group];
    const struct mst_ledger_job job = mst_ledger_job(engine, entity);
    MST_AUTO(mst_bound_checks) checks = { .self = mst_holder_of(d, "pod", meta),
                                          .in_turns = !g || !g->scheduled_count ||
                                                      g->scheduled_count >= g->min_count };
    if (of_user)
        mst_vec_push(&checks.list, user_check(d, job.leaf, v));
    for (uint32_t t = job.leaf; t != MST_TEAM_NONE; t = l->tree->teams.v[t].parent)
        for (uint32_t r = 0; r < l->counters.n; r++) {
            const char *name = SYM_TEXT(d, l->tree->teams.v[t].name);
            const struct mst_balance *a = &l->accounts[t].of[r];
            const bool named = !of_user &&
                               (v->queue.n ? mst_str_is(v->queue, name) : t == MST_TEAM_ROOT) &&
                               mst_str_is(v->resource, SYM_TEXT(d, l->counters.v[r].name));
            const bool unlent = named && v->stop == MST_STOP_UNLENT;
            if (!named &&
                (l->counters.v[r].pool || job.next[r] <= a->limit - a->usage - a->terminating))
                continue;
            mst_vec_push(&checks.list,
                         (struct mst_bound_check){
                             sum_of(d, t, r, unlent ? job.leaf : MST_TEAM_ROOT),
                             PHRASE(d, "queue %s", name),
                             t == MST_TEAM_ROOT ? NULL
                             : unlent           ? "lendable part of the limit"
                                                : "limit",
                             named ? v->requested : job.next[r],
                             named ? MST_MAX(v->bound - v->kept, 0) : a->limit,
                             .otherwise = unlent ? ", or have the other queues lend more by "
                                                   "lowering their unlent amounts"
                                                 : NULL,
                             .preempts = { .set = true, .value = p->priority } });
        }
    return mst_wait_judge(d, &checks);
}

const struct mst_marker_finding *mst_ignored_queue_label(struct mst_diagnosis *d,
                                                         const struct mst_explanation *e)
{
    if (!e->job.n)
        return NULL;
    if (!d->has_markers)
        d->markers = mst_markers_check(d->scenario, true, &d->scenario->arena);
    d->has_markers = true;
    MST_EACH_ITEM (f, d->markers)
        if (mst_str_eq(SYM_STR(d, f->ns), e->ns) && mst_str_eq(f->name, mst_job_own_name(e->job)) &&
            mst_str_contains(f->message, MST_LABEL_QUEUE))
            return f;
    return NULL;
}

void mst_note_team_wait(struct mst_diagnosis *d, struct mst_ref entity, struct mst_explanation *e)
{
    entity = mst_whole_of(d->cluster, entity);
    const struct mst_wait wait = judge(d, entity, &e->team.verdict);
    struct mst_hold hold = { .advice = wait.advice,
                             .awaited = wait.awaited,
                             .forecast = e->situation.forecast };
    const struct mst_marker_finding *label =
        e->team.verdict.hold == MST_TEAM_AMBIGUOUS ? mst_ignored_queue_label(d, e) : NULL;
    if (label) {
        e->cause = TEXT(d, "%.*s; on the job, %.*s", MST_ARG(e->cause), MST_ARG(label->message));
        e->situation.advice = label->remedy;
    }
    if (!wait.kind)
        return;
    if (hold.forecast.fit < hold.forecast.pods)
        mst_forecast_after_wait(d, d->options.run, &hold, &entity, 1);
    if (wait.holders)
        e->cause = TEXT(d, "%.*s%s", MST_ARG(e->cause), wait.holders);
    e->situation.advice = hold.advice;
    e->situation.awaited = hold.awaited;
    e->situation.forecast = hold.forecast;
}

static void hold_pod(struct mst_diagnosis *d, uint32_t index, struct mst_ref entity,
                     const struct mst_team_explanation *t)
{
    struct mst_hold *hold = mst_hold_for_pod(d, index);
    const mst_stop_kind stop = t->verdict.stop;
    if (!mst_hold_claim(hold, MST_LAYER_TEAM_QUEUE))
        return;
    hold->entity = entity;
    hold->queue = stop == MST_STOP_HELD ? MST_STR_NONE : t->verdict.leaf;
    hold->cause = t->cause;
    hold->short_cause = t->short_cause;
    hold->advice = t->advice;
    hold->schedulable = true;
    hold->passes =
        stop == MST_STOP_LIMIT || t->verdict.holder.n || t->verdict.hold == MST_TEAM_CLOSED ||
        (stop > MST_STOP_LIMIT && t->verdict.requested <= t->verdict.bound - t->verdict.kept);
    struct mst_wait wait = judge(d, entity, &t->verdict);
    wait.cause = MST_STR_NONE;
    if (wait.kind)
        mst_wait_apply(d, hold, wait);
}

void mst_find_stopped(struct mst_diagnosis *d)
{
    struct mst_engine *engine = d->options.run ? d->options.run->engine : NULL;
    if (!engine || !mst_share_is_on(engine))
        return;
    const struct mst_cluster *c = mst_engine_cluster(engine);
    struct mst_team_explanation **of_group =
        MST_NEW_N(&d->arena, struct mst_team_explanation *, c->groups.n + 1);
    MST_AUTO(mst_suitability) nodes = { .engine = engine };
    EACH_PENDING (pod, i, d) {
        const uint32_t row = mst_cluster_pod(c, pod->meta.namespace_, pod->meta.name);
        if (row == MST_ROW_NONE || pod->spec.scheduling_gates.n ||
            !mst_pod_awaits_attempt(&c->pods.v[row]))
            continue;
        const struct mst_ref entity = mst_pod_entity(c, row);
        struct mst_team_explanation *t = mst_ref_is_group(entity) ? of_group[entity.row] : NULL;
        if (!t) {
            t = MST_NEW(&d->arena, struct mst_team_explanation);
            *t = mst_explain_team(engine, entity, &d->arena);
            mst_explain_team_misfit(&nodes, entity, t);
        }
        if (mst_ref_is_group(entity))
            of_group[entity.row] = t;
        if (t->verdict.stop)
            hold_pod(d, i, entity, t);
    }
}
