/*
 * start.c - gives an explanation the job's start from the forecast, and words its waits by that.
 */
#include "cluster/tree.h"
#include "diagnosis/diagnosis_internal.h"
#include "forecast/start_text.h"

#define NO_ESTIMATE "no estimate: "

struct mst_starts *mst_diagnosis_forecast(struct mst_diagnosis *d,
                                          const struct mst_starts_options *options)
{
    mst_starts_free(d->starts);
    d->starts = mst_starts_new(options);
    return d->starts;
}

bool mst_diagnosis_is_small(const struct mst_diagnosis *d)
{
    enum { LARGE_NODES = 100, LARGE_WAITING_PODS = 1000 };
    return d->cluster->nodes.count < LARGE_NODES && d->waiting_pods < LARGE_WAITING_PODS;
}

struct mst_starts *mst_diagnosis_starts(struct mst_diagnosis *d)
{
    if (!d->starts && d->options.forecasts && d->cluster->nodes.count)
        d->starts = mst_starts_new(&(struct mst_starts_options){
            .like = &d->options.run->options, .until_ns = MST_NEVER, .effort = 1 });
    return d->starts;
}

const struct mst_hold *mst_start_blocker(struct mst_diagnosis *d, const struct mst_start *start)
{
    const struct mst_ref entity = mst_start_entity(start, d->cluster);
    const struct mst_hold *hold = entity.row == MST_ROW_NONE ? NULL : mst_hold_of_entity(d, entity);
    if (!hold || hold->layer >= MST_LAYER_TEAM_QUEUE || mst_hold_only_throttles(hold, entity))
        return NULL;
    return hold->passes && mst_start_fate(d->starts, start) != MST_FATE_NEVER ? NULL : hold;
}

/* Returns NULL unless the entity is pending, and has a forecast. */
static const struct mst_start *start_of_entity(struct mst_diagnosis *d, struct mst_ref entity)
{
    if (!mst_diagnosis_is_pending(d, entity) || !mst_diagnosis_starts(d))
        return NULL;
    entity = mst_whole_of(d->cluster, entity);
    const struct mst_entity_meta meta = mst_ref_meta(d->cluster, entity);
    return mst_start_of(d->starts, entity.kind, SYM_STR(d, meta.ns), meta.name);
}

const struct mst_start *mst_diagnosis_start(struct mst_diagnosis *d, struct mst_ref entity)
{
    const struct mst_hold *hold = mst_hold_of_entity(d, entity);
    const bool recreates = hold && hold->layer == MST_LAYER_CREATION && hold->passes;
    const bool blocked = hold && hold->layer != MST_LAYER_TEAM_QUEUE && !recreates &&
                         !mst_hold_only_throttles(hold, entity);
    if (blocked)
        return NULL;
    const struct mst_start *start = start_of_entity(d, entity);
    return recreates && start && !start->timers.backoff_s ? NULL : start;
}

static bool starts_at_once(const struct mst_diagnosis *d, const struct mst_start *start)
{
    return start->at_ns != MST_NEVER && mst_start_seconds(d->starts, start) < 2;
}

/* A later job of the same queue starts earlier only where this one does not fit. */
static bool is_ahead(const struct mst_diagnosis *d, const struct mst_start *other,
                     const struct mst_start *own)
{
    if (!mst_str_eq(other->queue, own->queue))
        return mst_start_fate(d->starts, own) != MST_FATE_NEVER;
    return !own->rank.place || other->rank.place < own->rank.place;
}

static bool is_restarting(const struct mst_diagnosis *d, const struct mst_start *start)
{
    if (start->kind == MST_ENTITY_POD)
        return false;
    MST_EACH_ITEM (root, d->restarting)
        if (*root == mst_start_entity(start, d->cluster).row)
            return true;
    return false;
}

static void add_ahead(struct mst_diagnosis *d, struct mst_ref job, mst_jobs_ahead *ahead)
{
    MST_EACH_ITEM (known, *ahead)
        if (known->kind == job.kind && known->row == job.row)
            return;
    if (job.row != MST_ROW_NONE && ahead->n <= MST_AHEAD_MAX &&
        !mst_share_stops(d->options.run->engine, job))
        ahead->v[ahead->n++] = job;
}

