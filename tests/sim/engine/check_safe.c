/*
 * check_safe.c - no other team evicts a pod that `muster jobs` would call safe (share/exposure.h).
 *
 * The engine is asked after its steps. An answer stands until the engine hears of a change to the
 * pod's own team, or to anything but pods and groups. The end of a standalone borrower is no such
 * change. Only a teammate that overstays by the manual's bound is excused (sim_may_take_cover).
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
            s->safe[i].uid = s->safe[i].borrower = 0;
}

static void withdraw_all(struct sim *s)
{
    for (int i = 0; i < SIM_PODS; i++)
        s->safe[i].uid = s->safe[i].borrower = 0;
}

static bool is_borrower(const struct sim *s, int pod, uint32_t uid)
{
    return uid && s->safe[pod].borrower == uid;
}

static void hearing(struct sim *s, const struct mst_object *object)
{
    if (object->kind == MST_KIND_POD) {
        const int pod = sim_index(object->u.meta.name);
        const bool ends = s->world.pods[pod].deleting || !s->world.pods[pod].live;
        /* The report of a refusal is about a pod that the world does not hold. */
        const bool stranger = mst_str_eq(object->u.meta.uid, MST_STR("refused"));
        if (!ends || stranger || !is_borrower(s, pod, (uint32_t)sim_index(object->u.meta.uid)))
            note_change(s, pod);
    } else if (object->kind == MST_KIND_POD_GROUP) {
        for (int i = 0; i < SIM_PODS; i++)
            if (s->world.pods[i].group == sim_index(object->u.meta.name))
                note_change(s, i);
    } else {
        withdraw_all(s);
    }
}

static bool teammate_overstays(const struct sim *s, int leaf)
{
    for (const struct sim_pod *p = s->world.pods; p < s->world.pods + SIM_PODS; p++)
        if (p->live && p->deleting && p->charge.maybe >> leaf & 1 && sim_may_take_cover(s, p))
            return true;
    return false;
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
        !sim_excuse(s, SIM_EXCUSE_TEAMMATE_LINGERS, teammate_overstays(s, leaf)))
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
        if (kind == MST_EXPOSURE_NONE || c->pods.v[row].placeholder)
            continue;
        const int pod = sim_index(c->pods.v[row].name);
        const uint32_t uid = (uint32_t)sim_index(c->pods.v[row].uid);
        const bool is_alone = s->world.pods[pod].group == SIM_NONE;
        s->safe[pod].borrower = all[row].borrows && is_alone ? uid : 0;
        if (mst_is_exposed(kind) || s->safe[pod].uid == uid || sim_may_be_victim(s, pod))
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
        if (s->safe[i].evicted && !is_borrower(s, i, s->world.pods[i].uid))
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
