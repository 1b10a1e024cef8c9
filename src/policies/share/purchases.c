/*
 * purchases.c - see purchases.h.
 *
 * A buyer has the slot of its gang, or the slot that its pod would have without a group.
 *
 * Invariants: a buyer that has asked for nodes is not deferred again in the same wait, because they
 *             may be on their way. A gang counts for MST_NODES_DUE_NS, in case they never come.
 *             A pod counts only against equal pods, and for its whole wait: if no nodes come for
 *             it, none would come for them. So no sweep hides another job from the autoscaler.
 */
#include "share/purchases.h"

#include "backlog/growth.h"
#include "backlog/reservation.h"
#include "base/sort.h"
#include "effects/stored_text.h"
#include "share/share_internal.h"

struct buyer {
    uint64_t wait;    /* This is the result of wait_of when it first failed. */
    int64_t until_ns; /* 0 while the buyer is deferred */
};

struct mst_purchases {
    MST_VEC(struct buyer) buyers; /* by slot */
    /* The logs may have slots that no longer belong there. */
    struct mst_group_log asking_gangs, asking_pods, deferred;
    struct mst_map kinds; /* The number of asking_pods of each kind. */
    struct mst_str text;  /* why the attempt at hand is deferred */
    int64_t review_ns;
};

static uint32_t job_slot(const struct mst_share *s, uint32_t slot)
{
    return mst_slot_is_group(slot) ? slot : mst_pod_slot(&s->engine->cluster, mst_slot_row(slot));
}

/* Identifies the buyer's present wait for nodes. Returns 0 if it has none. */
static uint64_t wait_of(const struct mst_share *s, uint32_t slot)
{
    if (!mst_slot_is_group(slot) &&
        mst_charge_state_of(s, mst_slot_row(slot)) != MST_CHARGE_PENDING)
        return 0;
    const struct mst_share_job *job = mst_pending_job(s, job_slot(s, slot));
    if (!job || job->leaf == MST_TEAM_NONE)
        return 0;
    if (!mst_slot_is_group(slot))
        return job->leaf + UINT64_C(1); /* pod_removed and pod_failing end the wait. */
    const struct mst_queued_group queued = mst_queue_group(s->engine->queue, mst_slot_row(slot));
    return queued.tracked && !queued.gated && !job->nominated
               ? mst_hash_mix(queued.since_serial + 1, job->leaf + UINT64_C(1)) | 1
               : 0;
}

static int64_t amount_of(const struct mst_share *s, uint32_t slot, uint32_t counter)
{
    const int64_t next = s->jobs.v[job_slot(s, slot)].next[counter];
    if (job_slot(s, slot) == slot || s->ledger.counters.v[counter].pool)
        return next;
    return mst_ledger_amounts(&s->ledger, mst_slot_row(slot))[counter];
}

/* Pods of one kind get the same answer. A gang is a kind of its own. */
static uint64_t kind_of(const struct mst_share *s, uint32_t slot)
{
    if (mst_slot_is_group(slot))
        return slot;
    const struct mst_pod_row *p = &s->engine->cluster.pods.v[mst_slot_row(slot)];
    const uint32_t parts[] = { p->class_id, p->team, (uint32_t)p->priority,
                               p->user_limited ? p->user : 0 };
    return mst_hash(parts, sizeof(parts));
}

static void prune(const struct mst_engine *engine, struct mst_group_log *log, bool asking)
{
    MST_VEC(uint32_t) kept = { 0 };
    for (uint32_t i = 0; i < log->rows.n; i++) {
        const struct buyer *b = &engine->purchases->buyers.v[log->rows.v[i]];
        const bool counts = b->until_ns > (mst_slot_is_group(log->rows.v[i]) ? engine->now_ns : 0);
        if (b->wait && b->wait == wait_of(engine->share, log->rows.v[i]) &&
            (asking ? counts : !b->until_ns))
            mst_vec_push(&kept, log->rows.v[i]);
    }
    mst_group_log_clear(log);
    for (uint32_t i = 0; i < kept.n; i++)
        mst_group_log_add(log, kept.v[i]);
    mst_vec_done(&kept);
}

static uint64_t asking_equals(const struct mst_engine *engine, uint32_t slot)
{
    const uint64_t kind = kind_of(engine->share, slot);
    uint64_t count;
    return mst_map_get(&engine->purchases->kinds, MST_KEY(kind), &count) ? count : 0;
}

