/*
 * refusal.c - ends the attempt of a job that queues stop, before any node is looked at.
 */
#include "cluster/job_queue.h"
#include "cluster/strangers.h"
#include "context/counts.h"
#include "dra/gpus.h"
#include "effects/failure.h"
#include "effects/pre_bind.h"
#include "effects/stored_text.h"
#include "placement/solver.h"
#include "share/share_internal.h"

#define REASON "NotReadyForScheduling"

int64_t mst_share_unit(struct mst_str resource)
{
    return mst_str_is(mst_amount_resource(resource), MST_GPU_RESOURCE) ? MST_GPU : 1;
}

int64_t mst_share_round_up(struct mst_str resource, int64_t amount)
{
    const int64_t unit = mst_share_unit(resource);
    return amount >= MST_TEAM_AMOUNT_MAX ? amount : (amount + unit - 1) / unit * unit;
}

struct mst_str mst_share_number(struct mst_str resource, int64_t amount, struct mst_arena *arena)
{
    const int64_t unit = amount >= MST_TEAM_AMOUNT_MAX ? 1 : mst_share_unit(resource);
    return amount % unit ? mst_arena_printf(arena, "%.15g", (double)amount / (double)unit)
                         : mst_arena_printf(arena, "%lld", (long long)(amount / unit));
}

struct mst_str mst_share_amount_text(struct mst_str resource, int64_t amount,
                                     struct mst_arena *arena)
{
    resource = mst_amount_resource(resource);
    const bool bytes = mst_str_is(resource, "memory") ||
                       mst_str_is(resource, "ephemeral-storage") || mst_is_hugepages(resource);
    if (bytes || mst_str_is(resource, "cpu"))
        return mst_resource_text(bytes ? MST_RES_MEMORY : MST_RES_CPU, amount, arena);
    return mst_share_number(resource, amount, arena);
}

static struct mst_str hold_text(const struct mst_share *s, uint32_t slot, struct mst_arena *arena)
{
    const struct mst_share_job *job = &s->jobs.v[slot];
    if (!s->ledger.tree)
        return mst_arena_printf(arena, MST_SAYS_NO_QUEUES " are defined: %.*s",
                                MST_ARG(mst_team_store_error(s->store)));
    if (job->hold == MST_TEAM_NO_POOL)
        return mst_no_pool_text(s->engine->share, slot, arena);
    uint32_t pod = MST_ROW_NONE;
    do
        pod = mst_job_next_pod(s, slot, pod);
    while (!mst_charge_is_pending(s->ledger.charges.v[pod].state));
    return mst_team_hold_text(s->ledger.tree, mst_job_queue_request(&s->engine->cluster, pod),
                              (struct mst_team_choice){ job->leaf, job->hold, job->wanted }, arena);
}

struct mst_str mst_stop_holder_text(const struct mst_share *s, const struct mst_stop *stop,
                                    struct mst_arena *arena)
{
    const struct mst_entity_meta holder =
        mst_ref_meta(&s->engine->cluster, mst_slot_entity(s, stop->holder));
    return mst_arena_printf(arena, "%.*s/%.*s", MST_ARG(mst_sym_str(s->engine->syms, holder.ns)),
                            MST_ARG(holder.name));
}

static mst_sym ns_of(const struct mst_share *s, uint32_t slot)
{
    return mst_ref_meta(&s->engine->cluster, mst_slot_entity(s, slot)).ns;
}

struct mst_str mst_stop_text(const struct mst_share *s, uint32_t slot, const struct mst_stop *stop,
                             struct mst_arena *arena)
{
    if (stop->kind == MST_STOP_HELD || stop->kind == MST_STOP_NO_TREE)
        return hold_text(s, slot, arena);
    const struct mst_syms *syms = s->engine->syms;
    if (stop->kind == MST_STOP_JOBS)
        return mst_arena_printf(
            arena, MST_SAYS_QUEUE "\"%s\" starts no more jobs: running %lld%s, maxRunningJobs %lld",
            mst_sym_str(syms, s->teams[stop->team].name).p, (long long)stop->used,
            stop->kept ? mst_arena_printf(arena, ", reserved %lld", (long long)stop->kept).p : "",
            (long long)stop->bound);
    const struct mst_team_counter *counter = &s->ledger.counters.v[stop->counter];
    const struct mst_str resource = mst_sym_str(syms, counter->name);
    const bool cluster = stop->team == MST_TEAM_ROOT;
    const struct mst_str queue =
        mst_sym_str(syms, s->teams[cluster ? s->jobs.v[slot].leaf : stop->team].name);
    const struct mst_str kept = mst_share_amount_text(resource, stop->kept, arena);
    const char *what = "would exceed its limit", *bound = cluster ? "the cluster has" : "limit";
    struct mst_str rest = MST_STR("");
    if (stop->kind == MST_STOP_TOO_LARGE) {
        what = "is too small for the job";
    } else if (stop->kind == MST_STOP_GUARANTEE) {
        what = "starts non-preemptible jobs only within its guarantee";
        bound = "guarantee";
    } else if (stop->kind == MST_STOP_USER) {
        what = mst_arena_printf(arena, "caps user \"%s\"",
                                mst_sym_str(syms, s->jobs.v[slot].limited_user).p)
                   .p;
        bound = "userLimit";
    } else if (stop->kind == MST_STOP_UNLENT) {
        what = "must leave free what other queues do not lend";
        rest = mst_arena_printf(arena, ", unlent %.*s", MST_ARG(kept));
        bound = cluster && stop->bound > counter->capacity ? "the guarantees total" : bound;
    } else if (stop->kind == MST_STOP_RESERVED) {
        what = "keeps room for a gang that has waited longer";
    }
    if (stop->kind == MST_STOP_RESERVED || (stop->kind == MST_STOP_USER && stop->kept)) {
        rest = mst_arena_printf(arena, ", reserved %.*s for %s", MST_ARG(kept),
                                ns_of(s, slot) == ns_of(s, stop->holder)
                                    ? mst_stop_holder_text(s, stop, arena).p
                                    : MST_STRANGER_JOB MST_STRANGER);
    }
    return mst_arena_printf(arena,
                            MST_SAYS_QUEUE
                            "\"%.*s\" %s: %.*s requested %.*s, used %.*s%.*s, %s %.*s",
                            MST_ARG(queue), what, MST_ARG(resource),
                            MST_ARG(mst_share_amount_text(resource, stop->requested, arena)),
                            MST_ARG(mst_share_amount_text(resource, stop->used, arena)),
                            MST_ARG(rest), bound,
                            MST_ARG(mst_share_amount_text(resource, stop->bound, arena)));
}

