/*
 * test_adapters.c - foreign gangs through the engine: the cases that need a
 * sequence of events, and malformed input.
 */
#include "adapters/adapters.h"
#include "cluster/tree.h"
#include "foreign_host.h"
#include "tap.h"
#include "warnings/rivals.h"

static void test_two_groups(struct mst_test *t)
{
    for (int min = 1; min <= 2; min++) {
        struct host *h = foreign_cluster(2);
        foreign_pods(h, "abc", LABELS(3) ", " ROLE("w"), "schedulerName: volcano");
        t_str(t, foreign_after(h, 1), "");
        foreign_group(h, VOLCANO, TEXT(h, "{minMember: %d}", min));
        t_str(t, foreign_after(h, 30), min == 1 ? "" : "ab");
        t_int(t, host_count(h, "SeveralGroups: pods name both volcano:g and labels:g"), min - 1);
        foreign_node(h, "n1", 1);
        t_str(t, foreign_after(h, 30), "abc");
        host_free(h);
    }
}

static void test_only_a_basic_native_group_yields(struct mst_test *t)
{
    for (int min = 0; min <= 1; min++) {
        struct host *h = foreign_cluster(2);
        foreign_pods(h, "abc", LABELS(3), "schedulingGroup: {podGroupName: job}");
        t_str(t, foreign_after(h, 1), "");
        host_gang(h, "job", min, "");
        t_str(t, foreign_after(h, 30), min ? "ab" : "");
        foreign_node(h, "n1", 1);
        t_str(t, foreign_after(h, 30), "abc");
        host_free(h);
    }
}

static void test_crd_installed_later(struct mst_test *t)
{
    struct host *h = foreign_cluster(2);
    foreign_api(h, "NotServed");
    foreign_pods(h, "abcd", COSCHEDULED, "");
    t_str(t, foreign_after(h, 5), "ab");
    t_int(t, host_count(h, "does not serve podgroups.scheduling.x-k8s.io"), 1);
    foreign_api(h, "Available");
    foreign_group(h, COSCHEDULING, "{minMember: 4}");
    foreign_node(h, "n1", 1);
    t_str(t, foreign_after(h, 30), "ab");
    foreign_node(h, "n2", 1);
    t_str(t, foreign_after(h, 30), "abcd");
    host_free(h);
}

static void test_forbidden(struct mst_test *t)
{
    struct host *h = foreign_cluster(9);
    foreign_pods(h, "a", COSCHEDULED, "");
    t_str(t, foreign_after(h, 11), "");
    t_ok(t, host_count(h, "waiting for podgroup.scheduling.x-k8s.io/g to be created"));
    foreign_api(h, "Forbidden");
    t_str(t, foreign_after(h, 1), "");
    t_ok(t, host_count(h, "may not list podgroups.scheduling.x-k8s.io"));
    host_free(h);
}

static void test_succeeded_members_count(struct mst_test *t)
{
    for (int deleted = 0; deleted < 2; deleted++) {
        struct host *h = foreign_cluster(3);
        foreign_pods(h, "abc", LABELS(3), "");
        t_str(t, foreign_after(h, 0), "abc");
        foreign_succeed(h, "b");
        if (deleted)
            host_remove(h, MST_KIND_POD, "b");
        host_remove(h, MST_KIND_POD, "c");
        foreign_pods(h, "d", LABELS(3), "");
        t_str(t, foreign_after(h, 9), deleted ? "a" : "ad");
        t_str(t, foreign_after(h, 2), "ad");
        host_free(h);
    }
}

static void test_an_earlier_run_does_not_count(struct mst_test *t)
{
    struct host *h = foreign_cluster(3);
    foreign_pods(h, "ab", LABELS(2) ", ownerReferences: [{kind: Job, name: j, uid: first}]", "");
    t_str(t, foreign_after(h, 0), "ab");
    foreign_succeed(h, "a");
    foreign_succeed(h, "b");
    foreign_pods(h, "c", LABELS(2) ", ownerReferences: [{kind: Job, name: j, uid: second}]", "");
    t_str(t, foreign_after(h, 30), "");
    host_free(h);
}

