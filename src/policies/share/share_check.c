/*
 * share_check.c - derives the ledger again without its shortcuts, for tests and simulations.
 */
#include "cluster/job_queue.h"
#include "share/divide.h"
#include "share/share_internal.h"

/* By team, times the counters. */
struct sums {
    int64_t *usage, *terminating, *saving, *fixed, *nominated, *pending;
    int64_t capacity[MST_COUNTERS_MAX];
    uint32_t listed, *jobs; /* The latter is by team only. */
    struct mst_map *stakes;
};

static void check_pod(const struct mst_share *s, uint32_t pod, struct sums *sums)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const struct mst_ledger *l = &s->ledger;
    const struct mst_pod_row *p = &c->pods.v[pod];
    const struct mst_pod_charge charge = mst_ledger_charge(l, pod);
    const bool has_leaf =
        l->tree && charge.state != MST_CHARGE_NONE && charge.state != MST_CHARGE_EXEMPT;
    int64_t amounts[MST_COUNTERS_MAX];
    mst_assert(charge.state == mst_charge_state_of(s, pod));
    mst_assert(has_leaf == (charge.leaf != MST_TEAM_NONE) &&
               p->team == (has_leaf ? charge.leaf : 0));
    const struct mst_stake stake = mst_stake_of(s, pod, charge);
    MST_EACH_ANCESTOR (team, s, stake.weight ? stake.leaf : MST_TEAM_NONE) {
        const uint64_t key[] = { team, stake.job_id };
        if (l->tree->teams.v[team].max_running_jobs.set)
            sums->jobs[team] += mst_map_set(sums->stakes, MST_KEY(key), 0);
    }
    if (charge.state == MST_CHARGE_NONE)
        return;
    mst_assert(!s->pods.v[pod].moved && s->pods.v[pod].slot == mst_pod_slot(c, pod));
    mst_assert(!mst_charge_is_pending(charge.state) ||
               mst_pod_stands_in(&s->engine->cluster.pods.v[pod]) ||
               mst_pending_job(s, s->pods.v[pod].slot));
    if (has_leaf)
        mst_assert(charge.leaf == mst_team_choose(l->tree, mst_job_queue_request(c, pod)).leaf);
    const bool uses =
        has_leaf && (charge.state == MST_CHARGE_RUNNING || charge.state == MST_CHARGE_NOMINATED);
    mst_assert(!uses || l->accounts[charge.leaf].pods.v[s->pods.v[pod].at] == pod);
    mst_assert(s->pods.v[pod].lingers == (charge.state == MST_CHARGE_TERMINATING &&
                                          s->pods.v[pod].prospect >= MST_GONE_LATE &&
                                          !p->stand_in && mst_node_is_open(s, p->node)));
    mst_assert(!s->pods.v[pod].saves ||
               (s->pods.v[pod].lingers && s->pods.v[pod].prospect == MST_GONE_LATE));
    sums->listed += uses;
    mst_pod_amounts_of(s, pod, false, amounts);
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const size_t n = l->counters.n;
        mst_assert(amounts[r] == mst_ledger_amounts(l, pod)[r]);
        if (charge.state == (mst_node_is_open(s, p->node) ? MST_CHARGE_EXEMPT : MST_CHARGE_RUNNING))
            sums->capacity[r] += has_leaf ? amounts[r] : -amounts[r];
        if (!has_leaf)
            continue;
        if (charge.state == MST_CHARGE_PENDING && s->jobs.v[s->pods.v[pod].slot].counted &&
            !l->counters.v[r].pool)
            sums->pending[charge.leaf * n + r] += amounts[r];
        if (uses && mst_pod_is_protected(p) && l->args.reclaim != MST_RECLAIM_NEVER)
            MST_EACH_ANCESTOR (team, s, charge.leaf)
                sums->fixed[team * n + r] += amounts[r];
        if (s->pods.v[pod].saves)
            MST_EACH_ANCESTOR (team, s, charge.leaf)
                sums->saving[team * n + r] += amounts[r];
        if (charge.state == MST_CHARGE_NOMINATED)
            MST_EACH_ANCESTOR (team, s, charge.leaf)
                sums->nominated[team * n + r] += amounts[r];
        MST_EACH_ANCESTOR (team, s,
                           charge.state == MST_CHARGE_PENDING ? MST_TEAM_NONE : charge.leaf)
            (uses ? sums->usage : sums->terminating)[team * n + r] += amounts[r];
    }
}

