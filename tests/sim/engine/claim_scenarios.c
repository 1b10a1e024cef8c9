/*
 * claim_scenarios.c - fixed worlds with claims for devices and volumes. All checks apply.
 */
#include "dra/cards.h"
#include "script.h"

enum { GANG = SIM_SCENARIO_GANG };

/* The node of a parked preemptor loses its devices, so it evicts on another at once. */
static void nominated_node_loses_devices(struct sim *s)
{
    struct sim_pod user = sim_shape(SIM_NONE, 1000, 0);
    user.extras.device = SIM_FULL;
    s->world.pools[SIM_PARTITION_POOL] = s->world.pools[SIM_PARTITION_POOL + 1] = 3;
    s->grace_s = 60;
    SIM_FEATURES(s, list);
    for (int node = 0; node < 2; node++) {
        sim_add_plain_node(s, node, 4000);
        (void)sim_submit(s, user);
    }
    sim_pass(s, 5);
    user.priority = 10;
    const int pod = sim_submit(s, user);
    sim_pass(s, 15);
    const int first = s->world.pods[pod].nominated;
    s->world.nodes[first].cpu++; /* The second attempt parks the pod. */
    sim_send_node(s, first);
    sim_pass(s, 15);
    s->world.pools[SIM_PARTITION_POOL + first] = 0;
    sim_send_pool(s, SIM_PARTITION_POOL + first);
    sim_pass(s, 3);
    if (s->world.pods[pod].nominated != 1 - first)
        sim_fail(s, "the preemptor awaits a node without devices");
}

static void step_until_write(struct sim *s)
{
    for (int i = 0; i < 10 && !s->writes.n; i++) {
        s->now += SIM_SECOND;
        (void)sim_step(s);
    }
}

/* A gang that awaits its volumes is evicted, although the API shows its room as free. */
static void victim_awaits_volume(struct sim *s)
{
    struct sim_pod member = sim_shape(GANG, 1000, 0), urgent = sim_shape(SIM_NONE, 1000, 0);
    sim_add_plain_node(s, 0, 2000);
    SIM_FEATURES(s, list);
    sim_add_plain_group(s, GANG, 1);
    s->world.groups[GANG].whole = true;
    sim_send_group(s, GANG);
    member.extras.volume = SIM_DYNAMIC;
    const int slow = sim_submit(s, member);
    member.extras.volume = SIM_NO_VOLUME;
    (void)sim_start_on(s, member, 0);
    step_until_write(s);
    sim_answer_all(s);
    urgent.priority = 10;
    (void)sim_submit(s, urgent);
    (void)sim_step(s);
    if (!s->evictions.n || s->attempts[slow].stopped_step != s->steps)
        sim_fail(s, "the member is not evicted while it awaits its volume");
}

/* An explanation places the pod for a trial, which must not make it a pod with claims. */
static void explanation_leaves_no_claim(struct sim *s)
{
    struct sim_pod user = sim_shape(SIM_NONE, 1000, 0);
    user.extras.device = SIM_EXTENDED;
    s->world.pools[0] = 1;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 1000);
    (void)sim_submit(s, user);
    for (int i = 0; i < 50; i++)
        sim_pry(s);
    if (mst_devices_pod_has_claims(mst_engine_cluster(s->engine)->devices, 0))
        sim_fail(s, "the pending pod has claims");
}

/* The checks at rest must not begin while a pod awaits its volume. */
static void preparation_is_a_placement(struct sim *s)
{
    struct sim_pod shape = sim_shape(SIM_NONE, 1000, 0);
    shape.extras.volume = SIM_LOCAL;
    SIM_FEATURES(s, list);
    const int pod = sim_submit(s, shape);
    sim_wait(s, 60 * SIM_SECOND);
    sim_add_plain_node(s, 0, 1000);
    sim_wait(s, 0);
    if (!s->attempts[pod].preparing || s->last_placement_ns != s->now)
        sim_fail(s, "the preparation does not count as a placement");
}

