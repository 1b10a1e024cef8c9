/*
 * covers.c - worlds in which an owner claims its guarantee from a team that has covered pods too.
 *
 * That team's borrowers take minutes or hours to stop, or its service has grown over all nodes, or
 * has lost a node. The checks of queues judge the victims, and the owner must start in time.
 */
#include "script.h"

enum { NODE_CPU = 4000, TICK_S = 100, REPLICA_MEMORY = 10, LENDER = 0, OWNER = 1 };

static void declare(struct sim *s, int kept_nodes, int owned_nodes)
{
    struct sim_world *w = &s->world;
    struct sim_queue *teams = sim_declare_teams(s);
    teams[LENDER].guarantee.n[SIM_CPU] = kept_nodes * NODE_CPU;
    teams[OWNER].guarantee.n[SIM_CPU] = owned_nodes * NODE_CPU;
    teams[LENDER].guarantee.n[SIM_GPUS] = 2 * kept_nodes * sim_gpus(w, REPLICA_MEMORY);
    w->queues.reclaim = SIM_RECLAIM_GUARANTEE;
    w->queues.protects_covered = true;
    SIM_FEATURES(s, list);
    for (int i = 0; i < kept_nodes + owned_nodes; i++)
        sim_add_plain_node(s, i, NODE_CPU);
}

/* The owner submits so many pods of a whole node, which must start within the grace period. */
static void claim(struct sim *s, int count)
{
    struct sim_world *w = &s->world;
    for (int i = 0; i < count; i++)
        (void)sim_submit(s, sim_shape(SIM_NONE, NODE_CPU, OWNER));
    const int restart = sim_draw(w, 3 * s->grace_s / TICK_S + 3);
    for (int tick = 0; tick <= s->grace_s / TICK_S + 1 && !s->failed; tick++) {
        sim_pass_tick(s, TICK_S);
        if (tick == restart)
            sim_restart(s);
    }
    sim_pass_tick(s, TICK_S);
    if (!s->failed && sim_running_in(w, OWNER) != count)
        sim_flaw(s, SIM_FLAW_GUARANTEE, "an owner runs %d of %d pods", sim_running_in(w, OWNER),
                 count);
}

/* Some borrowers are deleted by their users, and the owner evicts the others. */
static void run_saving(struct sim *s, int kept, int owned)
{
    struct sim_world *w = &s->world;
    s->grace_s = w->saves_s = TICK_S * (1 + sim_draw(w, sim_chance(w, 50) ? 12 : 140));
    declare(s, kept, owned);
    for (int node = 0; node < kept + owned; node++) {
        (void)sim_start_on(s, sim_shape(SIM_NONE, NODE_CPU, LENDER), node);
        sim_wait(s, 2 * SIM_SECOND);
    }
    for (int pod = kept; pod < kept + owned; pod++)
        if (sim_chance(w, 50))
            sim_terminate(s, pod);
    sim_wait(s, sim_draw(w, 20) * SIM_SECOND);
    claim(s, owned);
}

/* Starts two replicas on each of so many nodes, the older ones spread over all. */
static void start_service(struct sim *s, int nodes)
{
    struct sim_pod shape = sim_shape(SIM_NONE, NODE_CPU / 2, LENDER);
    shape.memory = REPLICA_MEMORY;
    shape.controller = SIM_FIRST_SERVICE;
    for (int i = 0; i < 2 * nodes; i++) {
        (void)sim_start_on(s, shape, i % nodes);
        sim_wait(s, 2 * SIM_SECOND);
    }
}

static void run_grown(struct sim *s, int kept, int owned)
{
    s->grace_s = TICK_S;
    s->world.service_sizes[0] = 2 * (kept + owned);
    declare(s, kept, owned);
    start_service(s, kept + owned);
    claim(s, owned);
    if (!s->failed && sim_running_in(&s->world, LENDER) != 2 * kept)
        sim_fail(s, "a service keeps %d of %d replicas", sim_running_in(&s->world, LENDER),
                 2 * kept);
}

/* The service has the owner's only node too, and then loses one with its oldest replica. */
static void run_lost(struct sim *s, int kept)
{
    struct sim_world *w = &s->world;
    s->grace_s = TICK_S;
    w->gpus = true; /* Other replicas get no hold. */
    w->service_sizes[0] = 2 * (kept + 1);
    declare(s, kept, 1);
    start_service(s, kept + 1);
    sim_pass_tick(s, 10 * TICK_S);
    sim_remove_node(s, 0);
    for (int pod = 0; pod < SIM_PODS; pod++)
        if (w->pods[pod].live && w->pods[pod].node == 0)
            sim_remove_pod(s, pod);
    sim_wait(s, sim_draw(w, 60) * SIM_SECOND);
    (void)sim_submit(s, sim_shape(SIM_NONE, NODE_CPU / 2, OWNER));
    sim_pass_tick(s, 3 * TICK_S);
    if (!s->failed && sim_running_in(w, LENDER) != 2 * kept)
        sim_fail(s, "a service that has lost a node loses a replica within its guarantee");
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int kept = 1 + sim_draw(w, 3), owned = 1 + sim_draw(w, 3), kind = sim_draw(w, 4);
    if (kind == 0)
        run_grown(s, kept, owned);
    else if (kind == 1)
        run_lost(s, kept);
    else
        run_saving(s, kept, owned);
}

const struct sim_script sim_covers = {
    .name = "covers",
    .run = run,
    .args = "queues: {reclaim: Guarantee}, ",
    .features = { &sim_feature_queues, &sim_feature_services },
};
