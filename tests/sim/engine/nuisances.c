/*
 * nuisances.c - worlds in which one broken node, impatient job or drain must cost little, while
 * leaders change.
 */
#include "script.h"

enum { CPU = 4000, FOUR_GPUS = 25, EIGHT_GPUS = 45, JOB = 1, TICK_S = 10, MINUTE_S = 60 };

static void configure(struct sim *s, struct mst_buf *args)
{
    s->world.gpus = true;
    s->world.queues.on = sim_chance(&s->world, 40);
    if (s->world.queues.on)
        mst_buf_text(args, "queues: {source: ConfigMap}, ");
    s->world.evicts_always = sim_chance(&s->world, 40);
    if (s->world.evicts_always)
        mst_buf_text(args, "evictForRestart: Always, ");
}

static struct sim_pod whole_node(int group)
{
    struct sim_pod shape = sim_shape(group, CPU, 0);
    shape.memory = EIGHT_GPUS;
    return shape;
}

static void add_nodes(struct sim *s, int count)
{
    const bool teams = s->world.queues.on;
    for (int i = 0; i < count; i++)
        sim_add_plain_node(s, i, CPU);
    (void)sim_declare_teams(s);
    SIM_FEATURES(s, list);
    s->world.queues.on = teams;
}

static void maybe_fail_over(struct sim *s, int percent)
{
    if (!sim_chance(&s->world, percent))
        return;
    s->world.restarts = true;
    sim_restart(s);
}

/* ---- a node that refuses pods ---- */

/* Returns how many pods node 0 has refused meanwhile. */
static int refuse_for(struct sim *s, int seconds, int failover_percent)
{
    int refused = 0;
    for (; seconds > 0 && !s->failed; seconds -= TICK_S) {
        sim_wait(s, TICK_S * SIM_SECOND);
        for (int i = 0; i < SIM_PODS; i++) {
            if (!s->world.pods[i].live || s->world.pods[i].node != 0)
                continue;
            sim_refuse_pod(s, i);
            (void)sim_submit(s, whole_node(SIM_NONE));
            refused++;
            break;
        }
        sim_wait(s, 0);
        maybe_fail_over(s, failover_percent);
    }
    return refused;
}

static void run_broken_node(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int nodes = 2 + sim_draw(w, 3);
    w->success_watch = sim_chance(w, 50);
    add_nodes(s, nodes);
    for (int i = 1; i < nodes; i++)
        (void)sim_start_on(s, whole_node(SIM_NONE), i);
    w->nodes[0].refuses = true;
    (void)sim_submit(s, whole_node(SIM_NONE));
    if (refuse_for(s, MINUTE_S, 0) != 3 || refuse_for(s, 28 * MINUTE_S, 1))
        sim_fail(s, "a node does not stay closed after three refusals");
    if (refuse_for(s, 5 * MINUTE_S, 0) != 1)
        sim_fail(s, "a closed node does not get exactly one trial");
    maybe_fail_over(s, 50);
    w->nodes[0].refuses = false;
    for (int cordoned = 1; cordoned >= 0; cordoned--) {
        w->nodes[0].unschedulable = cordoned;
        sim_changed(s, 0, SIM_NONE);
        sim_send_node(s, 0);
    }
    sim_wait(s, 2 * TICK_S * SIM_SECOND);
    if (sim_running(w, SIM_NONE) != nodes)
        sim_fail(s, "a repaired node stays closed");
    s->counts[SIM_COUNT_NODE_CLOSED]++;
}

/* ---- a pod that gives up before its victim has gone ---- */

static void run_impatient_pod(struct sim *s)
{
    struct sim_world *w = &s->world;
    add_nodes(s, 1);
    const int victim = sim_start_on(s, whole_node(SIM_NONE), 0);
    struct sim_pod shape = whole_node(SIM_NONE);
    shape.priority = 10;
    s->grace_s = 2 * TICK_S;
    const int urgent = sim_submit(s, shape);
    int evictions = 0;
    for (int launch = 0; launch < 7 && !s->failed; launch++) {
        sim_pass(s, TICK_S / 2);
        /* A count below the suspension is not stored. */
        maybe_fail_over(s, launch < 2 ? 0 : 30);
        sim_pass(s, TICK_S / 2);
        evictions += w->pods[victim].deleting;
        sim_remove_pod(s, urgent);
        sim_pass(s, 2 * TICK_S);
        if (!w->pods[victim].live)
            sim_recreate_pod(s, victim);
        sim_pass(s, TICK_S);
        sim_recreate_pod(s, urgent);
    }
    sim_pass(s, 3 * MINUTE_S);
    if (evictions != 2 || sim_waits(&w->pods[urgent]))
        sim_fail(s, "an impatient pod has caused %d evictions, or stays suspended", evictions);
    s->counts[SIM_COUNT_SUSPENDED]++;
}

/* ---- a gang whose node does not return ---- */

static void add_job(struct sim *s, int group, int size, int64_t gpus)
{
    struct sim_pod shape = whole_node(group);
    shape.memory = gpus;
    s->world.groups[group] = (struct sim_group){ .form = SIM_OWNER,
                                                 .owner_kind = JOB,
                                                 .live = true,
                                                 .gang = true,
                                                 .min = size,
                                                 .zone = SIM_NONE };
    sim_send_group(s, group);
    for (int i = 0; i < size; i++)
        (void)sim_submit(s, shape);
    sim_wait(s, MINUTE_S * SIM_SECOND);
}

static void run_lost_node(struct sim *s)
{
    struct sim_world *w = &s->world;
    const int size = 2 + sim_draw(w, 2), other = 2 + sim_draw(w, 2);
    const bool failed = sim_chance(w, 30), joined = sim_chance(w, 60), small = sim_chance(w, 25);
    const int old_nodes = joined ? size : size + other;
    w->grows = true; /* Nodes then show when they were created. */
    add_nodes(s, old_nodes);
    add_job(s, 0, size, small ? FOUR_GPUS : EIGHT_GPUS);
    for (int i = old_nodes; i < size + other; i++)
        sim_add_plain_node(s, i, CPU);
    add_job(s, 1, other, EIGHT_GPUS);
    const int node = w->pods[0].node;
    if (failed)
        sim_silence_node(s, node);
    sim_wait(s, SIM_SECOND);
    sim_remove_node(s, node);
    sim_remove_pod(s, 0);
    sim_recreate_pod(s, 0);
    s->grace_s = TICK_S + sim_draw(w, 5 * MINUTE_S);
    for (int minute = 1; minute <= 19 && !s->failed; minute++) {
        sim_pass(s, MINUTE_S);
        if (minute < 12 && sim_running(w, 1) < other)
            sim_fail(s, "a gang evicts before its node could have returned");
        sim_wait(s, 2 * SIM_SECOND);
        maybe_fail_over(s, 8);
    }
    const bool has_right = w->evicts_always || (joined && !failed);
    const bool evicts = has_right && other <= size && !small;
    if (sim_running(w, 0) != size - !evicts || sim_running(w, 1) != (evicts ? 0 : other))
        sim_fail(s, "a gang that has lost a node %s", evicts ? "does not restart" : "evicts");
    s->counts[SIM_COUNT_DISPLACED] += evicts;
}

static void run(struct sim *s)
{
    static void (*const plays[])(struct sim *) = { run_broken_node, run_impatient_pod,
                                                   run_lost_node };
    plays[sim_draw(&s->world, MST_COUNT(plays))](s);
}

const struct sim_script sim_nuisance = {
    .name = "nuisance",
    .run = run,
    .configure = configure,
    .features = { &sim_feature_queues, &sim_feature_owners },
};
