/*
 * running_units.c - the cache of each leaf's running and nominated units.
 */
#include "share/kept_units.h"
#include "share/reclaim_internal.h"

void mst_reclaim_forget(struct mst_reclaim *r)
{
    while (r->leaves.n) {
        mst_unit_list_done(&r->leaves.v[--r->leaves.n].list);
        mst_vec_done(&r->leaves.v[r->leaves.n].notes);
        mst_vec_done(&r->leaves.v[r->leaves.n].spare);
        mst_vec_done(&r->leaves.v[r->leaves.n].tradable);
        mst_vec_done(&r->leaves.v[r->leaves.n].borrowed);
    }
    r->shared.n = r->standings.n = r->exposure.n = 0;
    r->job_standing = (struct mst_standing){ 0 };
    r->asked.generation = 0;
}

/* Not inlined, so that the many calls with an unchanged layout save no registers. */
__attribute__((noinline)) static void lay_out(struct mst_reclaim *r, const struct mst_ledger *l)
{
    r->layout = l->layout;
    mst_reclaim_forget(r);
    if (!l->tree)
        return;
    for (uint32_t k = 0; k < l->counters.n; k++)
        if (l->counters.v[k].shared)
            mst_vec_push(&r->shared, k);
    for (uint32_t k = 0; k < r->shared.n; k++)
        r->devices[k] =
            mst_str_contains(mst_sym_str(r->engine->syms, l->counters.v[r->shared.v[k]].name), "/");
    while (r->leaves.n < l->tree->teams.n)
        mst_vec_push(&r->leaves, (struct mst_leaf_units){ .priority_floor = INT32_MIN,
                                                          .seen_lowest = INT32_MAX,
                                                          .protected_until = INT64_MAX });
    mst_preference_rank_leaves(r, l->tree);
}

const struct mst_ledger *mst_reclaim_update(struct mst_reclaim *r)
{
    const struct mst_ledger *l = mst_ledger_of(r->engine);
    if (r->layout != l->layout)
        lay_out(r, l);
    return l;
}

struct mst_unit_source mst_unit_source_of(struct mst_reclaim *r, uint32_t leaf)
{
    const struct mst_ledger *l = mst_reclaim_ledger(r);
    return (struct mst_unit_source){ &r->engine->cluster, l,    r->shared.v, r->devices,
                                     r->shared.n,         leaf, &r->heads };
}

bool mst_stamp_is_current(const struct mst_reclaim *r, struct mst_reclaim_stamp stamp,
                          uint64_t generation)
{
    return stamp.generation == generation && (!stamp.preview || stamp.preview == r->preview);
}

/* True if it was not current. */
static bool renew(const struct mst_reclaim *r, struct mst_reclaim_stamp *stamp, uint64_t generation)
{
    if (mst_stamp_is_current(r, *stamp, generation))
        return false;
    *stamp = (struct mst_reclaim_stamp){ generation, r->preview };
    return true;
}

/* Not inlined, so that the many calls that find the list current save no registers. */
__attribute__((noinline)) static void renew_units(struct mst_reclaim *r, uint32_t leaf)
{
    const struct mst_unit_source s = mst_unit_source_of(r, leaf);
    const struct mst_team_account *account = &s.ledger->accounts[leaf];
    struct mst_leaf_units *units = &r->leaves.v[leaf];
    if (renew(r, &units->listed, account->usage_generation + 1)) {
        mst_kept_units_arrange(r, &s);
        units->totalled = units->listed;
    }
    (void)renew(r, &units->covered, mst_account_generation(account));
    units->list.left.n = units->borrowed.n = 0;
    units->youngest.known = units->graded = false;
    mst_lending_cover(r, &s);
    mst_units_measure(&s, &units->list);
}

struct mst_unit_list *mst_leaf_units(struct mst_reclaim *r, uint32_t leaf)
{
    const struct mst_team_account *account = &mst_reclaim_ledger(r)->accounts[leaf];
    struct mst_leaf_units *units = &r->leaves.v[leaf];
    if (!mst_stamp_is_current(r, units->listed, account->usage_generation + 1) ||
        !mst_stamp_is_current(r, units->covered, mst_account_generation(account)))
        renew_units(r, leaf);
    return &units->list;
}

const struct mst_unit_totals *mst_leaf_totals(struct mst_reclaim *r, uint32_t leaf)
{
    const struct mst_unit_source s = mst_unit_source_of(r, leaf);
    struct mst_leaf_units *units = &r->leaves.v[leaf];
    if (renew(r, &units->totalled, s.ledger->accounts[leaf].usage_generation + 1))
        mst_kept_units_update(r, &s);
    return &units->totals;
}

const struct mst_share_unit *mst_unit_of_pod(struct mst_reclaim *r, uint32_t pod)
{
    const struct mst_pod_charge charge = mst_ledger_charge(mst_reclaim_ledger(r), pod);
    mst_assert(charge.state == MST_CHARGE_RUNNING || charge.state == MST_CHARGE_NOMINATED);
    const struct mst_unit_list *list = mst_leaf_units(r, charge.leaf);
    mst_assert(r->member_of.v[pod] < list->members.n);
    return &list->units.v[list->members.v[r->member_of.v[pod]].unit];
}

int64_t mst_unit_protected_until(const struct mst_reclaim *r, const struct mst_team *leaf,
                                 const struct mst_share_unit *unit)
{
    const int64_t now_ns = r->engine->now_ns;
    if (!leaf->min_runtime_ns || unit->needs != MST_NO_UNIT || unit->expired_ns)
        return MST_EVICTABLE_NOW;
    int64_t end_ns;
    if (ckd_add(&end_ns, unit->start_ns < MST_START_ASSUMED ? unit->start_ns : now_ns,
                leaf->min_runtime_ns))
        return MST_EVICTABLE_NEVER;
    return end_ns > now_ns ? end_ns : MST_EVICTABLE_NOW;
}

