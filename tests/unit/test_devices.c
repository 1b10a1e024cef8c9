/*
 * test_devices.c - DRA with the search, nominations, reservations and parking.
 */
#include "backlog/reservation.h"
#include "base/rng.h"
#include "device_host.h"
#include "queue/queue_backlog.h"
#include "tap.h"

#define PART(name, cores)                                                                          \
    "{name: " name ", consumesCounters: [{counterSet: s, counters: {cores: {value: " cores "}}}]}" \
    ","
#define FAST(name) "{name: " name ", attributes: {fast: {bool: true}}},"
#define SHARED(name)                                                                               \
    "{name: " name ", allowMultipleAllocations: true, capacity: {memory: {value: 4}}},"
#define SHARE(amount) "capacity: {requests: {memory: " amount "}}"
#define WANTS_FAST "selectors: [{cel: {expression: \"has(device.attributes['d.io'].fast)\"}}]"
#define USES_LINK "resourceClaims: [{name: c, resourceClaimName: link}]"
#define IN_RACK(rack)                                                                              \
    "nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: rack, operator: In, values: "    \
    "[" rack "]}]}]}"
#define POD(...) ((struct host_pod_spec){ __VA_ARGS__ })

static const char *numbered(struct host *h, const char *prefix, uint64_t i)
{
    return mst_arena_printf(&h->arena, "%s-%u", prefix, (unsigned)i).p;
}

static void add_gang(struct host *h, const char *name, uint32_t size, const char *request)
{
    host_gang(h, name, (int)size, NULL);
    for (uint32_t i = 0; i < size; i++)
        device_host_pod(h, POD(.name = numbered(h, name, i), .group = name, .cpu = "100m"),
                        request);
}

static void test_search_passes_over_the_first_partition(struct mst_test *t)
{
    enum { NODES = 20 };
    for (uint32_t surplus = 0; surplus <= 1; surplus++) {
        struct host *h = device_host_new();
        for (uint32_t i = 0; i < NODES; i++)
            device_host_node(h, numbered(h, "n", i), "a",
                             PART("whole", "4") PART("left", "2") PART("right", "2"));
        add_gang(h, "g", 2 * NODES + surplus, "");
        host_run(h);
        t_int(t, host_count(h, "bind "), surplus ? 0 : 2 * NODES);
        t_bool(t, host_count(h, "proven infeasible") > 0, surplus);
        host_free(h);
    }
}

static void test_gang_starts_when_the_node_declares_a_feature(struct mst_test *t)
{
    struct host *h = device_host_new();
    device_host_node(h, "n1", "a", "");
    device_host_pool(h, "p", "nodeName: n1, skipNodeOperations: ['*']",
                     FAST("a") FAST("b") FAST("c"));
    add_gang(h, "g", 2, "");
    device_host_pod(h, POD(.name = "single"), "");
    host_wait(h, 30);
    t_int(t, host_count(h, "bind "), 0);
    device_host_applyf(h,
                       "apiVersion: v1\nkind: Node\nmetadata: {name: n1, labels: {rack: a}}\n"
                       "status: {allocatable: {cpu: 8, pods: 99}, declaredFeatures: [%s]}",
                       "DRAOptionalNodeOperations");
    host_wait(h, 2);
    t_int(t, host_count(h, "bind "), 3);
    host_free(h);
}

/* Too many combinations to enumerate: the order of choices and the counter bound must decide. */
static void test_search_decides_on_many_partitions(struct mst_test *t)
{
    enum { GPUS = 16 };
    for (uint32_t surplus = 0; surplus <= 1; surplus++) {
        struct host *h = device_host_new();
        device_host_node(h, "n1", "a", "");
        for (uint32_t i = 0; i < GPUS; i++)
            device_host_pool(h, numbered(h, "gpu", i), "nodeName: n1",
                             PART("whole", "4") PART("left", "2") PART("right", "2"));
        add_gang(h, "g", 2 * GPUS + surplus, "");
        host_wait(h, 60);
        t_int(t, host_count(h, "bind "), surplus ? 0 : 2 * GPUS);
        t_bool(t, host_count(h, "proven infeasible") > 0, surplus);
        t_int(t, host_count(h, "try "), 1);
        host_free(h);
    }
}

