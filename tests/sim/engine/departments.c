/*
 * departments.c - a world in which an outsider borrows all that a department leaves unused.
 *
 * A team's gang must reclaim exactly what it needs if the department's guarantee covers it, however
 * small the team's own is. A larger gang must evict nothing.
 */
#include "script.h"

enum { CPU = 4000 };
enum { TEAM, SIBLING, OUTSIDER, SECTION, DEPARTMENT };

/* The department has `guaranteed` nodes, and its team SIBLING at least `used` of them. */
static void declare(struct sim *s, int nodes, int guaranteed, int used)
{
    struct sim_world *w = &s->world;
    struct sim_queue *q = sim_declare_teams(s);
    const int own = sim_draw(w, guaranteed - used);
    w->queues.reclaim = SIM_RECLAIM_GUARANTEE;
    q[TEAM].parent = q[SIBLING].parent = q[SECTION].parent = DEPARTMENT;
    q[TEAM].guarantee.n[SIM_CPU] = own * CPU;
    if (sim_chance(w, 40)) {
        q[TEAM].parent = SECTION;
        q[SECTION].guarantee.n[SIM_CPU] = own * CPU;
    }
    q[SIBLING].guarantee.n[SIM_CPU] = (used + sim_draw(w, guaranteed - used - own + 1)) * CPU;
    q[DEPARTMENT].guarantee.n[SIM_CPU] = guaranteed * CPU;
    q[OUTSIDER].guarantee.n[SIM_CPU] = sim_draw(w, nodes - guaranteed + 1) * CPU;
    SIM_FEATURES(s, list);
}

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int nodes = 3 + sim_draw(w, SIM_NODES - 2);
    const int guaranteed = 2 + sim_draw(w, nodes - 2);
    const int used = sim_draw(w, guaranteed - 1);
    const int size = 1 + sim_draw(w, guaranteed - used + 1);
    declare(s, nodes, guaranteed, used);
    for (int node = 0; node < nodes; node++) {
        struct sim_pod shape = sim_shape(SIM_NONE, CPU, node < used ? SIBLING : OUTSIDER);
        shape.priority = 10 * sim_draw(w, 2);
        sim_add_plain_node(s, node, CPU);
        (void)sim_start_on(s, shape, node);
    }
    sim_wait(s, (1 + sim_draw(w, 100)) * SIM_SECOND);
    s->grace_s = sim_draw(w, 6);
    sim_submit_gang(s, size, CPU);
    sim_pass(s, 2);
    if (sim_chance(w, 25))
        sim_restart(s);
    sim_pass(s, 20);
    const int due = used + size <= guaranteed ? size : 0;
    if (sim_running_in(w, TEAM) != due)
        sim_flaw(s, SIM_FLAW_GUARANTEE,
                 "a gang runs %d of %d pods, while its department has %d nodes to claim",
                 sim_running_in(w, TEAM), size, guaranteed - used);
    if (sim_running_in(w, SIBLING) != used || sim_running_in(w, OUTSIDER) != nodes - used - due)
        sim_fail(s, "a claim of %d nodes has other victims than so many borrowers", due);
    s->counts[SIM_COUNT_DEPARTMENT_CLAIM] += due * CPU > w->queues.v[TEAM].guarantee.n[SIM_CPU];
    s->counts[SIM_COUNT_DEPARTMENT_EXCEEDED] += !due;
}

const struct sim_script sim_department = {
    .name = "department",
    .run = run,
    .args = "queues: {reclaim: Guarantee}, ",
    .features = { &sim_feature_queues },
};
