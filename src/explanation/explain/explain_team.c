/*
 * explain_team.c - what its team queue means for a pending job, and what to do if it stops the job.
 *
 * Invariants: no advice names another queue, a label or more nodes as a way past a bound.
 */
#include "backlog/suitability.h"
#include "cluster/victims.h"
#include "config/queue_args.h"
#include "context/context.h"
#include "explain/explain_internal.h"

#define TEXT(...) mst_arena_printf(arena, __VA_ARGS__)

static const char *amount(const struct mst_share_verdict *v, __int128 value,
                          struct mst_arena *arena)
{
    return mst_share_amount_text(v->resource, (int64_t)MST_MIN(value, (__int128)INT64_MAX), arena)
        .p;
}

static const char *new_bound(const struct mst_share_verdict *v, __int128 value,
                             struct mst_arena *arena)
{
    return amount(v, mst_share_round_up(v->resource, (int64_t)MST_MIN(value, (__int128)INT64_MAX)),
                  arena);
}

static void describe_bound(struct mst_team_explanation *t, struct mst_arena *arena)
{
    const struct mst_share_verdict *v = &t->verdict;
    const __int128 total = (__int128)v->requested + v->used + v->kept;
    const char *excess =
        TEXT("%s %.*s", amount(v, total - v->bound, arena), MST_ARG(v->resource)).p;
    const char *queue = TEXT("queue %.*s", MST_ARG(v->queue)).p;
    switch (v->stop) {
    case MST_STOP_TOO_LARGE:
        t->short_cause = TEXT("larger than the limit of %s", queue);
        t->advice = TEXT("shrink the job to at most %s %.*s, or have the limit of %s raised to %s",
                         amount(v, v->bound, arena), MST_ARG(v->resource), queue,
                         new_bound(v, v->requested, arena));
        break;
    case MST_STOP_LIMIT:
        t->short_cause = TEXT("waits for the limit of %s", queue);
        t->advice = TEXT("wait until jobs of %s release %s, or have its limit raised to %s", queue,
                         excess, new_bound(v, total, arena));
        break;
    case MST_STOP_UNLENT:
        t->short_cause = MST_STR("the rest is kept for other queues");
        t->advice = TEXT("wait until running jobs release %s, or have the other queues lend that "
                         "much by lowering their unlent amounts",
                         excess);
        break;
    case MST_STOP_GUARANTEE:
        t->short_cause = TEXT("non-preemptible beyond the guarantee of %s", queue);
        t->advice = TEXT("make the job preemptible, so that it may borrow, or have the guarantee "
                         "of %s raised to %s",
                         queue, new_bound(v, total, arena));
        break;
    case MST_STOP_RESERVED:
        t->short_cause = MST_STR("the room under its limit is reserved");
        t->advice = TEXT("wait until %.*s has started", MST_ARG(v->holder));
        break;
    case MST_STOP_JOBS:
        t->short_cause = TEXT("waits for the maxRunningJobs of %s", queue);
        t->advice = TEXT(
            "%shave the maxRunningJobs of %s raised to %s, plus one for each job that waits ahead",
            v->bound ? "wait until other jobs end, or " : "", queue, amount(v, total, arena));
        break;
    case MST_STOP_USER:
        if (v->requested > v->bound) {
            t->short_cause = TEXT("larger than the userLimit of %s", queue);
            t->advice = TEXT("shrink the job to at most %s %.*s", amount(v, v->bound, arena),
                             MST_ARG(v->resource));
        } else {
            t->short_cause = TEXT("waits for the userLimit of %s", queue);
            t->advice = TEXT("wait until jobs of user %s release %s", v->user.p, excess);
            if (v->holder.n)
                t->advice =
                    TEXT("%s, counting %.*s, which starts first", t->advice.p, MST_ARG(v->holder));
        }
        t->advice = TEXT("%s, or have the userLimit of %s raised to %s", t->advice.p, queue,
                         new_bound(v, total, arena));
        break;
    case MST_STOP_NONE:
    case MST_STOP_NO_TREE:
    case MST_STOP_HELD: mst_assert(!"not a bound");
    }
}