static void count_kind(const struct mst_engine *engine, uint32_t slot)
{
    const uint64_t kind = kind_of(engine->share, slot);
    mst_map_set(&engine->purchases->kinds, MST_KEY(kind), asking_equals(engine, slot) + 1);
}

static void prune_pods(const struct mst_engine *engine)
{
    struct mst_purchases *p = engine->purchases;
    prune(engine, &p->asking_pods, true);
    mst_map_clear(&p->kinds);
    MST_EACH_ITEM (slot, p->asking_pods.rows)
        count_kind(engine, *slot);
}

static int64_t awaited_by_gangs(const struct mst_engine *engine, mst_sym user,
                                const struct mst_stop *at)
{
    const struct mst_share *s = engine->share;
    int64_t sum = 0;
    MST_EACH_ITEM (slot, engine->purchases->asking_gangs.rows) {
        const struct mst_share_job *job = &s->jobs.v[*slot];
        if (mst_team_within(s->ledger.tree, job->leaf, at->team) &&
            (at->kind != MST_STOP_USER || job->limited_user == user))
            sum += job->next[at->counter];
    }
    return sum;
}

/* Returns whether what other buyers await, which it puts in at->kept, leaves too little. */
static bool exceeds(const struct mst_engine *engine, uint32_t slot, struct mst_stop *at)
{
    const struct mst_share *s = engine->share;
    at->requested = amount_of(s, slot, at->counter);
    if (!at->requested || at->bound == MST_TEAM_UNLIMITED)
        return false;
    /* The ledger lacks what this attempt starts. */
    if (engine->cluster.limits && !mst_slot_is_group(slot))
        at->used += s->trial.placed[at->counter];
    at->kept = mst_slot_is_group(slot) ? awaited_by_gangs(engine, s->jobs.v[slot].limited_user, at)
                                       : (int64_t)asking_equals(engine, slot) * at->requested;
    return at->kept && at->used + at->kept + at->requested > at->bound;
}

/* Returns the limit in the buyer's way, if any. */
static struct mst_stop stop_of(const struct mst_engine *engine, uint32_t slot)
{
    const struct mst_share *s = engine->share;
    const struct mst_share_job *job = &s->jobs.v[job_slot(s, slot)];
    /* The running members would idle while the gang is deferred. */
    if (mst_slot_is_group(slot) && job->running)
        return (struct mst_stop){ 0 };
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        struct mst_stop at = mst_user_bound(s, job, r);
        if (exceeds(engine, slot, &at))
            return at;
        MST_EACH_ANCESTOR (team, s, job->leaf) {
            const struct mst_balance *b = &s->ledger.accounts[team].of[r];
            at = (struct mst_stop){ MST_STOP_LIMIT, team, r, .used = b->usage, .bound = b->limit };
            if (exceeds(engine, slot, &at))
                return at;
        }
    }
    return (struct mst_stop){ 0 };
}

static bool is_limited(const struct mst_share *s, uint32_t slot)
{
    MST_EACH_ANCESTOR (team, s, s->jobs.v[job_slot(s, slot)].leaf)
        for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
            const struct mst_balance *b = &s->ledger.accounts[team].of[r];
            if (MST_MIN(b->limit, b->user_limit) != MST_TEAM_UNLIMITED && amount_of(s, slot, r))
                return true;
        }
    return false;
}

static void let_ask(const struct mst_engine *engine, uint32_t slot)
{
    struct mst_purchases *p = engine->purchases;
    p->buyers.v[slot].until_ns = engine->now_ns + MST_NODES_DUE_NS;
    if (!is_limited(engine->share, slot))
        return;
    mst_group_log_add(mst_slot_is_group(slot) ? &p->asking_gangs : &p->asking_pods, slot);
    if (!mst_slot_is_group(slot))
        count_kind(engine, slot);
}

static struct mst_str text_of(struct mst_engine *engine, const struct mst_stop *stop)
{
    const struct mst_share *s = engine->share;
    struct mst_arena *arena = &engine->arena;
    const struct mst_str name = mst_sym_str(engine->syms, s->ledger.counters.v[stop->counter].name);
    return mst_arena_printf(arena,
                            MST_SAYS_QUEUE
                            "\"%.*s\" " MST_NO_MORE_NODES
                            ": %.*s requested %.*s, used %.*s, awaited by other pods %.*s, %s %.*s",
                            MST_ARG(mst_sym_str(engine->syms, s->teams[stop->team].name)),
                            MST_ARG(name),
                            MST_ARG(mst_share_amount_text(name, stop->requested, arena)),
                            MST_ARG(mst_share_amount_text(name, stop->used, arena)),
                            MST_ARG(mst_share_amount_text(name, stop->kept, arena)),
                            stop->kind == MST_STOP_USER ? "userLimit" : "limit",
                            MST_ARG(mst_share_amount_text(name, stop->bound, arena)));
}