/* No second forecast checks what such a job would gain, so all that may pass it count. */
static void add_possibly_ahead(struct mst_diagnosis *d, const struct mst_start *own,
                               mst_jobs_ahead *ahead)
{
    const mst_start_list all = mst_starts_all(d->starts);
    for (uint32_t i = 0; i < all.n && ahead->n <= MST_AHEAD_MAX; i++) {
        const struct mst_ref job = mst_start_entity(all.v[i], d->cluster);
        if (all.v[i] != own && job.row != MST_ROW_NONE && is_ahead(d, all.v[i], own) &&
            mst_waiting_pod_of(d->cluster, job))
            add_ahead(d, job, ahead);
    }
}

/* A gang that is held for its restart gets new nodes before the other jobs of its priority. */
mst_jobs_ahead mst_find_ahead(struct mst_diagnosis *d, const struct mst_start *own,
                              struct mst_arena *arena)
{
    const mst_start_list all = mst_starts_so_far(d->starts);
    const bool restarts = is_restarting(d, own);
    mst_jobs_ahead ahead = { MST_NEW_N(arena, struct mst_ref, MST_AHEAD_MAX + 1), 0 };
    MST_EACH_ITEM (root, d->restarting) {
        const struct mst_ref gang = mst_group_ref(d->cluster, *root);
        if (!restarts && mst_ref_meta(d->cluster, gang).priority >= own->priority &&
            mst_diagnosis_is_pending(d, gang))
            add_ahead(d, gang, &ahead);
    }
    for (uint32_t i = 0; i < all.n && all.v[i] != own && ahead.n <= MST_AHEAD_MAX; i++) {
        const struct mst_start *other = all.v[i];
        const bool yields =
            restarts && other->priority <= own->priority && !is_restarting(d, other);
        if (!yields && is_ahead(d, other, own) && !starts_at_once(d, other))
            add_ahead(d, mst_start_entity(other, d->cluster), &ahead);
    }
    if (mst_start_fate(d->starts, own) == MST_FATE_UNREACHED && !restarts)
        add_possibly_ahead(d, own, &ahead);
    return ahead;
}

static bool only_waits(const struct mst_fix *fix)
{
    return fix->kind >= MST_FIX_WAIT && fix->kind <= MST_FIX_WAIT_JOBS && fix->changes.n == 1;
}

static struct mst_str wait_advice(const struct mst_start *start, int64_t seconds,
                                  struct mst_arena *arena)
{
    const struct mst_str wait = mst_wait_text(MST_MAX(seconds, INT64_C(2)), arena);
    if (!start->after.n)
        return mst_arena_printf(arena, "wait about %s", wait.p);
    return mst_arena_printf(arena, "wait about %s for %s", wait.p,
                            mst_start_wait_object(start, arena).p);
}

static void reword_fix(const struct mst_start *start, const struct mst_expected_start *said,
                       struct mst_arena *arena, struct mst_fix *fix)
{
    struct mst_change *c = fix->changes.v;
    c->seconds = said->seconds;
    c->kind = fix->kind = MST_FIX_WAIT_JOBS;
    c->text = fix->text = wait_advice(start, said->seconds, arena);
    c->jobs = said->after;
    c->pods = (mst_strs){ MST_NEW_N(arena, struct mst_str, start->after.n + 1), 0 };
    c->nodes = (mst_strs){ MST_NEW_N(arena, struct mst_str, start->after.n + 1), 0 };
    MST_EACH_ITEM (leaver, start->after) {
        c->pods.v[c->pods.n++] =
            mst_arena_printf(arena, "%.*s/%s", MST_ARG((*leaver)->ns), (*leaver)->pod.p);
        c->nodes.v[c->nodes.n++] = (*leaver)->node;
    }
    fix->node = c->nodes.n ? c->nodes.v[0] : MST_STR_NONE;
}