static void fail_pods(struct mst_share *s, const struct mst_popped *popped,
                      const struct mst_stop *stop, struct mst_str text)
{
    const struct mst_share_job *job = &s->jobs.v[mst_entity_slot(popped->entity)];
    const struct mst_failure failure = { .message = text,
                                         .slots = mst_job_slots(s, job),
                                         .nominated =
                                             stop->passing ? MST_NNN_KEEP : MST_NNN_CLEAR };
    for (uint32_t i = 0; i < popped->pod_count; i++)
        if (!mst_engine_skip_deleting(s->engine, popped->pods[i]))
            mst_engine_fail_pod(s->engine, popped->pods[i], mst_ref_is_group(popped->entity),
                                &failure);
}

void mst_refuse_if_stopped(struct mst_engine *engine, const struct mst_popped *popped,
                           bool *refused)
{
    struct mst_share *s = engine->share;
    const struct mst_ref entity = popped->entity;
    const uint32_t slot = mst_entity_slot(entity);
    (void)mst_ledger_of(engine);
    mst_pools_begin_attempt(s, slot);
    const struct mst_stop stop = mst_job_stop(s, slot);
    s->trial.may_evict = stop.may_evict;
    if (*refused || stop.kind == MST_STOP_NONE || stop.may_evict)
        return;
    const struct mst_str text = mst_stop_text(s, slot, &stop, &engine->arena);
    *refused = s->refusing = true;
    s->refused_pod = popped->pods[0];
    s->jobs.v[slot].spared = stop.passing;
    MST_CALL_HOOKS(entity_stopped, engine, entity);
    if (!mst_ref_is_group(entity))
        mst_queue_pod_keep_turn(engine->queue, entity.row,
                                mst_queue_since(engine->queue, entity.row));
    fail_pods(s, popped, &stop, text);
    if (mst_ref_is_group(entity)) {
        mst_count_group(engine, s->jobs.v[slot].profile, MST_RESULT_UNSCHEDULABLE);
        mst_tree_fail_groups(engine, entity.row, "Unschedulable", text);
        mst_queue_group_done(engine->queue, entity.row, MST_GROUP_REJECTED, engine->now_ns);
    }
    s->refusing = false;
    mst_engine_release_claims(engine, popped->pods, popped->pod_count);
    mst_queue_stop(engine->queue, entity);
    mst_room_consider(s, slot);
}

/* ---- reports ---- */

/* Past the word at `i` if it is a number, else `i`. */
static size_t skip_number(struct mst_str text, size_t i)
{
    if (i && i < text.n && text.p[i - 1] == ' ' && mst_is_digit(text.p[i]))
        while (i < text.n && text.p[i] != ' ' && text.p[i] != ',')
            i++;
    return i;
}

static bool same_but_amounts(struct mst_str a, struct mst_str b)
{
    for (size_t i = 0, k = 0;; i++, k++) {
        i = skip_number(a, i);
        k = skip_number(b, k);
        if (i == a.n || k == b.n)
            return i == a.n && k == b.n;
        if (a.p[i] != b.p[k])
            return false;
    }
}

bool mst_failure_is_refusal(const struct mst_engine *engine, const struct mst_failure *failure)
{
    if (engine->share->refusing)
        return true;
    return engine->cluster.limits && !engine->share->trial.may_evict && !engine->pass.other_pools &&
           !failure->error && failure->nominated != MST_NNN_SET &&
           mst_str_has_prefix(failure->message, MST_SAYS_QUEUE);
}

void mst_refusal_pod_failing(struct mst_engine *engine, uint32_t pod,
                             const struct mst_failure *failure, struct mst_pod_report *report)
{
    const struct mst_share *s = engine->share;
    const struct mst_cond *old = &engine->cluster.pods.v[pod].scheduled;
    if (s->pools.continues)
        *report = (struct mst_pod_report){ .silent = true };
    if (!mst_failure_is_refusal(engine, failure))
        return;
    report->reason = REASON;
    report->silent =
        mst_str_is(old->reason, REASON) && same_but_amounts(old->message, failure->message);
    report->message = report->silent ? old->message : failure->message;
    /* One Event serves all pods of a refused group. */
    report->silent |=
        s->refusing && pod != s->refused_pod && engine->config->behaviour.report_waits;
}

void mst_refusal_group_reporting(struct mst_engine *engine, const struct mst_cond *old,
                                 const struct mst_cond *next, bool *skip)
{
    *skip |= engine->share->refusing && same_but_amounts(old->message, next->message);
}
