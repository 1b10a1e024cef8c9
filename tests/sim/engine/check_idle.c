/*
 * check_idle.c - every free card has one reason, and the reasons add up to what the world has free.
 *
 * At rest, the device plugin's cards are compared with the world. Prying runs ask after each step.
 */
#include "explain/idle.h"
#include "sim.h"

static int64_t sum_of(struct sim *s, const int64_t *by_reason)
{
    int64_t sum = 0;
    for (int reason = 0; reason < MST_IDLE_REASONS; reason++) {
        if (by_reason[reason] < 0)
            sim_flaw(s, SIM_FLAW_REPORT, "a negative number of cards is %s",
                     mst_idle_reason_names[reason]);
        sum += by_reason[reason];
    }
    return sum;
}

static struct mst_idle ask(struct sim *s, struct mst_arena *arena)
{
    const struct mst_idle idle = mst_idle_of(s->engine, s->now, arena);
    int64_t difference = 0;
    for (uint32_t i = 0; i < idle.accelerators.n; i++) {
        const struct mst_idle_accelerator *a = &idle.accelerators.v[i];
        const int64_t free = sum_of(s, a->milli);
        if (free > a->total_milli)
            sim_flaw(s, SIM_FLAW_REPORT, "more of %.*s is free than there is", MST_ARG(a->name));
        difference += free;
        s->counts[SIM_COUNT_IDLE_KEPT] += a->milli[MST_IDLE_HELD] + a->milli[MST_IDLE_RESERVED] > 0;
    }
    for (uint32_t row = 0; row < mst_engine_cluster(s->engine)->nodes.count; row++)
        difference -= sum_of(s, idle.nodes[row].milli);
    if (difference)
        sim_flaw(s, SIM_FLAW_REPORT, "the free cards of the nodes are not those of the cluster");
    return idle;
}

static void step(struct sim *s)
{
    MST_AUTO(mst_arena) arena = { 0 };
    if (s->o.prying)
        (void)ask(s, &arena);
}

static void rest(struct sim *s, enum sim_stage stage)
{
    struct sim_world *w = &s->world;
    MST_AUTO(mst_arena) arena = { 0 };
    const struct mst_idle idle = ask(s, &arena);
    (void)stage;
    if (!w->gpus || idle.accelerators.n != 1)
        return;
    for (int n = 0; n < SIM_NODES; n++) {
        int64_t free = sim_node_gpus(w, &w->nodes[n]);
        if (!w->nodes[n].live || !free)
            continue;
        for (int i = 0; i < SIM_PODS; i++)
            free -= w->pods[i].live && w->pods[i].node == n ? sim_gpus(w, w->pods[i].memory) : 0;
        free = 1000 * MST_MAX(free, (int64_t)0);
        const uint32_t row =
            mst_nodes_row(&mst_engine_cluster(s->engine)->nodes, sim_node_sym(w, n));
        const int64_t *by_reason = idle.nodes[row].milli;
        if (sum_of(s, by_reason) != free)
            sim_flaw(s, SIM_FLAW_REPORT, "the reasons of n%d do not add up to its free cards", n);
        if (w->nodes[n].unschedulable && by_reason[MST_IDLE_CLOSING] != free)
            sim_flaw(s, SIM_FLAW_REPORT, "n%d takes no pods, but its free cards are not closing",
                     n);
    }
}

const struct sim_check sim_check_idle = { .step = step, .rest = rest };
