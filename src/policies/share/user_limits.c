/*
 * user_limits.c - sums each user's usage of a leaf with a userLimit, and stops the job beyond it.
 *
 * A job that the limit stops reserves nothing, and its user's smaller jobs can pass it. A
 * restarting job keeps its room under the limit.
 *
 * Invariants: the sums do not follow a trial, so no eviction gets a job past the limit.
 */
#include "cluster/nominees.h"
#include "share/report.h"
#include "share/share_internal.h"

static int64_t usage_of(const struct mst_map *sums, uint32_t leaf, mst_sym user, uint32_t counter)
{
    const uint32_t key[] = { leaf, user, counter };
    uint64_t sum;
    return mst_map_get(sums, MST_KEY(key), &sum) ? (int64_t)sum : 0;
}

/* Returns whether a sum has changed. */
static bool add_pod(const struct mst_share *s, struct mst_map *sums, uint32_t pod, int sign)
{
    const struct mst_pod_charge charge = mst_ledger_charge(&s->ledger, pod);
    if (charge.leaf == MST_TEAM_NONE || charge.state == MST_CHARGE_PENDING ||
        (charge.state == MST_CHARGE_TERMINATING && !s->pods.v[pod].lingers))
        return false;
    const mst_sym user = s->pods.v[pod].charged_user;
    bool changed = false;
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        const int64_t amount = mst_ledger_amounts(&s->ledger, pod)[r];
        if (!amount || s->ledger.accounts[charge.leaf].of[r].user_limit == MST_TEAM_UNLIMITED)
            continue;
        const uint32_t key[] = { charge.leaf, user, r };
        const int64_t sum = usage_of(sums, charge.leaf, user, r) + sign * amount;
        mst_assert(sum >= 0);
        if (sum)
            mst_map_set(sums, MST_KEY(key), (uint64_t)sum);
        else
            mst_map_delete(sums, MST_KEY(key));
        changed = true;
    }
    return changed;
}

/* Returns whether some waiting job may be too large for the pod's user, with the pod or without. */
static bool is_near_limit(const struct mst_share *s, uint32_t pod)
{
    const uint32_t leaf = s->ledger.charges.v[pod].leaf;
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        const int64_t most = usage_of(&s->user_usage, leaf, s->pods.v[pod].charged_user, r) +
                             mst_ledger_amounts(&s->ledger, pod)[r];
        if (most + s->supplies[r].counted_max > s->ledger.accounts[leaf].of[r].user_limit)
            return true;
    }
    return false;
}

bool mst_user_limit_concerns(const struct mst_share *s, uint32_t pod)
{
    const uint32_t leaf = s->ledger.charges.v[pod].leaf;
    for (uint32_t r = 0; leaf != MST_TEAM_NONE && r < s->ledger.counters.n; r++)
        if (mst_ledger_amounts(&s->ledger, pod)[r] &&
            s->ledger.accounts[leaf].of[r].user_limit != MST_TEAM_UNLIMITED)
            return true;
    return false;
}

void mst_user_usage_add(struct mst_share *s, uint32_t pod, int sign)
{
    if (!add_pod(s, &s->user_usage, pod, sign))
        return;
    s->recount |= is_near_limit(s, pod);
    mst_group_log_add(sign > 0 ? &s->tightened : &s->loosened, s->ledger.charges.v[pod].leaf);
}

struct mst_stop mst_user_bound(const struct mst_share *s, const struct mst_share_job *job,
                               uint32_t counter)
{
    struct mst_stop at = { .kind = MST_STOP_USER,
                           .team = job->leaf,
                           .counter = counter,
                           .bound = s->ledger.accounts[job->leaf].of[counter].user_limit };
    if (at.bound != MST_TEAM_UNLIMITED) {
        const int64_t usage = usage_of(&s->user_usage, job->leaf, job->limited_user, counter);
        at.used = MST_MAX(usage - job->nominations[counter], (int64_t)0);
    }
    return at;
}

/* Returns what the job's stand-ins are charged, as far as no replacement has inherited that. */
static int64_t held_for(const struct mst_share *s, uint32_t slot, uint32_t counter)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const struct mst_share_job *job = &s->jobs.v[slot];
    int64_t sum = 0;
    MST_EACH_ITEM (row, s->held.rows)
        if (mst_pod_stands_in(&c->pods.v[*row]) &&
            mst_ledger_charge(&s->ledger, *row).leaf == job->leaf &&
            c->pods.v[*row].user == job->limited_user &&
            mst_nominee_is_of(c, *row, mst_slot_entity(s, slot)))
            sum += mst_ledger_amounts(&s->ledger, *row)[counter];
    return sum;
}

struct mst_stop mst_user_stop(const struct mst_share *s, uint32_t slot, const int64_t *amounts,
                              const int64_t *asked)
{
    struct mst_stop stop = { 0 };
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        struct mst_stop at = mst_user_bound(s, &s->jobs.v[slot], r);
        at.requested = amounts[r];
        if (asked[r] <= 0 || at.bound == MST_TEAM_UNLIMITED)
            continue;
        if (at.requested > at.bound)
            return at;
        const int64_t reserved = mst_holders_keep_of_user(s, slot, &at);
        if (at.used + reserved + at.requested <= at.bound)
            continue;
        const int64_t held = held_for(s, slot, r);
        at.used -= held;
        if (!held && at.used + at.requested <= at.bound)
            at.kept = reserved;
        if (at.used + at.kept + at.requested > at.bound)
            stop = at;
    }
    return stop;
}

bool mst_user_is_full(const struct mst_share *s, const struct mst_share_job *job)
{
    if (job->leaf == MST_TEAM_NONE || !s->teams[job->leaf].limits_users)
        return false;
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        const struct mst_stop at = mst_user_bound(s, job, r);
        if (!s->ledger.counters.v[r].pool && job->next[r] && at.used + job->next[r] > at.bound)
            return true;
    }
    return false;
}

bool mst_share_user_exceeds(const struct mst_engine *engine, uint32_t pod)
{
    const struct mst_share *s = engine->share;
    const uint32_t leaf = mst_ledger_charge(&s->ledger, pod).leaf;
    for (uint32_t r = 0; leaf != MST_TEAM_NONE && r < s->ledger.counters.n; r++)
        if (mst_ledger_amounts(&s->ledger, pod)[r] &&
            usage_of(&s->user_usage, leaf, s->pods.v[pod].charged_user, r) >
                s->ledger.accounts[leaf].of[r].user_limit)
            return true;
    return false;
}

void mst_user_usage_check(const struct mst_share *s)
{
    MST_AUTO(mst_map) sums = { 0 };
    for (uint32_t pod = 0; pod < s->engine->cluster.pods.n; pod++)
        if (add_pod(s, &sums, pod, +1))
            mst_assert(s->pods.v[pod].charged_user == s->engine->cluster.pods.v[pod].user);
    mst_assert(mst_map_count(&sums) == mst_map_count(&s->user_usage));
    const struct mst_map_entry *e;
    uint64_t kept;
    for (uint32_t i = 0; mst_map_next(&sums, &i, &e);)
        mst_assert(mst_map_get(&s->user_usage, ((struct mst_str){ e->key, e->key_n }), &kept) &&
                   kept == e->value);
}
