/*
 * test_adapters.c - foreign gangs through the engine: the cases of spec/adapters.md 12 that need a
 * sequence of events, malformed input, and seeded sequences.
 */
#include "base/rng.h"
#include "cluster/tree.h"
#include "cycle/rivals.h"
#include "engine_helper.h"
#include "tap.h"

#define NAME "pod-group.scheduling.sigs.k8s.io/name"
#define MIN "pod-group.scheduling.sigs.k8s.io/min-available"
#define LABELS(min) "labels: {" NAME ": g, " MIN ": '" #min "'}"
#define COSCHEDULED "labels: {scheduling.x-k8s.io/pod-group: g}"
#define ROLE(role) "annotations: {scheduling.k8s.io/group-name: g, volcano.sh/task-spec: " role "}"
#define SUBGROUP(name) "labels: {kai.scheduler/subgroup-name: " name "}, " KAI_POD
#define KAI_POD "annotations: {pod-group-name: g}"
#define KOORD "gang.scheduling.koordinator.sh/"
#define JOINED(name, list)                                                                         \
    "annotations: {" KOORD "name: " name ", " KOORD "min-available: '2', " KOORD "groups: '" list  \
    "'}"
#define TASKS(json)                                                                                \
    "labels: {applicationId: g}, annotations: {yunikorn.apache.org/task-group-name: a, "           \
    "yunikorn.apache.org/task-groups: '" json "'}"
#define COSCHEDULING "apiVersion: scheduling.x-k8s.io/v1alpha1, kind: PodGroup"
#define VOLCANO "apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup"
#define KAI "apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup"
#define GROVE "apiVersion: scheduler.grove.io/v1alpha1, kind: PodGang"
#define CONFIG "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
#define TEXT(h, ...) mst_arena_printf(&(h)->arena, __VA_ARGS__).p

/* Every node is a rack of its own. */
static void node(struct host *h, const char *name, int cpus)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: Node, metadata: {name: %s, labels: {rack: %s}}, "
                       "status: {allocatable: {cpu: %d, pods: 99}}}",
                       name, name, cpus));
}

static struct host *cluster(int cpus)
{
    struct host *h =
        host_with(false,
                  CONFIG
                  "profiles:\n- schedulerName: volcano\n"
                  "- schedulerName: kai-scheduler\n- schedulerName: default-scheduler\n"
                  "  pluginConfig: [{name: GangScheduling, args: {topologyLevels: {'1': rack}}}]\n",
                  NULL);
    node(h, "n0", cpus);
    return h;
}

/* Pods of one CPU, each named by one of the letters. */
static void pods(struct host *h, const char *letters, const char *meta, const char *spec)
{
    for (; *letters; letters++)
        host_apply(h,
                   TEXT(h,
                        "{apiVersion: v1, kind: Pod, metadata: {name: '%c', %s}, spec: {"
                        "containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}], %s}}",
                        *letters, meta, spec));
}

static void group(struct host *h, const char *type, const char *spec)
{
    host_apply(h, TEXT(h, "{%s, metadata: {name: g}, spec: %s}", type, spec));
}

static void api(struct host *h, const char *phase)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: internal.muster/v1, kind: AdapterAPI, "
                       "metadata: {name: coscheduling}, status: {phase: %s}}",
                       phase));
}

static const struct mst_pod_row *row_of(struct host *h, char letter)
{
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    const uint32_t row =
        mst_cluster_pod(c, mst_sym_of_text(h->syms, "default"), (struct mst_str){ &letter, 1 });
    return row == MST_ROW_NONE ? NULL : &c->pods.v[row];
}

/* Lets time pass, then returns the pods that are bound and not terminating. */
static struct mst_str after(struct host *h, int seconds)
{
    struct mst_str bound = MST_STR("");
    host_run(h);
    host_wait(h, seconds);
    for (int letter = 'a'; letter <= 'z'; letter++) {
        const struct mst_pod_row *p = row_of(h, (char)letter);
        if (p && p->assigned && !p->deleting)
            bound = mst_arena_printf(&h->arena, "%s%c", bound.p, letter);
    }
    return bound;
}

