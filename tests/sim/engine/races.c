/*
 * races.c - a world in which jobs and a pod of another scheduler wait for the same node.
 *
 * Gangs and single pods must start at an exact time: at once if that pod cannot take their room,
 * when it is bound elsewhere or deleted, and otherwise after one second, however many there are.
 */
#include "sim.h"

enum { NODE_CPU = 4000, MEMBER_CPU = 1000, GANG = 5, NEXT_GANG = 3, MEMBERS = 4, ROUNDS = 4 };
enum { RIVAL_CPU = NODE_CPU - MEMBER_CPU + 1 }; /* No member fits beside it. */
enum { SHARED_NODE, UNKNOWN_NODE };
enum { TICKS = 10, TICK_NS = SIM_SECOND / TICKS };
enum rival {
    TOO_LARGE,
    HARMLESS,
    OTHER_ZONE,
    GATED,
    STALE,
    WINS,
    GOES_ELSEWHERE,
    DELETED,
    IDLE,
    FLOOD,
    RIVALS
};

static void expect_members(struct sim *s, int want, enum rival kind, int tick)
{
    int n = 0;
    for (const struct sim_pod *p = s->world.pods; p < s->world.pods + SIM_PODS; p++)
        n += p->live && !p->other_scheduler && p->node != SIM_NONE;
    if (n != want)
        sim_flaw(s, SIM_FLAW_SCRIPT, "%d members run instead of %d, with rival %d at tick %d", n,
                 want, kind, tick);
}

static void bind_rival(struct sim *s, int pod, int node)
{
    s->world.pods[pod].node = node;
    sim_send_pod(s, pod);
}

static void add_members(struct sim *s)
{
    const int groups[] = { sim_chance(&s->world, 50) ? GANG : SIM_NONE,
                           sim_chance(&s->world, 50) ? NEXT_GANG : SIM_NONE };
    for (int i = 0; i < MEMBERS; i++)
        sim_add_plain_pod(s, groups[i % 2], MEMBER_CPU, 0);
}

static void race(struct sim *s, enum rival kind)
{
    const int cpu = kind == TOO_LARGE ? NODE_CPU + 1 : RIVAL_CPU;
    const struct sim_pod shape = { .cpu = kind == HARMLESS ? 0 : cpu,
                                   .zone = kind == OTHER_ZONE ? 1 : SIM_NONE,
                                   .gated = kind == GATED };
    const int blocker = sim_add_rival(s, (struct sim_pod){ .cpu = NODE_CPU, .zone = SIM_NONE });
    bind_rival(s, blocker, SHARED_NODE);
    const int rival = sim_add_rival(s, shape);
    if (kind != STALE)
        add_members(s);
    sim_wait(s, 20 * SIM_SECOND);
    sim_remove_pod(s, blocker);
    if (kind == STALE) {
        sim_wait(s, SIM_SECOND);
        add_members(s);
    }
    const int ticks = kind <= STALE ? 0 : kind >= IDLE ? TICKS : sim_draw(&s->world, TICKS);
    for (int tick = 0; tick < ticks; tick++) {
        sim_wait(s, TICK_NS - 1);
        expect_members(s, 0, kind, tick);
        if (kind == FLOOD)
            (void)sim_add_rival(s, shape);
        sim_wait(s, 1);
    }
    if (kind == WINS || kind == GOES_ELSEWHERE)
        bind_rival(s, rival, kind == WINS ? SHARED_NODE : UNKNOWN_NODE);
    if (kind == DELETED)
        sim_remove_pod(s, rival);
    sim_wait(s, 0);
    expect_members(s, kind == WINS ? 0 : MEMBERS, kind, ticks);
    s->counts[SIM_COUNT_RIVAL_FIRST] += kind == WINS;
    s->counts[SIM_COUNT_RIVAL_FLOOD] += kind == FLOOD;
}

/* A job that has evicted a pod does not wait for its replacement, but does for its own equal. */
static void race_after_preemption(struct sim *s, bool equal)
{
    struct sim_pod shape = { .cpu = NODE_CPU, .zone = SIM_NONE, .priority = -1 };
    const int victim = sim_add_rival(s, shape);
    bind_rival(s, victim, SHARED_NODE);
    shape.priority += equal;
    (void)sim_add_rival(s, shape);
    const int members = sim_chance(&s->world, 50) ? MEMBERS / 2 : 1;
    for (int i = 0; i < members; i++)
        sim_add_plain_pod(s, members > 1 ? GANG : SIM_NONE, MEMBER_CPU, 0);
    sim_wait(s, 20 * SIM_SECOND);
    sim_remove_pod(s, victim);
    sim_wait(s, 0);
    expect_members(s, equal ? 0 : members, IDLE, 0);
    sim_wait(s, SIM_SECOND);
    expect_members(s, members, IDLE, TICKS);
    s->counts[SIM_COUNT_RIVAL_OUTRANKED] += !equal;
}

void sim_run_races(struct sim *s)
{
    struct sim_world *w = &s->world;
    s->calm = true;
    w->nodes[SHARED_NODE] =
        (struct sim_node){ .live = true, .cpu = NODE_CPU, .memory = 100, .pods = 20 };
    sim_send_node(s, SHARED_NODE);
    sim_add_plain_group(s, GANG, MEMBERS / 2);
    sim_add_plain_group(s, NEXT_GANG, MEMBERS / 2);
    for (int round = 0; round < ROUNDS && !s->failed; round++) {
        race(s, (enum rival)sim_draw(w, RIVALS));
        for (int i = 0; i < SIM_PODS; i++)
            if (w->pods[i].live)
                sim_remove_pod(s, i);
        sim_wait(s, 20 * SIM_SECOND);
    }
    race_after_preemption(s, sim_chance(w, 30));
}
