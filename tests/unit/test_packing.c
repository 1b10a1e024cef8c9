/*
 * test_packing.c - the measure of usable accelerators, the workload mix, and the caches between.
 */
#include "base/rng.h"
#include "device_host.h"
#include "packing/packer.h"
#include "packing/usable.h"
#include "tap.h"

enum { HALF = MST_CARD / 2, QUARTER = MST_CARD / 4 };

static void test_take_prefers_the_fullest_card(struct mst_test *t)
{
    struct mst_cards cards = { .total = 3 };
    mst_cards_put(&cards, QUARTER);
    mst_cards_put(&cards, MST_CARD);
    mst_cards_put(&cards, 3 * QUARTER);
    mst_cards_take(&cards, (struct mst_take){ .count = 1, .share = HALF });
    t_int(t, cards.whole, 1);
    t_int(t, cards.partial[0], QUARTER);
    mst_cards_take(&cards, (struct mst_take){ .count = 3, .share = QUARTER });
    t_int(t, cards.whole, 0);
    t_int(t, cards.partial_count, 1);
    t_int(t, mst_cards_idle(&cards), 3 * QUARTER);
}

static void test_cards_keep_the_largest_fractions(struct mst_test *t)
{
    struct mst_cards cards = { 0 };
    for (int32_t i = 0; i < 40; i++)
        mst_cards_put(&cards, 1 + i * 7 % 40);
    t_int(t, cards.partial_count, MST_PARTIAL_CARDS_MAX);
    for (int32_t i = 0; i < MST_PARTIAL_CARDS_MAX; i++)
        t_int(t, cards.partial[i], 40 - i);
}

static void test_stranded(struct mst_test *t)
{
    static const struct {
        const char *name;
        int64_t cpu;
        int32_t whole, partial;
        int64_t stranded;
    } cases[] = {
        { "enough of everything", 45, 4, HALF, 0 },
        { "CPU for one of four", 10, 4, 0, 3 * (int64_t)MST_CARD },
        { "no CPU", 4, 2, 0, 2 * (int64_t)MST_CARD },
        { "a fraction below every share", 40, 0, QUARTER, QUARTER },
    };
    const struct mst_mix mix = { .shape_count = 2,
                                 .shapes = { { .cpu = 10, .count = 1, .share = MST_CARD },
                                             { .cpu = 5, .count = 1, .share = HALF } } };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct mst_spare spare = { .cpu = cases[i].cpu,
                                   .cards = { .total = 8, .whole = cases[i].whole } };
        mst_cards_put(&spare.cards, cases[i].partial);
        t_case(t, cases[i].name);
        t_int(t, mst_stranded(&mix, &spare), cases[i].stranded);
    }
}

static void add_node(struct host *h, uint32_t i, int gpus)
{
    host_node(h, mst_arena_printf(&h->arena, "n%u", i).p,
              mst_arena_printf(&h->arena, "cpu: 64, memory: 64Gi, pods: 99, a.io/gpu: %d", gpus).p,
              NULL);
}

static void add_pod(struct host *h, uint32_t i, int cpu, int gpus, const char *more)
{
    device_host_applyf(h,
                       "{apiVersion: v1, kind: Pod, metadata: {name: p%u}, spec: {%s containers: "
                       "[{name: c, image: i, resources: {limits: {cpu: %d, a.io/gpu: %d}}}]}}",
                       i, more, cpu, gpus);
}

static struct mst_mix mix_of(struct host *h)
{
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    const struct mst_accelerators all = mst_accelerators_find(c, (mst_sym_list){ 0 });
    struct mst_mix mix;
    mst_assert(all.n == 1);
    mst_mixes_count(c, &all, &mix);
    return mix;
}