static uint32_t find_youngest(struct mst_reclaim *r, uint32_t leaf, mst_bound bound,
                              int64_t claimed_ns)
{
    const struct mst_unit_source s = mst_unit_source_of(r, leaf);
    const struct mst_unit_list *list = &r->leaves.v[leaf].list;
    uint32_t youngest = MST_NO_UNIT;
    for (uint32_t i = 0; i < list->units.n; i++) {
        const struct mst_share_unit *u = &list->units.v[i];
        if (u->needs != MST_NO_UNIT || u->non_preemptible || u->expired_ns)
            continue;
        if (mst_unit_covered(u, bound) || !mst_unit_requests_shared(&s, list, i))
            continue;
        const bool had_started = u->start_ns < MST_START_ASSUMED && u->start_ns <= claimed_ns;
        if (had_started &&
            (youngest == MST_NO_UNIT || u->start_ns > list->units.v[youngest].start_ns))
            youngest = i;
    }
    return youngest;
}

const struct mst_share_unit *mst_youngest_borrower(struct mst_reclaim *r, uint32_t leaf,
                                                   mst_bound bound, int64_t claimed_ns)
{
    const struct mst_unit_list *list = mst_leaf_units(r, leaf);
    struct mst_leaf_units *units = &r->leaves.v[leaf];
    if (!units->youngest.known || units->youngest.bound != bound ||
        units->youngest.claimed_ns != claimed_ns) {
        units->youngest.unit = find_youngest(r, leaf, bound, claimed_ns);
        units->youngest.bound = bound;
        units->youngest.claimed_ns = claimed_ns;
        units->youngest.known = true;
    }
    return units->youngest.unit == MST_NO_UNIT ? NULL : &list->units.v[units->youngest.unit];
}

/* Returns the lowest priority of the leaf's running pods. The search ends at `floor`. */
static int32_t lowest_priority(const struct mst_reclaim *r, uint32_t leaf, int32_t floor)
{
    const struct mst_ledger *l = &r->engine->share->ledger;
    const mst_charged_pods *pods = &l->accounts[leaf].pods;
    int32_t lowest = INT32_MAX;
    for (uint32_t i = 0; i < pods->n && lowest > floor; i++)
        if (mst_ledger_charge(l, pods->v[i]).state == MST_CHARGE_RUNNING)
            lowest = MST_MIN(lowest, mst_pod_victim_priority(&r->engine->cluster, pods->v[i]));
    return lowest;
}

int32_t mst_leaf_priority_min(struct mst_reclaim *r, uint32_t leaf)
{
    const struct mst_team_account *account = &mst_reclaim_ledger(r)->accounts[leaf];
    struct mst_leaf_units *units = &r->leaves.v[leaf];
    if (!renew(r, &units->scanned, account->usage_generation + 1))
        return units->priority_min;
    if (mst_units_are_noted(r))
        units->priority_min = units->priority_floor =
            lowest_priority(r, leaf, units->priority_floor);
    else
        units->priority_min = lowest_priority(r, leaf, INT32_MIN);
    mst_assert_slow(units->priority_min == lowest_priority(r, leaf, INT32_MIN));
    return units->priority_min;
}

static int64_t sum_borrowed(const struct mst_ledger *l, const struct mst_unit_list *list,
                            mst_bound bound, uint32_t counter)
{
    __int128 sum = 0;
    for (uint32_t i = 0; i < list->members.n; i++)
        if (!mst_unit_covered(&list->units.v[list->members.v[i].unit], bound))
            sum += mst_ledger_amounts(l, list->members.v[i].pod)[counter];
    return (int64_t)MST_MIN(sum, (__int128)INT64_MAX);
}

int64_t mst_leaf_borrowed(struct mst_engine *engine, uint32_t leaf, uint32_t level,
                          uint32_t counter)
{
    struct mst_reclaim *r = engine->reclaim;
    const struct mst_ledger *l = mst_reclaim_ledger(r);
    level = MST_MIN(level, l->accounts[leaf].inner_level);
    const mst_bound bound =
        mst_bound_at(l->args.reclaim == MST_RECLAIM_SHARE ? MST_BOUND_SHARE : MST_BOUND_GUARANTEE,
                     level);
    if (!mst_team_is_over(r, l, leaf, bound))
        return 0;
    const struct mst_unit_list *list = mst_leaf_units(r, leaf);
    struct mst_leaf_units *units = &r->leaves.v[leaf];
    const uint32_t at = level * l->counters.n + counter;
    while (units->borrowed.n <= at)
        mst_vec_push(&units->borrowed, -1);
    if (units->borrowed.v[at] < 0)
        units->borrowed.v[at] = sum_borrowed(l, list, bound, counter);
    mst_assert_slow(units->borrowed.v[at] == sum_borrowed(l, list, bound, counter));
    return units->borrowed.v[at];
}

uint32_t mst_leaf_rival_rank(struct mst_reclaim *r, uint32_t leaf)
{
    const struct mst_ledger *l = mst_reclaim_ledger(r);
    struct mst_leaf_units *units = &r->leaves.v[leaf];
    if (!renew(r, &units->rivalled, l->generation + 1))
        return units->rival_rank;
    units->rival_rank = UINT32_MAX;
    for (uint32_t other = 0; other < r->leaves.n; other++) {
        const mst_bound bound = mst_bound_at(MST_BOUND_BACKED, l->accounts[other].inner_level);
        if (other != leaf && l->accounts[other].pods.n && mst_team_is_over(r, l, other, bound))
            units->rival_rank = MST_MIN(units->rival_rank, r->leaves.v[other].rank);
    }
    return units->rival_rank;
}
