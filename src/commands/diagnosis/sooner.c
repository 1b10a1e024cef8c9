/*
 * sooner.c - keeps the proposals that bring a job's start much closer, and sorts the remedies by
 * who must act.
 */
#include "diagnosis/diagnosis_internal.h"
#include "forecast/remedied.h"
#include "forecast/start_text.h"

/* A remedy must halve the wait, and a shorter wait than this is not worth one. */
enum { LONG_WAIT_S = 600 };
#define TRIALS_WORK (MST_FORECAST_WORK / 2)

static bool waits_long(const struct mst_diagnosis *d, const struct mst_start *start)
{
    return start->at_ns == MST_NEVER || mst_start_seconds(d->starts, start) >= LONG_WAIT_S;
}

struct mst_proposing mst_proposing_for(struct mst_diagnosis *d, const struct mst_start *start)
{
    if (!d->options.run->limits_remedies)
        d->trials_work = 0;
    if (!waits_long(d, start) || d->trials_work >= TRIALS_WORK ||
        mst_starts_summary(d->starts).skips_extenders)
        return (struct mst_proposing){ 0 };
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_share_verdict v =
        mst_share_verdict(d->options.run->engine, mst_start_entity(start, d->cluster), &arena);
    const mst_start_list all = mst_starts_so_far(d->starts);
    struct mst_proposing proposing = { .wanted = true,
                                       .thorough = !d->options.run->limits_remedies };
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
    const struct mst_starts_options options = { .like = &d->options.run->options,
                                                .until_ns = horizon_of(d, start, fix->kind),
                                                .work = &work };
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

static bool works_alone(const struct mst_fix *fix)
{
    return fix->changes.n == 1 && !fix->overtaken;
}

static bool has_like(mst_fixes fixes, const struct mst_fix *like)
{
    MST_EACH_ITEM (fix, fixes)
        if (fix->kind == like->kind && fix->of_others <= like->of_others && works_alone(fix))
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

/* The order among the remedies of one actor. */
typedef enum { DECLARATION, FORECAST, OTHER, PURCHASE, STEPS } step;

/* The correction of a mistake has rank 0. A job that cannot start needs the mildest cure first. */
static uint32_t rank_of(const struct mst_explanation *e, const struct mst_fix *fix, bool waits)
{
    if (fix->kind < MST_FIX_WAIT && mst_str_eq(fix->text, e->fixes.v->text))
        return 0;
    step at = OTHER;
    if (fix->wait_s.set)
        at = fix->kind == MST_FIX_USER ? DECLARATION : FORECAST;
    else if (fix->kind == MST_FIX_RUNTIME && works_alone(fix))
        at = DECLARATION;
    if (!waits)
        return 1 + at;
    if (fix->kind >= MST_FIX_NODES && fix->kind <= MST_FIX_LARGER_NODES)
        at = PURCHASE;
    return 1 + mst_fix_actor(fix) * STEPS + at;
}

static void drop_overtaken(mst_fixes *fixes)
{
    uint32_t kept = 0;
    MST_EACH_ITEM (fix, *fixes)
        if (!fix->overtaken)
            fixes->v[kept++] = *fix;
    fixes->n = kept;
}

void mst_note_sooner(struct mst_diagnosis *d, const struct mst_start *start,
                     struct mst_arena *arena, struct mst_explanation *e)
{
    if (start->at_ns != MST_NEVER) /* Otherwise such a remedy still helps in the end. */
        drop_overtaken(&e->fixes);
    if (!waits_long(d, start) || !e->situation.start.text.n || e->situation.evicts.n)
        return;
    mst_fixes all = { MST_NEW_N(arena, struct mst_fix, e->proposals.n + e->fixes.n), 0 };
    MST_EACH_ITEM (fix, e->proposals) {
        const bool known =
            has_like(all, fix) || (fix->kind == MST_FIX_UNCORDON && has_like(e->fixes, fix));
        if (!known && !mst_first_only_placed(d, fix).n && try_proposal(d, start, arena, fix))
            all.v[all.n++] = *fix;
    }
    MST_EACH_ITEM (fix, e->fixes)
        if (!is_repeat(all, fix))
            all.v[all.n++] = *fix;
    mst_fixes sorted = { MST_NEW_N(arena, struct mst_fix, MST_FIXES_MAX), 0 };
    const bool waits = start->at_ns != MST_NEVER || mst_waiting_suffices(e->fixes);
    for (uint32_t r = 0; r <= MST_ACTORS * STEPS; r++)
        MST_EACH_ITEM (fix, all)
            if (rank_of(e, fix, waits) == r && sorted.n < MST_FIXES_MAX)
                sorted.v[sorted.n++] = *fix;
    e->fixes = sorted;
}