/* Returns whether a wait for a hold or for terminating pods ends about when the job starts. */
static bool ends_at_start(const struct mst_diagnosis *d, const struct mst_change *wait,
                          int64_t start_in_s)
{
    if (wait->kind != MST_FIX_WAIT)
        return wait->kind == MST_FIX_WAIT_RESTART && start_in_s <= wait->seconds + MST_REACTION_S &&
               wait->seconds <= start_in_s + MST_REACTION_S;
    int64_t left_s = 0;
    MST_EACH_ITEM (key, wait->pods) {
        const size_t cut = strcspn(key->p, "/");
        const uint32_t row =
            mst_cluster_pod(d->cluster, mst_sym_find(d->syms, (struct mst_str){ key->p, cut }),
                            mst_str_of(key->p + cut + 1));
        left_s = MST_MAX(left_s, d->cluster->pods.v[row].runtime.deleted_s - d->scenario->start_s);
    }
    return start_in_s <= left_s + MST_REACTION_S;
}

/* Leaves one wait, which agrees with the start, or none if the job has no start. */
static void align_waits(const struct mst_diagnosis *d, const struct mst_start *start,
                        struct mst_arena *arena, struct mst_explanation *e)
{
    const struct mst_expected_start *said = &e->situation.start;
    bool wanted = start->at_ns != MST_NEVER;
    uint32_t kept = 0;
    MST_EACH_ITEM (fix, e->fixes) {
        if (only_waits(fix)) {
            if (!wanted)
                continue;
            if (!ends_at_start(d, fix->changes.v, said->seconds))
                reword_fix(start, said, arena, fix);
            wanted = false;
        }
        e->fixes.v[kept++] = *fix;
    }
    e->fixes.n = kept;
}

/* The advice of a queue has picked any jobs that would make enough room. */
static void reword_advice(const struct mst_start *start, struct mst_arena *arena,
                          struct mst_situation *s)
{
    if (s->layer == MST_LAYER_TEAM_QUEUE && mst_str_has_prefix(s->advice, MST_WAIT_IS_UNKNOWN)) {
        s->advice = mst_arena_printf(arena, "%s, or have the limit raised",
                                     wait_advice(start, s->start.seconds, arena).p);
        s->awaited = mst_start_awaited(start, MST_STR_NONE, arena);
        return;
    }
    const char *end = s->advice.n ? strstr(s->advice.p, MST_TO_END) : NULL;
    if (!end || !start->after.n || !mst_str_has_prefix(s->advice, MST_WAIT_FOR))
        return;
    end += strlen(MST_TO_END);
    const char *rest = strstr(end, MST_THEN_NEEDS_NODES); /* The forecast has counted that. */
    s->advice =
        mst_arena_printf(arena, MST_WAIT_FOR "%s%.*s", mst_start_wait_object(start, arena).p,
                         (int)(rest ? (size_t)(rest - end) : strlen(end)), end);
    s->awaited = mst_start_awaited(start, MST_STR_NONE, arena);
}

/* The forecast calls no extender, for example, and so starts at once what one of them refuses. */
static bool overlooks_obstacle(const struct mst_diagnosis *d, const struct mst_start *start,
                               const struct mst_explanation *e)
{
    const bool fits = mst_starts_summary(d->starts).skips_extenders
                          ? e->feasible && e->situation.forecast.checked /* The attempt bound it. */
                          : e->feasible || e->would_fit;
    return starts_at_once(d, start) && !start->after.n && !fits && !e->situation.evicts.n;
}

void mst_note_start_in_part(const struct mst_diagnosis *d, const struct mst_start *start,
                            struct mst_arena *arena, struct mst_explanation *e)
{
    const struct mst_cluster *c = d->cluster;
    const struct mst_ref job = mst_start_entity(start, c);
    if (!mst_ref_is_group(job) || job.row == MST_ROW_NONE || !starts_at_once(d, start) ||
        e->feasible || e->situation.layer != MST_LAYER_PLACEMENT || e->situation.evicts.n ||
        !mst_tree_satisfied(c, job.row, nullptr, nullptr))
        return;
    struct mst_cause part = { .kind = MST_WHY_IN_PART, .detail = e->short_cause };
    MST_EACH_TREE_POD (pod, c, job.row) {
        part.have += !c->pods.v[pod].placeholder && mst_member_is_live(c, pod);
        part.need += !c->pods.v[pod].placeholder && mst_member_counts(c, &c->pods.v[pod]);
    }
    if (part.have >= part.need)
        return;
    if (e->why.kind == MST_WHY_ROOM && !e->never_fits)
        part.object = e->why.object;
    const struct mst_str rest = e->cause;
    e->why = part;
    e->short_cause = mst_cause_brief(&part, arena);
    part.object = MST_STR_NONE;
    part.detail = rest;
    e->cause = mst_cause_sentence(&part, arena);
}