static int logged(struct host *h, const char *text)
{
    int n = 0;
    for (const char *at = mst_arena_str(&h->arena, host_log(h)).p; (at = strstr(at, text)); at++)
        n++;
    return n;
}

static void succeed(struct host *h, const char *pod)
{
    host_get(h, MST_KIND_POD, pod)->u.pod.status.phase = mst_sym_of_text(h->syms, "Succeeded");
    host_update(h, MST_KIND_POD, pod);
}

static void test_two_groups(struct mst_test *t)
{
    for (int min = 1; min <= 2; min++) {
        struct host *h = cluster(2);
        pods(h, "abc", LABELS(3) ", " ROLE("w"), "schedulerName: volcano");
        t_str(t, after(h, 1), "");
        group(h, VOLCANO, TEXT(h, "{minMember: %d}", min));
        t_str(t, after(h, 30), min == 1 ? "" : "ab");
        t_int(t, logged(h, "SeveralGroups: pods name both volcano:g and labels:g"), min - 1);
        node(h, "n1", 1);
        t_str(t, after(h, 30), "abc");
        host_free(h);
    }
}

static void test_only_a_basic_native_group_yields(struct mst_test *t)
{
    for (int min = 0; min <= 1; min++) {
        struct host *h = cluster(2);
        pods(h, "abc", LABELS(3), "schedulingGroup: {podGroupName: job}");
        t_str(t, after(h, 1), "");
        host_gang(h, "job", min, "");
        t_str(t, after(h, 30), min ? "ab" : "");
        node(h, "n1", 1);
        t_str(t, after(h, 30), "abc");
        host_free(h);
    }
}

static void test_crd_installed_later(struct mst_test *t)
{
    struct host *h = cluster(2);
    api(h, "NotServed");
    pods(h, "abcd", COSCHEDULED, "");
    t_str(t, after(h, 5), "ab");
    t_int(t, logged(h, "does not serve podgroups.scheduling.x-k8s.io"), 1);
    api(h, "Served");
    group(h, COSCHEDULING, "{minMember: 4}");
    node(h, "n1", 1);
    t_str(t, after(h, 30), "ab");
    node(h, "n2", 1);
    t_str(t, after(h, 30), "abcd");
    host_free(h);
}

static void test_forbidden(struct mst_test *t)
{
    struct host *h = cluster(9);
    pods(h, "a", COSCHEDULED, "");
    t_str(t, after(h, 11), "");
    t_ok(t, logged(h, "waiting for podgroup.scheduling.x-k8s.io/g to be created"));
    api(h, "Forbidden");
    t_str(t, after(h, 1), "");
    t_ok(t, logged(h, "may not list podgroups.scheduling.x-k8s.io"));
    host_free(h);
}

static void test_succeeded_members_count(struct mst_test *t)
{
    for (int deleted = 0; deleted < 2; deleted++) {
        struct host *h = cluster(3);
        pods(h, "abc", LABELS(3), "");
        t_str(t, after(h, 0), "abc");
        succeed(h, "b");
        if (deleted)
            host_remove(h, MST_KIND_POD, "b");
        host_remove(h, MST_KIND_POD, "c");
        pods(h, "d", LABELS(3), "");
        t_str(t, after(h, 9), deleted ? "a" : "ad");
        t_str(t, after(h, 2), "ad");
        host_free(h);
    }
}

static void test_an_earlier_run_does_not_count(struct mst_test *t)
{
    struct host *h = cluster(3);
    pods(h, "ab", LABELS(2) ", ownerReferences: [{kind: Job, name: j, uid: first}]", "");
    t_str(t, after(h, 0), "ab");
    succeed(h, "a");
    succeed(h, "b");
    pods(h, "c", LABELS(2) ", ownerReferences: [{kind: Job, name: j, uid: second}]", "");
    t_str(t, after(h, 30), "");
    host_free(h);
}