/* The first node reaches both devices. */
static void test_search_chooses_the_device_of_a_group_claim(struct mst_test *t)
{
    struct host *h = device_host_new();
    device_host_node(h, "n1", "a", "");
    device_host_node(h, "n2", "b", "");
    device_host_pool(h, "rack-a", IN_RACK("a"), "{name: d}");
    device_host_pool(h, "rack-b", IN_RACK("b"), "{name: d}");
    device_host_pool(h, "spine", "allNodes: true", "{name: d}");
    device_host_claim(h, "link", "");
    host_gang(h, "g", 2, USES_LINK);
    for (uint32_t i = 0; i < 2; i++)
        host_add(h, POD(.name = numbered(h, "g", i), .group = "g", .cpu = "8", .more = USES_LINK));
    host_run(h);
    t_int(t, host_count(h, "bind "), 2);
    t_str(t, device_host_device(h, "link"), "spine/d");
    host_free(h);
}

/* The preemptor waits for CPU while the only device that suits it is free. */
static void test_nominee_keeps_its_device(struct mst_test *t)
{
    static const struct {
        const char *access, *other;
    } cases[] = { { "nodeName: n1", "nodeSelector: {rack: a}" },
                  { "allNodes: true", "nodeSelector: {rack: b}" } };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = device_host_new();
        t_case(t, cases[i].access);
        device_host_node(h, "n1", "a", "");
        device_host_node(h, "n2", "b", "");
        device_host_pool(h, "p", cases[i].access, FAST("fast") "{name: slow}");
        host_add(h, POD(.name = "victim", .cpu = "8", .more = "nodeName: n1"));
        device_host_pod(h, POD(.name = "urgent", .priority = 9, .more = "nodeSelector: {rack: a}"),
                        WANTS_FAST);
        host_run(h);
        device_host_pod(h, POD(.name = "second", .cpu = "0", .more = cases[i].other), "");
        device_host_pod(h, POD(.name = "third", .cpu = "0", .more = cases[i].other), "");
        host_run(h);
        t_str(t, device_host_device(h, "second"), "p/slow");
        t_str(t, device_host_device(h, "third"), "");
        host_remove(h, MST_KIND_POD, "victim");
        host_wait(h, 5);
        t_str(t, device_host_device(h, "urgent"), "p/fast");
        t_int(t, host_count(h, "evict "), 1);
        host_free(h);
    }
}

/* Without its nomination it would lose the device to the victim's next attempt, again and again. */
static void test_nominee_waits_for_a_victim_stopped_in_pre_bind(struct mst_test *t)
{
    struct host *h = device_host_new();
    h->write = NULL;
    device_host_node(h, "n1", "a", "{name: d}");
    device_host_pod(h, POD(.name = "victim"), "");
    host_run(h);
    device_host_pod(h, POD(.name = "urgent", .priority = 9), "");
    host_wait(h, 20);
    device_host_node(h, "n2", "a", ""); /* causes another attempt */
    host_wait(h, 20);
    const struct mst_pod *urgent = &host_get(h, MST_KIND_POD, "urgent")->u.pod;
    t_str(t, mst_sym_str(h->syms, urgent->status.nominated_node_name), "n1");
    t_ok(t, host_count(h, "waiting for the deallocation of ResourceClaim default/victim") > 0);
    host_free(h);
}

static void test_awaited_claim_of_another_namespace_is_not_named(struct mst_test *t)
{
    struct host *h = device_host_new();
    h->write = NULL;
    device_host_node(h, "n1", "a", "{name: d}");
    device_host_pod(h, POD(.name = "victim"), "");
    host_run(h);
    device_host_applyf(h, DRA_KIND
                       "ResourceClaim\nmetadata: {name: c, namespace: def}\n"
                       "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}");
    device_host_applyf(h, "apiVersion: v1\nkind: Pod\nmetadata: {name: urgent, namespace: def}\n"
                          "spec: {priorityClassName: p9, containers: [{name: c, image: i}], "
                          "resourceClaims: [{name: c, resourceClaimName: c}]}");
    host_wait(h, 20);
    device_host_node(h, "n2", "a", ""); /* causes another attempt */
    host_wait(h, 20);
    t_ok(t, host_count(h, "the deallocation of a ResourceClaim of another namespace") > 0);
    t_int(t, host_count(h, "the deallocation of ResourceClaim"), 0);
    host_free(h);
}

static struct mst_effect held_writes[2];
static size_t held_count;

static void hold_write(struct host *h, const struct mst_effect *e)
{
    mst_assert(held_count < MST_COUNT(held_writes));
    struct mst_effect *copy = &held_writes[held_count++];
    *copy = *e;
    copy->name = mst_arena_str(&h->arena, e->name);
    copy->write.json.body = mst_arena_str(&h->arena, e->write.json.body);
}

