/*
 * check_safe.c - no other team evicts a pod that `muster jobs` would call safe (share/exposure.h).
 *
 * The engine is asked after its steps. An answer stands until the engine hears of a change to the
 * pod's own team, or to anything but pods and groups. A deleted teammate that overstays is excused,
 * because it takes the team's guarantee from then on.
 *
 * Not here: what protects a pod by the world's own arithmetic (check_queues_reclaim.c).
 */
#include "queues.h"

#include "share/exposure.h"
#include "share/ledger.h"

static unsigned teams_of(const struct sim_pod *p)
{
    return p->charge.maybe & ~(1u << SIM_CLUSTER);
}

/* Exempt pods, which have no team, take capacity from all. */
static void note_change(struct sim *s, int pod)
{
    const unsigned teams = teams_of(&s->world.pods[pod]) | s->safe[pod].teams;
    for (int i = 0; i < SIM_PODS; i++)
        if (!teams || teams & s->safe[i].teams)
            s->safe[i].uid = 0;
}

static void withdraw_all(struct sim *s)
{
    for (int i = 0; i < SIM_PODS; i++)
        s->safe[i].uid = 0;
}

static void hearing(struct sim *s, const struct mst_object *object)
{
    if (object->kind == MST_KIND_POD) {
        note_change(s, sim_index(object->u.meta.name));
    } else if (object->kind == MST_KIND_POD_GROUP) {
        for (int i = 0; i < SIM_PODS; i++)
            if (s->world.pods[i].group == sim_index(object->u.meta.name))
                note_change(s, i);
    } else {
        withdraw_all(s);
    }
}

static bool teammate_lingers(struct sim *s, const struct mst_effect *eviction)
{
    const struct mst_ledger *l = mst_ledger_of(s->engine);
    const uint32_t row = mst_cluster_pod(mst_engine_cluster(s->engine),
                                         sim_sym(&s->world, "default"), eviction->name);
    const uint32_t leaf = mst_ledger_charge(l, row).leaf;
    bool lingers = false;
    for (uint32_t k = 0; leaf != MST_TEAM_NONE && k < l->counters.n; k++)
        lingers |= l->accounts[leaf].of[k].lingering > 0;
    return lingers;
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (!s->world.queues.on || e->kind != MST_EFFECT_EVICT)
        return;
    const int pod = sim_index(e->name);
    s->safe[pod].evicted = true;
    if (s->attempted == SIM_NONE || sim_is_release(e) || sim_is_move(e) ||
        s->safe[pod].uid != (uint32_t)sim_index(e->uid))
        return;
    const int own = sim_leaf_of(&s->world.pods[s->attempted]);
    const int leaf = sim_leaf_of(&s->world.pods[pod]);
    if (own != SIM_NONE && leaf != SIM_NONE && own != leaf &&
        !sim_excuse(s, SIM_EXCUSE_TEAMMATE_LINGERS, teammate_lingers(s, e)))
        sim_fail(s, "p%d is evicted for p%d of another team, although it was called safe", pod,
                 s->attempted);
}

static void ask(struct sim *s)
{
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_cluster *c = mst_engine_cluster(s->engine);
    const struct mst_exposure *all = mst_exposures_of(s->engine, &arena);
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const mst_exposure_kind kind = all[row].kind;
        if (kind == MST_EXPOSURE_NONE || mst_is_exposed(kind))
            continue;
        const int pod = sim_index(c->pods.v[row].name);
        const uint32_t uid = (uint32_t)sim_index(c->pods.v[row].uid);
        if (s->safe[pod].uid == uid || sim_may_be_victim(s, pod))
            continue;
        s->safe[pod].uid = uid;
        sim_trace(s, "  p%d is called safe, of kind %d\n", pod, (int)kind);
        s->counts[kind == MST_SAFE_SHIELDED ? SIM_COUNT_CALLED_SHIELDED : SIM_COUNT_CALLED_SAFE]++;
    }
}

/* The question waits for the ledger, because the moment at which that catches up decides ties. */
static void step(struct sim *s)
{
    if (!s->world.queues.on)
        return;
    for (int i = 0; i < SIM_PODS; i++) {
        if (s->safe[i].evicted)
            note_change(s, i);
        s->safe[i].evicted = false;
    }
    if (mst_ledger_lags(s->engine))
        return;
    for (int i = 0; i < SIM_PODS; i++)
        s->safe[i].teams = teams_of(&s->world.pods[i]);
    ask(s);
}

const struct sim_check sim_check_safe = {
    .effect = effect, .step = step, .hearing = hearing, .restarted = withdraw_all
};
