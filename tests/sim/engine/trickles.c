/*
 * trickles.c - a world in which nodes keep opening for a gang that never fits, while a pod waits.
 *
 * The gang must keep the nodes for 40 minutes if new ones keep joining, and for 10 minutes if one
 * node flaps. Then the pod must start. A gang that is far too large keeps nothing.
 */
#include "script.h"

enum { CPU = 4000, KEEP_S = 600, ALLOWANCE_S = 2400, SLACK_S = 5 };

static void set_closed(struct sim *s, int node, bool closed)
{
    struct sim_node *n = &s->world.nodes[node];
    n->tainted = closed && sim_chance(&s->world, 50);
    n->unschedulable = closed && !n->tainted;
    sim_changed(s, node, SIM_NONE);
    sim_send_node(s, node);
}

/* Returns the pod that waits behind the gang. */
static int submit_jobs(struct sim *s, int size)
{
    sim_wait(s, SIM_SECOND);
    sim_submit_gang(s, size, CPU);
    sim_wait(s, SIM_SECOND);
    const int pod = sim_submit(s, sim_shape(SIM_NONE, CPU, 0));
    sim_wait(s, (10 + sim_draw(&s->world, 400)) * SIM_SECOND);
    return pod;
}

static void expect_start(struct sim *s, int pod, int64_t opened_s, int kept_s)
{
    const struct sim_pod *p = &s->world.pods[pod];
    if (sim_waits(p) || p->started_s > opened_s + kept_s + SLACK_S)
        sim_flaw(s, SIM_FLAW_HOLD, "a gang that never fits keeps nodes for more than %d s", kept_s);
    else if (p->started_s < opened_s + kept_s)
        sim_flaw(s, SIM_FLAW_HOLD, "a gang keeps the nodes that open for less than %d s", kept_s);
}

static void trickle(struct sim *s)
{
    const bool far_too_large = sim_chance(&s->world, 25);
    sim_add_plain_node(s, SIM_NODES - 1, far_too_large ? CPU : 4 * CPU);
    set_closed(s, SIM_NODES - 1, true);
    const int pod = submit_jobs(s, SIM_NODES + 1);
    const int64_t opened_s = s->now / SIM_SECOND;
    for (int node = 0; s->now / SIM_SECOND <= opened_s + ALLOWANCE_S + SLACK_S && !s->failed;
         node++) {
        sim_add_plain_node(s, node, CPU);
        sim_wait(s, (KEEP_S - SLACK_S - sim_draw(&s->world, KEEP_S / 3)) * SIM_SECOND);
    }
    expect_start(s, pod, opened_s, far_too_large ? 0 : ALLOWANCE_S);
    s->counts[SIM_COUNT_TRICKLE]++;
}

static void flap(struct sim *s)
{
    const int size = 2 + sim_draw(&s->world, 3);
    for (int node = 0; node < size; node++) {
        sim_add_plain_node(s, node, CPU);
        set_closed(s, node, true);
    }
    const int pod = submit_jobs(s, size);
    const int64_t opened_s = s->now / SIM_SECOND;
    while (s->now / SIM_SECOND <= opened_s + KEEP_S + 2 * SLACK_S && !s->failed) {
        set_closed(s, 0, false);
        sim_wait(s, (60 + sim_draw(&s->world, KEEP_S / 2)) * SIM_SECOND);
        set_closed(s, 0, true);
        sim_wait(s, 2 * SIM_SECOND);
    }
    expect_start(s, pod, opened_s, KEEP_S);
    s->counts[SIM_COUNT_FLAP]++;
}

static void run(struct sim *s)
{
    s->world.grows = true;
    if (sim_chance(&s->world, 50))
        trickle(s);
    else
        flap(s);
}

const struct sim_script sim_trickle = { .name = "trickle", .run = run };