static void test_nominee_is_requeued_when_a_release_fails(struct mst_test *t)
{
    struct host *h = device_host_new();
    void (*write)(struct host *, const struct mst_effect *) = h->write;
    h->write = hold_write;
    device_host_node(h, "n1", "a", "{name: d}");
    device_host_pod(h, POD(.name = "victim"), "");
    host_run(h);
    device_host_pod(h, POD(.name = "urgent", .priority = 9), "");
    host_wait(h, 20);
    t_int(t, held_count, 2);
    h->write = write;
    write(h, &held_writes[0]);
    host_wait(h, 20);
    host_answer(h, held_writes[1].id, "server error");
    host_forget(h);
    host_wait(h, 60);
    t_ok(t, host_count(h, "try default/urgent") > 0);
    host_free(h);
}

static void test_refused_group_releases_the_claim_of_a_failed_binding(struct mst_test *t)
{
    struct host *h = device_host_new();
    device_host_node(h, "n1", "a", "{name: d}");
    h->binds = HOST_BINDS_FAIL;
    add_gang(h, "g", 1, "");
    host_run(h);
    t_str(t, device_host_device(h, "g-0"), "n1/d");
    host_add(h, POD(.name = "odd", .group = "g", .priority = 9));
    host_wait(h, 20);
    t_str(t, device_host_device(h, "g-0"), "");
    host_free(h);
}

static void test_victims_group_claim_is_released_after_a_restart(struct mst_test *t)
{
    struct host *h = device_host_new();
    device_host_node(h, "n1", "a", "{name: d}");
    device_host_claim(h, "link", "");
    host_gang(h, "g", 1, "disruptionMode: {all: {}}, " USES_LINK);
    host_add(h, POD(.name = "victim", .group = "g", .more = USES_LINK));
    host_run(h);
    device_host_pod(h, POD(.name = "urgent", .priority = 9), "");
    host_run(h);
    host_remove(h, MST_KIND_POD, "victim");
    host_restart(h);
    host_wait(h, 5);
    t_str(t, device_host_device(h, "link"), "");
    t_str(t, device_host_device(h, "urgent"), "n1/d");
    host_free(h);
}

static void test_gang_waits_for_devices_without_attempts(struct mst_test *t)
{
    enum { NODES = 4 };
    struct host *h = device_host_new();
    for (uint32_t i = 0; i < NODES; i++) {
        device_host_node(h, numbered(h, "n", i), "a", "{name: d}");
        device_host_pod(h, POD(.name = numbered(h, "old", i)), "");
    }
    host_run(h);
    add_gang(h, "g", NODES, "");
    host_wait(h, 400);
    add_gang(h, "later", 1, "");
    for (uint32_t i = 0; i < NODES; i++) {
        host_remove(h, MST_KIND_POD, numbered(h, "old", i));
        host_wait(h, 20); /* the reservation must outlast a slow claim controller */
        device_host_deallocate(h, numbered(h, "old", i));
        host_wait(h, 20);
    }
    t_int(t, host_count(h, "bind default/g-"), NODES);
    t_int(t, host_count(h, "try default/g "), 2);
    t_int(t, host_count(h, "try default/later "), 2); /* the second names the reservation */
    t_int(t, mst_reservation_counts_of(h->engine).ended[MST_RESERVATION_LAPSED], 0);
    host_free(h);
}

/* Each allocation of the first claim's GPUs would fail in the same way. */
static void test_hopeless_claims_do_not_exhaust_the_budget(struct mst_test *t)
{
#define ASK(name, klass, more) "{name: " name ", exactly: {deviceClassName: " klass ", " more "}},"
    static const char *const cases[] = {
        "requests: [" ASK("a", "nic", "count: 2") ASK("b", "nic", "") "]",
        "requests: [" ASK("a", "nic",
                          "count: 2") "], constraints: [{distinctAttribute: d.io/fast}]",
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = device_host_new();
        const char *devices = FAST("a") FAST("b");
        t_case(t, cases[i]);
        for (uint32_t k = 0; k < 30; k++)
            devices = mst_arena_printf(&h->arena, "%s{name: d%u},", devices, k).p;
        device_host_node(h, "n1", "a", devices);
        host_apply(h, DRA_KIND "DeviceClass\nmetadata: {name: nic}\nspec: {" WANTS_FAST "}");
        device_host_claim(h, "a", "count: 10");
        device_host_applyf(
            h,
            DRA_KIND
            "ResourceClaim\nmetadata: {name: b, namespace: default}\nspec: {devices: {%s}}",
            cases[i]);
        host_add(h, POD(.name = "p", .more = "resourceClaims: [{name: a, resourceClaimName: a}, "
                                             "{name: b, resourceClaimName: b}]"));
        host_run(h);
        t_ok(t, host_count(h, "cannot allocate all claims") > 0);
        host_free(h);
    }
}

