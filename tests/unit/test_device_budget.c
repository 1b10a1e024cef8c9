/*
 * test_device_budget.c - the budget for devices, and the results that equal nodes share.
 */
#include "base/rng.h"
#include "context/context.h"
#include "device_host.h"
#include "dra/allocator_internal.h"
#include "engine/engine.h"
#include "tap.h"

#define POD(...) ((struct host_pod_spec){ __VA_ARGS__ })
#define SELECT(expression) "selectors: [{cel: {expression: \"" expression "\"}}]"
#define ATTRIBUTE(name) "device.attributes['d.io']." name
#define TEN "[0,1,2,3,4,5,6,7,8,9]"
/* About 70,000 steps. */
#define SLOW TEN ".all(a, " TEN ".all(b, " TEN ".all(c, " TEN ".all(d, a + b + c >= 0)))) && "
#define EXCEEDED "exceeded the budget of one attempt"

enum { ATTEMPT_STEPS = 1000000, OVERRUN = 100000 };

static const char *text(struct host *h, const char *format, uint64_t i)
{
    return mst_arena_printf(&h->arena, "%s%u", format, (unsigned)i).p;
}

static struct mst_devices *devices_of(struct host *h)
{
    return mst_engine_cluster(h->engine)->devices;
}

/* Each node has one device, with a `serial` of its own and a common `model`. */
static struct host *cluster_of(uint32_t nodes, int64_t attempt_steps)
{
    struct host *h = device_host_new();
    h->unchecked = true;
    devices_of(h)->profiles.v[0].attempt_steps = attempt_steps;
    for (uint32_t i = 0; i < nodes; i++)
        device_host_node(
            h, text(h, "n", i), "a",
            mst_arena_printf(&h->arena,
                             "{name: d, attributes: {serial: {int: %u}, model: {string: x}}}", i)
                .p);
    h->unchecked = false;
    return h;
}

/* A pod of namespace `tenant` whose selector is slow, different and false on each device. */
static void add_costly_pod(struct host *h, uint32_t i)
{
    device_host_applyf(
        h,
        DRA_KIND "ResourceClaim\nmetadata: {name: c%u, namespace: tenant}\n"
                 "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, " SELECT(
                     SLOW ATTRIBUTE("serial") " < -%u") "}}]}}",
        i, i);
    device_host_applyf(h,
                       "apiVersion: v1\nkind: Pod\nmetadata: {name: p%u, namespace: tenant}\n"
                       "spec: {containers: [{name: c, image: i}], "
                       "resourceClaims: [{name: c, resourceClaimName: c%u}]}",
                       i, i);
}

static void test_equal_nodes_need_one_search(struct mst_test *t)
{
    struct host *h = cluster_of(50, ATTEMPT_STEPS);
    device_host_pod(h, POD(.name = "p"), SELECT(SLOW ATTRIBUTE("model") " == 'x'"));
    host_run(h);
    t_int(t, host_count(h, "bind default/p "), 1);
    t_int(t, mst_devices_work(devices_of(h)).evaluations, 1);
    t_int(t, mst_devices_work(devices_of(h)).searches, 1);
    host_free(h);
}

/* Only the last node fits, so a cut-off result that counted as a verdict would keep it pending. */
static void test_attempts_stop_at_the_budget_and_go_on_later(struct mst_test *t)
{
    for (int gang = 0; gang <= 1; gang++) {
        struct host *h = cluster_of(40, ATTEMPT_STEPS);
        t_case(t, gang ? "gang" : "pod");
        if (gang)
            host_gang(h, "g", 1, NULL);
        device_host_pod(h, POD(.name = "p", .group = gang ? "g" : NULL),
                        SELECT(SLOW ATTRIBUTE("serial") " == 39"));
        host_run(h);
        t_ok(t, host_saw(h, "pod default/p SchedulerError: device allocation " EXCEEDED "*"));
        t_ok(t, mst_devices_work(devices_of(h)).steps < ATTEMPT_STEPS + 2 * OVERRUN);
        host_wait(h, 120);
        t_str(t, device_host_device(h, "p"), "n39/d");
        t_int(t, mst_devices_work(devices_of(h)).evaluations, 40);
        host_free(h);
    }
}

