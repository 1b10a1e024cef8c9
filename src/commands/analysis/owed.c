/*
 * owed.c - see owed.h.
 */
#include "analysis/owed.h"

#include <math.h>

#include "cluster/tree.h"
#include "engine/engine.h"
#include "share/ledger.h"
#include "share/pools.h"

#define JOB_COUNTER MST_COUNTERS_MAX /* stands for maxRunningJobs */

/* Jobs are sorted by these, so that those that the queues treat alike are adjacent. */
enum { BY_TEAM, BY_GPUS, BY_PODS, BY_MODEL, BY_MIG, BY_USER, BY_CPU, BY_MEMORY, BY_JOB, KEY_PARTS };

struct waiter {
    int64_t key[KEY_PARTS];
    const struct mst_trace_job *job;
    mst_sym ns;
    struct mst_str pod;
    uint64_t round;   /* of the measurement that has set `uncounted` */
    double uncounted; /* the part of the job, from 0 to 1 */
};

/* What a queue, or a user in it, has of one counter. */
struct tally {
    int64_t running;
    double owed;
};

struct charge {
    struct tally *tally;
    int64_t amount;
};

struct debt {
    uint32_t team; /* of the trace */
    double gpus;
};

struct mst_owed {
    const struct mst_job_maker *maker;
    struct mst_engine *engine;
    struct mst_outcome *out;
    MST_VEC(struct waiter *) waiters;
    int64_t summed_ms;

    /* of the last measurement */
    uint64_t round;
    const struct mst_ledger *ledger;
    MST_VEC(struct debt) debts;
    MST_VEC(struct charge) charges;
    struct mst_map tallies;
    struct mst_arena arena;
};

/* A waiting job's claim to one queue's guarantee. */
struct claim {
    uint32_t leaf, guarantor;
    mst_sym user;
    int64_t amounts[MST_COUNTERS_MAX];
};

struct mst_owed *mst_owed_new(const struct mst_job_maker *maker, struct mst_engine *engine,
                              struct mst_outcome *out)
{
    struct mst_owed *owed = mst_calloc(1, sizeof(*owed));
    *owed = (struct mst_owed){ .maker = maker, .engine = engine, .out = out };
    return owed;
}

void mst_owed_free(struct mst_owed *owed)
{
    if (!owed)
        return;
    for (uint32_t i = 0; i < owed->waiters.n; i++)
        mst_free(owed->waiters.v[i]);
    mst_vec_done(&owed->waiters);
    mst_vec_done(&owed->debts);
    mst_vec_done(&owed->charges);
    mst_map_done(&owed->tallies);
    mst_arena_done(&owed->arena);
    mst_free(owed);
}

/* ---- the waiting jobs ---- */

static struct waiter waiter_of(const struct mst_owed *owed, const struct mst_trace_job *job)
{
    return (struct waiter){
        .key = { [BY_TEAM] = job->team,
                 [BY_GPUS] = job->amounts[MST_TRACE_GPUS],
                 [BY_PODS] = mst_job_pod_count(owed->maker, job),
                 [BY_MODEL] = -(int64_t)job->model, /* A job for any model takes what is left. */
                 [BY_MIG] = (int64_t)job->partition << 16 | job->partitions_per_pod,
                 [BY_USER] = job->user,
                 [BY_CPU] = job->amounts[MST_TRACE_CPU],
                 [BY_MEMORY] = job->amounts[MST_TRACE_MEMORY],
                 [BY_JOB] = job - owed->maker->trace->jobs.v },
        .job = job,
    };
}

/* Returns the position of the first waiter whose key, up to the part `last`, is greater. */
static uint32_t position_after(const struct mst_owed *owed, const struct waiter *w, uint32_t last)
{
    uint32_t low = 0, high = owed->waiters.n;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        const int64_t *key = owed->waiters.v[middle]->key;
        uint32_t part = 0;
        while (part < last && key[part] == w->key[part])
            part++;
        if (key[part] > w->key[part])
            high = middle;
        else
            low = middle + 1;
    }
    return low;
}

void mst_owed_add(struct mst_owed *owed, const struct mst_trace_job *job,
                  const struct mst_meta *pod)
{
    struct waiter *w = mst_calloc(1, sizeof(*w));
    *w = waiter_of(owed, job);
    w->ns = pod->namespace_;
    w->pod = pod->name;
    const uint32_t at = position_after(owed, w, BY_JOB);
    mst_vec_push(&owed->waiters, w);
    struct waiter **all = owed->waiters.v;
    memmove(all + at + 1, all + at, (owed->waiters.n - 1 - at) * sizeof(struct waiter *));
    all[at] = w;
}

void mst_owed_remove(struct mst_owed *owed, const struct mst_trace_job *job)
{
    const struct waiter sought = waiter_of(owed, job);
    const uint32_t next = position_after(owed, &sought, BY_JOB);
    struct waiter **all = owed->waiters.v;
    mst_assert(next && all[next - 1]->job == job);
    mst_free(all[next - 1]);
    memmove(all + next - 1, all + next, (owed->waiters.n - next) * sizeof(struct waiter *));
    owed->waiters.n--;
}

