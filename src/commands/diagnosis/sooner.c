/*
 * sooner.c - keeps the proposals that bring a job's start much closer.
 */
#include "diagnosis/sooner.h"

#include "cluster/tree.h"
#include "diagnosis/diagnosis_internal.h"
#include "dra/cards.h"
#include "forecast/remedied.h"
#include "forecast/start_text.h"
#include "manifest/job_names.h"

/* A remedy must halve the wait, and a shorter wait than this is not worth one. */
enum { LONG_WAIT_S = 600 };
#define TRIALS_WORK (MST_FORECAST_WORK / 2)

/* The forecasts for more jobs would cost several times as much as the rest of their list. */
enum { SHORT_LIST_JOBS_MAX = 20 };

static bool is_long_list(const struct mst_diagnosis *d, struct mst_str only_ns)
{
    const struct mst_cluster *c = d->cluster;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) jobs = { 0 };
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || p->assigned || p->deleting || !p->known_profile || p->gates.p)
            continue;
        const struct mst_str ns = SYM_STR(d, p->ns);
        if (only_ns.n && !mst_str_eq(ns, only_ns))
            continue;
        const struct mst_ref entity = mst_pod_entity(c, row);
        const struct mst_str name = mst_ref_meta(c, entity).name;
        const struct mst_str owner = mst_job_of_entity(d->scenario, entity.kind, ns, name);
        const struct mst_str job = owner.n ? owner : name;
        mst_map_set(&jobs, mst_arena_printf(&arena, "%.*s/%.*s", MST_ARG(ns), MST_ARG(job)), 0);
        if (mst_map_count(&jobs) > SHORT_LIST_JOBS_MAX)
            return true;
    }
    return false;
}

void mst_diagnosis_limit_remedies(struct mst_diagnosis *d, struct mst_str ns)
{
    d->options.run->limits_remedies = true;
    d->lists_many = is_long_list(d, ns);
}

static bool waits_long(const struct mst_diagnosis *d, const struct mst_start *start)
{
    return start->at_ns == MST_NEVER || mst_start_seconds(d->starts, start) >= LONG_WAIT_S;
}

struct mst_proposing mst_proposing_for(struct mst_diagnosis *d, const struct mst_start *start)
{
    if (!d->options.run->limits_remedies)
        d->trials_work = 0;
    if (!waits_long(d, start) || d->trials_work >= TRIALS_WORK ||
        (d->lists_many && mst_start_fate(d->starts, start) != MST_FATE_NEVER) ||
        mst_starts_summary(d->starts).skips_extenders)
        return (struct mst_proposing){ 0 };
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_share_verdict v =
        mst_share_verdict(d->options.run->engine, mst_start_entity(start, d->cluster), &arena);
    const mst_start_list all = mst_starts_so_far(d->starts);
    struct mst_proposing proposing = { .wanted = true,
                                       .thorough = !d->options.run->limits_remedies };
    proposing.user_capped = v.stop == MST_STOP_USER;
    if (v.stop != MST_STOP_RESERVED)
        return proposing;
    MST_EACH_ITEM (item, all) {
        const struct mst_start *other = *item;
        if (mst_str_eq(v.holder,
                       mst_arena_printf(&arena, "%.*s/%s", MST_ARG(other->ns), other->name.p)))
            proposing.window_s = mst_start_seconds(d->starts, other);
    }
    return proposing;
}

/* Returns how soon the job must start for a remedy to count, or MST_NEVER for any time. */
static int64_t horizon_of(const struct mst_diagnosis *d, const struct mst_start *start,
                          mst_fix_kind kind)
{
    const struct mst_starts_summary summary = mst_starts_summary(d->starts);
    const int64_t known_s = start->at_ns == MST_NEVER ? summary.stopped_s : start->shown_s;
    const int64_t percent = kind == MST_FIX_USER ? 80 : 50; /* A label costs nothing. */
    return known_s ? (known_s - summary.now_s) * percent / 100 * MST_NS_PER_S : MST_NEVER;
}

static bool try_proposal(struct mst_diagnosis *d, const struct mst_start *start,
                         struct mst_arena *arena, struct mst_fix *fix)
{
    int64_t work = TRIALS_WORK - d->trials_work;
    const struct mst_starts_options options = {
        .like = &d->options.run->options,
        .until_ns = horizon_of(d, start, fix->kind),
        .work = &work,
        .activity = mst_arena_printf(arena, "trying \"%.*s\"", MST_ARG(fix->text)).p,
    };
    const int64_t wait_s = mst_remedied_wait(d->options.run, start, fix, &options);
    d->trials_work = TRIALS_WORK - work;
    if (wait_s == MST_NEVER)
        return false;
    const struct mst_str wait = mst_wait_text(wait_s, arena);
    fix->wait_s = (struct mst_opt_int){ .value = wait_s, .set = true };
    if (mst_str_is(wait, "now"))
        APPEND(arena, fix->text, "; it then starts %s", "at once");
    else
        APPEND(arena, fix->text, "; it then starts in about %s", wait.p);
    return true;
}

