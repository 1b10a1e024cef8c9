/*
 * report.c - see report.h.
 */
#include "base/sort.h"
#include "cluster/eligible.h"
#include "cluster/job_queue.h"
#include "cluster/victims.h"
#include "share/share_internal.h"

bool mst_share_is_on(const struct mst_engine *engine)
{
    return engine->share != NULL;
}

struct mst_team_store *mst_share_store(const struct mst_engine *engine)
{
    return engine->share ? engine->share->store : NULL;
}

struct mst_str mst_share_stored_history(const struct mst_engine *engine)
{
    return mst_buf_span(&engine->share->history.written);
}

/* Returns what the queue's siblings could reclaim from it, or any queue from the cluster's. */
static int64_t borrowed_below(struct mst_share *s, uint32_t team, uint32_t counter)
{
    const struct mst_team *t = &s->ledger.tree->teams.v[team];
    int64_t sum = 0;
    for (uint32_t leaf = team; leaf < t->end; leaf++)
        if (s->ledger.accounts[leaf].pods.n)
            sum += mst_leaf_borrowed(s->engine, leaf, MST_MAX(t->depth, 1u) - 1, counter);
    return sum;
}

static struct mst_share_queue describe(struct mst_share *s, uint32_t team, struct mst_arena *arena)
{
    const struct mst_ledger *l = &s->ledger;
    const struct mst_team *t = &l->tree->teams.v[team];
    const struct mst_team_account *account = &l->accounts[team];
    const struct mst_share_queue queue = {
        .team = t,
        .name = mst_arena_str(arena, mst_sym_str(s->engine->syms, t->name)),
        .parent = MST_STR(""),
        .amounts = MST_NEW_N(arena, struct mst_share_amounts, l->counters.n),
        .running_jobs = account->running_jobs,
        .pending_jobs = account->pending_jobs,
        .counted_jobs = s->teams[team].counted_jobs,
        .reclaimed_pods = s->teams[team].reclaimed_pods,
        .history = (double)mst_team_history_of(s, team) / (double)MST_HISTORY_ONE,
    };
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const struct mst_balance *b = &account->of[r];
        queue.amounts[r] = (struct mst_share_amounts){
            .usage = b->usage,
            .terminating = b->terminating,
            .demand = b->demand,
            .guarantee = b->guarantee,
            .unlent = b->unlent,
            .share = b->share,
            .borrowed = l->counters.v[r].shared ? borrowed_below(s, team, r) : 0,
            .limit = b->limit,
            .user_limit = b->user_limit,
        };
    }
    return queue;
}

static void count_stopped(const struct mst_share *s, uint32_t team, struct mst_share_queue *queues)
{
    const struct mst_roster *stopped = &s->teams[team].rosters[MST_ROSTER_STOPPED];
    for (uint32_t i = 0; i < stopped->n; i++) {
        const struct mst_share_job *job = mst_pending_job(s, mst_roster_at(stopped, i)->slot);
        if (job && !mst_cap_stop(s, job).kind && !mst_user_is_full(s, job))
            queues[job->leaf].stopped_jobs++;
    }
}

static void add_allocations(const struct mst_share *s, struct mst_share_report *report,
                            struct mst_arena *arena)
{
    const struct mst_team_tree *tree = s->ledger.tree;
    const struct mst_allocation_state *state = mst_team_store_allocations(s->store);
    const struct mst_allocation_use *uses = mst_allocation_uses(tree, state, arena);
    report->period = state->period;
    report->weights =
        tree->weighs_hours ? mst_weights_copy(state->terms.pool_weights, arena) : nullptr;
    report->counted_s = state->spending.until_s;
    for (uint32_t team = 0; team < report->queues.n; team++) {
        report->queues.v[team].spent_s = uses[team].seconds;
        report->queues.v[team].runs_out_s =
            mst_allocation_end(&tree->teams.v[team], uses[team], state);
    }
}

struct mst_share_report mst_share_report(struct mst_engine *engine, struct mst_arena *arena)
{
    struct mst_share *s = engine->share;
    const struct mst_ledger *l = mst_ledger_of(engine);
    struct mst_share_report out = { 0 };
    if (l)
        out.error = mst_arena_str(arena, mst_team_store_error(s->store));
    if (!l || !l->tree)
        return out;
    out.resources.v = MST_NEW_N(arena, struct mst_share_resource, l->counters.n);
    for (uint32_t r = 0; r < l->counters.n; r++)
        out.resources.v[out.resources.n++] = (struct mst_share_resource){
            mst_arena_str(arena, mst_sym_str(engine->syms, l->counters.v[r].name)),
            l->counters.v[r].shared, l->counters.v[r].capacity
        };
    out.queues.v = MST_NEW_N(arena, struct mst_share_queue, s->team_count);
    for (uint32_t team = 0; team < s->team_count; team++)
        out.queues.v[out.queues.n++] = describe(s, team, arena);
    for (uint32_t team = 0; team < s->team_count; team++)
        count_stopped(s, team, out.queues.v);
    for (uint32_t team = s->team_count; team-- > 1;) {
        struct mst_share_queue *queue = &out.queues.v[team],
                               *parent = &out.queues.v[queue->team->parent];
        queue->parent = parent->name;
        parent->running_jobs += queue->running_jobs;
        parent->pending_jobs += queue->pending_jobs;
        parent->stopped_jobs += queue->stopped_jobs;
    }
    if (l->tree->has_allocations)
        add_allocations(s, &out, arena);
    return out;
}

