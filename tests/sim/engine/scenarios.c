/*
 * scenarios.c - fixed worlds for faults that need an exact order of events. All checks apply.
 */
#include "backlog/backlog_internal.h"
#include "holds.h"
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

/* The first node of a cluster ends the backoff of a pod. */
static void first_node(struct sim *s)
{
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_wait(s, 17 * SIM_SECOND);
    sim_add_plain_node(s, 0, 1000);
    sim_wait(s, SIM_SECOND);
    expect_node(s, pod, 0);
}

/* A movable pod of the second team keeps a large pod off the first node, and fits the second. */
static int fragment(struct sim *s)
{
    struct sim_pod shape = sim_shape(SIM_NONE, 2000, 1);
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 4000);
    sim_add_plain_node(s, 1, 3000);
    s->world.moves.per_hour = 60;
    shape.controller = 1;
    shape.extras.movable = true;
    const int pod = sim_start_on(s, shape, 0);
    sim_wait(s, 5 * SIM_SECOND);
    return pod;
}

static void expect_no_move(struct sim *s)
{
    struct sim_pod large = sim_shape(SIM_NONE, 4000, 0);
    large.priority = 10;
    (void)sim_submit(s, large);
    sim_wait(s, 60 * SIM_SECOND);
    if (s->counts[SIM_COUNT_MOVE])
        sim_fail(s, "a pod is moved in vain");
}

/* The job is attempted because a victim could make room under its limit, which no move does. */
static void no_move_at_limit(struct sim *s)
{
    sim_declare_teams(s)[0].limit.n[SIM_CPU] = 4000;
    (void)fragment(s);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 1000, 0), 1);
    expect_no_move(s);
}

/* The replacement of the pod would name a queue that does not exist. */
static void no_move_without_queue(struct sim *s)
{
    (void)sim_declare_teams(s);
    const int pod = fragment(s);
    s->world.pods[pod].extras.queue = SIM_LABELS_MAX - 1;
    sim_send_pod(s, pod);
    expect_no_move(s);
}

/* A pod takes the limit of a restarting gang while pods are moved for that gang. */
static void limit_taken_during_move(struct sim *s)
{
    struct sim_pod job = sim_shape(SIM_NONE, 4000, 0), urgent = sim_shape(SIM_NONE, 1000, 0);
    sim_declare_teams(s)[0].limit.n[SIM_CPU] = job.cpu;
    s->grace_s = 30;
    (void)fragment(s);
    job.group = GANG;
    sim_add_plain_node(s, 2, job.cpu);
    sim_add_plain_group(s, GANG, 1);
    const int member = sim_submit(s, job);
    sim_wait(s, 200 * SIM_SECOND);
    sim_remove_node(s, 2);
    sim_remove_pod(s, member);
    (void)sim_submit(s, job);
    sim_wait(s, 5 * SIM_SECOND);
    urgent.priority = 10;
    const int pod = sim_submit(s, urgent);
    sim_pass(s, s->grace_s);
    if (!s->counts[SIM_COUNT_MOVE] || sim_waits(&s->world.pods[pod]))
        sim_fail(s, "no pod takes the limit during a move");
}

/* A reservation that is planned during a move leaves the vacated room to the job. */
static void reservation_during_move(struct sim *s)
{
    struct sim_pod job = sim_shape(SIM_NONE, 4000, 0);
    s->grace_s = 30;
    (void)fragment(s);
    sim_add_plain_node(s, 2, job.cpu);
    (void)sim_start_on(s, job, 2);
    submit_gang(s, 2, job.cpu);
    sim_wait(s, 5 * SIM_SECOND);
    const int pod = sim_submit(s, job);
    sim_pass(s, 2 * s->grace_s);
    expect_node(s, pod, 0);
}

/* The replacement of a driver whose executors never came would wait for room for all of them. */
static void no_move_of_lone_driver(struct sim *s)
{
    struct sim_pod driver = sim_shape(GANG, 2000, 0);
    s->world.groups[GANG] = (struct sim_group){ .form = SIM_YUNIKORN,
                                                .live = true,
                                                .gang = true,
                                                .roles = true,
                                                .min = 3,
                                                .timeout_s = 45,
                                                .cpu = driver.cpu,
                                                .memory = driver.memory,
                                                .zone = SIM_NONE };
    s->world.moves.per_hour = 60;
    sim_add_plain_node(s, 0, 4000);
    sim_add_plain_node(s, 1, 3000);
    s->world.placeholders = SIM_ALWAYS;
    driver.priority = 10;
    driver.extras.movable = true;
    (void)sim_start_on(s, driver, 0);
    sim_wait(s, 120 * SIM_SECOND);
    expect_no_move(s);
}

