/*
 * scenarios.c - fixed worlds for faults that need an exact order of events. All checks apply.
 */
#include "backlog/backlog_internal.h"
#include "holds.h"
#include "script.h"

enum { GANG = SIM_SCENARIO_GANG };

/* A gang keeps a new node, and loses it just when its reservation is due for renewal. */
static void kept_node_lost(struct sim *s)
{
    s->world.grows = true;
    sim_add_plain_node(s, 0, 100);
    sim_submit_gang(s, 2, 1000);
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
    sim_wait(s, 59 * SIM_SECOND); /* The order sees the history once a minute. */
    (void)sim_add_rival(s, sim_shape(SIM_NONE, 8000, 0)); /* Only the single pod fits beside it. */
    sim_submit_gang(s, 4, 2000);
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 1));
    sim_wait(s, 0);
    sim_expect_node(s, pod, SIM_NONE);
    if (mst_engine_deadline(s->engine, s->now) % SIM_SECOND)
        sim_fail(s, "the engine sleeps through the next change of the history");
    sim_wait(s, SIM_SECOND - s->now % SIM_SECOND);
    sim_expect_node(s, pod, 0);
}

/* A pod returns to a node that has refused it, since the other is kept without a condition. */
static void refused_beside_kept_node(struct sim *s)
{
    s->world.grows = true;
    sim_declare_teams(s)[1].priority = 1;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 500);
    sim_submit_gang(s, 2, 1000);
    sim_wait(s, 60 * SIM_SECOND);
    sim_add_plain_node(s, SIM_REFUSING_NODES, 2000);
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 500, 1));
    sim_wait(s, 3 * SIM_SECOND);
    sim_expect_node(s, pod, 0);
}

/* The first node of a cluster ends the backoff of a pod. */
static void first_node(struct sim *s)
{
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_wait(s, 17 * SIM_SECOND);
    sim_add_plain_node(s, 0, 1000);
    sim_wait(s, SIM_SECOND);
    sim_expect_node(s, pod, 0);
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
    sim_submit_gang(s, 2, 1000);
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

static void answer_request(struct sim *s, struct mst_str type)
{
    struct sim_world *w = &s->world;
    for (uint32_t i = 0; i < w->orders.n; i++) {
        w->orders.v[i].answer =
            (struct mst_condition){ .type = type,
                                    .status = MST_STR("True"),
                                    .last_transition = { .unix_s = s->now / SIM_SECOND,
                                                         .set = true } };
        w->orders.v[i].dirty = w->orders.v[i].kind == MST_KIND_PROVISIONING_REQUEST;
    }
    sim_wait(s, SIM_SECOND);
}

/* A failed ProvisioningRequest is deleted once no pod waits for it. */
static void failed_request_ends(struct sim *s)
{
    sim_add_plain_node(s, 0, 100);
    sim_submit_gang(s, 2, 1000);
    sim_wait(s, 5 * SIM_SECOND);
    answer_request(s, MST_STR("Failed"));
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
        sim_expect_node(s, pod, SIM_NONE);
        sim_remove_pod(s, pod);
        sim_wait(s, SIM_SECOND);
    }
}

/* The pause after a costly round of planning ends early only if a reserved node is lost. */
static void lose_node_in_pause(struct sim *s, bool deleted)
{
    for (int node = 0; node < 3; node++)
        sim_add_plain_node(s, node, node < 2 ? 1000 : 100);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 1000, 0), 0);
    sim_submit_gang(s, 2, 1000);
    sim_wait(s, 10 * SIM_SECOND);
    const int64_t end_ns = s->engine->backlog->earliest_round_ns = s->now + 60 * SIM_SECOND;
    sim_remove_node(s, 2);
    sim_wait(s, 2 * SIM_SECOND);
    if (!s->world.groups[GANG].reserves || s->engine->backlog->earliest_round_ns != end_ns)
        sim_fail(s, "an unreserved node ends the reservation or the pause");
    s->world.nodes[1].unschedulable = true;
    (deleted ? sim_remove_node : sim_send_node)(s, 1);
    sim_wait(s, 2 * SIM_SECOND);
    if (s->engine->backlog->earliest_round_ns == end_ns)
        sim_fail(s, "the pause outlasts the loss of a reserved node");
    if (!deleted) {
        if (!s->world.groups[GANG].reserves)
            sim_fail(s, "the gang does not expect the cordoned node back");
        sim_wait(s, 300 * SIM_SECOND);
    }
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
    sim_expect_node(s, pod, SIM_REFUSING_NODES);
}