static void test_pods_wait_for_shares_without_attempts(struct mst_test *t)
{
    struct host *h = device_host_new();
    device_host_node(h, "n1", "a", SHARED("a"));
    device_host_pod(h, POD(.name = "one"), SHARE("1"));
    device_host_pod(h, POD(.name = "three"), SHARE("3"));
    host_run(h);
    for (uint32_t i = 0; i < 5; i++)
        device_host_pod(h, POD(.name = numbered(h, "two", i)), SHARE("2"));
    host_wait(h, 60);
    host_forget(h);
    host_remove(h, MST_KIND_POD, "one");
    device_host_deallocate(h, "one");
    host_wait(h, 60);
    t_int(t, host_count(h, "try "), 0);
    host_remove(h, MST_KIND_POD, "three");
    device_host_deallocate(h, "three");
    host_wait(h, 60);
    t_int(t, host_count(h, "try "), 2);
    t_ok(t, host_saw(h, "bind default/two-0 n1") && host_saw(h, "bind default/two-1 n1"));
    host_free(h);
}

/* ---- random backlogs ---- */

enum { SEEDS = 60, CHANGES = 80, RANDOM_NODES = 3 };

struct backlog {
    struct host *host;
    struct mst_rng rng;
    uint32_t gangs, pods, checked;
    bool shares; /* devices have consumable capacity, and most pods ask for a part */
};

static void publish_node(struct backlog *b, uint64_t node)
{
    static const char *const pools[] = {
        "{name: a}, {name: b}, {name: c}",
        FAST("a") FAST("b") "{name: c}",
        FAST("a") "{name: b, taints: [{key: hot, effect: NoSchedule}]}",
        PART("a", "4") PART("b", "2") PART("c", "2"),
    };
    static const char *const shared[MST_COUNT(pools)] = {
        SHARED("a"), SHARED("a"), SHARED("a") SHARED("b"),
        SHARED("a") "{name: b, capacity: {memory: {value: 4}}}"
    };
    device_host_node(b->host, numbered(b->host, "n", node), "a",
                     (b->shares ? shared : pools)[mst_rng_below(&b->rng, MST_COUNT(pools))]);
}

/* Or as many standalone pods. */
static void submit_gang(struct backlog *b)
{
    static const char *const requests[] = { "",         "",
                                            "count: 2", "allocationMode: All",
                                            WANTS_FAST, "tolerations: [{operator: Exists}]" };
    static const char *const shares[MST_COUNT(requests)] = { SHARE("1"), SHARE("2"),
                                                             SHARE("2"), SHARE("3"),
                                                             "",         "count: 2, " SHARE("2") };
    const char *name = mst_rng_below(&b->rng, 3) ? numbered(b->host, "g", b->gangs++) : NULL,
               *request = NULL;
    const int size = 1 + (int)mst_rng_below(&b->rng, 3), priority = !mst_rng_below(&b->rng, 4);
    if (name)
        host_gang(b->host, name, size, priority ? "priorityClassName: p1" : NULL);
    for (int i = 0; i < size; i++) {
        if (!request || !mst_rng_below(&b->rng, 4))
            request = (b->shares ? shares : requests)[mst_rng_below(&b->rng, MST_COUNT(requests))];
        device_host_pod(b->host,
                        POD(.name = numbered(b->host, "p", b->pods++), .group = name,
                            .priority = priority),
                        request);
    }
}

/* Ends a running pod, or deallocates the claim of one that has ended. */
static void end_something(struct backlog *b)
{
    const struct mst_cluster *c = mst_engine_cluster(b->host->engine);
    const uint64_t first = mst_rng_next(&b->rng) >> 1;
    for (uint32_t i = 0; i < b->pods; i++) {
        const char *name = numbered(b->host, "p", (first + i) % b->pods);
        if (!device_host_device(b->host, name).n)
            continue;
        if (mst_cluster_pod(c, mst_sym_of_text(c->syms, "default"), mst_str_of(name)) ==
            MST_ROW_NONE)
            device_host_deallocate(b->host, name);
        else
            host_remove(b->host, MST_KIND_POD, name);
        return;
    }
}