/* Lets a buyer that has failed ask for nodes, or returns why it is deferred. */
static struct mst_str decide(struct mst_engine *engine, uint32_t slot, uint32_t profile)
{
    struct mst_purchases *p = engine->purchases;
    const uint64_t wait = wait_of(engine->share, slot);
    if (!wait || engine->share->trial.may_evict ||
        engine->gang_options[profile].grows == MST_GROWS_NEVER)
        return MST_STR_NONE;
    while (p->buyers.n <= slot)
        mst_vec_push(&p->buyers, (struct buyer){ 0 });
    if (p->buyers.v[slot].wait != wait)
        p->buyers.v[slot] = (struct buyer){ .wait = wait };
    if (p->buyers.v[slot].until_ns)
        return MST_STR_NONE;
    if (mst_slot_is_group(slot))
        prune(engine, &p->asking_gangs, true);
    else if (stop_of(engine, slot).kind != MST_STOP_NONE || mst_map_count(&p->kinds) > p->buyers.n)
        prune_pods(engine);
    const struct mst_stop stop = stop_of(engine, slot);
    if (stop.kind == MST_STOP_NONE) {
        let_ask(engine, slot);
        return MST_STR_NONE;
    }
    mst_group_log_add(&p->deferred, slot);
    return text_of(engine, &stop);
}

bool mst_purchase_defer(struct mst_engine *engine, const struct mst_group_try *t)
{
    struct mst_purchases *p = engine->purchases;
    const struct mst_ref entity = mst_group_ref(&engine->cluster, t->group);
    if (!p || t->code != MST_UNSCHEDULABLE || mst_group_is_nominated(t) ||
        mst_entity_runs_singly(&engine->cluster, entity))
        return false;
    p->text = decide(engine, mst_entity_slot(entity), t->fw->profile);
    return p->text.n > 0;
}

static void end_wait_of_pod(struct mst_purchases *p, uint32_t pod)
{
    const uint32_t slot = mst_pod_own_slot(pod);
    if (slot < p->buyers.n)
        p->buyers.v[slot].wait = 0;
}

/* Returns why the pod is deferred, if it is a buyer of its own. */
static struct mst_str decide_for_pod(struct mst_engine *engine, uint32_t pod,
                                     const struct mst_failure *failure)
{
    const struct mst_cluster *c = &engine->cluster;
    if (!engine->share->teams[c->pods.v[pod].team].bounded || engine->share->pools.continues ||
        !mst_entity_runs_singly(c, mst_pod_entity(c, pod)))
        return MST_STR_NONE;
    if (!failure->error && !mst_failure_is_refusal(engine, failure))
        return decide(engine, mst_pod_own_slot(pod), c->pods.v[pod].profile);
    end_wait_of_pod(engine->purchases, pod);
    return MST_STR_NONE;
}

static void group_decided(struct mst_engine *engine, const struct mst_group_try *t,
                          struct mst_str refusal)
{
    if (!refusal.p && t->member_count)
        (void)mst_purchase_defer(engine, t);
}

static void pod_failing(struct mst_engine *engine, uint32_t pod, const struct mst_failure *failure,
                        struct mst_pod_report *report)
{
    const struct mst_str of_gang = engine->purchases->text;
    const struct mst_str text = of_gang.n ? of_gang : decide_for_pod(engine, pod, failure);
    const struct mst_str old = engine->cluster.pods.v[pod].scheduled.message;
    if (!text.n || failure->error)
        return;
    report->reason = "NotReadyForScheduling";
    report->silent = mst_str_contains(old, MST_NO_MORE_NODES);
    report->note = report->message =
        report->silent ? old
                       : mst_arena_printf(&engine->arena, "%.*s; %.*s", MST_ARG(text),
                                          MST_ARG(failure->message));
    if (!mst_autoscaler_is_known(engine))
        report->note = failure->message;
}

/* ---- reviews ---- */

static void review_soon(struct mst_engine *engine)
{
    struct mst_purchases *p = engine->purchases;
    if (p->deferred.rows.n)
        p->review_ns = MST_MIN(p->review_ns, engine->now_ns + MST_NS_PER_S);
}

static void row_set(struct mst_engine *engine, uint32_t row, const struct mst_object *object,
                    bool added)
{
    (void)row, (void)object, (void)added;
    review_soon(engine);
}

