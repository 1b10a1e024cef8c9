/*
 * spent.c - see spent.h.
 */
#include "share/spent.h"

#include "api/gpu_names.h"
#include "cluster/nominees.h"
#include "share/bounds.h"
#include "share/share_internal.h"

static bool is_demoted(const struct mst_team *team, const struct mst_team *sibling)
{
    return team->own_priority == sibling->own_priority && team->priority < sibling->priority;
}

uint32_t mst_spent_against(const struct mst_team_tree *tree, uint32_t leaf, uint32_t other)
{
    if (leaf == MST_TEAM_NONE || other == MST_TEAM_NONE || leaf == other)
        return MST_TEAM_NONE;
    const uint32_t own = mst_team_branch(tree, leaf, other);
    const uint32_t sibling = mst_team_branch(tree, other, leaf);
    return is_demoted(&tree->teams.v[own], &tree->teams.v[sibling]) ? own : MST_TEAM_NONE;
}

static bool is_rival(const struct mst_ledger *l, uint32_t team, mst_rivalry rivalry)
{
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const struct mst_balance *b = &l->accounts[team].of[r];
        if (b->demand > b->guarantee && (rivalry == MST_RIVAL_BORROWS || b->demand > b->usage))
            return true;
    }
    return false;
}

struct mst_str mst_goes_last_text(const struct mst_engine *engine, uint32_t leaf,
                                  mst_rivalry rivalry, struct mst_arena *arena)
{
    if (leaf == MST_TEAM_NONE)
        return MST_STR_NONE;
    const struct mst_ledger *l = &engine->share->ledger;
    const struct mst_team *teams = l->tree->teams.v;
    for (uint32_t team = leaf; team != MST_TEAM_ROOT; team = teams[team].parent) {
        if (!teams[team].spent)
            continue;
        MST_EACH_CHILD_TEAM (sibling, l->tree, teams[team].parent)
            if (is_demoted(&teams[team], &teams[sibling]) && is_rival(l, sibling, rivalry))
                return mst_spent_text(l->tree, team, arena);
    }
    return MST_STR_NONE;
}

void mst_remark_on_spent(struct mst_engine *engine, struct mst_ref job, struct mst_buf *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_team_tree *tree = mst_team_store_last_tree(engine->share->store);
    if (!tree || !tree->has_allocations)
        return;
    const struct mst_str text =
        mst_goes_last_text(engine, mst_share_leaf_of(engine, job), MST_RIVAL_WAITS, &arena);
    if (text.n && !mst_share_is_guaranteed(engine, job))
        mst_buf_printf(out, "; %s" MST_SO_GOES_LAST, text.p);
}

bool mst_resource_spends_hours(struct mst_str name, int64_t amount)
{
    return mst_str_contains(name, "/") && mst_counts_as_gpu(name, amount, false);
}

/* Beside an old pod that takes long to stop, a replacement would add to the team's GPUs. */
bool mst_succeeds_old_pod(const struct mst_share *s, uint32_t pod)
{
    const struct mst_cluster *c = &s->engine->cluster;
    if (!c->pods.v[pod].inherits)
        return false;
    const uint32_t old = mst_stand_in_old_pod(c, c->pods.v[pod].stand_in - 1);
    return old == MST_ROW_NONE || c->pods.v[old].node == MST_ROW_NONE ||
           mst_node_is_unready(s, c->pods.v[old].node);
}
