/*
 * hoards.c - a world in which one team's gangs wait for the same busy node, and reserve idle ones.
 *
 * Each gang alone fits the team's guarantee. Their reservations together must keep its limit, and
 * must not delay another team's guaranteed pods.
 */
#include "backlog/holdings.h"
#include "script.h"

enum { NODE_CPU = 4000, HELPER_CPU = 100, BUSY_NODE = SIM_NODES - 1, BUSY_MEMORY = 10000 };
enum { HOARDER, OTHER };

static void check_limit(struct sim *s)
{
    const mst_holdings all = mst_holdings_of(s->engine, &s->world.event);
    int64_t cpu = HELPER_CPU;
    for (uint32_t i = 0; i < all.n; i++)
        for (uint32_t k = 0; k < all.v[i].amounts.n; k++)
            if (mst_str_is(all.v[i].amounts.v[k].resource, "cpu"))
                cpu += all.v[i].amounts.v[k].amount;
    if (!all.n)
        sim_flaw(s, SIM_FLAW_HOLD, "no gang of a team reserves, although each fits its guarantee");
    if (cpu > s->world.queues.v[HOARDER].limit.n[SIM_CPU])
        sim_fail(s, "a team uses and reserves %lld cpu, above its limit", (long long)cpu);
}

static void submit_gangs(struct sim *s, int count)
{
    struct sim_pod helper = sim_shape(SIM_NONE, HELPER_CPU, HOARDER);
    helper.memory = BUSY_MEMORY;
    helper.extras.deadline_s = sim_chance(&s->world, 70) ? 36000 : 0;
    (void)sim_start_on(s, helper, BUSY_NODE);
    helper.memory = BUSY_MEMORY / SIM_GROUPS;
    for (helper.group = 0; helper.group < count; helper.group++) {
        sim_add_plain_group(s, helper.group, 2);
        (void)sim_submit(s, helper);
        (void)sim_submit(s, sim_shape(helper.group, NODE_CPU, HOARDER));
        sim_wait(s, sim_draw(&s->world, 30) * SIM_SECOND);
    }
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_queue *teams = sim_declare_teams(s);
    const int nodes = 2 + sim_draw(w, SIM_GROUPS - 1), own = 1 + sim_draw(w, nodes - 1);
    w->queues.reclaim = SIM_RECLAIM_GUARANTEE;
    w->queues.by_pool = sim_chance(w, 30);
    teams[HOARDER].guarantee.n[SIM_CPU] = own * NODE_CPU + NODE_CPU / 2;
    teams[OTHER].guarantee.n[SIM_CPU] = (nodes - own) * NODE_CPU;
    if (sim_chance(w, 60))
        teams[HOARDER].limit.n[SIM_CPU] =
            teams[HOARDER].guarantee.n[SIM_CPU] + sim_draw(w, 2) * NODE_CPU;
    SIM_FEATURES(s, list);
    for (int i = 0; i < nodes; i++)
        sim_add_plain_node(s, i, NODE_CPU);
    w->nodes[BUSY_NODE] =
        (struct sim_node){ .live = true, .cpu = NODE_CPU / 2, .memory = BUSY_MEMORY, .pods = 20 };
    sim_send_node(s, BUSY_NODE);
    submit_gangs(s, nodes);
    sim_wait(s, (w->reserve_after_s + 120) * SIM_SECOND);
    check_limit(s);
    for (int i = own; i < nodes; i++) {
        const int pod = sim_submit(s, sim_shape(SIM_NONE, NODE_CPU, OTHER));
        sim_wait(s, 3 * SIM_SECOND);
        if (sim_waits(&w->pods[pod]))
            sim_flaw(s, SIM_FLAW_GUARANTEE,
                     "the guaranteed p%d waits for reservations beyond another guarantee", pod);
    }
    s->counts[SIM_COUNT_HOARD]++;
}

const struct sim_script sim_hoard = {
    .name = "hoard",
    .run = run,
    .args = "queues: {poolLabel: zone, reclaim: Guarantee}, ",
    .features = { &sim_feature_queues, &sim_feature_reservations },
};