/* ---- the room in the queues ---- */

/* Nominations and holds are left out, because their team is still waiting. */
static int64_t running_in(const struct mst_balance *balance)
{
    return balance->usage - balance->held;
}

static int64_t running_of(const struct mst_owed *owed, uint32_t queue, mst_sym user,
                          uint32_t counter)
{
    const struct mst_ledger *l = owed->ledger;
    const struct mst_cluster *c = mst_engine_cluster(owed->engine);
    int64_t sum = 0;
    if (counter == JOB_COUNTER) {
        for (uint32_t below = queue; below < l->tree->teams.v[queue].end; below++)
            sum += l->accounts[below].running_jobs;
        return sum;
    }
    if (user == MST_SYM_NONE)
        return running_in(&l->accounts[queue].of[counter]);
    MST_EACH_ITEM (pod, l->accounts[queue].pods)
        if (c->pods.v[*pod].user == user && mst_ledger_charge(l, *pod).state == MST_CHARGE_RUNNING)
            sum += mst_ledger_amounts(l, *pod)[counter];
    return sum;
}

/* The user MST_SYM_NONE stands for the whole queue. */
static struct tally *tally_of(struct mst_owed *owed, uint32_t queue, mst_sym user, uint32_t counter)
{
    const uint32_t key[] = { queue, user, counter };
    struct tally *tally = mst_map_get_ptr(&owed->tallies, MST_KEY(key));
    if (!tally) {
        tally = MST_NEW(&owed->arena, struct tally);
        tally->running = running_of(owed, queue, user, counter);
        mst_map_set(&owed->tallies, MST_KEY(key), (uintptr_t)tally);
    }
    return tally;
}

/* Notes a charge, and returns the part of it that fits beside what is already owed. */
static double weigh(struct mst_owed *owed, struct tally *tally, int64_t amount, int64_t bound)
{
    const int64_t room = bound - tally->running;
    mst_vec_push(&owed->charges, (struct charge){ tally, amount });
    return room < amount ? 0 : ((double)room - tally->owed) / (double)amount;
}

static double weigh_queue(struct mst_owed *owed, const struct claim *claim, uint32_t queue)
{
    const struct mst_ledger *l = owed->ledger;
    const struct mst_opt_int cap = l->tree->teams.v[queue].max_running_jobs;
    double part = 1;
    if (cap.set)
        part = weigh(owed, tally_of(owed, queue, MST_SYM_NONE, JOB_COUNTER), 1, cap.value);
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const struct mst_balance *b = &l->accounts[queue].of[r];
        const int64_t amount = claim->amounts[r];
        if (!amount)
            continue;
        struct tally *tally = tally_of(owed, queue, MST_SYM_NONE, r);
        int64_t bound = b->limit;
        if (queue == claim->guarantor && l->counters.v[r].shared)
            bound = b->guarantee;
        /* Other queues that fill a limit above the guarantor are no excuse. */
        if (queue < claim->guarantor && bound != MST_TEAM_UNLIMITED)
            bound += tally->running - running_in(&l->accounts[claim->guarantor].of[r]);
        part = fmin(part, weigh(owed, tally, amount, bound));
        if (queue == claim->leaf && b->user_limit != MST_TEAM_UNLIMITED)
            part = fmin(part,
                        weigh(owed, tally_of(owed, queue, claim->user, r), amount, b->user_limit));
    }
    return part;
}

static bool fits_guarantee(const struct mst_ledger *l, const struct claim *claim)
{
    bool any = false;
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const struct mst_balance *b = &l->accounts[claim->guarantor].of[r];
        if (!l->counters.v[r].shared || !claim->amounts[r])
            continue;
        if (running_in(b) + claim->amounts[r] > b->guarantee)
            return false;
        any = true;
    }
    return any;
}

static void count_claim(struct mst_owed *owed, const struct claim *claim, struct waiter *w)
{
    const struct mst_team *queues = owed->ledger->tree->teams.v;
    double part = w->uncounted;
    if (!fits_guarantee(owed->ledger, claim))
        return;
    owed->charges.n = 0;
    for (uint32_t queue = claim->leaf; queue != MST_TEAM_NONE; queue = queues[queue].parent)
        part = fmin(part, weigh_queue(owed, claim, queue));
    if (part <= 0)
        return;
    MST_EACH_ITEM (charge, owed->charges)
        charge->tally->owed += part * (double)charge->amount;
    w->uncounted -= part;
    mst_vec_push(&owed->debts, (struct debt){ w->job->team, part * mst_trace_job_cards(w->job) });
}

/* ---- measuring ---- */