static void test_initializers_run_first(struct mst_test *t)
{
    struct host *h = cluster(3);
    group(h, COSCHEDULING, "{minMember: 3}");
    pods(h, "a",
         "labels: {scheduling.x-k8s.io/pod-group: g, "
         "jobset.sigs.k8s.io/replicatedjob-name: model-initializer}",
         "");
    t_str(t, after(h, 0), "a");
    succeed(h, "a");
    pods(h, "b", COSCHEDULED, "");
    t_str(t, after(h, 30), "");
    pods(h, "c", COSCHEDULED, "");
    t_str(t, after(h, 0), "bc");
    host_free(h);
}

static void test_restart(struct mst_test *t)
{
    struct host *h = cluster(8);
    pods(h, "abcd", LABELS(4), "");
    t_str(t, after(h, 0), "abcd");
    for (int i = 0; i < 4; i++)
        host_delete(h, TEXT(h, "%c", 'a' + i));
    for (int i = 0; i < 4; i++) {
        pods(h, TEXT(h, "%c", 'e' + i), LABELS(4), "");
        t_str(t, after(h, 6), i < 3 ? "" : "efgh");
    }
    host_free(h);
}

static void test_priority_of_the_group(struct mst_test *t)
{
    struct host *h = cluster(2);
    pods(h, "vw", "", "priorityClassName: p7, nodeName: n0");
    host_apply(h, "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, "
                  "metadata: {name: high}, value: 1000}");
    group(h, VOLCANO, "{minMember: 2, priorityClassName: high}");
    pods(h, "ab", ROLE("w"), "");
    t_str(t, after(h, 1), "");
    host_remove(h, MST_KIND_POD, "v");
    host_remove(h, MST_KIND_POD, "w");
    t_str(t, after(h, 30), "ab");
    t_int(t, logged(h, "priority 1000, but the kubelet"), 1);
    t_int(t, logged(h, "SchedulerError"), 0);
    host_free(h);
}

static void test_victims(struct mst_test *t)
{
    static const struct {
        const char *meta;
        int left;
    } cases[] = {
        { LABELS(3), 0 },
        { LABELS(2), 2 },
        { LABELS(3) ", annotations: {scheduling.muster/disruption-mode: single}", 2 },
        { ROLE("w, volcano.sh/preemptable: 'false'"), 3 },
        { KAI_POD, 3 },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = cluster(3);
        group(h, VOLCANO, "{minMember: 3}");
        group(h, KAI, "{minMember: 1, preemptibility: non-preemptible}");
        pods(h, "abc", cases[i].meta, "");
        t_str(t, after(h, 0), "abc");
        pods(h, "z", "", "priorityClassName: p7");
        t_int(t, after(h, 1).n, cases[i].left);
        host_free(h);
    }
}

static void test_kai_delays(struct mst_test *t)
{
    struct host *h = cluster(1);
    pods(h, "v", "", "schedulerName: kai-scheduler");
    t_str(t, after(h, 9), "");
    t_str(t, after(h, 2), "v");
    group(h, KAI, "{minMember: 1, preemptionDelay: 1m}");
    host_get(h, MST_KIND_KAI_GROUP, "g")->u.meta.created.unix_s = h->now / HOST_SECOND;
    host_update(h, MST_KIND_KAI_GROUP, "g");
    pods(h, "a", KAI_POD, "priorityClassName: p7");
    t_str(t, after(h, 58), "v");
    t_str(t, after(h, 3), "");
    host_free(h);
}

