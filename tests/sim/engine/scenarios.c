/*
 * scenarios.c - fixed worlds for faults that need an exact order of events. All checks apply.
 */
#include "script.h"

enum { GANG = 5 };

static void expect_node(struct sim *s, int pod, int node)
{
    if (s->world.pods[pod].node != node)
        sim_fail(s, "p%d is on n%d instead of n%d", pod, s->world.pods[pod].node, node);
}

static void submit_gang(struct sim *s, int size, int64_t cpu)
{
    sim_add_plain_group(s, GANG, size);
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, sim_shape(GANG, cpu, 0));
}

/* A gang keeps a new node, and loses it just when its reservation is due for renewal. */
static void kept_node_lost(struct sim *s)
{
    s->world.grows = true;
    sim_add_plain_node(s, 0, 100);
    submit_gang(s, 2, 1000);
    sim_wait(s, 60 * SIM_SECOND);
    sim_add_plain_node(s, 1, 1000);
    sim_wait(s, 5 * SIM_SECOND);
    if (!s->world.groups[GANG].reserves)
        sim_fail(s, "the gang does not keep the new node");
    s->now += 400 * SIM_SECOND;
    sim_remove_node(s, 1);
    sim_wait(s, 5 * SIM_SECOND);
    if (s->world.groups[GANG].reserves)
        sim_fail(s, "the gang reserves without a node");
}

/* While a gang waits for another scheduler, the usage history puts another team first. */
static void history_ends_pause(struct sim *s)
{
    (void)sim_declare_teams(s);
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 16000);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 2000, 0), 0);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 1000, 1), 0);
    (void)sim_add_rival(s, sim_shape(SIM_NONE, 1000, 0));
    submit_gang(s, 4, 2000);
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 1));
    sim_wait(s, 0);
    expect_node(s, pod, SIM_NONE);
    if (mst_engine_deadline(s->engine, s->now) % SIM_SECOND)
        sim_fail(s, "the engine sleeps through the next change of the history");
    sim_wait(s, SIM_SECOND - s->now % SIM_SECOND);
    expect_node(s, pod, 0);
}

/* A pod returns to a node that has refused it, since the other is kept without a condition. */
static void refused_beside_kept_node(struct sim *s)
{
    s->world.grows = true;
    sim_declare_teams(s)[1].priority = 1;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 500);
    submit_gang(s, 2, 1000);
    sim_wait(s, 60 * SIM_SECOND);
    sim_add_plain_node(s, SIM_REFUSING_NODES, 2000);
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 500, 1));
    sim_wait(s, 3 * SIM_SECOND);
    expect_node(s, pod, 0);
}

#define SCENARIO(function) .name = #function, .run = function

const struct sim_script sim_scenarios[] = {
    { SCENARIO(kept_node_lost), .args = "assumedRuntime: 150s, horizon: 5m, " },
    { SCENARIO(history_ends_pause), .args = "queues: {usageHalfLife: 2m}, ",
      .features = { &sim_feature_queues } },
    { SCENARIO(refused_beside_kept_node), .args = "queues: {reclaim: Never}, ",
      .features = { &sim_feature_refusals, &sim_feature_queues } },
    { 0 },
};
