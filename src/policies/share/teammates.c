/*
 * teammates.c - see teammates.h.
 */
#include "share/teammates.h"

#include "base/sort.h"
#include "cluster/tree.h"
#include "cluster/victims.h"
#include "context/context.h"

mst_waiting_jobs *mst_waiting_jobs_by_leaf(struct mst_engine *engine, const struct mst_ledger *l,
                                           struct mst_arena *arena)
{
    const struct mst_cluster *c = &engine->cluster;
    mst_waiting_jobs *by_leaf = MST_NEW_N(arena, mst_waiting_jobs, l->tree->teams.n);
    bool *listed = MST_NEW_N(arena, bool, 2 * MST_MAX(c->pods.n, c->groups.n) + 1);
    for (uint32_t pod = 0; pod < c->pods.n; pod++) {
        const struct mst_pod_charge charge = mst_ledger_charge(l, pod);
        if (charge.state != MST_CHARGE_PENDING || charge.leaf == MST_TEAM_NONE)
            continue;
        const struct mst_ref job = mst_pod_entity(c, pod);
        if (listed[mst_entity_slot(job)] || mst_ledger_job(engine, job).held)
            continue;
        listed[mst_entity_slot(job)] = true;
        mst_vec_push(&by_leaf[charge.leaf], job);
    }
    return by_leaf;
}

bool mst_has_devices(const struct mst_unit_source *source, const int64_t *amounts)
{
    for (uint32_t k = 0; k < source->shared_count; k++)
        if (source->devices[k] && amounts[k])
            return true;
    return false;
}

/* ---- the units that wait ---- */

struct newcomer {
    struct mst_share_unit unit; /* as if it started now */
    int64_t *amounts;           /* of its pending members */
    int64_t *whole;             /* of all its members */
    int64_t *least;             /* The unit cannot run with less. */
    bool joins;                 /* Other members of the unit are placed already. */
};
typedef MST_VEC(struct newcomer) newcomers;

static void add_amounts(const struct mst_unit_source *s, int64_t *sum, const int64_t *amounts)
{
    for (uint32_t k = 0; k < s->shared_count; k++)
        if (ckd_add(&sum[k], sum[k], amounts[k]))
            sum[k] = INT64_MAX;
}

static int64_t *pending_amounts(const struct mst_unit_source *s, const struct mst_unit_list *job,
                                uint32_t unit, struct mst_arena *arena)
{
    const int64_t *counted = mst_unit_amounts(s, job, unit); /* without the waived ones */
    int64_t *sum = MST_NEW_N(arena, int64_t, s->shared_count);
    int64_t own[MST_COUNTERS_MAX];
    for (uint32_t i = job->units.v[unit].first_pod; i != MST_NO_UNIT; i = job->members.v[i].next) {
        const uint32_t pod = job->members.v[i].pod;
        if (mst_ledger_charge(s->ledger, pod).state != MST_CHARGE_PENDING)
            continue;
        for (uint32_t k = 0; k < s->shared_count; k++)
            own[k] = counted[k] ? mst_ledger_amounts(s->ledger, pod)[s->shared[k]] : 0;
        add_amounts(s, sum, own);
    }
    return sum;
}

static int64_t limit_of(const struct mst_unit_source *s, uint32_t k)
{
    return s->ledger->accounts[s->leaf].of[s->shared[k]].limit;
}

static bool has_any(const struct mst_unit_source *s, const int64_t *amounts)
{
    for (uint32_t k = 0; k < s->shared_count; k++)
        if (amounts[k])
            return true;
    return false;
}

/* A pending pod counts in each pool that it may use, so the limits of pools tell nothing. */
static bool exceeds_limit(const struct mst_unit_source *s, const int64_t *amounts, bool may_evict)
{
    for (uint32_t k = 0; k < s->shared_count; k++) {
        const int64_t used = may_evict ? 0 : s->ledger->accounts[s->leaf].of[s->shared[k]].usage;
        if (!s->ledger->counters.v[s->shared[k]].pool && amounts[k] > limit_of(s, k) - used)
            return true;
    }
    return false;
}

/* Returns the lowest priority with which a teammate may evict some unit of the leaf. */
static int64_t evicting_priority(const struct mst_teammate_trial *t)
{
    if (t->source->ledger->tree->teams.v[t->source->leaf].max_runtime_ns)
        return INT64_MIN;
    int64_t lowest = INT32_MAX;
    MST_EACH_ITEM (unit, t->leaf->units)
        lowest = MST_MIN(lowest, (int64_t)unit->priority);
    return lowest + 1;
}