uint32_t mst_share_leaf_of(struct mst_engine *engine, struct mst_ref entity)
{
    const struct mst_ledger *l = mst_ledger_of(engine);
    if (!l)
        return MST_TEAM_NONE;
    if (!mst_ref_is_group(entity))
        return mst_ledger_charge(l, entity.row).leaf;
    const uint32_t slot = 2 * mst_group_root(&engine->cluster, entity.row) + 1;
    return slot < engine->share->jobs.n ? engine->share->jobs.v[slot].leaf : MST_TEAM_NONE;
}

struct mst_str mst_share_leaf_name_for(struct mst_engine *engine, mst_sym ns, mst_sym queue)
{
    const struct mst_ledger *ledger = mst_ledger_of(engine);
    if (!ledger)
        return MST_STR_NONE;
    const uint32_t leaf =
        mst_team_choose(ledger->tree, mst_queue_request_of(&engine->cluster, ns, queue)).leaf;
    return mst_sym_str(engine->syms, engine->share->teams[leaf].name);
}

bool mst_share_team_exceeds(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_ledger *l = &engine->share->ledger;
    MST_EACH_ANCESTOR (team, engine->share, mst_ledger_charge(l, pod).leaf)
        for (uint32_t r = 0; r < l->counters.n; r++)
            if (mst_ledger_amounts(l, pod)[r] &&
                l->accounts[team].of[r].usage > l->accounts[team].of[r].limit)
                return true;
    return false;
}

struct mst_str mst_share_leaf_name(struct mst_engine *engine, struct mst_ref entity)
{
    const uint32_t leaf = mst_share_leaf_of(engine, entity);
    return leaf == MST_TEAM_NONE ? MST_STR_NONE
                                 : mst_sym_str(engine->syms, engine->share->teams[leaf].name);
}

/* ---- verdicts ---- */

/* The shared counter of which the job requests the largest fraction, or the number of counters. */
static uint32_t dominant_counter(const struct mst_ledger *l, const int64_t *next)
{
    uint32_t best = l->counters.n;
    for (uint32_t r = 0; r < l->counters.n; r++)
        if (l->counters.v[r].shared && next[r] &&
            (best == l->counters.n || (__int128)next[r] * l->counters.v[best].capacity >
                                          (__int128)next[best] * l->counters.v[r].capacity))
            best = r;
    return best;
}

static int by_amount(const void *a, const void *b, void *ctx)
{
    const struct mst_share_borrower *x = a, *y = b;
    (void)ctx;
    return (x->amount < y->amount) - (x->amount > y->amount);
}

static void find_borrowers(struct mst_share *s, const struct mst_share_job *job,
                           const struct mst_stop *stop, struct mst_arena *arena,
                           struct mst_share_verdict *out)
{
    const struct mst_ledger *l = &s->ledger;
    const uint32_t counter = out->resource.p ? stop->counter : dominant_counter(l, job->next);
    if (counter == l->counters.n || !l->counters.v[counter].shared)
        return;
    out->borrowed_resource =
        mst_arena_str(arena, mst_sym_str(s->engine->syms, l->counters.v[counter].name));
    out->borrowers.v =
        MST_NEW_N(arena, struct mst_share_borrower, l->tree->teams.v[stop->team].end - stop->team);
    for (uint32_t team = stop->team; team < l->tree->teams.v[stop->team].end; team++) {
        const int64_t amount =
            l->accounts[team].pods.n && team != job->leaf
                ? mst_leaf_borrowed(s->engine, team, mst_level_between(l->tree, team, job->leaf),
                                    counter)
                : 0;
        if (amount)
            out->borrowers.v[out->borrowers.n++] = (struct mst_share_borrower){
                mst_arena_str(arena, mst_sym_str(s->engine->syms, s->teams[team].name)), amount
            };
    }
    mst_sort(out->borrowers.v, out->borrowers.n, sizeof(*out->borrowers.v), by_amount, NULL);
}

bool mst_share_is_guaranteed(struct mst_engine *engine, struct mst_ref entity)
{
    return mst_ledger_of(engine) && mst_pending_job(engine->share, mst_entity_slot(entity)) &&
           !mst_ledger_job(engine, entity).held &&
           mst_rights_are_guaranteed(mst_rights_of(&engine->cluster, entity));
}