/* A refused pod also prefers a node with room beside another team's nomination. */
static void refusal_outweighs_hold_across_pools(struct sim *s)
{
    struct sim_pod borrower = sim_shape(SIM_NONE, 2000, 1);
    s->world.queues.pools = "01";
    s->world.queues.reclaim = SIM_RECLAIM_GUARANTEE;
    sim_declare_teams(s)[0].guarantee.n[SIM_CPU] = 1000;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 1000);
    sim_add_plain_node(s, SIM_REFUSING_NODES, 3000);
    s->world.nodes[SIM_REFUSING_NODES].zone = 1;
    sim_send_node(s, SIM_REFUSING_NODES);
    (void)sim_start_on(s, borrower, SIM_REFUSING_NODES);
    s->grace_s = 30;
    borrower.priority = 10;
    (void)sim_submit(s, borrower);
    sim_pass(s, 2);
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_pass(s, 2);
    sim_expect_node(s, pod, SIM_REFUSING_NODES);
}

/* A pod that awaits the released gang of a teammate does not evict the member that has no node. */
static void release_beside_preemptor(struct sim *s)
{
    sim_declare_teams(s)[0].guarantee.n[SIM_CPU] = 2000;
    s->world.release_after_s = 5;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 1000);
    sim_add_plain_node(s, 1, 1000);
    sim_submit_gang(s, 2, 1000);
    sim_wait(s, 60 * SIM_SECOND);
    sim_remove_node(s, 1);
    sim_wait(s, 33 * SIM_SECOND);
    s->now += 5 * SIM_SECOND;
    const int pod = sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_pass(s, 5);
    sim_expect_node(s, pod, 0);
}

/* A gang takes two GPU models rather than a node that is being drained. */
static void scattered_around_drain(struct sim *s)
{
    struct sim_pod member = sim_shape(GANG, 1000, 0);
    s->world.racks = s->world.gpus = true;
    member.memory = 10;
    for (int node = 0; node < 3; node++)
        sim_add_plain_node(s, node, 1000);
    s->world.nodes[2].draining = true;
    sim_send_node(s, 2);
    sim_add_plain_group(s, GANG, 2);
    s->world.groups[GANG].memory = member.memory;
    const int first = sim_submit(s, member), second = sim_submit(s, member);
    sim_wait(s, SIM_SECOND);
    sim_expect_node(s, first, 0);
    sim_expect_node(s, second, 1);
}

/* A node whose maintenance is long past ends the backoff of a gang that cannot be parked. */
static void reopened_node_ends_backoff(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_pod member = sim_shape(GANG, 0, 0);
    w->now_ns = &s->now;
    w->horizon_s = 300;
    member.memory = 0; /* A gang without requests is not parked. */
    sim_add_plain_node(s, 0, 9000);
    w->nodes[0].closes_s = s->now / SIM_SECOND;
    sim_send_node(s, 0);
    sim_add_plain_group(s, GANG, 9);
    for (int i = 0; i < 9; i++)
        (void)sim_submit(s, member);
    sim_wait(s, (w->horizon_s + 3) * SIM_SECOND);
    if (!sim_running(w, GANG))
        sim_fail(s, "the gang sits out its backoff");
}

/* A pod evicts in its first pool, since another team's gang keeps the new node of the second. */
static void eviction_beside_kept_node(struct sim *s)
{
    struct sim_pod urgent = sim_shape(SIM_NONE, 500, 1);
    s->world.grows = true;
    s->world.queues.pools = "01";
    sim_declare_teams(s)[1].priority = 1;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 500);
    (void)sim_start_on(s, urgent, 0);
    sim_submit_gang(s, 2, 1000);
    sim_wait(s, 60 * SIM_SECOND);
    sim_add_plain_node(s, 1, 2000);
    s->world.nodes[1].zone = 1;
    sim_send_node(s, 1);
    urgent.priority = 10;
    const int pod = sim_submit(s, urgent);
    sim_wait(s, 60 * SIM_SECOND);
    if (s->world.pods[pod].node != 0)
        sim_fail(s, "the pod does not start in its first pool");
}