/* A job that may reclaim from now on is not requeued for victims that its attempt has seen. */
static void one_attempt_for_new_rights(struct sim *s)
{
    struct sim_queue *teams = sim_declare_teams(s);
    struct sim_pod shape = sim_shape(SIM_NONE, 1000, 0);
    s->world.domains = true;
    shape.wish = SIM_NEAR;
    shape.port = 8080;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 4000);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 3000, 1), 0);
    (void)sim_start_on(s, shape, 0);
    (void)sim_submit(s, shape);
    sim_wait(s, 20 * SIM_SECOND);
    const uint32_t before = mst_engine_cycles(s->engine);
    teams[0].guarantee.n[SIM_CPU] = 4000;
    SIM_FEATURES(s, list);
    sim_wait(s, 20 * SIM_SECOND);
    if (mst_engine_cycles(s->engine) != before + 1)
        sim_fail(s, "the pod has %u attempts", mst_engine_cycles(s->engine) - before);
}

/* A preemptor no longer needs its last victim, but another has evicted the rest of that gang. */
static void last_victim_outlives_gang(struct sim *s)
{
    struct sim_pod preemptor = sim_shape(SIM_NONE, 2000, 0);
    (void)sim_declare_teams(s);
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 4000);
    submit_gang(s, 2, 1000);
    for (int spare = 0; spare < 2; spare++)
        (void)sim_submit(s, sim_shape(GANG, 1000, 0));
    sim_wait(s, 5 * SIM_SECOND);
    preemptor.priority = 10;
    const int first = sim_submit(s, preemptor);
    (void)sim_step(s);
    (void)sim_submit(s, preemptor);
    (void)sim_step(s);
    sim_remove_pod(s, first);
    sim_wait(s, 5 * SIM_SECOND);
    if (sim_running(&s->world, GANG))
        sim_fail(s, "a member outlives its evicted gang");
}

static void remove_pods(struct sim *s)
{
    for (int i = 0; i < SIM_PODS; i++)
        if (s->world.pods[i].live)
            sim_remove_pod(s, i);
}

/* A failed ProvisioningRequest is deleted once no pod waits for it. */
static void failed_request_ends(struct sim *s)
{
    struct sim_world *w = &s->world;
    sim_add_plain_node(s, 0, 100);
    submit_gang(s, 2, 1000);
    sim_wait(s, 5 * SIM_SECOND);
    for (uint32_t i = 0; i < w->orders.n; i++) {
        w->orders.v[i].answer =
            (struct mst_condition){ .type = MST_STR("Failed"),
                                    .status = MST_STR("True"),
                                    .last_transition = { .unix_s = s->now / SIM_SECOND,
                                                         .set = true } };
        w->orders.v[i].dirty = w->orders.v[i].kind == MST_KIND_PROVISIONING_REQUEST;
    }
    sim_wait(s, SIM_SECOND);
    remove_pods(s);
    sim_wait(s, 20 * SIM_SECOND);
    sim_check_status.rest(s, SIM_LATE);
}

/* A later pod of a job waits for its missing owner, as the first one did. */
static void owner_awaited_again(struct sim *s)
{
    s->world.groups[GANG] = (struct sim_group){ .form = SIM_OWNER, .min = 2 };
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 4000);
    sim_finish_pod(s, sim_start_on(s, sim_shape(GANG, 1000, 0), 0), true);
    for (int round = 0; round < 2; round++) {
        const int pod = sim_submit(s, sim_shape(GANG, 1000, 0));
        sim_wait(s, 20 * SIM_SECOND);
        expect_node(s, pod, SIM_NONE);
        sim_remove_pod(s, pod);
        sim_wait(s, SIM_SECOND);
    }
}

/* The devices of a gang's own stand-in count as room for it while it is parked. */
static void parked_beside_own_devices(struct sim *s)
{
    struct sim_pod member = sim_shape(GANG, 1000, 0);
    member.extras.device = SIM_ONE_CARD;
    for (int node = 0; node < 3; node++) {
        s->world.pools[node] = 1;
        sim_add_plain_node(s, node, 1000);
    }
    SIM_FEATURES(s, list);
    const int blocker = sim_start_on(s, sim_shape(SIM_NONE, 1000, 0), 2);
    sim_add_plain_group(s, GANG, 2);
    const int members[] = { sim_submit(s, member), sim_submit(s, member) };
    sim_wait(s, 600 * SIM_SECOND);
    sim_remove_pod(s, members[0]);
    s->world.groups[GANG].min = 3;
    sim_send_group(s, GANG);
    (void)sim_submit(s, member);
    (void)sim_submit(s, member);
    sim_wait(s, 20 * SIM_SECOND);
    sim_remove_pod(s, blocker);
    sim_wait(s, 3 * SIM_SECOND);
    if (sim_running(&s->world, GANG) < 3)
        sim_fail(s, "the gang stays parked");
}