/* Against the rule itself: every role has its minimum, and all together minMember. */
static void test_volcano_roles(struct mst_test *t)
{
    for (int i = 0; i < 3 * 3 * 4 * 5; i++) {
        const int workers = i % 3, servers = i / 3 % 3, min = 2 + i / 9 % 4, cpus = 1 + i / 36;
        struct host *h = cluster(cpus);
        group(h, VOLCANO,
              TEXT(h, "{minMember: %d, minTaskMember: {w: %d, x: %d}}", min, workers, servers));
        pods(h, "abc", ROLE("w"), "");
        pods(h, "de", ROLE("x"), "");
        const struct mst_str bound = after(h, 0);
        const int bound_workers = (int)strspn(bound.p, "abc");
        t_int(t, bound.n, cpus >= min ? cpus : 0);
        if (bound.n && workers + servers <= min)
            t_ok(t, bound_workers >= workers && cpus - bound_workers >= servers);
        else if (bound.n)
            t_int(t, bound_workers, MST_MIN(cpus, 3));
        host_free(h);
    }
}

#define PARTITIONS(min)                                                                            \
    "{minMember: " #min ", subGroupPolicy: [{name: p, subGroupSize: 2, matchLabelKeys: [part], "   \
    "networkTopology: {highestTierAllowed: 1}}]}"

static void test_volcano_subgroups(struct mst_test *t)
{
    struct host *h = cluster(3);
    node(h, "n1", 1);
    group(h, VOLCANO, PARTITIONS(4));
    pods(h, "ac", ROLE("w") ", labels: {part: p0}", "");
    t_str(t, after(h, 1), "");
    pods(h, "bd", ROLE("w") ", labels: {part: p1}", "");
    t_str(t, after(h, 1), "");
    group(h, VOLCANO, PARTITIONS(2));
    t_str(t, after(h, 1), "ac");
    node(h, "n2", 2);
    t_str(t, after(h, 30), "abcd");
    t_int(t, row_of(h, 'b')->node, row_of(h, 'd')->node);
    host_free(h);
}

static void test_koordinator_gangs_start_together(struct mst_test *t)
{
    struct host *h = cluster(3);
    pods(h, "ab", JOINED("q", "[\"default/q\", \"default/p\"]"), "");
    t_str(t, after(h, 30), "");
    pods(h, "cd", JOINED("p", "[\"default/p\", \"default/q\"]"), "");
    t_str(t, after(h, 30), "");
    node(h, "n1", 1);
    t_str(t, after(h, 30), "abcd");
    host_free(h);
}

static void test_yunikorn_timeout(struct mst_test *t)
{
    struct host *h = cluster(1);
    pods(h, "ab", TASKS("[{\"name\": \"a\", \"minMember\": 2}]"), "");
    t_str(t, after(h, 899), "");
    t_str(t, after(h, 2), "a");
    t_int(t, logged(h, "not placed within 900 s"), 1);
    host_free(h);
}

#define REPLICA(i)                                                                                 \
    "labels: {" NAME ": g, " MIN ": '2', replica: r" #i "}, annotations: {"                        \
    "scheduling.muster/match-label-keys: replica, scheduling.muster/topology-key: rack}"

static void test_a_gang_per_label_value(struct mst_test *t)
{
    struct host *h = cluster(3);
    node(h, "n1", 1);
    pods(h, "ac", REPLICA(0), "");
    pods(h, "bd", REPLICA(1), "");
    t_str(t, after(h, 1), "ac");
    host_free(h);
}

static void test_opting_out(struct mst_test *t)
{
    struct host *hosts[] = {
        host_new(false),
        host_new(true),
        host_with(false,
                  CONFIG
                  "profiles: [{pluginConfig: [{name: GangScheduling, args: {groups: [kai]}}]}]",
                  NULL),
    };
    for (size_t i = 0; i < MST_COUNT(hosts); i++) {
        node(hosts[i], "n0", 1);
        pods(hosts[i], "a", LABELS(2), "");
        t_str(t, after(hosts[i], 1), i ? "a" : "");
        if (!i)
            pods(hosts[i], "a", LABELS(2) ", annotations: {scheduling.muster/ignore-group: 'true'}",
                 "");
        t_str(t, after(hosts[i], 1), "a");
        host_free(hosts[i]);
    }
}

