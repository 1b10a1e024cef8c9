/*
 * relocations.c - a world in which a running gang loses a node, and spare nodes lie in all zones.
 *
 * The replacement must start on a spare node, within the gang's zone if that is required. A node
 * that a waiting gang has reserved is the last choice.
 */
#include "holds.h"
#include "script.h"

enum { GANG = SIM_SCENARIO_GANG, WAITING = 3, SIZE = 2, CPU = 4000, SPARE_MEMORY = 100 };
enum { BUSY_NODE = SIM_NODES - 1, BUSY_CPU = 100, BUSY_MEMORY = 10000 };

static void add_node(struct sim *s, int node, int zone, int memory)
{
    s->world.nodes[node] =
        (struct sim_node){ .live = true, .cpu = CPU, .memory = memory, .pods = 20, .zone = zone };
    sim_send_node(s, node);
}

/* A gang waits for the busy node. Returns the nodes that it reserves meanwhile, a bit each. */
static unsigned reserve_spare_node(struct sim *s)
{
    struct sim_pod helper = sim_shape(SIM_NONE, BUSY_CPU, 0);
    helper.memory = BUSY_MEMORY;
    s->world.nodes[BUSY_NODE] =
        (struct sim_node){ .live = true, .cpu = BUSY_CPU, .memory = BUSY_MEMORY, .pods = 20 };
    sim_send_node(s, BUSY_NODE);
    (void)sim_start_on(s, helper, BUSY_NODE);
    sim_add_plain_group(s, WAITING, 2);
    helper.group = WAITING;
    (void)sim_submit(s, helper);
    struct sim_pod shape = sim_shape(WAITING, CPU, 0);
    shape.memory = SPARE_MEMORY;
    shape.zone = sim_draw(&s->world, SIM_ZONES);
    const int worker = sim_submit(s, shape);
    sim_wait(s, 10 * SIM_SECOND);
    return sim_reserved_for(s, worker);
}

static void lose_member(struct sim *s, int pod)
{
    struct sim_world *w = &s->world;
    const int node = w->pods[pod].node;
    switch (sim_draw(w, 3)) {
    case 0:
        sim_remove_node(s, node);
        sim_remove_pod(s, pod);
        break;
    case 1: sim_silence_node(s, node); break;
    default:
        w->nodes[node].tainted = true;
        sim_send_node(s, node);
        sim_finish_pod(s, pod, false);
        break;
    }
}

/* `nodes` has a bit for each right choice. */
static void expect_among(struct sim *s, const char *what, int node, unsigned nodes)
{
    if (node == SIM_NONE && nodes)
        sim_flaw(s, SIM_FLAW_PLACEMENT, "the %s has no node, although n%d is free", what,
                 __builtin_ctz(nodes));
    if (node != SIM_NONE && !(nodes >> node & 1))
        sim_flaw(s, SIM_FLAW_PLACEMENT, "the %s takes n%d, which is reserved or in another zone",
                 what, node);
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    w->reserve_after_s = 2;
    for (int node = 0; node < SIZE; node++)
        add_node(s, node, 0, SPARE_MEMORY / 2);
    sim_submit_gang(s, SIZE, CPU);
    w->groups[GANG].one_zone = sim_chance(w, 60);
    sim_send_group(s, GANG);
    sim_wait(s, 60 * SIM_SECOND);
    unsigned usable = 0;
    for (int node = SIZE + sim_draw(w, BUSY_NODE - SIZE); node >= SIZE; node--) {
        add_node(s, node, sim_draw(w, SIM_ZONES), SPARE_MEMORY);
        if (!w->groups[GANG].one_zone || w->nodes[node].zone == 0)
            usable |= 1u << node;
    }
    const unsigned reserved = sim_chance(w, 80) ? reserve_spare_node(s) : 0;
    const unsigned best = (usable & ~reserved) ? usable & ~reserved : usable;
    if (s->failed)
        return;
    lose_member(s, sim_draw(w, SIZE));
    sim_wait(s, (3 + sim_draw(w, 30)) * SIM_SECOND);
    sim_check_holds.rest(s, SIM_EARLY);
    expect_among(s, "stand-in", s->holds.n ? s->holds.v[0].node : SIM_NONE, best);
    const int replacement = sim_submit(s, sim_shape(GANG, CPU, 0));
    sim_wait(s, 3 * SIM_SECOND);
    expect_among(s, "replacement", w->pods[replacement].node, best);
    s->counts[SIM_COUNT_RELOCATED] += usable != 0;
    s->counts[SIM_COUNT_RELOCATED_UNRESERVED] += best != usable;
    s->counts[SIM_COUNT_DOMAIN_KEPT] += !usable;
}

const struct sim_script sim_relocation = { .name = "relocation",
                                           .run = run,
                                           .args = "reserveAfter: 2s, " };