static void test_mix_counts_running_and_pending_pods_that_can_fit(struct mst_test *t)
{
    struct host *h = host_new(false);
    add_node(h, 0, 8);
    for (uint32_t i = 0; i < 3; i++)
        add_pod(h, i, 4, 1, "nodeName: n0,");
    add_pod(h, 3, 20, 5, "");
    add_pod(h, 4, 4, 0, "");
    add_pod(h, 5, 1000, 1, "");
    add_pod(h, 6, 4, 9, "");
    const struct mst_mix mix = mix_of(h);
    t_int(t, mix.shape_count, 2);
    t_int(t, mix.cpu_per_card, 4000);
    t_int(t, mix.shapes[0].count, 1);
    t_int(t, mix.shapes[0].weight, MST_WEIGHT_ALL * 9 / 16); /* 3/4 of the pods, 3/8 of the cards */
    t_int(t, mix.shapes[1].cpu, 20000);
    host_free(h);
}

static void test_recounts_follow_only_the_changes_of_the_mix(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_packer *packer = mst_packer_new(mst_engine_cluster(h->engine), (mst_sym_list){ 0 });
    add_node(h, 0, 32);
    for (uint32_t i = 0; i < 12; i++)
        add_pod(h, i, 4, 1, "nodeName: n0,");
    t_ok(t, mst_packer_observe(packer, false)); /* From here on, every fourth change is due. */
    add_pod(h, 12, 4, 2, "");
    for (uint32_t i = 0; i < 12; i++)
        add_pod(h, i, 4, 1, "nodeName: n0, activeDeadlineSeconds: 60,");
    add_pod(h, 12, 4, 2, "nodeName: n0,");
    add_pod(h, 0, 5, 1, "nodeName: n0,");
    t_ok(t, !mst_packer_observe(packer, false)); /* an arrival, a binding and a resize */
    for (uint32_t i = 13; i < 16; i++)
        add_pod(h, i, 4, 2, "");
    t_ok(t, mst_packer_observe(packer, false)); /* two changes late */
    add_pod(h, 16, 4, 2, "");
    t_ok(t, !mst_packer_observe(packer, false));
    add_pod(h, 17, 4, 2, "");
    t_ok(t, mst_packer_observe(packer, false));
    mst_packer_free(packer);
    host_free(h);
}

#define SHARED(name)                                                                               \
    "{name: " name ", allowMultipleAllocations: true, capacity: {memory: {value: 8}}},"

static void test_mix_sizes_claims_before_and_after_allocation(struct mst_test *t)
{
    struct host *h = device_host_new();
    device_host_node(h, "n1", "a", SHARED("a") SHARED("b"));
    device_host_pod(h, (struct host_pod_spec){ .name = "p", .cpu = "1" },
                    "count: 2, capacity: {requests: {memory: 2}}");
    for (int allocated = 0; allocated <= 1; allocated++) {
        const struct mst_mix mix = mix_of(h);
        t_int(t, host_count(h, "bind "), allocated);
        t_int(t, mix.shape_count, 1);
        t_int(t, mix.shapes[0].count, 2);
        t_int(t, mix.shapes[0].share, QUARTER);
        host_run(h);
    }
    host_free(h);
}

/* A device plugin registers after its node has joined. */
static void test_accelerators_that_appear_later_are_packed(struct mst_test *t)
{
    struct host *h = host_new(false);
    for (int gpus = 0; gpus <= 8; gpus += 8) {
        for (uint32_t i = 0; i < 4; i++)
            add_node(h, i, gpus);
        for (uint32_t i = 0; !gpus && i < 4; i++)
            add_pod(h, i, 4, 1, "");
        host_wait(h, 20);
    }
    t_int(t, host_count(h, "bind "), 4);
    t_int(t, mst_engine_cluster(h->engine)->nodes.pod_count[0], 4);
    host_free(h);
}

static void compare_with_fresh(struct mst_test *t, struct host *h, struct mst_packer *kept,
                               uint32_t pod)
{
    enum { NODES_MAX = 8 };
    struct mst_cluster *c = mst_engine_cluster(h->engine);
    const struct mst_class *klass = mst_cluster_class(c, c->pods.v[pod].class_id);
    struct mst_packer *packers[] = { kept, mst_packer_new(c, (mst_sym_list){ 0 }) };
    int64_t cost[2][NODES_MAX];
    for (size_t i = 0; i < 2; i++) {
        (void)mst_packer_observe(packers[i], true);
        mst_packer_costs(mst_packer_compile(packers[i], klass, &h->arena), 0, c->nodes.count,
                         cost[i]);
    }
    for (uint32_t row = 0; row < c->nodes.count; row++)
        t_int(t, cost[0][row], cost[1][row]);
    mst_packer_free(packers[1]);
}