static bool lacks_slot(const struct mst_unit_source *s, const struct mst_unit_list *job)
{
    const struct mst_team *team = &s->ledger->tree->teams.v[s->leaf];
    MST_EACH_ITEM (member, job->members)
        if (mst_ledger_charge(s->ledger, member->pod).state != MST_CHARGE_PENDING)
            return false;
    return team->max_running_jobs.set &&
           s->ledger->accounts[s->leaf].running_jobs >= team->max_running_jobs.value;
}

/* Returns whether a group that goes as a whole can run without some of its members. */
static bool may_start_in_part(const struct mst_cluster *c, struct mst_ref job)
{
    if (!mst_ref_is_group(job))
        return false;
    for (uint32_t at = job.row; at != MST_ROW_NONE; at = mst_tree_next(c, job.row, at)) {
        const struct mst_group_row *g = &c->groups.v[at];
        const bool whole = g->tree.victim_unit != MST_ROW_NONE && !mst_whole_below_min(c, at);
        if (whole && (g->composite ? g->tree.child_count : g->all_count) > g->min_count)
            return true;
    }
    return false;
}

static struct newcomer newcomer_of(const struct mst_unit_source *s, const struct mst_unit_list *job,
                                   uint32_t unit, bool in_part, struct mst_arena *arena)
{
    const struct newcomer n = { .unit = job->units.v[unit],
                                .amounts = pending_amounts(s, job, unit, arena),
                                .whole = MST_NEW_N(arena, int64_t, s->shared_count),
                                .least = MST_NEW_N(arena, int64_t, s->shared_count),
                                .joins = job->units.v[unit].start_ns < MST_START_PENDING };
    for (uint32_t k = 0; k < s->shared_count; k++) {
        n.whole[k] = mst_unit_amounts(s, job, unit)[k];
        n.least[k] = n.whole[k] - (in_part ? n.amounts[k] : 0);
    }
    return n;
}

static int by_order(const void *a, const void *b, void *ctx)
{
    const struct newcomer *x = a, *y = b;
    const struct mst_unit_source *s = ctx;
    return mst_units_compare(s->cluster, &x->unit, &y->unit);
}

static newcomers list_newcomers(const struct mst_teammate_trial *t, struct mst_arena *arena)
{
    struct mst_unit_source s = *t->source;
    MST_AUTO(mst_unit_list) job = { 0 };
    newcomers all = { 0 };
    const int64_t evicting = evicting_priority(t);
    MST_EACH_ITEM (entity, *t->waiting) {
        mst_units_of_ungated_job(&s, *entity, &job);
        const bool no_slot = lacks_slot(&s, &job), in_part = may_start_in_part(s.cluster, *entity);
        for (uint32_t i = 0; i < job.units.n; i++) {
            struct newcomer n = newcomer_of(&s, &job, i, in_part, arena);
            const bool may_evict = n.unit.priority >= evicting;
            /* A job that its queue stops starts only after a teammate has ended. */
            const bool too_large = !in_part && exceeds_limit(&s, n.amounts, may_evict);
            if (too_large || (no_slot && !may_evict) || !has_any(&s, n.amounts))
                continue;
            mst_unit_start_at(s.cluster, &n.unit, t->now_ns);
            mst_vec_push(&all, n);
        }
    }
    mst_sort(all.v, all.n, sizeof(*all.v), by_order, &s);
    return all;
}

/* ---- what they do ---- */

struct tally {
    const struct mst_unit_source *source;
    int64_t bounds[MST_COUNTERS_MAX], sum[MST_COUNTERS_MAX];
    struct mst_teammates teammates;
    struct mst_map counted; /* jobs */
};

static void tally_done(struct tally *tally)
{
    mst_map_done(&tally->counted);
}

static struct tally tally_for(const struct mst_teammate_trial *t)
{
    const struct mst_unit_source *s = t->source;
    struct tally tally = { .source = s };
    for (uint32_t k = 0; k < s->shared_count; k++) {
        tally.bounds[k] = mst_bound_amount(s->ledger, s->leaf, t->bound, s->shared[k]);
        if (limit_of(s, k) <= tally.bounds[k]) /* No job starts that would exceed it. */
            tally.bounds[k] = INT64_MAX;
        tally.sum[k] = mst_cover_taken(&s->ledger->accounts[s->leaf].of[s->shared[k]]);
    }
    return tally;
}