static struct mst_expected_start expected_start(const struct mst_diagnosis *d,
                                                const struct mst_start *start,
                                                struct mst_arena *arena)
{
    struct mst_expected_start out = { .time = mst_start_time(start, arena),
                                      .seconds = mst_start_seconds(d->starts, start),
                                      .before = start->before,
                                      .basis = mst_basis_name(start->basis),
                                      .after = mst_start_awaited(start, start->ns, arena) };
    const struct mst_str occasion = mst_start_occasion(start, arena);
    const struct mst_str wait = mst_wait_text(out.seconds, arena);
    out.text =
        mst_arena_printf(arena, "%s%s, at %s%s%s", mst_str_is(wait, "now") ? "" : "in about ",
                         wait.p, out.time.p, occasion.n ? ", " : "", occasion.p);
    return out;
}

void mst_note_passing_start(struct mst_diagnosis *d, struct mst_ref entity, struct mst_arena *arena,
                            struct mst_explanation *e)
{
    const struct mst_hold *hold = mst_hold_of_entity(d, entity);
    if (e->situation.start.text.n || (hold && !hold->passes))
        return;
    const struct mst_start *start = start_of_entity(d, entity);
    if (!start || start->at_ns == MST_NEVER || mst_start_blocker(d, start))
        return;
    e->situation.start = expected_start(d, start, arena);
    e->situation.start.implied = starts_at_once(d, start);
    APPEND(arena, e->situation.start.text, ", %s", "unless this cause lasts");
}

void mst_note_start(struct mst_diagnosis *d, const struct mst_start *start, struct mst_arena *arena,
                    struct mst_explanation *e)
{
    struct mst_situation *s = &e->situation;
    const bool throttled = s->layer == MST_LAYER_QUOTA;
    if (s->layer < MST_LAYER_TEAM_QUEUE && !throttled && !s->evicts.n && !start->timers.backoff_s)
        return;
    if (e->why.kind == MST_WHY_IN_PART) { /* The start is not that of the pods that wait. */
        s->start = expected_start(d, start, arena);
        return;
    }
    if (!throttled && overlooks_obstacle(d, start, e)) {
        s->start.text = MST_STR(NO_ESTIMATE "the forecast does not cover this cause");
        return;
    }
    if (mst_start_is_too_late(d->starts, start)) {
        align_waits(d, start, arena, e);
        s->advice = mst_arena_printf(arena, MST_ADVICE_DEADLINE "%s%.*s",
                                     s->advice.n ? "; then " : "", MST_ARG(s->advice));
    }
    if (start->at_ns == MST_NEVER) {
        const struct mst_str why = mst_no_start_text(d->starts, start, e->short_cause, arena);
        if (why.n)
            s->start.text = mst_arena_printf(arena, NO_ESTIMATE "%s", why.p);
        return;
    }
    const struct mst_str basis = mst_basis_text(d->starts, start->basis, arena);
    s->start = expected_start(d, start, arena);
    s->start.terms =
        mst_arena_printf(arena, "%s%sif no other job arrives", basis.p, basis.n ? ", " : "");
    if (mst_starts_summary(d->starts).skips_extenders)
        APPEND(arena, s->start.terms, " %s", "and no extender refuses it");
    if (start->before)
        APPEND(arena, s->start.terms, "; %u waiting job%s before it", start->before,
               start->before == 1 ? " starts" : "s start");
    align_waits(d, start, arena, e);
    if (start->timers.backoff_s && e->members < e->min_count) {
        s->advice = MST_STR("wait: its Job has lost pods, and replaces them after a back-off");
        e->fixes.n = 0;
        e->notes = MST_STR_NONE;
    }
    if (!throttled)
        reword_advice(start, arena, s);
}
