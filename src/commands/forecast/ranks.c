/*
 * ranks.c - see ranks.h.
 */
#include "forecast/ranks.h"

#include "share/ledger.h"

struct mst_start_rank mst_start_rank_of(struct mst_engine *engine,
                                        const struct mst_share_position *position)
{
    const struct mst_turn turn = mst_position_turn(engine, position->entity);
    const struct mst_ledger *l = mst_ledger_of(engine);
    return (struct mst_start_rank){
        .place = position->position,
        .queue_priority = l && l->tree ? l->tree->teams.v[position->leaf].own_priority : 0,
        .user = mst_turn_user_name(&turn),
        .spare = turn.spare,
        .from_ns = turn.from_ns,
        .delay_ns = turn.delay_ns,
    };
}

bool mst_starts_guaranteed(struct mst_engine *engine, uint32_t pod)
{
    const struct mst_ledger *l = mst_ledger_of(engine);
    const uint32_t leaf = l ? mst_ledger_charge(l, pod).leaf : MST_TEAM_NONE;
    if (leaf == MST_TEAM_NONE)
        return false;
    bool any = false;
    for (uint32_t r = 0; r < l->counters.n; r++) {
        const struct mst_balance *b = &l->accounts[leaf].of[r];
        if (b->guarantee && b->usage > b->guarantee)
            return false;
        any |= b->guarantee > 0;
    }
    return any;
}