/* A pod breaks a gang, since a binding that must fail still fills the node of a spare member. */
static void eviction_beside_doomed_binding(struct sim *s)
{
    struct sim_pod other = sim_shape(SIM_NONE, 1000, 0);
    sim_add_plain_node(s, 0, 2000);
    sim_add_plain_node(s, 1, 2000);
    sim_add_plain_node(s, 2, 1500);
    sim_add_plain_group(s, GANG, 2);
    sim_add_plain_group(s, GANG - 1, 2);
    (void)sim_start_on(s, sim_shape(GANG, 2000, 0), 0);
    (void)sim_start_on(s, sim_shape(GANG - 1, 1000, 0), 1);
    for (int i = 0; i < 3; i++)
        (void)sim_start_on(s, sim_shape(i ? GANG - 1 : GANG, 500, 0), 2);
    other.priority = 20;
    const int doomed = sim_submit(s, other);
    (void)sim_step(s);
    s->world.pods[doomed].node = 2;
    other.cpu = 2000;
    other.priority = 10;
    (void)sim_submit(s, other);
    (void)sim_step(s);
    if (!s->binds.n || !s->evictions.n)
        sim_fail(s, "the pod does not evict during the binding");
}

/* Two pods use one port. Profile upstream takes the port for free when one of them leaves. */
static void port_used_twice(struct sim *s)
{
    struct sim_pod user = sim_shape(SIM_NONE, 1000, 0);
    user.port = 80;
    sim_add_plain_node(s, 0, 4000);
    (void)sim_start_on(s, user, 0);
    sim_remove_pod(s, sim_start_on(s, user, 0));
    const int pod = sim_submit(s, user);
    sim_wait(s, 5 * SIM_SECOND);
    sim_expect_node(s, pod, s->o.upstream ? 0 : SIM_NONE);
}

/* A gang's preemptor is replaced during its eviction. Upstream, the gang stays gated. */
static void preemptor_replaced(struct sim *s)
{
    struct sim_pod victim = sim_shape(SIM_NONE, 1000, 0);
    victim.priority = -10;
    sim_add_plain_node(s, 0, 1000);
    (void)sim_start_on(s, victim, 0);
    sim_submit_gang(s, 1, 1000);
    for (int i = 0; i < 10 && !s->evictions.n; i++)
        (void)sim_step(s);
    sim_remove_pod(s, 1);
    s->attempts[1].preempted = false; /* A new pod of the same name would reset this too. */
    const int pod = sim_submit(s, sim_shape(GANG, 1000, 0));
    sim_remove_pod(s, 0);
    sim_wait(s, 60 * SIM_SECOND);
    sim_check_progress.rest(s, SIM_EARLY);
    sim_wait(s, s->o.upstream * 360 * SIM_SECOND);
    sim_expect_node(s, pod, 0);
}

/* A gang's condition stops naming provisioned nodes as soon as its request has failed. */
static void hold_of_new_nodes_ends(struct sim *s)
{
    sim_add_plain_node(s, 0, 2000);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 2000, 0), 0);
    sim_submit_gang(s, 2, 1000);
    s->world.groups[GANG].one_zone = true;
    sim_send_group(s, GANG);
    sim_wait(s, 5 * SIM_SECOND);
    answer_request(s, MST_STR("Provisioned"));
    sim_add_plain_node(s, 1, 1000);
    s->world.nodes[1].zone = 1;
    sim_send_node(s, 1);
    sim_wait(s, 2 * SIM_SECOND);
    const struct mst_condition *cond = &s->world.groups[GANG].reserved.c;
    const bool held = mst_str_contains(cond->message, "provisioned nodes");
    answer_request(s, MST_STR("Failed"));
    if (!held || mst_str_contains(cond->message, "provisioned nodes"))
        sim_fail(s, "the condition says: %.*s", MST_ARG(cond->message));
}

