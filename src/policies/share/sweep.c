/*
 * sweep.c - requeues the jobs that are parked for lack of nodes, once their queue stops them.
 *
 * Their refusal tells autoscalers that nodes would not help. A queue that hovers at its limit would
 * have all its pods' conditions rewritten twice for each job that ends, so a leaf rests after a
 * sweep that found some. Until then, such jobs neither start nor reserve.
 */
#include "share/share_internal.h"

#define REST_NS (300 * MST_NS_PER_S)
/* Equal pods are parked behind one another, so each sweep uncovers the next. */
#define SEQUEL_NS MST_NS_PER_S

static void request(struct mst_share *s, uint32_t leaf)
{
    struct mst_team_state *t = &s->teams[leaf];
    const int64_t now_ns = s->engine->now_ns;
    const int64_t due_ns =
        now_ns <= t->swept_ns + SEQUEL_NS ? now_ns : MST_MAX(now_ns, t->swept_ns + REST_NS);
    t->sweep_ns = MST_MIN(t->sweep_ns, due_ns);
    s->sweep_ns = MST_MIN(s->sweep_ns, due_ns);
}

static void sweep(struct mst_share *s, struct mst_team_state *t)
{
    const struct mst_roster *parked = &t->rosters[MST_ROSTER_PARKED];
    uint64_t admitted = 0; /* a shape; reserved room may stop a later one, which can wait */
    t->sweep_ns = INT64_MAX;
    for (uint32_t i = 0; i < parked->n; i++) {
        const struct mst_roster_entry *e = mst_roster_at(parked, i);
        const uint64_t kind = e->shape + mst_cap_stop(s, &s->jobs.v[e->slot]).kind;
        if (kind == admitted || mst_job_is_admitted(s, e->slot)) {
            admitted = kind;
            continue;
        }
        mst_group_log_add(&s->requeues, e->slot);
        t->swept_ns = s->engine->now_ns;
    }
}

void mst_sweep_poll(struct mst_share *s)
{
    const struct mst_team_tree *tree = s->ledger.tree;
    for (uint32_t i = 0; tree && i < s->tightened.rows.n; i++)
        for (uint32_t team = s->tightened.rows.v[i];
             team < tree->teams.v[s->tightened.rows.v[i]].end; team++)
            if (s->teams[team].rosters[MST_ROSTER_PARKED].n)
                request(s, team);
    mst_group_log_clear(&s->tightened);
    if (s->engine->now_ns < s->sweep_ns)
        return;
    s->sweep_ns = INT64_MAX;
    for (uint32_t team = 0; team < s->team_count; team++) {
        if (s->teams[team].sweep_ns <= s->engine->now_ns)
            sweep(s, &s->teams[team]);
        s->sweep_ns = MST_MIN(s->sweep_ns, s->teams[team].sweep_ns);
    }
}