static const struct {
    const char *meta, *type, *spec, *message;
} malformed[] = {
    { LABELS(two), NULL, NULL, MIN ": expected a positive integer, got \"two\"" },
    { LABELS(0), NULL, NULL, "got \"0\"" },
    { LABELS(99999999999), NULL, NULL, "got \"99999999999\"" },
    { "labels: {" NAME ": g}", NULL, NULL, MIN ": expected a positive integer, got nothing" },
    { LABELS(2) ", annotations: {scheduling.muster/topology-key: a b}", NULL, NULL,
      "topology-key: expected a node label key, got \"a b\"" },
    { "labels: {kueue.x-k8s.io/pod-group-name: g}", NULL, NULL, "pod-group-total-count: expected" },
    { COSCHEDULED, COSCHEDULING, "{minMember: two}",
      "spec.minMember: expected number, got \"two\"" },
    { COSCHEDULED, COSCHEDULING, "[1]", "spec: expected object, got [1]" },
    { ROLE("w"), VOLCANO, "{minTaskMember: {w: -1}}", "spec.minTaskMember.w: expected a non-neg" },
    { ROLE("w"), VOLCANO, "{subGroupPolicy: [7]}", "subGroupPolicy[0]: expected object, got 7" },
    { ROLE("w"), VOLCANO, "{networkTopology: {highestTierAllowed: 2}}", "level \"2\" has no node" },
    { KAI_POD, KAI, "{subGroups: [{name: a, parent: a}]}", "subGroups[0]: expected a parent" },
    { KAI_POD, KAI, "{subGroups: [{name: a}, {name: a}]}", "a unique name, got \"a\"" },
    { "annotations: {pod-group-name: g, gpu-fraction: '0.5'}", KAI, "{}", "binder, got \"0.5\"" },
    { "annotations: {pod-group-name: 'g:a'}", KAI, "{}", "run.ai/g%3Aa to be created" },
    { "labels: {grove.io/podgang: g}", GROVE, "{podgroups: {}}",
      "podgroups: expected array, got {}" },
    { JOINED("p", "[oops"), NULL, NULL, "groups: expected a JSON array, got \"[oops\"" },
    { JOINED("p", "[\"default/p\", \"other/q\"]"), NULL, NULL, "namespace, got \"other/q\"" },
    { TASKS("{"), NULL, NULL, "task-groups: expected a JSON array, got \"{\"" },
    { TASKS("[{\"name\": \"b\", \"minMember\": 1, \"minResource\": {\"cpu\": \"lots\"}}]"), NULL,
      NULL, "[cpu]: expected quantity, got string \"lots\"" },
};

static void test_malformed_input_holds_only_its_group(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(malformed); i++) {
        struct host *h = cluster(9);
        if (malformed[i].type)
            group(h, malformed[i].type, malformed[i].spec);
        pods(h, "ab", malformed[i].meta, "");
        pods(h, "cd", "labels: {" NAME ": other, " MIN ": '2'}", "");
        t_str(t, after(h, 11), "cd");
        if (logged(h, malformed[i].message) != 2)
            t_fail(t, "no %s in\n%.*s", malformed[i].message, MST_ARG(host_log(h)));
        pods(h, "ab", LABELS(2), "");
        t_str(t, after(h, 0), "abcd");
        host_free(h);
    }
}

/* ---- seeded sequences; the host checks the engine's invariants after every event ---- */

#define PICK(rng, array) (array)[mst_rng_below((rng), MST_COUNT(array))]

