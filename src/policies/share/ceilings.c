/*
 * ceilings.c - whether queues let a job start: the one rule behind refusals, placement and reports.
 *
 * The ceilings are the limits on its path and the cluster (mst_unlent_whole), each less what other
 * queues below it do not lend; for a non-preemptible job also the guarantees there. The job's own
 * nominations are no usage to it, and a resource that it does not request cannot stop it. No
 * eviction gets a job past a maxRunningJobs (caps.c) or a userLimit (user_limits.c).
 */
#include "rules/rules.h"
#include "share/share_internal.h"

struct test {
    struct mst_share *s;
    uint32_t slot;
    const struct mst_share_job *job;
    bool weighs_victims;
    struct mst_stop stop;
};

static bool is_final(mst_stop_kind kind)
{
    return kind == MST_STOP_TOO_LARGE || kind == MST_STOP_GUARANTEE;
}

/* Records a ceiling that is exceeded. `at.used` includes `terminating`. */
static void exceeds(struct test *t, struct mst_stop at, int64_t terminating)
{
    const bool first = t->stop.kind == MST_STOP_NONE;
    const int64_t lack = at.requested + at.used - terminating + at.kept - at.bound;
    at.passing = (first || t->stop.passing) && lack <= 0;
    at.may_evict = (first || t->stop.may_evict) && t->weighs_victims && !is_final(at.kind) &&
                   (lack <= 0 || mst_job_may_free(t->s->engine, mst_slot_entity(t->s, t->slot),
                                                  at.team, at.counter, lack));
    if (first || (at.kind == MST_STOP_TOO_LARGE && t->stop.kind != at.kind))
        t->stop = at;
    t->stop.passing = at.passing;
    t->stop.may_evict = at.may_evict;
}

/* The holder of room often holds nodes too, so the larger of the two amounts counts. */
static int64_t reserved_under(struct test *t, struct mst_stop *at)
{
    const uint32_t holder = t->s->teams[at->team].room.holder;
    const bool fits = at->used + at->kept + at->requested <= at->bound;
    const int64_t for_nodes = fits ? mst_holders_keep(t->s, t->slot, at) : 0;
    const int64_t for_room =
        holder == MST_SLOT_NONE ? 0 : mst_room_kept(t->s, t->slot, at->team, at->counter);
    if (for_room >= for_nodes)
        at->holder = holder;
    return MST_MAX(for_room, for_nodes);
}

/*
 * Other nominees start only once the terminating pods have gone, so a nominee need not count both.
 * Running and terminating pods still fit beside it, and its start changes no sum for other jobs.
 * `yielding` is the part of the nominees that the job does not count anyway.
 */
static bool fits_between_nominees(const struct test *t, const struct mst_stop *at, int64_t lack,
                                  int64_t yielding)
{
    const struct mst_load *load = &t->s->teams[at->team].loads[at->counter];
    const int64_t own = t->job->nominations[at->counter];
    return at->requested <= own &&
           lack <= MST_MIN(load->terminating, load->nominated - own - yielding) &&
           mst_rule_acts(t->s->engine->cluster.rules, MST_RULE_nominee_awaits_own_victim,
                         mst_job_next_pod(t->s, t->slot, MST_ROW_NONE));
}

/* `at.kept` is the unlent amount to leave. */
static void test_limit(struct test *t, struct mst_stop at, int64_t terminating)
{
    at.used += terminating;
    const int64_t reserved = reserved_under(t, &at);
    if (at.bound - at.used - at.requested >= at.kept + reserved)
        return;
    const int64_t yielding = mst_holds_yielding(t->s, t->slot, &at);
    at.used -= yielding;
    const int64_t room = at.bound - at.used - at.requested;
    if (room >= at.kept + reserved ||
        fits_between_nominees(t, &at, at.kept + reserved - room, yielding))
        return;
    at.kind = at.requested > at.bound ? MST_STOP_TOO_LARGE
              : room < 0              ? MST_STOP_LIMIT
              : room < at.kept        ? MST_STOP_UNLENT
                                      : MST_STOP_RESERVED;
    at.kept += reserved;
    exceeds(t, at, terminating);
}

static void test_unlent(struct test *t, struct mst_stop at)
{
    struct mst_rules *rules = t->s->engine->cluster.rules;
    const int64_t capacity = t->s->ledger.counters.v[at.counter].capacity;
    if (at.requested + at.used + at.kept <= capacity)
        return;
    at.bound = mst_unlent_whole(&t->s->ledger, rules, at.counter);
    at.used -= mst_holds_yielding(t->s, t->slot, &at);
    if (at.requested + at.used + at.kept > at.bound)
        exceeds(t, at, 0);
    else if (at.requested + at.used + at.kept > capacity)
        mst_rules_report(rules, MST_RULE_unlent_within_quotas,
                         mst_job_next_pod(t->s, t->slot, MST_ROW_NONE));
}

