/*
 * slots.c - a world in which a gang reserves nodes under maxRunningJobs, and small jobs follow.
 *
 * The small jobs fit beside the reservation. They must get every slot but one, and the gang must
 * start as soon as its nodes are free.
 */
#include "script.h"

enum { GANG = SIM_SCENARIO_GANG, CPU = 4000, SMALL_CPU = 100 };
enum { TEAM, SIBLING, OUTSIDER, DEPARTMENT };

static void run(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_queue *q = sim_declare_teams(s);
    const int size = 2 + sim_draw(w, 3);
    const int cap = 1 + sim_draw(w, 4);
    const int capped = sim_chance(w, 50) ? TEAM : DEPARTMENT;
    w->reserve_after_s = 2;
    q[TEAM].parent = q[SIBLING].parent = DEPARTMENT;
    q[capped].capped = true;
    q[capped].max_running_jobs = cap;
    SIM_FEATURES(s, list);
    for (int node = 0; node < size; node++)
        sim_add_plain_node(s, node, CPU + cap * SMALL_CPU);
    const int blocker = sim_start_on(s, sim_shape(SIM_NONE, CPU, OUTSIDER), 0);
    sim_submit_gang(s, size, CPU);
    sim_wait(s, 10 * SIM_SECOND);
    for (int i = 0; i < cap; i++) {
        const int team = capped == DEPARTMENT && sim_chance(w, 50) ? SIBLING : TEAM;
        (void)sim_submit(s, sim_shape(SIM_NONE, SMALL_CPU, team));
        sim_wait(s, (1 + sim_draw(w, 30)) * SIM_SECOND);
    }
    sim_finish_pod(s, blocker, true);
    sim_wait(s, 3 * SIM_SECOND);
    if (sim_running(w, GANG) != size || sim_running(w, SIM_NONE) != cap - 1)
        sim_flaw(s, SIM_FLAW_SCRIPT,
                 "later jobs have %d of %d slots, and a gang that reserved runs %d of %d pods",
                 sim_running(w, SIM_NONE), cap, sim_running(w, GANG), size);
    s->counts[SIM_COUNT_SLOT_RESERVED]++;
}

const struct sim_script sim_slots = {
    .name = "slots",
    .run = run,
    .args = "reserveAfter: 2s, queues: {reclaim: Never}, ",
    .features = { &sim_feature_queues },
};