/* The pause after a costly round of planning ends early only if a reserved node is lost. */
static void lose_node_in_pause(struct sim *s, bool deleted)
{
    for (int node = 0; node < 3; node++)
        sim_add_plain_node(s, node, node < 2 ? 1000 : 100);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 1000, 0), 0);
    submit_gang(s, 2, 1000);
    sim_wait(s, 10 * SIM_SECOND);
    const int64_t end_ns = s->engine->backlog->earliest_round_ns = s->now + 60 * SIM_SECOND;
    sim_remove_node(s, 2);
    sim_wait(s, 2 * SIM_SECOND);
    if (!s->world.groups[GANG].reserves || s->engine->backlog->earliest_round_ns != end_ns)
        sim_fail(s, "an unreserved node ends the reservation or the pause");
    s->world.nodes[1].unschedulable = true;
    (deleted ? sim_remove_node : sim_send_node)(s, 1);
    sim_wait(s, 2 * SIM_SECOND);
    if (s->world.groups[GANG].reserves)
        sim_fail(s, "the gang reserves a node that it cannot use");
}

static void reserved_node_cordoned(struct sim *s)
{
    lose_node_in_pause(s, false);
}

static void reserved_node_deleted(struct sim *s)
{
    lose_node_in_pause(s, true);
}

/* A replacement that asks for more than was held has no nominee's rights, even in its attempt. */
static void larger_replacement_is_no_nominee(struct sim *s)
{
    struct sim_pod user = sim_shape(SIM_NONE, 500, 1), replacement = sim_shape(SIM_NONE, 2000, 1);
    user.extras.device = replacement.extras.device = SIM_ONE_CARD;
    replacement.controller = 1;
    replacement.extras.movable = true;
    s->world.pools[1] = 1;
    s->grace_s = 3;
    (void)sim_declare_teams(s);
    (void)fragment(s);
    const int teammate = sim_submit(s, user);
    sim_wait(s, 2 * SIM_SECOND);
    const int large = sim_submit(s, sim_shape(SIM_NONE, 4000, 0));
    sim_pass(s, 10);
    expect_node(s, large, 0);
    const int pod = sim_submit(s, replacement);
    sim_wait(s, 2 * SIM_SECOND);
    sim_terminate(s, teammate);
    sim_wait(s, SIM_SECOND);
    sim_check_parked(s);
    sim_pass(s, 10);
    expect_node(s, pod, 1);
}

/* Returns the member of a gang of one that has run on the first node for ten minutes. */
static int run_single_member(struct sim *s)
{
    sim_add_plain_node(s, 0, 1000);
    submit_gang(s, 1, 1000);
    sim_wait(s, 600 * SIM_SECOND);
    return 0;
}

/* A stand-in leaves the node that has refused its pod for a new one, ahead of a waiting pod. */
static void refused_hold_takes_new_node(struct sim *s)
{
    const int member = run_single_member(s);
    const int waiting = sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_remove_pod(s, member);
    sim_wait(s, 5 * SIM_SECOND);
    sim_send_refusal(s, member, 0);
    sim_wait(s, 5 * SIM_SECOND);
    sim_add_plain_node(s, 1, 1000);
    sim_wait(s, 20 * SIM_SECOND);
    const int replacement = sim_submit(s, sim_shape(GANG, 1000, 0));
    sim_wait(s, 5 * SIM_SECOND);
    expect_node(s, waiting, 0);
    expect_node(s, replacement, 1);
}

/* A stand-in keeps a pod that would repel its replacement out of the whole zone, until it ends. */
static void hold_repels_in_zone(struct sim *s)
{
    struct sim_pod shape = sim_shape(SIM_NONE, 1000, 0);
    s->world.domains = shape.by_zone = true;
    shape.wish = SIM_APART;
    shape.app = 1;
    sim_remove_pod(s, run_single_member(s));
    sim_add_plain_node(s, 1, 1000);
    const int pod = sim_submit(s, shape);
    sim_wait(s, 119 * SIM_SECOND);
    sim_check_progress.rest(s, SIM_LATE);
    expect_node(s, pod, SIM_NONE);
    sim_wait(s, 3 * SIM_SECOND);
    if (sim_waits(&s->world.pods[pod]))
        sim_fail(s, "the pod outwaits the hold");
}

/* The checks must allow a backoff after the end of a hold, although it has no effect of its own. */
static void end_of_hold_is_a_change(struct sim *s)
{
    sim_remove_pod(s, run_single_member(s));
    sim_wait(s, 119 * SIM_SECOND);
    const uint64_t moves = s->moves;
    sim_wait(s, 2 * SIM_SECOND);
    if (s->holds.n || s->moves == moves)
        sim_fail(s, "the end of the hold does not count as a change");
}