static void test_caches_change_no_cost(struct mst_test *t)
{
    for (uint64_t seed = 0; seed < 10; seed++) {
        struct mst_rng rng;
        mst_rng_init(&rng, seed);
        struct host *h = device_host_new();
        struct mst_packer *kept =
            mst_packer_new(mst_engine_cluster(h->engine), (mst_sym_list){ 0 });
        device_host_node(h, "d0", "a", SHARED("a") SHARED("b"));
        device_host_node(h, "d1", "a", SHARED("a") SHARED("b") SHARED("c"));
        for (uint32_t i = 0; i < 60; i++) {
            const char *name = mst_arena_printf(&h->arena, "p%u", i).p;
            const int size = 1 + (int)mst_rng_below(&rng, 4);
            if (i % 6 == 0)
                add_node(h, (uint32_t)mst_rng_below(&rng, 5), 4 * size);
            if (mst_rng_below(&rng, 3))
                add_pod(h, i, (int)mst_rng_below(&rng, 12), size - 1, "");
            else
                device_host_pod(
                    h, (struct host_pod_spec){ .name = name, .cpu = "500m" },
                    mst_arena_printf(&h->arena, "capacity: {requests: {memory: %d}}", size).p);
            compare_with_fresh(t, h, kept, host_pod(h, name));
            host_run(h);
            if (i % 3 == 2)
                host_remove(h, MST_KIND_POD, mst_arena_printf(&h->arena, "p%u", i - 2).p);
        }
        mst_packer_free(kept);
        host_free(h);
    }
}

#define NUMA(name, numa)                                                                           \
    "{name: " name ", attributes: {numa: {int: " numa "}}, allowMultipleAllocations: true, "       \
    "capacity: {memory: {value: 8}}},"

/* Card c is the fullest, but the first claim's other device is not on its NUMA node. */
static void test_tighter_devices_keep_the_constraints(struct mst_test *t)
{
    struct host *h = device_host_new();
    device_host_node(h, "n1", "a", NUMA("a", "0") NUMA("b", "0") NUMA("c", "1"));
    device_host_pod(h, (struct host_pod_spec){ .name = "old", .cpu = "1" },
                    "capacity: {requests: {memory: 4}}, selectors: [{cel: {expression: "
                    "\"device.attributes['d.io'].numa == 1\"}}]");
    host_run(h);
    device_host_applyf(h,
                       DRA_KIND "ResourceClaim\nmetadata: {name: pair}\nspec: {devices: {"
                                "constraints: [{matchAttribute: d.io/numa}], requests: [{name: r, "
                                "exactly: {deviceClassName: gpu, count: 2, capacity: {requests: "
                                "{memory: 1}}}}]}}");
    host_add(h, (struct host_pod_spec){
                    .name = "pair",
                    .cpu = "1",
                    .more = "resourceClaims: [{name: c, resourceClaimName: pair}]" });
    host_run(h);
    t_str(t, device_host_device(h, "pair"), "n1/a");
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    const struct mst_cards cards =
        mst_devices_cards(c->devices, 0, mst_sym_of_text(h->syms, "d.io"));
    t_int(t, cards.partial_count, 3); /* one request takes two different cards */
    t_int(t, cards.partial[2], HALF);
    device_host_pod(h, (struct host_pod_spec){ .name = "free", .cpu = "1" },
                    "capacity: {requests: {memory: 1}}");
    host_run(h);
    t_str(t, device_host_device(h, "free"), "n1/c");
    host_free(h);
}

MST_TEST_MAIN(T(test_take_prefers_the_fullest_card), T(test_cards_keep_the_largest_fractions),
              T(test_stranded), T(test_mix_counts_running_and_pending_pods_that_can_fit),
              T(test_mix_sizes_claims_before_and_after_allocation),
              T(test_accelerators_that_appear_later_are_packed),
              T(test_recounts_follow_only_the_changes_of_the_mix), T(test_caches_change_no_cost),
              T(test_tighter_devices_keep_the_constraints))