static void test_initializers_run_first(struct mst_test *t)
{
    struct host *h = foreign_cluster(3);
    foreign_group(h, COSCHEDULING, "{minMember: 3}");
    foreign_pods(h, "a",
                 "labels: {scheduling.x-k8s.io/pod-group: g, "
                 "jobset.sigs.k8s.io/replicatedjob-name: model-initializer}",
                 "");
    t_str(t, foreign_after(h, 0), "a");
    foreign_succeed(h, "a");
    foreign_pods(h, "b", COSCHEDULED, "");
    t_str(t, foreign_after(h, 30), "");
    foreign_pods(h, "c", COSCHEDULED, "");
    t_str(t, foreign_after(h, 0), "bc");
    host_free(h);
}

static void test_restart(struct mst_test *t)
{
    struct host *h = foreign_cluster(8);
    foreign_pods(h, "abcd", LABELS(4), "");
    t_str(t, foreign_after(h, 0), "abcd");
    for (int i = 0; i < 4; i++)
        host_delete(h, TEXT(h, "%c", 'a' + i));
    for (int i = 0; i < 4; i++) {
        foreign_pods(h, TEXT(h, "%c", 'e' + i), LABELS(4), "");
        t_str(t, foreign_after(h, 6), i < 3 ? "" : "efgh");
    }
    host_free(h);
}

static void test_priority_of_the_group(struct mst_test *t)
{
    struct host *h = foreign_cluster(2);
    foreign_pods(h, "vw", "", "priorityClassName: p7, nodeName: n0");
    host_apply(h, "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, "
                  "metadata: {name: high}, value: 1000}");
    foreign_group(h, VOLCANO, "{minMember: 2, priorityClassName: high}");
    foreign_pods(h, "ab", ROLE("w"), "");
    t_str(t, foreign_after(h, 1), "");
    host_remove(h, MST_KIND_POD, "v");
    host_remove(h, MST_KIND_POD, "w");
    t_str(t, foreign_after(h, 30), "ab");
    t_int(t, host_count(h, "priority 1000, but the kubelet"), 1);
    t_int(t, host_count(h, "SchedulerError"), 0);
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
        struct host *h = foreign_cluster(3);
        foreign_group(h, VOLCANO, "{minMember: 3}");
        foreign_group(h, KAI, "{minMember: 1, preemptibility: non-preemptible}");
        foreign_pods(h, "abc", cases[i].meta, "");
        t_str(t, foreign_after(h, 0), "abc");
        foreign_pods(h, "z", "", "priorityClassName: p7");
        t_int(t, foreign_after(h, 1).n, cases[i].left);
        host_free(h);
    }
}

static void test_kai_delays(struct mst_test *t)
{
    struct host *h = foreign_cluster(1);
    foreign_pods(h, "v", "", "schedulerName: kai-scheduler");
    t_str(t, foreign_after(h, 9), "");
    t_str(t, foreign_after(h, 2), "v");
    foreign_group(h, KAI, "{minMember: 1, preemptionDelay: 1m}");
    host_get(h, MST_KIND_KAI_GROUP, "g")->u.meta.created.unix_s = h->now / HOST_SECOND;
    host_update(h, MST_KIND_KAI_GROUP, "g");
    foreign_pods(h, "a", KAI_POD, "priorityClassName: p7");
    t_str(t, foreign_after(h, 58), "v");
    t_str(t, foreign_after(h, 3), "");
    host_free(h);
}

/* Against the rule itself: every role has its minimum, and all together minMember. */
static void test_volcano_roles(struct mst_test *t)
{
    for (int i = 0; i < 3 * 3 * 4 * 5; i++) {
        const int workers = i % 3, servers = i / 3 % 3, min = 2 + i / 9 % 4, cpus = 1 + i / 36;
        struct host *h = foreign_cluster(cpus);
        foreign_group(h, VOLCANO,
                      TEXT(h, "{minMember: %d, minTaskMember: {w: %d, x: %d}}", min, workers,
                           servers));
        foreign_pods(h, "abc", ROLE("w"), "");
        foreign_pods(h, "de", ROLE("x"), "");
        const struct mst_str bound = foreign_after(h, 0);
        const int bound_workers = (int)strspn(bound.p, "abc");
        t_int(t, bound.n, cpus >= min ? cpus : 0);
        if (bound.n && workers + servers <= min)
            t_ok(t, bound_workers >= workers && cpus - bound_workers >= servers);
        else if (bound.n)
            t_int(t, bound_workers, MST_MIN(cpus, 3));
        host_free(h);
    }
}