static void group_removed(struct mst_engine *engine, uint32_t row)
{
    (void)row;
    review_soon(engine);
}

static void pod_removed(struct mst_engine *engine, uint32_t row)
{
    end_wait_of_pod(engine->purchases, row);
    review_soon(engine);
}

static void other_object(struct mst_engine *engine, const struct mst_object *object, bool exists)
{
    (void)object, (void)exists;
    review_soon(engine);
}

static void attempt_ended(struct mst_engine *engine, struct mst_ref entity)
{
    struct mst_purchases *p = engine->purchases;
    const uint32_t slot = mst_entity_slot(entity);
    if (mst_slot_is_group(slot) && slot < p->buyers.n &&
        !mst_queue_entity(engine->queue, entity).tracked)
        p->buyers.v[slot].wait = 0;
    p->text = MST_STR_NONE;
    review_soon(engine);
}

static int by_order(const void *a, const void *b, void *ctx)
{
    const struct mst_share *s = ctx;
    const uint32_t x = job_slot(s, *(const uint32_t *)a), y = job_slot(s, *(const uint32_t *)b);
    if (x == y)
        return 0;
    return mst_queue_before(s->engine->queue, mst_slot_entity(s, x), mst_slot_entity(s, y)) ? -1
                                                                                            : 1;
}

static void admit_deferred(struct mst_engine *engine)
{
    struct mst_purchases *p = engine->purchases;
    struct mst_share *s = engine->share;
    MST_AUTO(mst_map) refused = { 0 }; /* kinds */
    mst_sort(p->deferred.rows.v, p->deferred.rows.n, sizeof(uint32_t), by_order, s);
    MST_EACH_ITEM (slot, p->deferred.rows) {
        const uint64_t kind = kind_of(s, *slot);
        if (mst_map_has(&refused, MST_KEY(kind)))
            continue;
        if (stop_of(engine, *slot).kind != MST_STOP_NONE) {
            mst_map_set(&refused, MST_KEY(kind), 0);
            continue;
        }
        let_ask(engine, *slot);
        mst_group_log_add(&s->requeues, job_slot(s, *slot));
    }
}

static void poll(struct mst_engine *engine)
{
    struct mst_purchases *p = engine->purchases;
    struct mst_share *s = engine->share;
    if (engine->now_ns < p->review_ns)
        return;
    (void)mst_ledger_of(engine);
    /* A gang whose wait has changed must not keep a reason that nothing reviews. */
    for (uint32_t i = 0; i < p->deferred.rows.n; i++) {
        const uint32_t slot = p->deferred.rows.v[i];
        if (mst_slot_is_group(slot) && wait_of(s, slot) &&
            wait_of(s, slot) != p->buyers.v[slot].wait)
            mst_group_log_add(&s->requeues, slot);
    }
    prune(engine, &p->asking_gangs, true);
    prune_pods(engine);
    prune(engine, &p->deferred, false);
    admit_deferred(engine);
    p->review_ns = INT64_MAX;
    if (!p->deferred.rows.n)
        return;
    MST_EACH_ITEM (slot, p->asking_gangs.rows)
        p->review_ns = MST_MIN(p->review_ns, p->buyers.v[*slot].until_ns);
}

static bool init(struct mst_engine *engine)
{
    if (mst_config_queues(engine->config).source == MST_TEAMS_OFF)
        return false;
    engine->purchases = mst_calloc(1, sizeof(*engine->purchases));
    engine->purchases->review_ns = INT64_MAX;
    return true;
}

static void done(struct mst_engine *engine)
{
    mst_vec_done(&engine->purchases->buyers);
    mst_group_log_done(&engine->purchases->asking_gangs);
    mst_group_log_done(&engine->purchases->asking_pods);
    mst_map_done(&engine->purchases->kinds);
    mst_group_log_done(&engine->purchases->deferred);
    mst_free(engine->purchases);
}

static int64_t deadline(const struct mst_engine *engine, int64_t now_ns)
{
    return MST_MAX(engine->purchases->review_ns, now_ns);
}

const struct mst_policy mst_purchases_policy = {
    .init = init,
    .done = done,
    .deadline = deadline,
    .pod_set = row_set,
    .pod_removed = pod_removed,
    .group_set = row_set,
    .group_removed = group_removed,
    .other_object = other_object,
    .group_decided = group_decided,
    .pod_failing = pod_failing,
    .attempt_ended = attempt_ended,
    .poll = poll,
};