/* A long list keeps only the remedy of a job that never starts because of a cordon. */
static bool is_affordable(struct mst_diagnosis *d, const struct mst_start *start,
                          const struct mst_fix *fix)
{
    if (!d->lists_many)
        return true;
    if (fix->kind != MST_FIX_UNCORDON)
        return false;
    const struct mst_start *then =
        mst_start_of(mst_healed_forecast(d), start->kind, start->ns, start->name);
    return then && then->at_ns != MST_NEVER;
}

static bool works_alone(const struct mst_fix *fix)
{
    return fix->changes.n == 1 && !fix->overtaken;
}

static bool has_like(mst_fixes fixes, const struct mst_fix *like)
{
    MST_EACH_ITEM (fix, fixes)
        if (fix->kind == like->kind && fix->owner <= like->owner && works_alone(fix))
            return true;
    return false;
}

static bool is_repeat(mst_fixes kept, const struct mst_fix *fix)
{
    MST_EACH_ITEM (other, kept)
        if (other->wait_s.set && fix->changes.n == 1 &&
            mst_str_eq(other->changes.v->text, fix->changes.v->text))
            return true;
    return false;
}

static void drop_overtaken(mst_fixes *fixes)
{
    uint32_t kept = 0;
    MST_EACH_ITEM (fix, *fixes)
        if (!fix->overtaken)
            fixes->v[kept++] = *fix;
    fixes->n = kept;
}

/* Returns the wait against which remedies are weighed, or INT64_MAX if no wait is known to help. */
static int64_t wait_at_stake_s(const struct mst_diagnosis *d, const struct mst_start *start,
                               const struct mst_explanation *e)
{
    enum { UNKNOWN_WAIT_S = 3600 };
    if (start->at_ns != MST_NEVER)
        return mst_start_seconds(d->starts, start);
    const struct mst_starts_summary summary = mst_starts_summary(d->starts);
    if (!summary.stopped_s && !e->situation.awaited.n && !mst_waiting_suffices(e->fixes))
        return INT64_MAX;
    return MST_MAX(summary.stopped_s - summary.now_s, (int64_t)UNKNOWN_WAIT_S);
}

/* Returns whether waiting lets the job start. Beyond the forecast, a trial has to tell. */
static bool is_in_line(struct mst_diagnosis *d, const struct mst_start *start,
                       struct mst_arena *arena)
{
    const mst_fate fate = mst_start_fate(d->starts, start);
    const struct mst_ref job = mst_start_entity(start, d->cluster);
    if (fate != MST_FATE_UNREACHED || job.row == MST_ROW_NONE)
        return fate == MST_FATE_TIMED;
    struct mst_run *run = d->options.run;
    return mst_fits_without(run->engine, mst_endings_mask(mst_run_endings(run), d->cluster, arena),
                            &job, 1);
}

void mst_note_sooner(struct mst_diagnosis *d, const struct mst_start *start,
                     struct mst_arena *arena, struct mst_explanation *e)
{
    const bool in_line = is_in_line(d, start, arena);
    if (in_line) /* Otherwise such a remedy still helps in the end. */
        drop_overtaken(&e->fixes);
    if (!waits_long(d, start) || !e->situation.start.text.n || e->situation.evicts.n)
        return;
    mst_fixes all = { MST_NEW_N(arena, struct mst_fix, e->proposals.n + MST_FIXES_MAX), 0 };
    const uint32_t corrections = mst_fixes_correct_mistake(e->fixes);
    if (corrections)
        all.v[all.n++] = e->fixes.v[0];
    MST_EACH_ITEM (fix, e->proposals) {
        const bool known =
            has_like(all, fix) || (fix->kind == MST_FIX_UNCORDON && has_like(e->fixes, fix));
        if (!known && is_affordable(d, start, fix) && !mst_first_only_placed(d, fix).n &&
            try_proposal(d, start, arena, fix))
            all.v[all.n++] = *fix;
    }
    for (uint32_t i = corrections; i < e->fixes.n; i++)
        if (!is_repeat(all, &e->fixes.v[i]))
            all.v[all.n++] = e->fixes.v[i];
    mst_fixes_weigh(all, (double)start->cards / MST_CARD, wait_at_stake_s(d, start, e));
    mst_fixes_sort(all, in_line || mst_waiting_suffices(e->fixes));
    e->fixes = (mst_fixes){ all.v, MST_MIN(all.n, (uint32_t)MST_FIXES_MAX) };
}