static void test_any_pod_of_a_volcano_role_will_do(struct mst_test *t)
{
    for (int first_fits = 0; first_fits < 2; first_fits++) {
        struct host *h = foreign_cluster(3);
        foreign_group(h, VOLCANO, "{minMember: 2, minTaskMember: {w: 1, x: 1}}");
        foreign_pods(h, "a", ROLE("x"), "");
        foreign_pods(h, "b", ROLE("w"), first_fits ? "" : "nodeSelector: {rack: none}");
        foreign_pods(h, "c", ROLE("w"), first_fits ? "nodeSelector: {rack: none}" : "");
        t_str(t, foreign_after(h, 0), first_fits ? "ab" : "ac");
        host_free(h);
    }
}

static void test_held_gang_reports_no_reservation(struct mst_test *t)
{
    for (int restarts = 0; restarts < 2; restarts++) {
        struct host *h = foreign_cluster(2);
        host_add(h, (struct host_pod_spec){ .name = "z", .more = "nodeName: n0" });
        foreign_group(h, KAI, "{subGroups: [{name: s, minMember: 2}]}");
        foreign_pods(h, "ab", SUBGROUP("s"), "");
        host_wait(h, 310);
        t_int(t, host_count(h, "True Waiting"), 1);
        if (!restarts)
            host_remove(h, MST_KIND_KAI_GROUP, "g");
        foreign_group(h, KAI,
                      restarts ? "{subGroups: [{name: s, minMember: 3}]}" : "{minMember: 3}");
        if (restarts)
            host_restart(h);
        host_wait(h, 10);
        t_int(t, host_count(h, "False Ended"), 1);
        host_free(h);
    }
}

static void test_volcano_subgroups(struct mst_test *t)
{
    struct host *h = foreign_cluster(3);
    foreign_node(h, "n1", 1);
    foreign_group(h, VOLCANO, PARTITIONS(4));
    foreign_pods(h, "ac", ROLE("w") ", labels: {part: p0}", "");
    t_str(t, foreign_after(h, 1), "");
    foreign_pods(h, "bd", ROLE("w") ", labels: {part: p1}", "");
    t_str(t, foreign_after(h, 1), "");
    foreign_group(h, VOLCANO, PARTITIONS(2));
    t_str(t, foreign_after(h, 1), "ac");
    foreign_node(h, "n2", 2);
    t_str(t, foreign_after(h, 30), "abcd");
    t_int(t, foreign_row_of(h, 'b')->node, foreign_row_of(h, 'd')->node);
    host_free(h);
}

static void test_koordinator_gangs_start_together(struct mst_test *t)
{
    struct host *h = foreign_cluster(3);
    foreign_pods(h, "ab", JOINED("q", "[\"default/q\", \"default/p\"]"), "");
    t_str(t, foreign_after(h, 30), "");
    foreign_pods(h, "cd", JOINED("p", "[\"default/p\", \"default/q\"]"), "");
    t_str(t, foreign_after(h, 30), "");
    foreign_node(h, "n1", 1);
    t_str(t, foreign_after(h, 30), "abcd");
    host_free(h);
}

static void test_yunikorn_timeout(struct mst_test *t)
{
    struct host *h = foreign_cluster(1);
    foreign_pods(h, "ab", TASKS("[{\"name\": \"a\", \"minMember\": 2}]"), "");
    t_str(t, foreign_after(h, 899), "");
    t_str(t, foreign_after(h, 2), "a");
    t_int(t, host_count(h, "not placed within 900 s"), 1);
    host_free(h);
}

#define THREE_TASKS TASKS("[" TASK("a", "3") "]")

static void test_yunikorn_restart_waits_for_its_minimum(struct mst_test *t)
{
    struct host *h = foreign_cluster(4);
    foreign_pods(h, "z", "deletionTimestamp: '2023-11-14T22:00:00Z', " THREE_TASKS, "nodeName: n0");
    foreign_pods(h, "a", THREE_TASKS, "");
    t_str(t, foreign_after(h, 2), "");
    foreign_pods(h, "bc", THREE_TASKS, "");
    t_str(t, foreign_after(h, 2), "abc");
    host_free(h);
}

#define REPLICA(i)                                                                                 \
    "labels: {" NAME ": g, " MIN ": '2', replica: r" #i "}, annotations: {"                        \
    "scheduling.muster/match-label-keys: replica, scheduling.muster/topology-key: rack}"

