/*
 * shares.c - demands from the leaves up, and shares from the top down.
 *
 * With usageHalfLife, a queue's due is the guarantee that it asks for, plus what its siblings of
 * higher priority or less past usage leave. Otherwise the due is the share. Reclaim always goes by
 * the share.
 */
#include "share/divide.h"
#include "share/share_internal.h"

int64_t mst_demand_of(const struct mst_share *s, uint32_t team, uint32_t counter)
{
    const struct mst_balance *b = &s->ledger.accounts[team].of[counter];
    const struct mst_want *want = &s->teams[team].wants[counter];
    const int64_t sum = want->sum + (s->ledger.tree->teams.v[team].leaf ? b->usage : 0);
    const int64_t least = MST_MAX(want->held, b->unlent);
    return MST_MIN(MST_MAX(sum, least), b->limit);
}

void mst_shares_redivide(struct mst_share *s, uint32_t team, uint32_t counter)
{
    s->teams[team].wants[counter].divide = s->divides = true;
}

static void set_share(struct mst_share *s, uint32_t team, uint32_t counter, int64_t share)
{
    struct mst_team_account *account = &s->ledger.accounts[team];
    if (account->of[counter].share == share)
        return;
    account->of[counter].share = share;
    account->share_generation = ++s->ledger.generation;
    if (s->ledger.tree->teams.v[team].leaf)
        mst_order_rescan(s, team, MST_ROSTER_STOPPED);
    else
        mst_shares_redivide(s, team, counter);
    mst_order_touch(s, team);
}

/* Most changes of a demand leave the siblings' shares as they are, which saves the division. */
static void pass_on(struct mst_share *s, uint32_t team, uint32_t counter, int64_t old_demand)
{
    const uint32_t parent = mst_parent_team(s, team);
    const struct mst_balance *b = &s->ledger.accounts[team].of[counter];
    const int64_t total = s->ledger.accounts[parent].of[counter].share;
    struct mst_want *want = &s->teams[parent].wants[counter];
    const int64_t old_sum = want->sum, lower = MST_MIN(old_demand, b->demand);
    want->sum += b->demand - old_demand;
    const bool same_grain = (b->demand - old_demand) % s->ledger.counters.v[counter].unit == 0;
    if (want->divide || (lower > b->share && lower >= b->guarantee && same_grain))
        return;
    if (MST_MAX(old_sum, want->sum) <= total && b->weight)
        set_share(s, team, counter, b->demand);
    else
        mst_shares_redivide(s, parent, counter);
}

static void update_demand(struct mst_share *s, uint32_t leaf, uint32_t counter)
{
    MST_EACH_ANCESTOR (team, s, leaf) {
        struct mst_balance *b = &s->ledger.accounts[team].of[counter];
        const int64_t old_demand = b->demand;
        b->demand = mst_demand_of(s, team, counter);
        if (!b->demand != !old_demand)
            s->ranks[team].ratio_generation = 0;
        if (team == MST_TEAM_ROOT)
            set_share(s, team, counter, MST_MIN(s->ledger.counters.v[counter].capacity, b->limit));
        else if (b->demand != old_demand)
            pass_on(s, team, counter, old_demand);
        else
            return;
    }
}

static void divide(struct mst_share *s, uint32_t team, uint32_t counter)
{
    const struct mst_team_tree *tree = s->ledger.tree;
    mst_arena_reset(&s->scratch);
    struct mst_claimant *v =
        mst_arena_alloc(&s->scratch, (tree->teams.v[team].end - team) * sizeof(*v));
    uint32_t n = 0;
    MST_EACH_CHILD_TEAM (child, tree, team) {
        const struct mst_balance *b = &s->ledger.accounts[child].of[counter];
        v[n++] = (struct mst_claimant){ b->guarantee, b->demand, b->weight,
                                        tree->teams.v[child].priority, 0 };
    }
    mst_divide_units(s->ledger.accounts[team].of[counter].share, s->ledger.counters.v[counter].unit,
                     v, n, &s->scratch);
    n = 0;
    MST_EACH_CHILD_TEAM (child, tree, team)
        set_share(s, child, counter, v[n++].share);
    s->teams[team].wants[counter].divide = false;
}

void mst_shares_update(struct mst_share *s)
{
    const struct mst_ledger *l = &s->ledger;
    for (uint32_t i = 0; i < s->changed_leaves.rows.n; i++) {
        for (uint32_t r = 0; r < l->counters.n; r++)
            if (l->counters.v[r].shared)
                update_demand(s, s->changed_leaves.rows.v[i], r);
        mst_order_touch(s, s->changed_leaves.rows.v[i]);
    }
    mst_group_log_clear(&s->changed_leaves);
    for (uint32_t team = 0; s->divides && team < s->team_count; team++)
        for (uint32_t r = 0; !l->tree->teams.v[team].leaf && r < l->counters.n; r++)
            if (s->teams[team].wants[r].divide)
                divide(s, team, r);
    s->divides = false;
}

/* tidy: allow recursion: MST_TEAM_DEPTH_MAX bounds it */
int64_t mst_due_of(struct mst_share *s, uint32_t team, uint32_t counter)
{
    const struct mst_balance *own = &s->ledger.accounts[team].of[counter];
    const int64_t guaranteed = MST_MIN(own->guarantee, own->demand);
    if (!s->ledger.args.half_life_ns || team == MST_TEAM_ROOT || !own->weight ||
        own->share < guaranteed)
        return own->share;
    __int128 spare = mst_due_of(s, mst_parent_team(s, team), counter);
    int64_t most = own->demand;
    MST_EACH_CHILD_TEAM (other, s->ledger.tree, mst_parent_team(s, team)) {
        const struct mst_balance *b = &s->ledger.accounts[other].of[counter];
        const bool competes = other != team && b->demand > b->guarantee && b->weight;
        const int order = competes ? mst_past_compare(s, other, team) : 1;
        spare -= order < 0 ? b->demand : MST_MIN(b->guarantee, b->demand);
        most = order ? most : own->share;
    }
    return (int64_t)MST_MIN(guaranteed + MST_MAX(spare, (__int128)0), (__int128)most);
}

void mst_ledger_hold_demand(struct mst_engine *engine, uint32_t leaf, int64_t until_ns)
{
    struct mst_share *s = engine->share;
    struct mst_team_state *t = &s->teams[leaf];
    for (uint32_t r = 0; r < s->ledger.counters.n; r++)
        t->wants[r].held = s->ledger.accounts[leaf].of[r].demand;
    t->held_until_ns = MST_MAX(t->held_until_ns, until_ns);
    s->held_ns = MST_MIN(s->held_ns, t->held_until_ns);
}

void mst_shares_poll(struct mst_share *s)
{
    if (s->engine->now_ns < s->held_ns)
        return;
    s->held_ns = INT64_MAX;
    for (uint32_t team = 0; team < s->team_count; team++) {
        struct mst_team_state *t = &s->teams[team];
        if (t->held_until_ns > s->engine->now_ns) {
            s->held_ns = MST_MIN(s->held_ns, t->held_until_ns);
        } else if (t->held_until_ns) {
            for (uint32_t r = 0; r < s->ledger.counters.n; r++)
                t->wants[r].held = 0;
            t->held_until_ns = 0;
            mst_group_log_add(&s->changed_leaves, team);
        }
    }
}
