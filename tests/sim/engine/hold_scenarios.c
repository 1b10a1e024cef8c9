/*
 * hold_scenarios.c - the fixed worlds about the stand-ins of restarts and moves; see scenarios.c.
 */
#include "holds.h"
#include "script.h"

enum { GANG = SIM_SCENARIO_GANG };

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
    sim_submit_gang(s, 2, job.cpu);
    sim_wait(s, 5 * SIM_SECOND);
    const int pod = sim_submit(s, job);
    sim_pass(s, 2 * s->grace_s);
    sim_expect_node(s, pod, 0);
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
    sim_expect_node(s, large, 0);
    const int pod = sim_submit(s, replacement);
    sim_wait(s, 2 * SIM_SECOND);
    sim_terminate(s, teammate);
    sim_wait(s, SIM_SECOND);
    sim_check_parked(s);
    sim_pass(s, 10);
    sim_expect_node(s, pod, 1);
}

/* Returns the member of a gang of one that has run on the first node for ten minutes. */
static int run_single_member(struct sim *s)
{
    sim_add_plain_node(s, 0, 1000);
    sim_submit_gang(s, 1, 1000);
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
    sim_expect_node(s, waiting, 0);
    sim_expect_node(s, replacement, 1);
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
    sim_expect_node(s, pod, SIM_NONE);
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

/* Another component binds a pod whose own binding is outstanding, and a move is planned then. */
static void no_move_before_binding_ends(struct sim *s)
{
    struct sim_pod shape = sim_shape(SIM_NONE, 2000, 0);
    shape.controller = 1;
    shape.priority = 10;
    shape.extras = (struct sim_extras){ .movable = true, .volume = SIM_LOCAL };
    s->world.moves.per_hour = 60;
    sim_add_plain_node(s, 0, 3000);
    SIM_FEATURES(s, list);
    const int pod = sim_submit(s, shape);
    for (int i = 0; i < 10 && !s->binds.n; i++) {
        sim_answer_all(s);
        s->now += SIM_SECOND;
        (void)sim_step(s);
    }
    s->calm = false;
    sim_add_plain_node(s, 1, 4000);
    s->world.pods[pod].node = 1;
    sim_send_pod(s, pod);
    if (!s->binds.n)
        sim_fail(s, "no binding is outstanding");
    expect_no_move(s);
}

/* A replacement takes its destination at once, although a preemptor awaits its victim there. */
static void replacement_passes_preemptor(struct sim *s)
{
    struct sim_pod urgent = sim_shape(SIM_NONE, 1000, 0);
    struct sim_pod moved = s->world.pods[fragment(s)];
    s->grace_s = 3;
    urgent.priority = -10;
    (void)sim_start_on(s, urgent, 1);
    const int large = sim_submit(s, sim_shape(SIM_NONE, 4000, 0));
    sim_pass(s, 10);
    sim_expect_node(s, large, 0);
    s->grace_s = 30;
    urgent.priority = 0;
    const int preemptor = sim_submit(s, urgent);
    sim_pass(s, 2);
    const int replacement = sim_submit(s, moved);
    sim_pass(s, 2);
    sim_expect_node(s, preemptor, SIM_NONE);
    sim_expect_node(s, replacement, 1);
    sim_pass(s, s->grace_s);
    sim_expect_node(s, preemptor, 1);
}

/* A hold that follows its replacement into a full queue would uncover the pods that run there. */
static void hold_enters_full_queue(struct sim *s)
{
    sim_declare_teams(s)[1].limit.n[SIM_CPU] = 1000;
    SIM_FEATURES(s, list);
    const int member = run_single_member(s);
    sim_add_plain_node(s, 1, 1000);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 1000, 1), 1);
    sim_remove_pod(s, member);
    sim_wait(s, 5 * SIM_SECOND);
    const uint32_t before = s->holds.n;
    (void)sim_submit(s, sim_shape(GANG, 1000, 1));
    sim_wait(s, 5 * SIM_SECOND);
    if (!before || s->holds.n)
        sim_fail(s, "the hold exceeds the limit of its new queue");
}

/* A service has two holds and one node, which its replacement's queue may not use. */
static void replacement_in_other_pool(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_pod replica = sim_shape(SIM_NONE, 1000, 0);
    replica.memory = 10;
    replica.controller = SIM_FIRST_SERVICE;
    w->gpus = true;
    w->service_sizes[0] = 2;
    w->queues.pools = "01";
    w->queues.barred[1] = 1u << 0;
    (void)sim_declare_teams(s);
    SIM_FEATURES(s, list);
    for (int node = 0; node < 2; node++) {
        sim_add_plain_node(s, node, 1000);
        (void)sim_submit(s, replica);
    }
    sim_wait(s, 600 * SIM_SECOND);
    sim_remove_node(s, 1);
    sim_remove_pod(s, 0);
    sim_remove_pod(s, 1);
    sim_wait(s, 5 * SIM_SECOND);
    if (s->holds.n != 2)
        sim_fail(s, "the service has %u holds", s->holds.n);
    replica.extras.queue++;
    (void)sim_submit(s, replica);
    sim_wait(s, 5 * SIM_SECOND);
}

/* A reservation that awaits the end of a dormant stand-in takes the rest of that node meanwhile. */
static void reservation_behind_dormant_hold(struct sim *s)
{
    sim_add_plain_node(s, 0, 4000);
    sim_submit_gang(s, 1, 3000);
    sim_wait(s, 600 * SIM_SECOND);
    s->grace_s = 100;
    sim_terminate(s, 0);
    sim_add_plain_group(s, GANG - 1, 1);
    (void)sim_submit(s, sim_shape(GANG - 1, 2000, 0));
    sim_pass(s, 10);
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_pass(s, 5);
    sim_check_progress.rest(s, SIM_EARLY);
    if (!sim_waits(&s->world.pods[pod]) ||
        !mst_str_contains(s->world.pods[pod].cond.c.message, "were reserved"))
        sim_fail(s, "the pod does not name the reservation");
}

