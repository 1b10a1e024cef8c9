/*
 * bounds.c - see bounds.h.
 */
#include "rules/rules.h"
#include "share/share_internal.h"

uint32_t mst_team_branch(const struct mst_team_tree *tree, uint32_t team, uint32_t other)
{
    while (!mst_team_within(tree, other, tree->teams.v[team].parent))
        team = tree->teams.v[team].parent;
    return team;
}

uint32_t mst_level_between(const struct mst_team_tree *tree, uint32_t a, uint32_t b)
{
    return tree->teams.v[mst_team_branch(tree, a, b)].depth - 1;
}

static int64_t promised(const struct mst_balance *b, mst_bound bound)
{
    return bound & MST_BOUND_BACKED ? b->backed : b->guarantee;
}

int64_t mst_bound_amount(const struct mst_ledger *l, uint32_t team, mst_bound bound,
                         uint32_t counter)
{
    const struct mst_team *teams = l->tree->teams.v;
    const struct mst_balance *b = &l->accounts[team].of[counter];
    int64_t amount = promised(b, bound);
    for (uint32_t at = team; teams[at].depth > bound / MST_BOUNDS + 1;) {
        at = teams[at].parent;
        const struct mst_balance *above = &l->accounts[at].of[counter];
        if (above->guarantee < MST_TEAM_AMOUNT_MAX) /* KAI's departments often have no bound. */
            amount = MST_MAX(amount, promised(above, bound) - (above->usage - b->usage));
    }
    if (bound & MST_BOUND_OUTRANKED && b->share < b->usage)
        amount = MST_MIN(amount, b->share);
    return bound & MST_BOUND_SHARE ? MST_MAX(amount, b->share) : amount;
}

int64_t mst_own_guarantee(const struct mst_ledger *l, uint32_t team, uint32_t counter)
{
    return mst_bound_amount(l, team,
                            mst_bound_at(MST_BOUND_GUARANTEE, l->accounts[team].inner_level),
                            counter);
}

bool mst_team_bounds_fixed(const struct mst_ledger *l, uint32_t team)
{
    return l->tree->teams.v[team].leaf || l->accounts[team].overbooked;
}

/* ---- a new tree ---- */

/* Where children are promised more than their parent, they have that in proportion. */
static void back_children(struct mst_ledger *l, uint32_t team, uint32_t counter)
{
    const int64_t own = l->accounts[team].of[counter].backed, unit = l->counters.v[counter].unit;
    __int128 sum = 0;
    MST_EACH_CHILD_TEAM (child, l->tree, team)
        sum += MST_MIN(l->accounts[child].of[counter].backed, own);
    MST_EACH_CHILD_TEAM (child, l->tree, team) {
        int64_t *backed = &l->accounts[child].of[counter].backed;
        const int64_t most = MST_MIN(*backed, own);
        const int64_t part = sum > own ? (int64_t)((__int128)most * own / sum / unit) * unit : most;
        l->accounts[team].overbooked |= part < *backed;
        *backed = part;
    }
}

void mst_bounds_lay_out(struct mst_ledger *l)
{
    const struct mst_team *teams = l->tree->teams.v;
    l->levels = 1;
    for (uint32_t team = MST_TEAM_ROOT + 1; team < l->tree->teams.n; team++) {
        const uint32_t parent = teams[team].parent;
        const bool alone = team == parent + 1 && teams[team].end == teams[parent].end;
        l->accounts[team].inner_level =
            alone ? l->accounts[parent].inner_level : teams[parent].depth;
        l->levels = MST_MAX(l->levels, l->accounts[team].inner_level + 1);
        for (uint32_t r = 0; r < l->counters.n; r++)
            l->accounts[team].of[r].backed = l->accounts[team].of[r].guarantee;
    }
    for (uint32_t team = MST_TEAM_ROOT + 1; team < l->tree->teams.n; team++)
        for (uint32_t r = 0; r < l->counters.n; r++)
            if (l->counters.v[r].shared && l->accounts[team].of[r].backed < MST_TEAM_AMOUNT_MAX)
                back_children(l, team, r);
}

int64_t mst_unlent_whole(const struct mst_ledger *l, const struct mst_rules *rules,
                         uint32_t counter)
{
    const int64_t capacity = l->counters.v[counter].capacity;
    return mst_rule_is_on(rules, MST_RULE_unlent_within_quotas)
               ? MST_MAX(capacity, l->quotas[counter])
               : capacity;
}

/* ---- usage ---- */

static uint64_t inheritance_of(const struct mst_ledger *l, uint32_t leaf)
{
    const uint32_t inner = l->accounts[leaf].inner_level;
    uint64_t hash = 0;
    for (mst_bound bound = 0; bound < MST_BOUNDS * inner; bound += MST_BOUND_BACKED)
        for (uint32_t r = 0; r < l->counters.n; r++) {
            const int64_t amount =
                l->counters.v[r].shared ? mst_bound_amount(l, leaf, bound, r) : 0;
            if (amount && amount != mst_bound_amount(l, leaf, mst_bound_at(bound, inner), r))
                hash = mst_hash_mix(mst_hash_mix(hash, bound << 8 | r), (uint64_t)amount) | 1;
        }
    return hash;
}

void mst_bounds_update(struct mst_share *s)
{
    struct mst_ledger *l = &s->ledger;
    if (!l->tree || l->levels == 1)
        return;
    MST_EACH_CHILD_TEAM (top, l->tree, MST_TEAM_ROOT) {
        if (l->accounts[top].usage_generation <= s->bounds_generation)
            continue;
        for (uint32_t team = top + 1; team < l->tree->teams.v[top].end; team++) {
            const uint64_t inheritance = l->tree->teams.v[team].leaf ? inheritance_of(l, team) : 0;
            if (inheritance == l->accounts[team].inheritance)
                continue;
            l->accounts[team].inheritance = inheritance;
            l->accounts[team].share_generation = ++l->generation;
            mst_order_rescan(s, team, MST_ROSTER_STOPPED);
        }
    }
    s->bounds_generation = l->generation;
}