static void test_path(struct test *t, uint32_t counter, int64_t requested)
{
    const struct mst_share *s = t->s;
    int64_t others = 0; /* unlent and unused, below the team and beside the path */
    int64_t own = 0;    /* the same on the path: a start within that takes nothing from others */
    const struct mst_load *child = NULL;
    MST_EACH_ANCESTOR (team, s, t->job->leaf) {
        const struct mst_balance *b = &s->ledger.accounts[team].of[counter];
        const struct mst_load *load = &s->teams[team].loads[counter];
        others += child ? load->idle_below - child->idle : 0;
        struct mst_stop at = { .team = team,
                               .counter = counter,
                               .requested = requested,
                               .used = load->used - t->job->nominations[counter],
                               .kept = requested > own ? others : 0,
                               .bound = b->limit };
        if (b->limit != MST_TEAM_UNLIMITED)
            test_limit(t, at, load->terminating);
        at.kind = MST_STOP_UNLENT;
        if (team == MST_TEAM_ROOT && at.kept)
            test_unlent(t, at);
        own = MST_MAX(own, b->unlent - at.used - others);
        child = load;
    }
}

static void test_guarantee(struct test *t, uint32_t counter, int64_t requested)
{
    const struct mst_share *s = t->s;
    MST_EACH_ANCESTOR (team, s, t->job->leaf) {
        if (!mst_team_bounds_fixed(&s->ledger, team))
            continue;
        const int64_t used = s->teams[team].loads[counter].fixed - t->job->nominations[counter];
        const struct mst_stop at = { .kind = MST_STOP_GUARANTEE,
                                     .team = team,
                                     .counter = counter,
                                     .requested = requested,
                                     .used = MST_MAX(used, (int64_t)0),
                                     .bound = mst_own_guarantee(&s->ledger, team, counter) };
        if (at.requested + at.used > at.bound)
            exceeds(t, at, 0);
    }
}

static struct mst_stop run(struct test *t, const int64_t *amounts, const int64_t *asked)
{
    const struct mst_share *s = t->s;
    if (!t->job)
        return t->stop;
    if (t->job->leaf == MST_TEAM_NONE || t->job->hold != MST_TEAM_ADMITTED)
        return (struct mst_stop){ .kind = s->ledger.tree ? MST_STOP_HELD : MST_STOP_NO_TREE };
    struct mst_stop cap = mst_cap_stop(s, t->job);
    if (cap.kind == MST_STOP_NONE && s->teams[t->job->leaf].limits_users)
        cap = mst_user_stop(s, t->slot, amounts, asked);
    t->weighs_victims &= cap.kind == MST_STOP_NONE;
    for (uint32_t r = 0; r < s->ledger.counters.n; r++) {
        if (asked[r] > 0 && s->teams[t->job->leaf].bounded)
            test_path(t, r, amounts[r]);
        if (asked[r] > 0 && t->job->fixed && s->ledger.counters.v[r].shared)
            test_guarantee(t, r, amounts[r]);
    }
    t->stop.may_evict &= !t->stop.passing;
    return cap.kind == MST_STOP_NONE || is_final(t->stop.kind) ? t->stop : cap;
}

struct mst_stop mst_amounts_stop(struct mst_share *s, uint32_t slot, const int64_t *amounts,
                                 const int64_t *asked)
{
    return run(&(struct test){ .s = s, .slot = slot, .job = mst_pending_job(s, slot) }, amounts,
               asked);
}

struct mst_stop mst_job_stop_in_view(struct mst_share *s, uint32_t slot)
{
    struct test t = {
        .s = s, .slot = slot, .job = mst_pending_job(s, slot), .weighs_victims = true
    };
    return t.job ? run(&t, t.job->next, t.job->next) : t.stop;
}

/* The lower it is, the sooner the job can start. */
static int severity(struct mst_stop stop)
{
    return stop.kind == MST_STOP_NONE ? 0
           : stop.may_evict           ? 1
           : stop.passing             ? 2
                                      : 3 + is_final(stop.kind);
}

struct mst_stop mst_job_stop(struct mst_share *s, uint32_t slot)
{
    struct mst_stop best = mst_job_stop_in_view(s, slot);
    const struct mst_share_job *job = mst_pending_job(s, slot);
    if (!job || !job->pools || s->pools.chosen == slot + 1)
        return best;
    const struct mst_pool_list options = job->pools->options;
    const uint64_t view = job->pools->view;
    for (uint32_t i = 0; options.n > 1 && i < options.n && severity(best); i++) {
        mst_pools_view(s, slot, MST_POOL_BIT(options.v[i]));
        const struct mst_stop stop = mst_job_stop_in_view(s, slot);
        if (!i || severity(stop) < severity(best))
            best = stop;
    }
    mst_pools_view(s, slot, view);
    return best;
}

bool mst_job_is_admitted(struct mst_share *s, uint32_t slot)
{
    const struct mst_stop stop = mst_job_stop(s, slot);
    return stop.kind == MST_STOP_NONE || stop.may_evict;
}