static void change_pod(struct host *h, struct mst_rng *rng)
{
    static const char *const metas[] = {
        "",
        LABELS(2),
        LABELS(x),
        ROLE("w"),
        ROLE("x"),
        ROLE("w") ", labels: {part: p0}",
        LABELS(3) ", " ROLE("w"),
        SUBGROUP("a"),
        SUBGROUP("b"),
        KAI_POD,
        TASKS("[{\"name\": \"a\", \"minMember\": 1}, {\"name\": \"b\", \"minMember\": 1}]"),
    };
    static const char *const specs[] = { "", "schedulingGroup: {podGroupName: job}",
                                         "priorityClassName: p7", "schedulingGates: [{name: g}]" };
    const char name[] = { (char)('a' + mst_rng_below(rng, 10)), 0 };
    const struct mst_pod_row *p = row_of(h, name[0]);
    const char *meta = PICK(rng, metas);
    const uint64_t action = mst_rng_below(rng, 4);
    if (!p) {
        pods(h, name, meta, PICK(rng, specs));
    } else if (p->deleting || action == 0) {
        host_remove(h, MST_KIND_POD, name);
    } else if (action == 1) {
        (mst_rng_below(rng, 2) ? succeed : host_delete)(h, name);
    } else {
        struct mst_pod *pod = &host_get(h, MST_KIND_POD, name)->u.pod;
        pods(h, "z", meta, "schedulerName: other");
        pod->meta.labels = host_get(h, MST_KIND_POD, "z")->u.meta.labels;
        pod->meta.annotations = host_get(h, MST_KIND_POD, "z")->u.meta.annotations;
        pod->spec.scheduling_gates.n = 0;
        host_update(h, MST_KIND_POD, name);
    }
}

static void change_group(struct host *h, struct mst_rng *rng)
{
    static const char *const specs[][2] = {
        { VOLCANO, "{minMember: 1}" },
        { VOLCANO, "{minMember: 2}" },
        { VOLCANO, "{minMember: x}" },
        { VOLCANO, "{minMember: 3, minTaskMember: {w: 1, x: 1}}" },
        { VOLCANO, PARTITIONS(0) },
        { VOLCANO, PARTITIONS(2) },
        { KAI, "{minMember: 2}" },
        { KAI, "{subGroups: [{name: a, minMember: 1}, {name: b}]}" },
        { KAI, "{subGroups: [{name: b, parent: a, minMember: 1}, {name: a}]}" },
        { KAI, "{minSubGroup: 1, subGroups: [{name: a, minMember: 2}, {name: b, "
               "topologyConstraint: {requiredTopologyLevel: rack}}]}" },
    };
    const char *const *spec = PICK(rng, specs);
    group(h, spec[0], spec[1]);
}

static void test_seeded_changes_leave_nothing_behind(struct mst_test *t)
{
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct mst_rng rng;
        struct host *h = cluster(2);
        const struct mst_cluster *c = mst_engine_cluster(h->engine);
        mst_rng_init(&rng, seed);
        node(h, "n1", 2);
        group(h, VOLCANO, "{}");
        group(h, KAI, "{}");
        host_gang(h, "job", 0, "");
        for (int step = 0; step < 80; step++) {
            (mst_rng_below(&rng, 5) ? change_pod : change_group)(h, &rng);
            h->binds = mst_rng_below(&rng, 6) ? HOST_BINDS_WORK : HOST_BINDS_HANG;
            if (mst_rng_below(&rng, 2))
                (void)after(h, (int)mst_rng_below(&rng, 8));
            if (h->last_bind.id && !mst_rng_below(&rng, 4))
                host_answer(h, h->last_bind.id, "refused");
        }
        t_int(t, logged(h, "should have the same"), 0);
        t_int(t, logged(h, "\ngroup default/kai") + logged(h, "\nevent default/labels"), 0);
        for (int letter = 'a'; letter < 'z'; letter++)
            if (row_of(h, (char)letter))
                host_remove(h, MST_KIND_POD, TEXT(h, "%c", letter));
        host_remove(h, MST_KIND_VOLCANO_GROUP, "g");
        host_remove(h, MST_KIND_KAI_GROUP, "g");
        host_remove(h, MST_KIND_POD_GROUP, "job");
        host_run(h);
        t_int(t, c->free_groups.n, c->groups.n);
        host_free(h);
    }
}