static void count(struct tally *tally, const struct newcomer *n, const int64_t *amounts)
{
    const uint32_t slot = mst_entity_slot(n->unit.job);
    add_amounts(tally->source, tally->sum, amounts);
    if (!tally->teammates.count)
        tally->teammates.first = n->unit.job;
    tally->teammates.count += mst_map_set(&tally->counted, MST_KEY(slot), 0);
}

static bool overflows(const struct tally *tally, const int64_t *sum)
{
    for (uint32_t k = 0; k < tally->source->shared_count; k++)
        if (sum[k] > tally->bounds[k])
            return true;
    return false;
}

/* Returns the first waiting jobs that together do not fit beside the covered units. */
static struct mst_teammates find_borrowers(const struct mst_teammate_trial *t, const newcomers *all,
                                           bool with_devices)
{
    const struct mst_unit_source *s = t->source;
    struct tally tally = tally_for(t);
    struct mst_teammates found = { 0 };
    for (uint32_t i = 0; i < t->leaf->units.n; i++)
        if (mst_unit_covered(&t->leaf->units.v[i], t->bound))
            add_amounts(s, tally.sum, mst_unit_amounts(s, t->leaf, i));
    for (uint32_t i = 0; i < all->n && !found.count; i++) {
        if (with_devices && !mst_has_devices(s, all->v[i].amounts))
            continue;
        count(&tally, &all->v[i], all->v[i].amounts);
        if (overflows(&tally, tally.sum))
            found = tally.teammates;
    }
    tally_done(&tally);
    return found;
}

static bool fits_beside(const struct tally *tally, const int64_t *taken, const int64_t *amounts)
{
    int64_t sum[MST_COUNTERS_MAX];
    memcpy(sum, taken, sizeof(sum));
    add_amounts(tally->source, sum, amounts);
    return !overflows(tally, sum);
}

static void find_covered_jobs(const struct mst_teammate_trial *t, struct mst_map *out)
{
    MST_EACH_ITEM (unit, t->leaf->units) {
        const uint32_t slot = mst_entity_slot(unit->job);
        if (mst_unit_covered(unit, t->bound))
            mst_map_set(out, MST_KEY(slot), 0);
    }
}

/*
 * Goes down the order. Once one unit has lost its cover, a larger one can take what that frees, so
 * no later unit is sure of its own.
 */
static void find_takers(const struct mst_teammate_trial *t, const newcomers *all,
                        struct mst_teammates *out)
{
    const struct mst_unit_source *s = t->source;
    struct tally tally = tally_for(t);
    int64_t running[MST_COUNTERS_MAX];
    memcpy(running, tally.sum, sizeof(running));
    MST_AUTO(mst_map) covered = { 0 };
    find_covered_jobs(t, &covered);
    uint32_t next = 0;
    bool displaced = false;
    MST_EACH_ITEM (index, t->leaf->order) {
        const struct mst_share_unit *unit = &t->leaf->units.v[*index];
        if (!mst_unit_covered(unit, t->bound))
            continue;
        for (; next < all->n && !displaced; next++) {
            const struct newcomer *n = &all->v[next];
            const uint32_t slot = mst_entity_slot(n->unit.job);
            const bool is_own = n->joins && slot == mst_entity_slot(unit->job);
            if (!is_own && mst_units_compare(s->cluster, &n->unit, unit) >= 0)
                break;
            /* A unit that goes as a whole can outgrow the bound through its own members. */
            if (n->joins && mst_map_has(&covered, MST_KEY(slot)))
                count(&tally, n, n->amounts);
            /* Any other that does not fit into the bound even by itself takes nothing. */
            else if (t->bound_may_grow || fits_beside(&tally, running, n->least))
                count(&tally, n, n->whole);
        }
        add_amounts(s, running, mst_unit_amounts(s, t->leaf, *index));
        add_amounts(s, tally.sum, mst_unit_amounts(s, t->leaf, *index));
        displaced |= tally.teammates.count && overflows(&tally, tally.sum);
        if (displaced)
            out[*index] = tally.teammates;
    }
    tally_done(&tally);
}

struct mst_teammate_threats mst_teammate_threats(const struct mst_teammate_trial *trial,
                                                 struct mst_arena *arena)
{
    newcomers all = list_newcomers(trial, arena);
    const struct mst_teammate_threats threats = {
        .borrow = find_borrowers(trial, &all, false),
        .borrow_devices = find_borrowers(trial, &all, true),
        .take_cover = MST_NEW_N(arena, struct mst_teammates, trial->leaf->units.n + 1),
    };
    find_takers(trial, &all, threats.take_cover);
    mst_vec_done(&all);
    return threats;
}