static void test_packing_runs_no_selector_on_rejected_nodes(struct mst_test *t)
{
    struct host *h = cluster_of(40, ATTEMPT_STEPS);
    device_host_node(h, "mine", "b", "{name: d, attributes: {serial: {int: 99}}}");
    device_host_applyf(h,
                       DRA_KIND "ResourceClaim\nmetadata: {name: c, namespace: default}\n"
                                "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: "
                                "gpu, " SELECT(SLOW ATTRIBUTE("serial") " > 0") "}}]}}");
    host_add(h, POD(.name = "p", .more = "nodeSelector: {rack: b}, "
                                         "resourceClaims: [{name: c, resourceClaimName: c}]"));
    host_run(h);
    t_int(t, host_count(h, "bind default/p mine"), 1);
    t_int(t, mst_devices_work(devices_of(h)).evaluations, 1);
    host_free(h);
}

static void test_search_is_charged(struct mst_test *t)
{
    struct host *h = cluster_of(0, ATTEMPT_STEPS);
    for (uint32_t node = 0; node < 5; node++) {
        const char *devices = "";
        for (uint32_t i = 0; i < 27; i++)
            devices = mst_arena_printf(&h->arena, "%s{name: d%u, attributes: {k: {int: %u}}},",
                                       devices, i, 9 * node + i % 9)
                          .p;
        device_host_node(h, text(h, "n", node), "a", devices);
    }
    host_apply(h, DRA_KIND "ResourceClaim\nmetadata: {name: c, namespace: default}\n"
                           "spec: {devices: {constraints: [{distinctAttribute: d.io/k}], "
                           "requests: [{name: r, exactly: {deviceClassName: gpu, count: 10}}]}}");
    host_add(h, POD(.name = "p", .more = "resourceClaims: [{name: c, resourceClaimName: c}]"));
    host_run(h);
    t_ok(t, host_count(h, EXCEEDED) > 0);
    t_ok(t, mst_devices_work(devices_of(h)).steps < ATTEMPT_STEPS + OVERRUN);
    host_free(h);
}

static void test_compiling_is_charged(struct mst_test *t)
{
    struct host *h = cluster_of(1, 1000);
    device_host_pod(h, POD(.name = "p"), SELECT("'a'.matches('((ab){30}){30}')"));
    t_int(t, mst_devices_work(devices_of(h)).steps, 0);
    host_run(h);
    t_ok(t, host_count(h, EXCEEDED) > 0);
    t_int(t, mst_devices_work(devices_of(h)).evaluations, 0);
    host_free(h);
}