static void check_team(const struct mst_share *s, uint32_t team, uint32_t counter,
                       const struct sums *sums)
{
    const struct mst_ledger *l = &s->ledger;
    const struct mst_balance *b = &l->accounts[team].of[counter];
    const struct mst_load *load = &s->teams[team].loads[counter];
    const size_t at = (size_t)team * l->counters.n + counter;
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_claimant *v =
        MST_NEW_N(&arena, struct mst_claimant, l->tree->teams.v[team].end - team);
    int64_t idle = 0, wanted = sums->pending[at];
    uint32_t n = 0;
    MST_EACH_CHILD_TEAM (child, l->tree, team) {
        const struct mst_balance *of = &l->accounts[child].of[counter];
        idle += s->teams[child].loads[counter].idle;
        wanted += of->demand;
        v[n++] = (struct mst_claimant){ of->guarantee, of->demand, of->weight,
                                        l->tree->teams.v[child].priority, 0 };
    }
    mst_assert(load->used == sums->usage[at] && load->terminating == sums->terminating[at]);
    mst_assert(b->lingering == load->lingering && load->lingering <= load->terminating);
    mst_assert(b->saving == sums->saving[at]);
    mst_assert(b->usage == load->used + b->lingering &&
               b->terminating == load->terminating - b->lingering);
    mst_assert(load->fixed == sums->fixed[at] && load->nominated == sums->nominated[at]);
    mst_assert(load->idle_below == idle && load->idle == MST_MAX(idle, b->unlent - load->used));
    mst_assert(s->teams[team].wants[counter].sum == wanted);
    mst_assert(b->demand == (l->counters.v[counter].shared ? mst_demand_of(s, team, counter) : 0));
    mst_divide_units(b->share, l->counters.v[counter].unit, v, n, &arena);
    n = 0;
    MST_EACH_CHILD_TEAM (child, l->tree, team)
        mst_assert(l->accounts[child].of[counter].share == v[n++].share);
}

static void check_counter(struct mst_share *s, uint32_t r, const struct sums *sums)
{
    const struct mst_team_counter *counter = &s->ledger.counters.v[r];
    const struct mst_balance *root = &s->ledger.accounts[MST_TEAM_ROOT].of[r];
    struct mst_supply supply = { 0 };
    mst_supply_count(s, r, true, &supply);
    mst_assert(counter->capacity ==
               MST_MAX(supply.nodes + supply.devices + sums->capacity[r], (int64_t)0));
    mst_assert(root->share == (counter->shared ? MST_MIN(counter->capacity, root->limit) : 0));
    for (uint32_t team = 0; team < s->team_count; team++)
        check_team(s, team, r, sums);
}

/* Returns whether it is on a roster. */
static bool check_job(struct mst_share *s, uint32_t slot)
{
    const struct mst_share_job *job = mst_share_job(s, slot);
    struct mst_roster_entry entry;
    uint32_t team;
    mst_job_check(s, slot);
    mst_assert(job->roster == mst_roster_of(s, slot, &team, &entry));
    if (job->roster == MST_ROSTER_NONE)
        return false;
    mst_assert(team == job->roster_team && mst_roster_same(&entry, &job->entry));
    return true;
}