/* Release, reservations and requests, whose writes must all name real objects. */
static void test_seeded_lifecycles(struct mst_test *t)
{
    int released = 0, reserved = 0;
    for (uint64_t seed = 1; seed <= 60; seed++) {
        struct mst_rng rng;
        struct host *h =
            host_with(false,
                      CONFIG
                      "profiles: [{pluginConfig: [{name: GangScheduling, args: {reserveAfter: 1s, "
                      "releaseBrokenAfter: 1s, provisioningClassName: c}}]}]",
                      NULL);
        mst_rng_init(&rng, seed);
        node(h, "n0", 6);
        group(h, VOLCANO, "{}");
        group(h, KAI, "{}");
        host_gang(h, "job", 0, "");
        for (int step = 0; step < 80; step++) {
            (mst_rng_below(&rng, 5) ? change_pod : change_group)(h, &rng);
            if (!mst_rng_below(&rng, 20))
                host_restart(h);
            if (!mst_rng_below(&rng, 3))
                (void)after(h, (int)mst_rng_below(&rng, 40));
        }
        released += logged(h, "GangReleased");
        reserved += logged(h, "Reserved:");
        for (uint32_t i = 0; i < MST_ADAPTER_COUNT; i++)
            t_int(t,
                  logged(h, TEXT(h, "\ngroup default/%s:", mst_adapter_name(i))) +
                      logged(h, TEXT(h, "\nevict default/%s:", mst_adapter_name(i))),
                  0);
        host_free(h);
    }
    t_ok(t, released > 0 && reserved > 0);
}

static void test_second_scheduler(struct mst_test *t)
{
    struct host *h = cluster(1);
    (void)after(h, 20);
    pods(h, "abcdefghijk", "", "schedulerName: volcano");
    t_str(t, after(h, 1), "a");
    for (int letter = 'b'; letter <= 'k'; letter++)
        host_bind(h, TEXT(h, "%c", letter), "n0");
    group(h, VOLCANO, "{minMember: 2}");
    (void)after(h, 60);
    t_int(t, mst_rivals_bindings(h->engine), 10);
    t_int(t, logged(h, "another scheduler answers to schedulerName volcano"), 1);
    t_int(t, host_get(h, MST_KIND_VOLCANO_GROUP, "g")->u.foreign.phase.n, 0);
    (void)after(h, 61);
    t_str(t, host_get(h, MST_KIND_VOLCANO_GROUP, "g")->u.foreign.phase, "Inqueue");
    host_free(h);
}

static void test_restart_continues_a_release(struct mst_test *t)
{
    struct host *h = cluster(3);
    pods(h, "abc", LABELS(3) ", annotations: {" MST_ANN_RELEASE_AFTER ": 1m}", "");
    t_str(t, after(h, 5), "abc");
    host_remove(h, MST_KIND_POD, "c");
    t_str(t, after(h, 70), "ab");
    host_restart(h);
    t_str(t, after(h, 18), "ab");
    t_str(t, after(h, 4), "");
    host_free(h);
}

static void test_success_under_another_owner_is_no_loss(struct mst_test *t)
{
    struct host *h = cluster(2);
    pods(h, "a", LABELS(2) ", ownerReferences: [{kind: Job, name: a, uid: a}]", "");
    pods(h, "b", LABELS(2) ", annotations: {" MST_ANN_RELEASE_AFTER ": 1s}", "");
    t_str(t, after(h, 5), "ab");
    succeed(h, "a");
    t_str(t, after(h, 100), "b");
    host_free(h);
}

MST_TEST_MAIN(T(test_seeded_lifecycles), T(test_second_scheduler),
              T(test_restart_continues_a_release), T(test_success_under_another_owner_is_no_loss),
              T(test_two_groups), T(test_only_a_basic_native_group_yields),
              T(test_crd_installed_later), T(test_forbidden), T(test_succeeded_members_count),
              T(test_an_earlier_run_does_not_count), T(test_initializers_run_first),
              T(test_restart), T(test_priority_of_the_group), T(test_victims), T(test_kai_delays),
              T(test_volcano_roles), T(test_volcano_subgroups),
              T(test_koordinator_gangs_start_together), T(test_yunikorn_timeout),
              T(test_a_gang_per_label_value), T(test_opting_out),
              T(test_malformed_input_holds_only_its_group),
              T(test_seeded_changes_leave_nothing_behind))