static void test_slow_operations_count_for_more(struct mst_test *t)
{
#define RANGES "[a-é][a-é][a-é][a-é][a-é][a-é][a-é][a-é][a-é][a-é]"
    static const struct {
        const char *request, *message;
    } cases[] = {
        { SELECT(
              "lists.range(1000).all(a, string(double(a)) != '') && " ATTRIBUTE("serial") " < 0"),
          EXCEEDED },
        { SELECT("lists.range(99).all(a, !'x'.matches('(?i)[a-é]' + string(a)))"),
          "cost limit exceeded" },
        { SELECT("'x'.matches('(?i)" RANGES RANGES RANGES RANGES RANGES RANGES "')"),
          "too expensive to compile" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = cluster_of(4, ATTEMPT_STEPS);
        t_case(t, cases[i].request);
        device_host_pod(h, POD(.name = "p"), cases[i].request);
        host_wait(h, 20);
        t_ok(t, host_count(h, cases[i].message) > 0);
        host_free(h);
    }
}

static void test_backoff_grows_and_ignores_events(struct mst_test *t)
{
    for (int gang = 0; gang <= 1; gang++) {
        struct host *h = cluster_of(20, 1000);
        int64_t last_ns = h->now, backoff_s = 2;
        t_case(t, gang ? "gang" : "pod");
        if (gang)
            host_gang(h, "g", 1, NULL);
        device_host_pod(h, POD(.name = "p", .group = gang ? "g" : NULL),
                        SELECT(SLOW ATTRIBUTE("serial") " < 0"));
        host_run(h);
        for (uint32_t second = 1; second <= 70; second++) {
            host_forget(h);
            device_host_node(h, text(h, "new", second), "a", "");
            mst_queue_activate(mst_engine_queue(h->engine), mst_pod_ref(host_pod(h, "p")), h->now);
            host_wait(h, 1);
            if (!host_count(h, "try "))
                continue;
            const int64_t waited_s = (h->now - last_ns) / HOST_SECOND;
            t_ok(t, waited_s >= backoff_s && waited_s <= backoff_s + 1);
            last_ns = h->now;
            backoff_s *= 2;
        }
        t_int(t, backoff_s, 64);
        host_free(h);
    }
}

/* Whether or not the tenant's attempts reach their own limit. */
static void test_a_namespace_gets_a_share(struct mst_test *t)
{
    enum { PODS = 60, CREDIT = 5000000, EARNED_PER_S = 5000000 };
    static const uint32_t nodes[] = { 8, 30 };
    for (size_t i = 0; i < MST_COUNT(nodes); i++) {
        struct host *h = cluster_of(nodes[i], ATTEMPT_STEPS);
        t_case(t, text(h, "nodes: ", nodes[i]));
        for (uint32_t k = 0; k < PODS; k++)
            add_costly_pod(h, k);
        host_apply(h, "apiVersion: v1\nkind: Pod\nmetadata: {name: plain, namespace: tenant}\n"
                      "spec: {containers: [{name: c, image: i}], nodeSelector: {rack: none}}");
        device_host_pod(h, POD(.name = "neighbour"), "");
        host_run(h);
        t_int(t, host_count(h, "bind default/neighbour "), 1);
        t_int(t, host_count(h, "try tenant/plain "), 1);
        t_ok(t, mst_devices_work(devices_of(h)).steps < CREDIT + 2 * ATTEMPT_STEPS);
        const int before = host_count(h, "try tenant/p");
        host_wait(h, 2);
        t_ok(t, host_count(h, "try tenant/p") > before);
        t_ok(t,
             mst_devices_work(devices_of(h)).steps < CREDIT + 2 * EARNED_PER_S + 2 * ATTEMPT_STEPS);
        t_case(t, NULL);
        host_free(h);
    }
}

/* The devices are in use, so their selectors are first evaluated when victims are sought. */
static void test_exhausted_preemptor_evicts_nobody(struct mst_test *t)
{
    enum { NODES = 30 };
    for (int gang = 0; gang <= 1; gang++) {
        struct host *h = cluster_of(NODES, ATTEMPT_STEPS);
        for (uint32_t i = 0; i < NODES; i++)
            device_host_pod(h, POD(.name = text(h, "old", i), .cpu = "8"), "");
        host_run(h);
        if (gang)
            host_gang(h, "g", 1, "priorityClassName: p9");
        device_host_pod(h, POD(.name = "p", .priority = 9, .group = gang ? "g" : NULL),
                        SELECT(SLOW ATTRIBUTE("serial") " >= 0"));
        const uint64_t before = mst_devices_work(devices_of(h)).steps;
        host_run(h);
        t_ok(t, mst_devices_work(devices_of(h)).steps - before < ATTEMPT_STEPS + 2 * OVERRUN);
        t_ok(t, host_count(h, EXCEEDED) > 0);
        t_int(t, host_count(h, "evict "), 0);
        host_wait(h, 60);
        t_int(t, host_count(h, "evict "), 1);
        host_free(h);
    }
}

/* Each node reaches the pool, whose devices the pods do not select. */
static void test_unused_shared_pool_costs_little(struct mst_test *t)
{
    enum { NODES = 40, DEVICES = 100 };
    struct host *h = cluster_of(NODES, ATTEMPT_STEPS);
    const char *devices = "", *request = SELECT("has(" ATTRIBUTE("model") ")");
    for (uint32_t i = 0; i < DEVICES; i++)
        devices = mst_arena_printf(&h->arena, "%s{name: d%u},", devices, i).p;
    device_host_pool(h, "links", "allNodes: true", devices);
    for (uint32_t i = 0; i < NODES; i++) {
        device_host_pod(h, POD(.name = text(h, "old", i)), request);
        device_host_pod(h, POD(.name = text(h, "link", i)), SELECT("!has(" ATTRIBUTE("model") ")"));
    }
    host_run(h);
    const uint64_t before = mst_devices_work(devices_of(h)).steps;
    device_host_pod(h, POD(.name = "p", .priority = 9), request);
    host_run(h);
    t_int(t, host_count(h, "evict "), 1);
    t_ok(t, mst_devices_work(devices_of(h)).steps - before < NODES * DEVICES);
    host_free(h);
}

static void test_costly_nominee_does_not_fail_a_neighbour(struct mst_test *t)
{
    struct host *h = cluster_of(1, ATTEMPT_STEPS);
    const char *devices = "";
    for (uint32_t i = 0; i < 40; i++)
        devices = mst_arena_printf(&h->arena, "%s{name: d%u, attributes: {serial: {int: %u}}},",
                                   devices, i, i)
                      .p;
    device_host_node(h, "big", "a", devices);
    add_costly_pod(h, 0);
    host_run(h);
    struct mst_cluster *c = mst_engine_cluster(h->engine);
    mst_cluster_nominate(c, mst_cluster_pod(c, mst_sym_of_text(h->syms, "tenant"), MST_STR("p0")),
                         mst_sym_of_text(h->syms, "big"));
    const uint64_t before = mst_devices_work(devices_of(h)).steps;
    device_host_pod(h, POD(.name = "neighbour"), "");
    host_run(h);
    t_str(t, device_host_device(h, "neighbour"), "n0/d");
    t_ok(t, mst_devices_work(devices_of(h)).steps - before > OVERRUN);
    t_ok(t, mst_devices_work(devices_of(h)).steps - before < ATTEMPT_STEPS / 2);
    host_free(h);
}

/* The gang lacks CPU, so only parking and its reservation's plan look at its selectors. */
static void test_waiting_gang_is_bounded(struct mst_test *t)
{
    enum { NODES = 100 };
    struct host *h = cluster_of(NODES, ATTEMPT_STEPS);
    h->unchecked = true;
    for (uint32_t i = 0; i < NODES; i++)
        host_add(h, POD(.name = text(h, "old", i), .cpu = "8",
                        .more = text(h, "activeDeadlineSeconds: 900, nodeName: n", i)));
    host_gang(h, "g", 1, NULL);
    device_host_pod(h, POD(.name = "p", .cpu = "1", .group = "g"),
                    SELECT(SLOW ATTRIBUTE("serial") " < 0"));
    uint64_t most = 0;
    for (int second = 0; second < 400; second++, h->now += HOST_SECOND) {
        const uint64_t before = mst_devices_work(devices_of(h)).steps;
        (void)host_step(h);
        most = MST_MAX(most, mst_devices_work(devices_of(h)).steps - before);
    }
    t_ok(t, most >= ATTEMPT_STEPS && most < ATTEMPT_STEPS + 2 * OVERRUN);
    t_ok(t, host_count(h, "CannotFit") > 0 && host_count(h, EXCEEDED) > 0);
    host_free(h);
}

static void test_explanations_are_bounded_and_change_nothing(struct mst_test *t)
{
    uint64_t steps[2];
    const char *logs[2];
    MST_AUTO(mst_arena) arena = { 0 };
    for (int explains = 0; explains <= 1; explains++) {
        struct host *h = cluster_of(40, ATTEMPT_STEPS);
        device_host_pod(h, POD(.name = "p"), SELECT(SLOW ATTRIBUTE("serial") " == 39"));
        steps[explains] = 0;
        for (int second = 0; second < 40; second++) {
            uint64_t before = mst_devices_work(devices_of(h)).steps;
            if (explains && second < 8) {
                struct mst_explanation e;
                (void)mst_explain(h->engine, mst_pod_ref(host_pod(h, "p")), h->now, &h->arena, &e,
                                  &h->out);
                t_ok(t, second || (!e.feasible && strstr(e.cause.p, EXCEEDED)));
                t_ok(t,
                     mst_devices_work(devices_of(h)).steps - before < ATTEMPT_STEPS + 2 * OVERRUN);
                before = mst_devices_work(devices_of(h)).steps;
            }
            host_wait(h, 1);
            steps[explains] += mst_devices_work(devices_of(h)).steps - before;
        }
        logs[explains] = mst_arena_str(&arena, host_log(h)).p;
        t_int(t, host_count(h, "bind "), 1);
        host_free(h);
    }
    t_int(t, steps[1], steps[0]);
    t_text(t, logs[1], logs[0]);
}

/* Wherever the budget ends, in the greedy pass, the search or its replay: all or nothing. */
static void test_gang_survives_any_budget(struct mst_test *t)
{
#define PART(name, cores)                                                                          \
    "{name: " name ", consumesCounters: [{counterSet: s, counters: {cores: {value: " cores "}}}]}" \
    ","
    int exhausted = 0;
    for (int64_t budget = 1; budget < 1500; budget += 7) {
        struct host *h = cluster_of(0, budget);
        device_host_node(h, "n1", "a", PART("whole", "4") PART("left", "2") PART("right", "2"));
        device_host_node(h, "n2", "a", PART("three", "3") PART("left", "2") PART("right", "2"));
        host_gang(h, "g", 4, NULL);
        for (uint32_t i = 0; i < 4; i++)
            device_host_pod(h, POD(.name = text(h, "p", i), .group = "g"), "");
        host_run(h);
        const bool stopped = host_count(h, EXCEEDED) > 0;
        t_int(t, host_count(h, "bind "), stopped ? 0 : 4);
        exhausted += stopped;
        host_free(h);
    }
    t_ok(t, exhausted > 5 && exhausted < 200);
}

static void note_subject(void *log, const struct mst_subject *subject)
{
    if (subject)
        mst_buf_printf(log, "%s %s %.*s/%.*s", subject->work, mst_entity_kind_name(subject->kind),
                       MST_ARG(subject->ns), MST_ARG(subject->name));
    else
        mst_buf_char(log, ';');
}

static void test_driver_learns_the_subject(struct mst_test *t)
{
    MST_AUTO(mst_buf) log = { 0 };
    struct mst_explanation e;
    struct host *h = cluster_of(1, ATTEMPT_STEPS);
    h->engine->observer = (struct mst_observer){ note_subject, &log };
    host_gang(h, "g", 1, NULL);
    host_add(h, POD(.name = "member", .group = "g"));
    host_add(h, POD(.name = "p", .cpu = "99"));
    host_run(h);
    (void)mst_explain(h->engine, mst_pod_ref(host_pod(h, "p")), h->now, &h->arena, &e, &h->out);
    t_str(t, mst_buf_span(&log),
          "attempt PodGroup default/g;attempt Pod default/p;explanation Pod default/p;");
    host_free(h);
}

static void test_profile_upstream_has_no_budget(struct mst_test *t)
{
    for (int upstream = 0; upstream <= 1; upstream++) {
        struct host *h = host_new(upstream);
        t_int(t, devices_of(h)->profiles.v[0].attempt_steps,
              upstream ? 0 : MST_ATTEMPT_STEPS_DEFAULT);
        host_free(h);
    }
}

/* ---- shared results against a search on each node ---- */

static void compare_with_searches(struct mst_test *t, struct host *h, const char *pod)
{
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    struct mst_device_query *q =
        mst_device_query(c->devices, mst_cluster_class(c, c->pods.v[host_pod(h, pod)].class_id),
                         &h->arena);
    for (uint32_t row = 0; row < c->nodes.count; row++) {
        struct mst_device_pick picks[MST_CLAIM_DEVICES_MAX];
        struct mst_allocator shared, own = mst_query_allocator(q, row);
        own.picks = picks;
        const mst_device_outcome outcome = mst_allocate(&own);
        t_int(t, mst_query_run(q, row, &shared), outcome);
        if (outcome == MST_DEVICES_ERROR)
            t_str(t, mst_fault_text(&shared, MST_STR("c"), &h->arena),
                  mst_fault_text(&own, MST_STR("c"), &h->arena).p);
        for (uint32_t i = 0; outcome == MST_DEVICES_FIT && i < own.pick_count; i++)
            t_ok(t, shared.pick_count == own.pick_count &&
                        shared.picks[i].offer == picks[i].offer &&
                        shared.picks[i].pool == picks[i].pool &&
                        shared.picks[i].option == picks[i].option);
    }
}

static void test_shared_results_are_those_of_a_search(struct mst_test *t)
{
#define SHARED(size, more) "allowMultipleAllocations: true, capacity: {m: {value: " size more "}}"
#define CORES(n) "consumesCounters: [{counterSet: s, counters: {cores: {value: " n "}}}]"
    static const char *const fields[] = {
        "",
        "attributes: {k: {int: 1}}",
        "attributes: {k: {int: 2}}",
        "attributes: {k: {string: x}}",
        "attributes: {j: {int: 1}}",
        "taints: [{key: hot, effect: NoSchedule}]",
        "taints: [{key: cold, effect: NoSchedule}]",
        "capacity: {m: {value: 4}}",
        SHARED("4", ""),
        SHARED("2", ""),
        SHARED("4", ", requestPolicy: {default: 4, validValues: [4]}"),
        CORES("2"),
        CORES("3"),
    };
    static const char *const requests[] = {
        "",
        "count: 2",
        "allocationMode: All",
        "capacity: {requests: {m: 1}}",
        "capacity: {requests: {m: 3}}",
        "tolerations: [{key: hot, operator: Exists}]",
        SELECT(ATTRIBUTE("k") " == 1"),
        SELECT(ATTRIBUTE("?k.orValue(0)") " == 2"),
    };
    for (uint32_t seed = 0; seed < 12; seed++) {
        struct host *h = device_host_new();
        struct mst_rng rng;
        mst_rng_init(&rng, seed);
        for (uint32_t i = 0; i < 2 * MST_COUNT(fields); i++)
            device_host_node(h, text(h, "n", i), i % 2 ? "a" : "b",
                             mst_arena_printf(&h->arena, "{name: a, %s}, {name: b, %s}",
                                              fields[i / 2], fields[(seed % 2 ? i / 2 : seed)])
                                 .p);
        if (seed % 3 == 0)
            device_host_applyf(h, DRA_KIND "ResourceSlice\nmetadata: {name: each}\nspec: {driver: "
                                           "d.io, perDeviceNodeSelection: true, "
                                           "pool: {name: each, resourceSliceCount: 1}, devices: "
                                           "[{name: a, nodeName: n0}, {name: b, nodeName: n1}]}");
        device_host_applyf(h,
                           DRA_KIND "DeviceTaintRule\nmetadata: {name: r}\nspec: {deviceSelector: "
                                    "{pool: n%u}, taint: {key: hot, effect: NoSchedule}}",
                           2 * seed + 1);
        for (uint32_t i = 0; i < MST_COUNT(requests); i++)
            device_host_pod(h, POD(.name = text(h, "probe", i), .cpu = "99"), requests[i]);
        for (uint32_t round = 0; round < 20; round++) {
            for (uint32_t i = 0; i < MST_COUNT(requests); i++)
                compare_with_searches(t, h, text(h, "probe", i));
            device_host_pod(h, POD(.name = text(h, "p", round)),
                            requests[mst_rng_below(&rng, MST_COUNT(requests))]);
            host_run(h);
        }
        host_free(h);
    }
}

/* Two devices differ only in the value of `k`. */
static void test_selectors_tell_devices_apart_however_they_read(struct mst_test *t)
{
    static const char *const expressions[] = {
        ATTRIBUTE("k") " == 1",
        ATTRIBUTE("?k.orValue(0)") " == 1",
        "device.attributes['d.io']['k'] == 1",
        "device.attributes[device.driver][?'k'] == optional.of(1)",
        "device.attributes['d.io']['' + 'k'] == 1",
        "cel.bind(a, device.attributes['d.io'], a.k == 1)",
        "cel.bind(d, device, cel.bind(a, d.attributes, a['d.io'].k == 1))",
        "device.attributes['d.io'].exists(name, value, value == 1)",
        "device.attributes.exists(domain, device.attributes[domain].k == 1)",
        "[device.attributes['d.io']][0].k == 1",
        "(true ? device.attributes : device.attributes)['d.io'].k == 1",
        "device.attributes[?'d.io'].optMap(a, a.k == 1).value()",
        "dyn(device.attributes['d.io']) == dyn({'k': 1})",
        "dyn({'k': 1}) in [dyn(device.attributes['d.io'])]",
        ATTRIBUTE("k") " in [1]",
    };
    for (size_t i = 0; i < MST_COUNT(expressions); i++) {
        struct host *h = device_host_new();
        t_case(t, expressions[i]);
        device_host_node(h, "n1", "a", "{name: d, attributes: {k: {int: 0}}}");
        device_host_node(h, "n2", "a", "{name: d, attributes: {k: {int: 1}}}");
        device_host_pod(h, POD(.name = "p"),
                        mst_arena_printf(&h->arena, SELECT("%s"), expressions[i]).p);
        host_run(h);
        t_str(t, device_host_device(h, "p"), "n2/d");
        host_free(h);
    }
}

MST_TEST_MAIN(T(test_equal_nodes_need_one_search),
              T(test_attempts_stop_at_the_budget_and_go_on_later), T(test_search_is_charged),
              T(test_packing_runs_no_selector_on_rejected_nodes), T(test_compiling_is_charged),
              T(test_slow_operations_count_for_more), T(test_backoff_grows_and_ignores_events),
              T(test_a_namespace_gets_a_share), T(test_exhausted_preemptor_evicts_nobody),
              T(test_unused_shared_pool_costs_little),
              T(test_costly_nominee_does_not_fail_a_neighbour), T(test_waiting_gang_is_bounded),
              T(test_explanations_are_bounded_and_change_nothing), T(test_gang_survives_any_budget),
              T(test_driver_learns_the_subject), T(test_profile_upstream_has_no_budget),
              T(test_shared_results_are_those_of_a_search),
              T(test_selectors_tell_devices_apart_however_they_read))