/* check_notices.c judges the Events of a gang and a pod that wait for hours, under two leaders. */
static void long_wait(struct sim *s)
{
    sim_add_plain_node(s, 0, 2000);
    (void)sim_start_on(s, sim_shape(SIM_NONE, 2000, 0), 0);
    sim_submit_gang(s, 2, 1000);
    (void)sim_submit(s, sim_shape(SIM_NONE, 1000, 0));
    sim_wait(s, 2 * 3600 * SIM_SECOND);
    sim_restart(s);
    sim_wait(s, 3 * 3600 * SIM_SECOND);
    if (s->counts[SIM_COUNT_NOTICE] < 12 || s->counts[SIM_COUNT_NOTICE] > 18)
        sim_fail(s, "two jobs got %d Events in five hours", (int)s->counts[SIM_COUNT_NOTICE]);
}

/* The step at the end of a closed node's pause opens it, and leaves no deadline behind. */
static void closed_node_opens(struct sim *s)
{
    struct sim_pod shape = sim_shape(SIM_NONE, 1000, 0);
    shape.memory = 10; /* one GPU */
    s->world.gpus = true;
    sim_add_plain_node(s, 0, 1000);
    sim_add_plain_node(s, 1, 500); /* The only node of a cluster is never closed. */
    s->world.nodes[0].refuses = true;
    for (int refusals = 0; refusals < 3; refusals++) {
        const int pod = sim_submit(s, shape);
        sim_wait(s, 7 * SIM_SECOND);
        sim_expect_node(s, pod, 0);
        sim_refuse_pod(s, pod);
    }
    const int waiter = sim_submit(s, shape);
    sim_wait(s, 29 * 60 * SIM_SECOND);
    sim_expect_node(s, waiter, SIM_NONE);
    sim_remove_pod(s, waiter); /* Its attempt would cause a second step anyway. */
    sim_wait(s, 62 * SIM_SECOND);
    const int later = sim_submit(s, shape);
    sim_wait(s, 0);
    sim_expect_node(s, later, 0);
}

static void set_minimum(struct sim *s, int min)
{
    sim_changed(s, SIM_NONE, GANG);
    sim_note_edit(s, GANG);
    s->world.groups[GANG].min = min;
    sim_send_group(s, GANG);
}

/* A minimum of one dissolves a broken gang. If it forms again, it has lost no member. */
static void broken_gang_dissolves(struct sim *s)
{
    s->world.release_after_s = 60;
    s->world.groups[GANG] =
        (struct sim_group){ .form = SIM_KAI, .live = true, .gang = true, .zone = SIM_NONE };
    sim_add_plain_node(s, 0, 2000);
    set_minimum(s, 2);
    const int survivor = sim_submit(s, sim_shape(GANG, 1000, 0));
    const int lost = sim_submit(s, sim_shape(GANG, 1000, 0));
    sim_wait(s, 10 * SIM_SECOND);
    sim_remove_pod(s, lost);
    sim_wait(s, 45 * SIM_SECOND);
    if (!mst_str_is(s->world.pods[survivor].carried[SIM_HEALTHY].c.reason, "Broken"))
        sim_fail(s, "the gang is not Broken");
    set_minimum(s, 1);
    sim_wait(s, 120 * SIM_SECOND);
    set_minimum(s, 2);
    sim_wait(s, 20 * SIM_SECOND);
    if (sim_running(&s->world, GANG) != 1)
        sim_fail(s, "the gang is released for a loss that it has outlived");
}