/* The message of a hold is its reason and, after a semicolon, its remedy. */
static void describe_hold(struct mst_team_explanation *t)
{
    const struct mst_str text = t->verdict.message;
    const char *cut = memmem(text.p, text.n, "; ", 2);
    t->cause = t->short_cause = (struct mst_str){ text.p, cut ? (size_t)(cut - text.p) : text.n };
    t->advice = cut ? (struct mst_str){ cut + 2, text.n - t->cause.n - 2 }
                : t->verdict.hold == MST_TEAM_CLOSED
                    ? MST_STR("wait until the queue is opened, or move the job to another")
                    : MST_STR("have the queue corrected");
}

struct mst_team_explanation mst_explain_team(struct mst_engine *engine, struct mst_ref entity,
                                             struct mst_arena *arena)
{
    struct mst_team_explanation t = { 0 };
    if (!mst_share_is_on(engine))
        return t;
    t.verdict = mst_share_verdict(engine, mst_whole_of(mst_engine_cluster(engine), entity), arena);
    t.cause = t.verdict.message;
    if (t.verdict.stop == MST_STOP_NO_TREE) {
        t.short_cause = MST_STR("there are no valid queues");
        t.advice = MST_STR("have the queues created or corrected");
    } else if (t.verdict.stop == MST_STOP_HELD) {
        describe_hold(&t);
    } else if (t.verdict.stop) {
        describe_bound(&t, arena);
    }
    return t;
}

/* The stops before MST_STOP_LIMIT need a correction themselves, and so keep their words. */
void mst_explain_team_misfit(struct mst_suitability *nodes, struct mst_ref entity,
                             struct mst_team_explanation *t)
{
    if (t->verdict.stop < MST_STOP_LIMIT)
        return;
    const char *cause = mst_misfit_of(nodes, mst_whole_of(&nodes->engine->cluster, entity)).cause;
    if (cause)
        t->short_cause = mst_str_of(cause);
}

void mst_explain_team_amounts(struct mst_engine *engine, struct mst_ref entity,
                              struct mst_team_explanation *t)
{
    const struct mst_share_verdict *v = &t->verdict;
    const struct mst_str resource = v->resource.n ? v->resource : v->borrowed_resource;
    MST_AUTO(mst_arena) arena = { 0 };
    if (!v->leaf.n || v->stop == MST_STOP_HELD)
        return;
    const struct mst_share_report report = mst_share_report(engine, &arena);
    t->place = mst_share_position(engine, mst_whole_of(mst_engine_cluster(engine), entity));
    t->reclaims = mst_config_queues(engine->config).reclaim != MST_RECLAIM_NEVER &&
                  mst_some_profile_preempts(mst_engine_cluster(engine));
    for (uint32_t r = 0; r < report.resources.n; r++)
        for (uint32_t i = 0;
             mst_str_eq(report.resources.v[r].name, resource) && i < report.queues.n; i++)
            if (mst_str_eq(report.queues.v[i].name, v->leaf)) {
                t->resource = resource;
                t->shared = report.resources.v[r].shared;
                t->amounts = report.queues.v[i].amounts[r];
            }
}

void mst_explain_team_stop(struct mst_explanation *e, struct mst_arena *arena)
{
    const struct mst_team_explanation *t = &e->team;
    struct mst_forecast forecast = { .checked = true, .pods = e->queued, .fit = e->would_fit };
    mst_forecast_describe(&forecast, e->feasible ? MST_STR_NONE : e->short_cause, arena);
    e->situation = (struct mst_situation){
        .layer = MST_LAYER_TEAM_QUEUE,
        .queue = t->verdict.stop == MST_STOP_HELD ? MST_STR_NONE : t->verdict.leaf,
        .advice = t->advice,
        .forecast = forecast,
    };
    if (e->fixes.n && e->fixes.v[0].kind == MST_FIX_NOTHING_NEEDED)
        e->fixes.n = 0;
    e->feasible = false;
    e->cause = e->state = t->cause;
    e->short_cause = t->short_cause;
    e->message = t->verdict.message;
}