/* As within one pool, a pod prefers a doubtful node to one that has refused it. */
static void refusal_outweighs_doubt_across_pools(struct sim *s)
{
    s->world.queues.pools = "01";
    (void)sim_declare_teams(s);
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 1000);
    sim_add_plain_node(s, SIM_REFUSING_NODES, 1000);
    s->world.nodes[SIM_REFUSING_NODES].zone = 1;
    s->world.nodes[SIM_REFUSING_NODES].draining = true;
    sim_send_node(s, SIM_REFUSING_NODES);
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_wait(s, SIM_SECOND);
    expect_node(s, pod, SIM_REFUSING_NODES);
}

/* A pod that awaits the released gang of a teammate does not evict the member that has no node. */
static void release_beside_preemptor(struct sim *s)
{
    sim_declare_teams(s)[0].guarantee.n[SIM_CPU] = 2000;
    s->world.release_after_s = 5;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 1000);
    sim_add_plain_node(s, 1, 1000);
    submit_gang(s, 2, 1000);
    sim_wait(s, 60 * SIM_SECOND);
    sim_remove_node(s, 1);
    sim_wait(s, 33 * SIM_SECOND);
    s->now += 5 * SIM_SECOND;
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_pass(s, 5);
    expect_node(s, pod, 0);
}

#define QUEUES "queues: {reclaim: Never}, "
#define MOVES "consolidateAfter: 1s, moveMinRuntime: 0s, "
#define SCENARIO(function) .name = #function, .run = function

const struct sim_script sim_scenarios[] = {
    { SCENARIO(kept_node_lost), .args = "assumedRuntime: 150s, horizon: 5m, " },
    { SCENARIO(history_ends_pause), .args = "queues: {usageHalfLife: 2m}, ",
      .features = { &sim_feature_queues } },
    { SCENARIO(refused_beside_kept_node), .args = QUEUES,
      .features = { &sim_feature_refusals, &sim_feature_queues } },
    { SCENARIO(first_node) },
    { SCENARIO(no_move_at_limit), .args = QUEUES MOVES,
      .features = { &sim_feature_queues, &sim_feature_moves } },
    { SCENARIO(no_move_without_queue), .args = QUEUES MOVES,
      .features = { &sim_feature_queues, &sim_feature_moves } },
    { SCENARIO(limit_taken_during_move), .args = QUEUES MOVES,
      .features = { &sim_feature_queues, &sim_feature_moves } },
    { SCENARIO(reservation_during_move), .args = MOVES "reserveAfter: 20s, ",
      .features = { &sim_feature_moves } },
    { SCENARIO(no_move_of_lone_driver), .args = MOVES "placeholders: Always, ",
      .features = { &sim_feature_placeholders, &sim_feature_moves } },
    { SCENARIO(one_attempt_for_new_rights), .args = "queues: {reclaim: Guarantee}, ",
      .features = { &sim_feature_queues } },
    { SCENARIO(last_victim_outlives_gang), .args = QUEUES, .features = { &sim_feature_queues } },
    { SCENARIO(failed_request_ends), .args = "provisioningClassName: atomic, ",
      .features = { &sim_feature_provisioning } },
    { SCENARIO(owner_awaited_again), .features = { &sim_feature_owners } },
    { SCENARIO(parked_beside_own_devices), .features = { &sim_feature_devices } },
    { SCENARIO(reserved_node_cordoned), .args = "reserveAfter: 2s, " },
    { SCENARIO(reserved_node_deleted), .args = "reserveAfter: 2s, " },
    { SCENARIO(larger_replacement_is_no_nominee), .args = QUEUES MOVES,
      .features = { &sim_feature_devices, &sim_feature_queues, &sim_feature_moves } },
    { SCENARIO(refused_hold_takes_new_node) },
    { SCENARIO(hold_repels_in_zone) },
    { SCENARIO(end_of_hold_is_a_change) },
    { SCENARIO(refusal_outweighs_doubt_across_pools), .args = "queues: {poolLabel: zone}, ",
      .features = { &sim_feature_refusals, &sim_feature_queues } },
    { SCENARIO(release_beside_preemptor),
      .args = "releaseBrokenAfter: 5s, queues: {reclaim: Guarantee}, ",
      .features = { &sim_feature_queues } },
    { SCENARIO(sim_eviction_for_kept_room), .args = SIM_EVICTION_ARGS,
      .features = { &sim_feature_queues } },
    { SCENARIO(sim_eviction_beside_covered_reservation), .args = SIM_EVICTION_ARGS,
      .features = { &sim_feature_queues } },
    { 0 },
};
