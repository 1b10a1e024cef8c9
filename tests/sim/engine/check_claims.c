/*
 * check_claims.c - no device is allocated twice, and a pod is bound only with its devices and its
 * volume.
 */
#include "fit.h"

static void check_devices(struct sim *s, int pod, int node)
{
    const struct sim_world *w = &s->world;
    const struct sim_pod *p = &w->pods[pod];
    const struct sim_claim *c = sim_claim_of(w, pod);
    const enum sim_device device = p->extras.device;
    if (!c || !c->units || c->consumers[pod] != p->uid) {
        sim_fail(s, "p%d is bound before its claim is allocated and reserved for it", pod);
        return;
    }
    if (__builtin_popcount(c->units) != sim_units_for(device) ||
        c->pool != sim_pool_for(device, c->pool % SIM_NODES))
        sim_fail(s, "claim %s of p%d has other devices than it requests", c->name.p, pod);
    if (!sim_pool_reaches(w, c->pool, node) && s->node_changed[node] < s->attempts[pod].step)
        sim_fail(s, "p%d is bound to n%d, which cannot reach pool %d", pod, node, c->pool);
}

static void effect(struct sim *s, const struct mst_effect *e)
{
    if (e->kind != MST_EFFECT_BIND)
        return;
    const int pod = sim_index(e->name), node = sim_index(e->node);
    const struct sim_pod *p = &s->world.pods[pod];
    if (p->extras.device && sim_waits(p))
        check_devices(s, pod, node);
    if (p->extras.volume && (!p->pvc.bound || (s->node_changed[node] < s->attempts[pod].step &&
                                               !sim_volume_reaches(&s->world, p, node))))
        sim_fail(s, "p%d is bound to n%d without a volume there", pod, node);
}

static void step(struct sim *s)
{
    const struct sim_world *w = &s->world;
    unsigned taken[SIM_POOLS] = { 0 };
    for (uint32_t i = 0; i < w->claims.n; i++) {
        const struct sim_claim *c = &w->claims.v[i];
        if (!c->live || c->abandoned) /* No pod uses the devices of either. */
            continue;
        if (taken[c->pool] & c->units)
            sim_fail(s, "units %x of pool %d are allocated to claim %s and to another",
                     taken[c->pool] & c->units, c->pool, c->name.p);
        taken[c->pool] |= c->units;
    }
}

const struct sim_check sim_check_claims = { .effect = effect, .step = step };