/* Returns the leaf or ancestor of that depth if it has some guarantee left, or MST_TEAM_NONE. */
static uint32_t guarantor_at(const struct mst_ledger *l, uint32_t queue, uint32_t depth)
{
    if (l->tree->teams.v[queue].depth < depth)
        return MST_TEAM_NONE;
    while (l->tree->teams.v[queue].depth > depth)
        queue = l->tree->teams.v[queue].parent;
    for (uint32_t r = 0; r < l->counters.n; r++)
        if (running_in(&l->accounts[queue].of[r]) < l->accounts[queue].of[r].guarantee)
            return queue;
    return MST_TEAM_NONE;
}

/* Returns the last part of the key that makes a difference in this leaf. */
static uint32_t last_deciding_part(const struct mst_ledger *l, uint32_t leaf)
{
    uint32_t last = BY_MIG;
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const struct mst_str name = mst_sym_str(l->tree->syms, l->counters.v[r].name);
        if (mst_str_is(name, "cpu") || mst_str_is(name, "memory"))
            return BY_MEMORY;
        if (l->accounts[leaf].of[r].user_limit != MST_TEAM_UNLIMITED)
            last = BY_USER;
    }
    return last;
}

/* Returns a part of the key. The next jobs that are equal up to that part would add nothing. */
static uint32_t count_waiter(struct mst_owed *owed, struct waiter *w, uint32_t depth)
{
    const struct mst_ledger *l = owed->ledger;
    const struct mst_cluster *c = mst_engine_cluster(owed->engine);
    const uint32_t pod = mst_cluster_pod(c, w->ns, w->pod);
    if (pod == MST_ROW_NONE)
        return BY_JOB;
    const uint32_t root = mst_pod_root(c, pod);
    const struct mst_ref entity = root == MST_ROW_NONE ? mst_pod_ref(pod) : mst_group_ref(c, root);
    const struct mst_ledger_job job = mst_ledger_job(owed->engine, entity);
    if (job.leaf == MST_TEAM_NONE)
        return BY_JOB;
    const uint32_t guarantor = guarantor_at(l, job.leaf, depth);
    if (guarantor == MST_TEAM_NONE)
        return BY_TEAM;
    if (job.held)
        return BY_MIG;
    if (w->round != owed->round)
        w->uncounted = 1;
    w->round = owed->round;
    struct claim claim = { .leaf = job.leaf, .guarantor = guarantor, .user = c->pods.v[pod].user };
    const struct mst_pool_list pools = mst_possible_pools(owed->engine, entity);
    const int64_t entities = root == MST_ROW_NONE ? w->key[BY_PODS] : 1;
    for (uint32_t i = 0; i < MST_MAX((uint32_t)pools.n, 1u); i++) {
        const uint64_t pool = pools.n ? UINT64_C(1) << pools.v[i] : 0;
        for (uint32_t r = 0; r < l->counters.n; r++) {
            const struct mst_team_counter *counter = &l->counters.v[r];
            if (counter->pool)
                claim.amounts[r] = counter->pool == pool ? claim.amounts[counter->total] : 0;
            else
                claim.amounts[r] = job.next[r] * entities;
        }
        count_claim(owed, &claim, w);
    }
    /* A nominee has fewer pools than its equals. */
    const bool nominated = mst_ledger_charge(l, pod).state == MST_CHARGE_NOMINATED;
    return w->uncounted > 0 && !nominated ? last_deciding_part(l, job.leaf) : BY_JOB;
}

void mst_owed_measure(struct mst_owed *owed)
{
    owed->debts.n = 0;
    if (!owed->waiters.n)
        return;
    mst_assert_slow(!mst_ledger_lags(owed->engine)); /* Catching up here could decide a tie. */
    owed->ledger = mst_ledger_of(owed->engine);
    if (!owed->ledger->tree)
        return;
    owed->round++;
    mst_map_clear(&owed->tallies);
    mst_arena_reset(&owed->arena);
    uint32_t deepest = 0;
    MST_EACH_ITEM (queue, owed->ledger->tree->teams)
        deepest = MST_MAX(deepest, queue->depth);
    /* The deepest guarantees come first, so that a parent's is not counted twice. */
    for (uint32_t depth = deepest; depth > 0; depth--) {
        for (uint32_t at = 0; at < owed->waiters.n;) {
            struct waiter *w = owed->waiters.v[at];
            at = position_after(owed, w, count_waiter(owed, w, depth));
        }
    }
}

void mst_owed_pass(struct mst_owed *owed, int64_t to_ms)
{
    if (to_ms <= owed->summed_ms)
        return;
    const double hours = (double)(to_ms - owed->summed_ms) / MST_MS_PER_HOUR;
    MST_EACH_ITEM (debt, owed->debts) {
        owed->out->owed_gpu_hours += debt->gpus * hours;
        owed->out->costs[debt->team].owed_gpu_hours += debt->gpus * hours;
    }
    owed->summed_ms = to_ms;
}