/* No pod is moved if a ready pod that outranks it would take its destination at once. */
static void destination_taken_at_once(struct sim *s)
{
    struct sim_pod urgent = sim_shape(SIM_NONE, 4000, 0);
    (void)fragment(s);
    s->world.nodes[1].unschedulable = true;
    sim_send_node(s, 1);
    urgent.priority = 10;
    urgent.never = true;
    (void)sim_submit(s, urgent);
    sim_wait(s, 10 * SIM_SECOND);
    s->world.nodes[1].unschedulable = false;
    sim_send_node(s, 1);
    urgent.never = false;
    urgent.cpu = 3000;
    const int pod = sim_submit(s, urgent);
    sim_wait(s, SIM_SECOND);
    sim_expect_node(s, pod, 1);
    if (s->counts[SIM_COUNT_MOVE])
        sim_fail(s, "a pod is moved, and has no place to go");
}

/* A replacement returns to its held node, although a hold that it outranks is there too. */
static void replacement_beside_lower_hold(struct sim *s)
{
    struct sim_pod member = sim_shape(GANG - 1, 1000, 0);
    sim_add_plain_node(s, 0, 2000);
    sim_submit_gang(s, 1, 1000);
    sim_add_plain_group(s, GANG - 1, 1);
    member.priority = s->world.groups[GANG - 1].priority = 10;
    sim_send_group(s, GANG - 1);
    const int lost = sim_submit(s, member);
    sim_wait(s, 600 * SIM_SECOND);
    sim_remove_pod(s, 0);
    sim_remove_pod(s, lost);
    sim_wait(s, 5 * SIM_SECOND);
    sim_add_plain_node(s, 1, 2000);
    const int pod = sim_submit(s, member);
    sim_wait(s, 5 * SIM_SECOND);
    sim_expect_node(s, pod, 0);
}

/* The node of a lost member is worth waiting for once the hold has ended on another node. */
static void hold_ends_away_from_its_pod(struct sim *s)
{
    struct sim_queue *teams = sim_declare_teams(s);
    struct sim_pod large = sim_shape(SIM_NONE, 4000, 1);
    teams[0].guarantee.n[SIM_CPU] = 2000;
    teams[1].guarantee.n[SIM_CPU] = 4000;
    SIM_FEATURES(s, list);
    s->grace_s = 60;
    sim_add_plain_node(s, 0, 4000);
    sim_submit_gang(s, 1, 2000);
    sim_wait(s, 600 * SIM_SECOND);
    sim_add_plain_node(s, 1, 2000);
    s->world.nodes[0].tainted = large.tolerates = true;
    sim_send_node(s, 0);
    sim_terminate(s, 0);
    const int pod = sim_submit(s, large);
    sim_wait(s, 10 * SIM_SECOND);
    (void)sim_submit(s, sim_shape(GANG, 2000, 0));
    sim_wait(s, 5 * SIM_SECOND);
    if (s->world.pods[pod].nominated != 0)
        sim_fail(s, "p%d is not nominated to the node that is being cleared", pod);
}

/* A stand-in that returns to the node of its stuck pod is overdue in that very step. */
static void hold_returns_to_stuck_pod(struct sim *s)
{
    s->grace_s = 30;
    sim_add_plain_node(s, 0, 2000);
    sim_submit_gang(s, 1, 2000);
    sim_wait(s, 900 * SIM_SECOND);
    sim_terminate(s, 0);
    for (int tainted = 1; tainted >= 0; tainted--) {
        s->world.nodes[0].tainted = tainted;
        sim_send_node(s, 0);
        sim_wait(s, (tainted ? 400 : 1) * SIM_SECOND);
        if (s->holds.n != (uint32_t)tainted)
            sim_fail(s, "the gang has %u holds instead of %d", s->holds.n, tainted);
    }
}

#define QUEUES "queues: {reclaim: Never}, "
#define MOVES "consolidateAfter: 1s, moveMinRuntime: 0s, "

const struct sim_script sim_hold_scenarios[] = {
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
    { SCENARIO(parked_beside_own_devices), .features = { &sim_feature_devices } },
    { SCENARIO(larger_replacement_is_no_nominee), .args = QUEUES MOVES,
      .features = { &sim_feature_devices, &sim_feature_queues, &sim_feature_moves } },
    { SCENARIO(refused_hold_takes_new_node) },
    { SCENARIO(hold_repels_in_zone) },
    { SCENARIO(end_of_hold_is_a_change) },
    { SCENARIO(no_move_before_binding_ends), .args = MOVES,
      .features = { &sim_feature_volumes, &sim_feature_moves } },
    { SCENARIO(replacement_passes_preemptor), .args = MOVES, .features = { &sim_feature_moves } },
    { SCENARIO(hold_enters_full_queue), .args = QUEUES, .features = { &sim_feature_queues } },
    { SCENARIO(replacement_in_other_pool), .args = "queues: {poolLabel: zone}, ",
      .features = { &sim_feature_queues, &sim_feature_services } },
    { SCENARIO(reservation_behind_dormant_hold), .args = "reserveAfter: 2s, drainAfter: 0s, " },
    { SCENARIO(destination_taken_at_once), .args = MOVES, .features = { &sim_feature_moves } },
    { SCENARIO(replacement_beside_lower_hold) },
    { SCENARIO(hold_returns_to_stuck_pod) },
    { SCENARIO(hold_ends_away_from_its_pod), .args = "queues: {source: ConfigMap}, ",
      .features = { &sim_feature_queues } },
    { 0 },
};