/* A claim is bound on another node, while another claim takes the volume that was chosen for it. */
static void claim_bound_elsewhere(struct sim *s)
{
    struct sim_world *w = &s->world;
    struct sim_pod shape = sim_shape(SIM_NONE, 1000, 0);
    shape.extras.volume = SIM_LOCAL;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 1000);
    const int pod = sim_submit(s, shape);
    step_until_write(s);
    sim_answer_all(s);
    w->volumes[0].claim = w->pods[pod].uid + 1;
    w->volumes[1] = (struct sim_local_volume){ .dirty = true, .claim = w->pods[pod].uid };
    w->pods[pod].pvc.node = 1;
    (void)sim_sync(s, 100);
    sim_wait(s, SIM_SECOND);
    sim_add_plain_node(s, 1, 1000);
    sim_wait(s, 20 * SIM_SECOND);
    sim_expect_node(s, pod, 1);
}

/* A pod ends before the watch shows its generated claim, and another takes its device. */
static void pod_ends_before_its_claim_is_seen(struct sim *s)
{
    struct sim_pod user = sim_shape(SIM_NONE, 1000, 0);
    user.extras.device = SIM_EXTENDED;
    s->world.pools[0] = 1;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 4000);
    for (int turn = 0; turn < 2; turn++) {
        const int pod = sim_submit(s, user);
        for (int i = 0; i < 2; i++) { /* These steps leave the watch behind. */
            (void)mst_engine_step(s->engine, s->now, &s->out);
            sim_take_effects(s);
            sim_answer_all(s);
        }
        sim_expect_node(s, pod, 0);
        sim_remove_pod(s, pod);
    }
}

/* A pod evicts for a device, since the watch has not yet shown that another is free. */
static void eviction_before_release_is_seen(struct sim *s)
{
    struct sim_pod user = sim_shape(SIM_NONE, 1000, 0);
    user.extras.device = SIM_EXTENDED;
    user.priority = 20;
    s->world.pools[0] = s->world.pools[1] = 1;
    SIM_FEATURES(s, list);
    for (int node = 0; node < 2; node++, user.priority = 0) {
        sim_add_plain_node(s, node, 4000);
        (void)sim_submit(s, user);
        sim_pass(s, 5);
    }
    struct sim_claim *first = &s->world.claims.v[0];
    first->finalizer = false; /* With a finalizer, the pod would await the claim's controller. */
    first->dirty = true;
    sim_pass(s, 1);
    sim_remove_pod(s, 0);
    first->live = false;
    first->dirty = true;
    user.priority = 10;
    (void)sim_submit(s, user);
    (void)sim_step(s);
    if (!s->evictions.n)
        sim_fail(s, "the pod does not evict");
}

/* An executor is not bound if its task group's minimum rises while its claim is written. */
static void application_grows_during_write(struct sim *s)
{
    struct sim_pod member = sim_shape(GANG, 1000, 0);
    member.role = 1;
    member.extras.device = SIM_EXTENDED;
    s->world.groups[GANG] = (struct sim_group){ .form = SIM_YUNIKORN,
                                                .live = true,
                                                .gang = true,
                                                .roles = true,
                                                .min = 2,
                                                .timeout_s = 600,
                                                .cpu = member.cpu,
                                                .memory = member.memory,
                                                .zone = SIM_NONE };
    s->world.pools[0] = 1;
    SIM_FEATURES(s, list);
    sim_add_plain_node(s, 0, 8000);
    sim_send_group(s, GANG);
    const int pod = sim_submit(s, member);
    step_until_write(s);
    if (!s->writes.n)
        sim_fail(s, "the member is not placed");
    s->world.groups[GANG].min = 4;
    sim_changed(s, SIM_NONE, GANG);
    sim_send_group(s, GANG);
    sim_pass(s, 5);
    sim_expect_node(s, pod, SIM_NONE);
}

const struct sim_script sim_claim_scenarios[] = {
    { SCENARIO(application_grows_during_write),
      .features = { &sim_feature_devices, &sim_feature_placeholders } },
    { SCENARIO(nominated_node_loses_devices), .features = { &sim_feature_devices } },
    { SCENARIO(victim_awaits_volume), .features = { &sim_feature_volumes } },
    { SCENARIO(explanation_leaves_no_claim), .features = { &sim_feature_devices } },
    { SCENARIO(preparation_is_a_placement), .features = { &sim_feature_volumes } },
    { SCENARIO(claim_bound_elsewhere), .features = { &sim_feature_volumes } },
    { SCENARIO(pod_ends_before_its_claim_is_seen), .features = { &sim_feature_devices } },
    { SCENARIO(eviction_before_release_is_seen), .features = { &sim_feature_devices } },
    { 0 },
};