/* After its timeout, a gang's pod runs singly, and yields to the plan of a team below its share. */
static void reserving_gang_dissolves(struct sim *s)
{
    struct sim_queue *teams = sim_declare_teams(s);
    teams[1].guarantee.n[SIM_CPU] = teams[2].guarantee.n[SIM_CPU] = 1000;
    SIM_FEATURES(s, list);
    s->world.groups[GANG] = (struct sim_group){ .form = SIM_YUNIKORN,
                                                .live = true,
                                                .gang = true,
                                                .roles = true,
                                                .one_zone = true,
                                                .min = 1,
                                                .timeout_s = 400,
                                                .cpu = 1000,
                                                .memory = 5,
                                                .zone = SIM_NONE };
    for (int node = 0; node < 2; node++) {
        struct sim_pod blocker = sim_shape(SIM_NONE, 1000, 2);
        blocker.extras.deadline_s = (node + 1) * 1200;
        sim_add_plain_node(s, node, 1000);
        (void)sim_start_on(s, blocker, node);
    }
    (void)sim_submit(s, sim_shape(GANG, 1000, 0));
    sim_wait(s, 10 * SIM_SECOND);
    const int rival = sim_submit(s, sim_shape(SIM_NONE, 1000, 1));
    sim_wait(s, 380 * SIM_SECOND);
    const unsigned before = sim_reserved_for(s, rival);
    sim_wait(s, 140 * SIM_SECOND);
    if (before != 1u << 1 || sim_reserved_for(s, rival) != 1u << 0)
        sim_fail(s, "the rival does not move to the node that is free first");
}

#define QUEUES "queues: {reclaim: Never}, "

const struct sim_script sim_scenarios[] = {
    { SCENARIO(kept_node_lost), .args = "assumedRuntime: 150s, horizon: 5m, " },
    { SCENARIO(history_ends_pause), .args = "queues: {usageHalfLife: 2m}, ",
      .features = { &sim_feature_queues } },
    { SCENARIO(refused_beside_kept_node), .args = QUEUES,
      .features = { &sim_feature_refusals, &sim_feature_queues } },
    { SCENARIO(first_node) },
    { SCENARIO(long_wait) },
    { .name = "long_wait_in_queue",
      .run = long_wait,
      .args = QUEUES,
      .features = { &sim_feature_queues } },
    { SCENARIO(one_attempt_for_new_rights), .args = "queues: {reclaim: Guarantee}, ",
      .features = { &sim_feature_queues } },
    { SCENARIO(last_victim_outlives_gang), .args = QUEUES, .features = { &sim_feature_queues } },
    { SCENARIO(failed_request_ends), .args = "provisioningClassName: atomic, ",
      .features = { &sim_feature_provisioning } },
    { SCENARIO(owner_awaited_again), .features = { &sim_feature_owners } },
    { SCENARIO(reserved_node_cordoned), .args = "reserveAfter: 2s, " },
    { SCENARIO(reserved_node_deleted), .args = "reserveAfter: 2s, " },
    { SCENARIO(refusal_outweighs_doubt_across_pools), .args = "queues: {poolLabel: zone}, ",
      .features = { &sim_feature_refusals, &sim_feature_queues } },
    { SCENARIO(refusal_outweighs_hold_across_pools),
      .args = "queues: {poolLabel: zone, reclaim: Guarantee}, ",
      .features = { &sim_feature_refusals, &sim_feature_queues } },
    { SCENARIO(release_beside_preemptor),
      .args = "releaseBrokenAfter: 5s, queues: {reclaim: Guarantee}, ",
      .features = { &sim_feature_queues } },
    { SCENARIO(reopened_node_ends_backoff), .args = "assumedRuntime: 150s, horizon: 5m, " },
    { SCENARIO(scattered_around_drain) },
    { SCENARIO(eviction_beside_kept_node), .args = "queues: {poolLabel: zone, reclaim: Never}, ",
      .features = { &sim_feature_queues } },
    { SCENARIO(eviction_beside_doomed_binding) },
    { SCENARIO(port_used_twice) },
    { .name = "port_used_twice_upstream", .run = port_used_twice, .upstream = true },
    { SCENARIO(preemptor_replaced) },
    { .name = "preemptor_replaced_upstream", .run = preemptor_replaced, .upstream = true },
    { SCENARIO(hold_of_new_nodes_ends),
      .args = "provisioningClassName: atomic, reserveAfter: 2s, drainAfter: 0s, ",
      .features = { &sim_feature_provisioning } },
    { SCENARIO(closed_node_opens) },
    { SCENARIO(broken_gang_dissolves), .args = "releaseBrokenAfter: 60s, ",
      .features = { &sim_feature_adapters } },
    { SCENARIO(reserving_gang_dissolves), .args = "reserveAfter: 2s, " QUEUES,
      .features = { &sim_feature_queues, &sim_feature_reservations, &sim_feature_placeholders } },
    { 0 },
};