bool mst_share_stops(struct mst_engine *engine, struct mst_ref entity)
{
    const uint32_t slot = mst_entity_slot(entity);
    return mst_ledger_of(engine) && mst_pending_job(engine->share, slot) &&
           mst_job_stop(engine->share, slot).kind != MST_STOP_NONE;
}

bool mst_share_admits(struct mst_engine *engine, struct mst_ref entity)
{
    return !mst_ledger_of(engine) || mst_order_admits(engine, entity);
}

uint64_t mst_share_standing(struct mst_engine *engine, struct mst_ref entity)
{
    const uint32_t slot = mst_entity_slot(entity);
    const struct mst_share_job *job =
        mst_ledger_of(engine) ? mst_pending_job(engine->share, slot) : NULL;
    return job && job->leaf != MST_TEAM_NONE ? mst_standing_key(engine->share, slot) : 0;
}

struct mst_share_verdict mst_share_verdict(struct mst_engine *engine, struct mst_ref entity,
                                           struct mst_arena *arena)
{
    struct mst_share *s = engine->share;
    const struct mst_ledger *l = mst_ledger_of(engine);
    const uint32_t slot = mst_entity_slot(entity);
    const struct mst_share_job *job = l ? mst_pending_job(s, slot) : NULL;
    if (!job)
        return (struct mst_share_verdict){ 0 };
    const struct mst_stop stop = mst_job_stop(s, slot);
    struct mst_share_verdict out = { .stop = stop.kind,
                                     .hold = job->hold,
                                     .may_evict = stop.may_evict,
                                     .requested = stop.requested,
                                     .used = stop.used,
                                     .kept = stop.kept,
                                     .bound = stop.bound };
    if (stop.kind != MST_STOP_NONE)
        out.message = mst_stop_text(s, slot, &stop, arena);
    if (l->tree)
        out.leaf = mst_arena_str(arena, mst_sym_str(engine->syms, s->teams[job->leaf].name));
    if (stop.kind == MST_STOP_NO_TREE || stop.kind == MST_STOP_HELD)
        return out;
    const uint32_t levels = mst_job_entitled_levels(engine, entity);
    out.entitled = levels > 0;
    MST_EACH_JOB_POD (pod, s, slot)
        out.never_preempts |=
            !engine->cluster.pods.v[pod].placeholder && engine->cluster.pods.v[pod].never_preempts;
    MST_EACH_ANCESTOR (team, s, job->leaf)
        if (levels && levels <= l->accounts[job->leaf].inner_level &&
            l->tree->teams.v[team].depth == levels)
            out.claimant = mst_arena_str(arena, mst_sym_str(engine->syms, s->teams[team].name));
    if (stop.kind != MST_STOP_NONE)
        out.queue = mst_arena_str(arena, mst_sym_str(engine->syms, s->teams[stop.team].name));
    if (stop.kind == MST_STOP_JOBS)
        return out;
    if (stop.kind != MST_STOP_NONE)
        out.resource =
            mst_arena_str(arena, mst_sym_str(engine->syms, l->counters.v[stop.counter].name));
    if (stop.kind == MST_STOP_RESERVED || (stop.kind == MST_STOP_USER && stop.kept))
        out.holder = mst_stop_holder_text(s, &stop, arena);
    if (stop.kind == MST_STOP_USER)
        out.user = mst_arena_str(arena, mst_sym_str(engine->syms, job->limited_user));
    else
        find_borrowers(s, job, &stop, arena, &out);
    return out;
}

void mst_share_limit_preview(struct mst_engine *engine)
{
    if (engine->share)
        mst_trial_limits_begin(engine->share, engine->share->trial.entity, false);
}

struct mst_str mst_share_exempt_text(struct mst_engine *engine, struct mst_ref job,
                                     struct mst_str resource, struct mst_arena *arena)
{
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_ledger *l = mst_ledger_of(engine);
    job = mst_ref_is_group(job) ? mst_group_ref(c, mst_group_root(c, job.row))
                                : mst_pod_entity(c, job.row);
    const struct mst_ledger_job own = mst_ledger_job(engine, job);
    for (uint32_t r = 0; own.leaf != MST_TEAM_NONE && r < l->counters.n; r++) {
        const struct mst_balance *a = &l->accounts[own.leaf].of[r];
        if (!mst_str_eq(resource, mst_sym_str(c->syms, l->counters.v[r].name)) ||
            own.next[r] > mst_bound_amount(l, own.leaf, MST_BOUND_GUARANTEE, r) - a->usage)
            continue;
        for (uint32_t pod = 0; pod < l->charges.n; pod++) {
            const struct mst_pod_row *p = &c->pods.v[pod];
            if (l->charges.v[pod].state == MST_CHARGE_EXEMPT && !p->per_node && !p->deleting &&
                mst_ledger_amounts(l, pod)[r] && mst_job_may_use(c, job, p->node))
                return mst_arena_printf(
                    arena,
                    "; its guarantee cannot reclaim from pods that are in no queue, such as %s",
                    mst_engine_pod_key(engine, arena, pod).p);
        }
    }
    return MST_STR("");
}
