/*
 * holds.c - see holds.h.
 */
#include "share/holds.h"

#include "backlog/backlog.h"
#include "cluster/nominees.h"
#include "share/share_internal.h"

uint32_t mst_charged_for(const struct mst_cluster *c, uint32_t nominee)
{
    const struct mst_pod_row *n = &c->pods.v[nominee];
    if (!mst_pod_stands_in(n) || n->stands_for == MST_ROW_NONE)
        return nominee;
    return n->nominee == MST_NOMINEE_VACATED || c->pods.v[n->stands_for].inherits ? n->stands_for
                                                                                  : nominee;
}

void mst_holds_tidy(struct mst_share *s)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < s->held.rows.n; i++) {
        const uint32_t pod = s->held.rows.v[i];
        s->held.listed.v[pod] = mst_pod_stands_in(&s->engine->cluster.pods.v[pod]);
        if (s->held.listed.v[pod])
            s->held.rows.v[kept++] = pod;
    }
    s->held.rows.n = kept;
}

/* A limit counts the old pod while that terminates, unless it is stuck on a silent node. */
static bool old_pod_counts(const struct mst_share *s, uint32_t stand_in, uint32_t counter)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const uint32_t old = mst_stand_in_old_pod(c, stand_in);
    return mst_old_pod_remains(c, stand_in) &&
           mst_ledger_charge(&s->ledger, old).leaf != MST_TEAM_NONE &&
           mst_ledger_amounts(&s->ledger, old)[counter];
}

int64_t mst_holds_yielding(struct mst_share *s, uint32_t slot, const struct mst_stop *at)
{
    const struct mst_cluster *c = &s->engine->cluster;
    const struct mst_ref job = mst_slot_entity(s, slot);
    int64_t absent = 0, weaker = 0;
    for (uint32_t i = 0; i < s->held.rows.n; i++) {
        const uint32_t row = s->held.rows.v[i], pod = mst_charged_for(c, row);
        const struct mst_pod_charge charge = mst_ledger_charge(&s->ledger, pod);
        if (c->pods.v[row].nominee < MST_NOMINEE_MOVE || charge.state != MST_CHARGE_NOMINATED ||
            mst_pod_slot(c, pod) == slot || !mst_team_within(s->ledger.tree, charge.leaf, at->team))
            continue;
        const int64_t amount = mst_ledger_amounts(&s->ledger, pod)[at->counter];
        if (mst_nominee_is_of(c, row, job) ||
            (at->kind != MST_STOP_UNLENT && old_pod_counts(s, row, at->counter)))
            absent += amount;
        else if (amount && !mst_nominee_blocks(c, row, job))
            weaker += amount;
    }
    return absent + (weaker && mst_queued_may_preempt(s->engine, job) ? weaker : 0);
}

bool mst_hold_yields_room(const struct mst_engine *engine, uint32_t stand_in, uint32_t pod)
{
    const struct mst_share *s = engine->share;
    if (!s || !s->trial.open || !engine->cluster.limits)
        return false;
    const struct mst_ledger *l = &s->ledger;
    const uint32_t held = mst_charged_for(&engine->cluster, stand_in);
    const uint32_t leaf = mst_ledger_charge(l, pod).leaf;
    MST_EACH_ANCESTOR (team, s, mst_ledger_charge(l, held).leaf) {
        if (leaf == MST_TEAM_NONE || !mst_team_within(l->tree, leaf, team))
            continue;
        for (uint32_t r = 0; r < l->counters.n; r++)
            if (l->accounts[team].of[r].limit != MST_TEAM_UNLIMITED &&
                mst_ledger_amounts(l, held)[r] && mst_ledger_amounts(l, pod)[r])
                return !mst_nominee_blocks(&engine->cluster, stand_in, mst_pod_ref(pod));
    }
    return false;
}

bool mst_hold_exceeds_limit(struct mst_engine *engine, uint32_t stand_in)
{
    const struct mst_ledger *l = mst_ledger_of(engine);
    const uint32_t pod = mst_charged_for(&engine->cluster, stand_in);
    if (!l || mst_ledger_charge(l, pod).state != MST_CHARGE_NOMINATED)
        return false;
    MST_EACH_ANCESTOR (team, engine->share, mst_ledger_charge(l, pod).leaf)
        for (uint32_t r = 0; r < l->counters.n; r++)
            if (mst_ledger_amounts(l, pod)[r] &&
                engine->share->teams[team].loads[r].used > l->accounts[team].of[r].limit)
                return true;
    return false;
}