static void test_a_gang_per_label_value(struct mst_test *t)
{
    struct host *h = foreign_cluster(3);
    foreign_node(h, "n1", 1);
    foreign_pods(h, "ac", REPLICA(0), "");
    foreign_pods(h, "bd", REPLICA(1), "");
    t_str(t, foreign_after(h, 1), "ac");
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
        foreign_node(hosts[i], "n0", 1);
        foreign_pods(hosts[i], "a", LABELS(2), "");
        t_str(t, foreign_after(hosts[i], 1), i ? "a" : "");
        if (!i)
            foreign_pods(hosts[i], "a",
                         LABELS(2) ", annotations: {scheduling.muster/ignore-group: 'true'}", "");
        t_str(t, foreign_after(hosts[i], 1), "a");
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
    { "annotations: {pod-group-name: g, gpu-fraction: '0.5'}", KAI, "{}", "part of a GPU" },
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
        struct host *h = foreign_cluster(9);
        if (malformed[i].type)
            foreign_group(h, malformed[i].type, malformed[i].spec);
        foreign_pods(h, "ab", malformed[i].meta, "");
        foreign_pods(h, "cd", "labels: {" NAME ": other, " MIN ": '2'}", "");
        t_str(t, foreign_after(h, 11), "cd");
        if (host_count(h, malformed[i].message) != 2)
            t_fail(t, "no %s in\n%.*s", malformed[i].message, MST_ARG(host_log(h)));
        foreign_pods(h, "ab", LABELS(2), "");
        t_str(t, foreign_after(h, 0), "abcd");
        host_free(h);
    }
}

static void test_second_scheduler(struct mst_test *t)
{
    struct host *h = foreign_cluster(1);
    (void)foreign_after(h, 20);
    foreign_pods(h, "abcdefghijk", "", "schedulerName: volcano");
    t_str(t, foreign_after(h, 1), "a");
    for (int letter = 'b'; letter <= 'k'; letter++)
        host_bind(h, TEXT(h, "%c", letter), "n0");
    foreign_group(h, VOLCANO, "{minMember: 2}");
    (void)foreign_after(h, 60);
    t_int(t, mst_rivals_bindings(h->engine), 10);
    t_int(t, host_count(h, "another scheduler answers to schedulerName volcano"), 1);
    t_int(t, host_get(h, MST_KIND_VOLCANO_GROUP, "g")->u.foreign.phase.n, 0);
    (void)foreign_after(h, 61);
    t_str(t, host_get(h, MST_KIND_VOLCANO_GROUP, "g")->u.foreign.phase, "Inqueue");
    host_free(h);
}

static void test_restart_continues_a_release(struct mst_test *t)
{
    struct host *h = foreign_cluster(3);
    foreign_pods(h, "abc", LABELS(3) ", annotations: {" MST_ANN_RELEASE_AFTER ": 1m}", "");
    t_str(t, foreign_after(h, 5), "abc");
    host_remove(h, MST_KIND_POD, "c");
    t_str(t, foreign_after(h, 70), "ab");
    host_restart(h);
    t_str(t, foreign_after(h, 18), "ab");
    t_str(t, foreign_after(h, 4), "");
    host_free(h);
}

static void test_success_under_another_owner_is_no_loss(struct mst_test *t)
{
    struct host *h = foreign_cluster(2);
    foreign_pods(h, "a", LABELS(2) ", ownerReferences: [{kind: Job, name: a, uid: a}]", "");
    foreign_pods(h, "b", LABELS(2) ", annotations: {" MST_ANN_RELEASE_AFTER ": 1s}", "");
    t_str(t, foreign_after(h, 5), "ab");
    foreign_succeed(h, "a");
    t_str(t, foreign_after(h, 100), "b");
    host_free(h);
}

MST_TEST_MAIN(T(test_second_scheduler), T(test_restart_continues_a_release),
              T(test_success_under_another_owner_is_no_loss), T(test_two_groups),
              T(test_only_a_basic_native_group_yields), T(test_crd_installed_later),
              T(test_forbidden), T(test_succeeded_members_count),
              T(test_an_earlier_run_does_not_count), T(test_initializers_run_first),
              T(test_restart), T(test_priority_of_the_group), T(test_victims), T(test_kai_delays),
              T(test_volcano_roles), T(test_any_pod_of_a_volcano_role_will_do),
              T(test_held_gang_reports_no_reservation), T(test_volcano_subgroups),
              T(test_koordinator_gangs_start_together), T(test_yunikorn_timeout),
              T(test_yunikorn_restart_waits_for_its_minimum), T(test_a_gang_per_label_value),
              T(test_opting_out), T(test_malformed_input_holds_only_its_group))