static void check_parked(struct mst_test *t, struct backlog *b)
{
    struct mst_engine *engine = b->host->engine;
    const struct mst_cluster *c = mst_engine_cluster(engine);
    MST_AUTO(mst_effects) calls = { 0 };
    MST_AUTO(mst_arena) arena = { 0 };
    for (uint32_t row = 0; row < c->groups.n + c->pods.n; row++) {
        const struct mst_ref entity =
            row < c->groups.n ? mst_group_ref(c, row) : mst_pod_ref(row - c->groups.n);
        struct mst_preempt_answer answer;
        if (!mst_queue_entity(mst_engine_queue(engine), entity).parked)
            continue;
        (void)mst_explain_preempt(engine, entity, &arena, &answer, &calls);
        if (answer.result == MST_PREEMPT_SCHEDULED || answer.result == MST_PREEMPT_PREEMPTING)
            t_fail(t, "%.*s is parked, and an attempt would succeed", MST_ARG(answer.name));
        b->checked++;
    }
}

static void test_parked_gangs_would_fail(struct mst_test *t)
{
    uint32_t checked = 0;
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        struct backlog b = { .host = device_host_new(), .shares = seed % 3 == 0 };
        t_case(t, numbered(b.host, "seed", seed));
        mst_rng_init(&b.rng, seed);
        for (uint32_t i = 0; i < RANDOM_NODES; i++)
            publish_node(&b, i);
        for (uint32_t i = 0; i < CHANGES; i++) {
            const uint64_t draw = mst_rng_below(&b.rng, 100);
            if (draw < 30)
                submit_gang(&b);
            else if (draw < 35)
                publish_node(&b, draw % RANDOM_NODES);
            else if (draw == 35)
                device_host_pool(b.host, "shared", "allNodes: true", FAST("a"));
            else
                end_something(&b);
            host_wait(b.host, (int64_t)mst_rng_below(&b.rng, 40));
            check_parked(t, &b);
        }
        checked += b.checked;
        t_case(t, NULL);
        host_free(b.host);
    }
    t_ok(t, checked > SEEDS * CHANGES);
}

static uint64_t last_write;

static void keep_answer(struct host *h, const struct mst_effect *e)
{
    (void)h;
    last_write = e->id;
}

/* The answer to the write that unreserves the claim comes after its echo and the next attempt. */
static void test_a_failed_device_is_released_after_a_late_answer(struct mst_test *t)
{
    struct host *h = host_new(true);
    device_host_prepare(h);
    device_host_node(h, "n1", "a",
                     "{name: a, bindingConditions: [Up], bindingFailureConditions: [Down]}");
    device_host_pod(h, (struct host_pod_spec){ .name = "p" }, "count: 1");
    host_wait(h, 5);
    h->write = keep_answer;
    struct mst_claim_status *status = &host_get(h, MST_KIND_RESOURCE_CLAIM, "p")->u.claim.status;
    struct mst_device_status failed = {
        .id = status->allocation->results.v->id,
        .conditions = host_conditions(h, &(struct mst_condition){ .type = MST_STR("Down"),
                                                                  .status = MST_STR("True") }),
    };
    status->devices.v = &failed;
    status->devices.n = 1;
    host_update(h, MST_KIND_RESOURCE_CLAIM, "p");
    host_wait(h, 5);
    const uint64_t unreserve = last_write;
    t_ok(t, unreserve);
    host_get(h, MST_KIND_RESOURCE_CLAIM, "p")->u.claim.status.consumers.n = 0;
    host_update(h, MST_KIND_RESOURCE_CLAIM, "p");
    host_wait(h, 30);
    t_ok(t, last_write == unreserve);
    host_answer(h, unreserve, NULL);
    host_wait(h, 30);
    t_ok(t, last_write != unreserve);
    host_free(h);
}

MST_TEST_MAIN(T(test_a_failed_device_is_released_after_a_late_answer),
              T(test_search_passes_over_the_first_partition),
              T(test_search_decides_on_many_partitions),
              T(test_gang_starts_when_the_node_declares_a_feature),
              T(test_search_chooses_the_device_of_a_group_claim), T(test_nominee_keeps_its_device),
              T(test_nominee_waits_for_a_victim_stopped_in_pre_bind),
              T(test_awaited_claim_of_another_namespace_is_not_named),
              T(test_nominee_is_requeued_when_a_release_fails),
              T(test_refused_group_releases_the_claim_of_a_failed_binding),
              T(test_victims_group_claim_is_released_after_a_restart),
              T(test_gang_waits_for_devices_without_attempts),
              T(test_pods_wait_for_shares_without_attempts),
              T(test_hopeless_claims_do_not_exhaust_the_budget), T(test_parked_gangs_would_fail))