/* No requeue is lost: a stopped job that may start is known, or a step will look for it. */
static void check_stopped(struct mst_share *s, uint32_t team)
{
    const struct mst_team_state *t = &s->teams[team];
    const struct mst_roster *stopped = &t->rosters[MST_ROSTER_STOPPED];
    if (t->rescan[MST_ROSTER_STOPPED] || t->woken[MST_ROSTER_STOPPED] != MST_SLOT_NONE ||
        s->loosened.rows.n || s->stopped_jobs.rows.n || s->requeues.rows.n ||
        s->bounded_holders != mst_bounded_holders(s))
        return;
    for (uint32_t i = 0; i < stopped->n; i++) {
        const uint32_t slot = mst_roster_at(stopped, i)->slot;
        const struct mst_share_job *job = mst_pending_job(s, slot);
        mst_assert(!job || mst_amounts_stop(s, slot, job->next, job->next).kind != MST_STOP_NONE);
    }
}

static uint32_t check_rosters(struct mst_share *s, uint32_t team)
{
    uint32_t count = 0;
    for (int k = 0; k < MST_ROSTER_NONE; k++) {
        const struct mst_roster *roster = &s->teams[team].rosters[k];
        for (uint32_t i = 0; i < roster->n; i++) {
            const struct mst_share_job *job = &s->jobs.v[mst_roster_at(roster, i)->slot];
            mst_assert(job->roster == (mst_roster_kind)k && job->roster_team == team);
            mst_assert(!i ||
                       mst_roster_before(mst_roster_at(roster, i - 1), mst_roster_at(roster, i)));
        }
        count += roster->n;
    }
    mst_assert(!team || !s->ranks[team].stale || s->ranks[mst_parent_team(s, team)].stale);
    const uint32_t holder = s->teams[team].room.holder;
    mst_assert(holder == MST_SLOT_NONE ||
               (mst_pending_job(s, holder) &&
                mst_team_within(s->ledger.tree, s->jobs.v[holder].leaf, team)));
    check_stopped(s, team);
    return count;
}

void mst_share_check(struct mst_engine *engine)
{
    struct mst_share *s = engine->share;
    const struct mst_cluster *c = &engine->cluster;
    const struct mst_ledger *l = mst_ledger_of(engine);
    const size_t cells = (size_t)s->team_count * l->counters.n;
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_map) stakes = { 0 };
    struct sums sums = { .jobs = MST_NEW_N(&arena, uint32_t, s->team_count),
                         .stakes = &stakes,
                         .usage = MST_NEW_N(&arena, int64_t, cells),
                         .terminating = MST_NEW_N(&arena, int64_t, cells),
                         .saving = MST_NEW_N(&arena, int64_t, cells),
                         .fixed = MST_NEW_N(&arena, int64_t, cells),
                         .nominated = MST_NEW_N(&arena, int64_t, cells),
                         .pending = MST_NEW_N(&arena, int64_t, cells) };
    uint32_t rostered = 0;
    mst_assert(!s->trial.open && !c->limits && l->tree == mst_team_store_tree(s->store));
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        check_pod(s, pod, &sums);
        rostered += check_job(s, 2 * pod);
    }
    for (uint32_t group = 0; group < c->groups.n; group++)
        rostered += check_job(s, 2 * group + 1);
    for (uint32_t slot = 0; slot < s->jobs.n; slot++) {
        const struct mst_share_job *job = &s->jobs.v[slot];
        for (uint32_t r = 0; job->counted && r < l->counters.n; r++)
            if (l->counters.v[r].pool)
                sums.pending[job->leaf * l->counters.n + r] += job->pending[r];
    }
    mst_assert(!s->pools.chosen && !s->pools.confined.n);
    for (uint32_t r = 0; r < l->counters.n; r++)
        check_counter(s, r, &sums);
    for (uint32_t team = 0; team < s->team_count; team++) {
        rostered -= check_rosters(s, team);
        mst_assert(s->teams[team].counted_jobs == sums.jobs[team]);
        sums.listed -= l->accounts[team].pods.n;
    }
    mst_assert(!rostered && !sums.listed);
    mst_users_check(s);
    mst_user_usage_check(s);
}
