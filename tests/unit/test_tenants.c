/*
 * test_tenants.c - a tenant's markers hold, evict and protect no more than its pods could.
 */
#include "foreign_host.h"
#include "tap.h"

#define WITHIN "placeholders: WithinQuota"
#define WORKER "labels: {applicationId: g}, annotations: {yunikorn.apache.org/task-group-name: w}"
#define MARKED ROLE("w, volcano.sh/preemptable: 'false'")

/* ---- placeholders ---- */

static void test_placeholders_need_consent(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(4, "");
    foreign_pods(h, "d", DRIVER("g", "3", ""), "");
    t_str(t, foreign_after(h, 1), "d");
    foreign_pods(h, "n", "", "");
    t_str(t, foreign_after(h, 1), "dn");
    t_int(t, foreign_placeholders(h), 0);
    t_int(t, host_count(h, "default/d GroupPartlySupported: ignored: task groups without pods"), 1);
    host_free(h);
}

static void test_placeholders_beyond_the_quota_hold_their_gang(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(4, WITHIN ", provisioningClassName: c");
    foreign_pods(h, "v", "", "nodeName: n0");
    foreign_quota(h, "hard: {requests.cpu: 5}");
    foreign_pods(h, "d", DRIVER("g", "4", ""), "priorityClassName: p7");
    t_str(t, foreign_after(h, 11), "v");
    t_int(t, foreign_placeholders(h), 0);
    t_int(t,
          host_count(h, "PlaceholdersRefused: placeholders for task group w exceed ResourceQuota q "
                        "(requests.cpu: 5)"),
          1);
    t_int(t, host_count(h, "NotReadyForScheduling: placeholders for task group w exceed"), 1);
    foreign_node(h, "n1", 2);
    foreign_quota(h, "hard: {requests.cpu: 6}");
    t_str(t, foreign_after(h, 2), "dv");
    t_int(t, foreign_placeholders(h), 4);
    host_free(h);
}

static void set_availability(struct host *h, const char *state)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: internal.muster/v1, kind: APIAvailability, metadata: {name: "
                       "resourcequotas}, status: {phase: %s}}",
                       state));
}

static void test_unreadable_quotas_hold_only_gangs_with_placeholders(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(9, WITHIN);
    set_availability(h, "Forbidden");
    foreign_pods(h, "d", DRIVER("g", "3", ""), "");
    foreign_pods(h, "e", DRIVER("alone", "0", ""), "");
    foreign_pods(h, "n", "", "");
    t_str(t, foreign_after(h, 11), "en");
    t_int(t,
          host_count(h, "d NotReadyForScheduling: placeholders need the namespace's quotas, but "
                        "muster may not list resourcequotas"),
          1);
    set_availability(h, "Available");
    t_str(t, foreign_after(h, 1), "den");
    t_int(t, foreign_placeholders(h), 3);
    host_free(h);
}

static void test_placeholders_give_way_to_pods_of_their_namespace(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(4, WITHIN);
    foreign_quota(h, "hard: {cpu: 4}");
    foreign_pods(h, "d", DRIVER("g", "3", ""), "");
    t_str(t, foreign_after(h, 3), "d");
    foreign_quota(h, "hard: {cpu: 4}}, status: {used: {cpu: 2}"); /* ahead of the worker */
    t_str(t, foreign_after(h, 3), "d");
    t_int(t, foreign_placeholders(h), 3);
    foreign_pods(h, "w", WORKER, "");
    t_str(t, foreign_after(h, 3), "dw");
    t_int(t, foreign_placeholders(h), 2);
    t_int(t, host_count(h, "PlaceholdersRefused"), 0);
    foreign_pods(h, "x", "", "");
    t_str(t, foreign_after(h, 12), "dwx");
    t_int(t, foreign_placeholders(h), 1);
    t_int(t, host_count(h, "PlaceholdersRefused"), 1);
    host_remove(h, MST_KIND_POD, "x");
    t_str(t, foreign_after(h, 3), "dw");
    t_int(t, foreign_placeholders(h), 2);
    host_free(h);
}

/* The declaring pod's class is charged, so another member must not raise the priority. */
static void test_placeholders_have_the_priority_that_is_charged(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(4, WITHIN);
    foreign_quota(h, "hard: {pods: 1}, scopeSelector: {matchExpressions: [{scopeName: "
                     "PriorityClass, operator: In, values: [p7]}]}");
    foreign_pods(h, "uv", "", "nodeName: n0");
    foreign_pods(h, "a", DRIVER("other", "2", ""), "priorityClassName: p7");
    t_str(t, foreign_after(h, 1), "uv");
    host_remove(h, MST_KIND_POD, "a");
    foreign_pods(h, "d", DRIVER("g", "3", ""), "nodeName: n0");
    host_delete(h, "d");
    foreign_pods(h, "w", WORKER, "priorityClassName: p7");
    (void)foreign_after(h, 5);
    t_ok(t, foreign_placeholders(h) > 0);
    t_int(t, host_count(h, "evict "), 0);
    host_free(h);
}

static void test_the_operator_limits_the_timeout(struct mst_test *t)
{
    static const struct {
        const char *args;
        int seconds;
    } cases[] = { { WITHIN, 900 },
                  { WITHIN ", maxPlaceholderTimeout: 1m", 60 },
                  { "placeholders: Always", 2000 } };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = foreign_cluster_with(2, cases[i].args);
        foreign_pods(h, "d", DRIVER("g", "1", "placeholderTimeoutInSeconds=2000"), "");
        t_str(t, foreign_after(h, 0), "d");
        foreign_pods(h, "n", "", "");
        t_str(t, foreign_after(h, cases[i].seconds - 1), "d");
        t_str(t, foreign_after(h, 12), "dn");
        t_int(t, host_count(h, "PlaceholdersRefused: placeholders end after"), i < 2);
        host_free(h);
    }
}

static void test_a_hard_gang_never_starts_without_placeholders(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(2, WITHIN ", maxPlaceholderTimeout: 1m");
    foreign_pods(h, "d", DRIVER("g", "2", "gangSchedulingStyle=Hard"), "");
    foreign_pods(h, "s", DRIVER("soft", "2", ""), "");
    t_str(t, foreign_after(h, 59), "");
    t_str(t, foreign_after(h, 12), "s");
    t_int(t, foreign_placeholders(h), 0);
    host_free(h);
}

#define SPARE                                                                                      \
    "labels: {applicationId: g}, annotations: {yunikorn.apache.org/task-group-name: w, "           \
    "yunikorn.apache.org/schedulingPolicyParameters: 'gangSchedulingStyle=Hard', "                 \
    "yunikorn.apache.org/task-groups: '[" TASK("d", "1") ", " TASK("w", "0") "]'}"

static void test_placeholders_keep_no_node_without_a_pod(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(1, "placeholders: Always");
    foreign_pods(h, "w", SPARE, "nodeSelector: {a: b}");
    t_str(t, foreign_after(h, 1), "");
    foreign_pods(h, "n", "", "");
    t_str(t, foreign_after(h, 1), "n");
    host_free(h);
}

static void test_overdue_placeholders_leave_their_nodes(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(2, "placeholders: Always");
    foreign_pods(h, "v", SPARE, "");
    t_str(t, foreign_after(h, 1), "v");
    foreign_pods(h, "w", SPARE, "nodeSelector: {a: b}");
    host_remove(h, MST_KIND_POD, "v");
    foreign_pods(h, "mn", "", "");
    t_str(t, foreign_after(h, 1000), "mn");
    host_free(h);
}

static void test_the_total_is_limited_and_shared(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(99, WITHIN ", maxPlaceholders: 12");
    foreign_pods(h, "a", DRIVER("a", "3", ""), "");
    foreign_pods(h, "b", DRIVER("b", "1", ""), "");
    t_str(t, foreign_after(h, 1), "a");
    t_int(t, host_count(h, "exceed maxPlaceholders (12, and 3 in a namespace)"),
          2); /* condition and Event */
    for (int i = 0; i < 5; i++)
        foreign_pods(h, "x", TEXT(h, "namespace: n%d, " DRIVER("a", "3", ""), i),
                     "nodeSelector: {a: b}");
    t_str(t, foreign_after(h, 1), "a");
    t_int(t, foreign_placeholders(h), 12);
    host_remove(h, MST_KIND_POD, "a");
    t_str(t, foreign_after(h, 2), "b");
    t_int(t, foreign_placeholders(h), 10);
    host_free(h);
}

static void test_long_texts_cannot_multiply(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(9, "placeholders: Always, maxPlaceholders: 8");
    foreign_pods(h, "a", TEXT(h, "annotations: {scheduling.k8s.io/group-name: n%01100d}", 0), "");
    foreign_pods(h, "b", TEXT(h, TASKS("[{\"name\": \"n%070d\", \"minMember\": 2}]"), 0), "");
    MST_AUTO(mst_buf) labels = { 0 };
    for (int i = 0; i < 40; i++)
        mst_buf_printf(&labels, "%s\"l%060d\": \"\"", i ? ", " : "", i);
    foreign_pods(h, "c",
                 TEXT(h,
                      "namespace: big, " TASKS(
                          "[{\"name\": \"w\", \"minMember\": 5, \"labels\": {%.*s}}]"),
                      MST_ARG(mst_buf_span(&labels))),
                 "");
    t_str(t, foreign_after(h, 11), "");
    t_int(t, foreign_placeholders(h), 0);
    t_ok(t, host_count(h, "name has more than 1024 bytes") && host_count(h, "up to 63 letters") &&
                host_count(h, "exceed maxPlaceholders"));
    host_free(h);
}

static void test_a_new_leader_keeps_the_nodes(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(4, WITHIN);
    foreign_pods(h, "d", DRIVER("g", "3", ""), "");
    t_str(t, foreign_after(h, 3), "d");
    t_int(t, host_count(h, "True Holding: 3 placeholders; w on n0 x3"), 1);
    foreign_node(h, "a-large", 64);
    host_restart(h);
    t_str(t, foreign_after(h, 3), "d");
    t_int(t, host_count(h, "Holding"), 1);
    t_int(t, host_count(h, "Waiting"), 0);
    t_str(t, foreign_after(h, 900), "d");
    t_int(t, host_count(h, "False Ended"), 1);
    host_free(h);
}

/* ---- priority ---- */

static void add_class(struct host *h, const char *name, int value)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: "
                       "%s}, value: %d}",
                       name, value));
}

static void test_the_class_of_a_foreign_group(struct mst_test *t)
{
    static const char *const systems[][3] = {
        { VOLCANO, "minMember: 1", ROLE("w") },
        { VOLCANO, "minMember: 1", ROLE("w, scheduling.muster/disruption-mode: all") },
        { KAI, "minMember: 1, preemptibility: preemptible", KAI_POD },
        { GROVE, "podgroups: [{name: c, minReplicas: 1}]",
          "labels: {grove.io/podgang: g, grove.io/podclique: c}" },
    };
    static const struct {
        const char *args, *class, *own, *left;
        int events;
    } cases[] = {
        { "", "high", "", "v", 1 },
        { "", "low", "priorityClassName: p7", "v", 0 },
        { "", "high", "priorityClassName: p7", "", 1 },
        { "trustGroupPriority: true", "high", "", "", 0 },
        { "trustGroupPriority: true", "system-node-critical", "", "v", 1 },
    };
    for (size_t i = 0; i < MST_COUNT(cases) * MST_COUNT(systems); i++) {
        const char *const *system = systems[i % MST_COUNT(systems)];
        const size_t k = i / MST_COUNT(systems);
        struct host *h = foreign_cluster_with(1, cases[k].args);
        add_class(h, "low", -1);
        add_class(h, "high", 1000);
        add_class(h, "system-node-critical", 2000001000);
        foreign_pods(h, "v", "", "nodeName: n0");
        foreign_group(h, system[0],
                      TEXT(h, "{%s, priorityClassName: %s}", system[1], cases[k].class));
        foreign_pods(h, "a", system[2], cases[k].own);
        t_str(t, foreign_after(h, 1), cases[k].left);
        t_int(t, host_count(h, "is above the pods' own"), cases[k].events);
        host_free(h);
    }
}

/* The pod names its node, so no attempt compares its priority with the group's. */
static void test_the_class_of_a_native_group(struct mst_test *t)
{
    static const struct {
        const char *args, *class, *left;
    } cases[] = {
        { "", "p7", "" },
        { "trustGroupPriority: true", "p7", "a" },
        { "trustGroupPriority: true", "system-node-critical", "" },
    };
    for (size_t i = 0; i < MST_COUNT(cases) * 2; i++) {
        struct host *h = foreign_cluster_with(1, cases[i / 2].args);
        if (i % 2)
            host_run(h);
        foreign_pods(h, "a", "", "nodeName: n0, schedulingGroup: {podGroupName: g}");
        host_gang(h, "g", 1, TEXT(h, "priorityClassName: %s", cases[i / 2].class));
        foreign_pods(h, "z", "", "priorityClassName: p7");
        t_str(t, foreign_after(h, 1), cases[i / 2].left);
        t_int(t, host_count(h, "GroupPriorityIgnored"), !*cases[i / 2].left);
        host_free(h);
    }
}

static void test_markers_against_preemption(struct mst_test *t)
{
    static const struct {
        const char *args, *meta, *scheduler, *left;
    } cases[] = {
        { "", MARKED, "default-scheduler", "" },
        { "", MARKED, "another", "" }, /* which takes the settings of profile volcano */
        { "", MARKED, "volcano", "a" },
        { "", KAI_POD, "kai-scheduler", "a" },
        { "", KAI_POD, "default-scheduler", "" },
        { "trustNonPreemptible: true", MARKED, "default-scheduler", "a" },
        { "trustNonPreemptible: true", KAI_POD, "default-scheduler", "a" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = foreign_cluster_with(1, cases[i].args);
        foreign_group(h, KAI, "{minMember: 1, preemptibility: non-preemptible}");
        foreign_pods(h, "a", cases[i].meta,
                     TEXT(h, "nodeName: n0, schedulerName: %s", cases[i].scheduler));
        foreign_pods(h, "z", "", "priorityClassName: p7");
        t_str(t, foreign_after(h, 1), cases[i].left);
        t_int(t, host_count(h, "(needs trustNonPreemptible)"), !*cases[i].left);
        host_free(h);
    }
}

static void test_a_volcano_profile_can_refuse_the_marker(struct mst_test *t)
{
    struct host *h = host_with(false,
                               CONFIG "profiles: [{schedulerName: volcano, pluginConfig: [{name: "
                                      "GangScheduling, args: {trustNonPreemptible: false}}]}]",
                               NULL);
    foreign_node(h, "n0", 1);
    foreign_pods(h, "a", MARKED, "nodeName: n0, schedulerName: volcano");
    foreign_pods(h, "z", "", "priorityClassName: p7, schedulerName: volcano");
    t_str(t, foreign_after(h, 1), "");
    host_free(h);
}

/* ---- a standby ---- */

static void test_a_standby_keeps_no_events(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(9, "");
    foreign_pods(h, "ab", "annotations: {scheduling.muster/max-runtime: 1w}", "");
    foreign_pods(h, "c", LABELS(2) ", annotations: {scheduling.muster/release-broken-after: x}",
                 "");
    host_apply(h,
               "{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, spec: {schedulingPolicy: "
               "{basic: {}}}, metadata: {name: g, annotations: {scheduling.muster/max-runtime: 1w, "
               "scheduling.muster/release-broken-after: x}}}");
    host_remove(h, MST_KIND_POD, "a");
    t_ok(t, !mst_engine_has_left(h->engine));
    host_run(h);
    t_int(t, host_count(h, "default/a InvalidMaxRuntime"), 0);
    t_int(t, host_count(h, "InvalidMaxRuntime"), 2);
    t_int(t, host_count(h, "InvalidAnnotation"), 2);
    host_free(h);
}

MST_TEST_MAIN(T(test_placeholders_need_consent), T(test_placeholders_keep_no_node_without_a_pod),
              T(test_overdue_placeholders_leave_their_nodes),
              T(test_placeholders_beyond_the_quota_hold_their_gang),
              T(test_unreadable_quotas_hold_only_gangs_with_placeholders),
              T(test_placeholders_give_way_to_pods_of_their_namespace),
              T(test_placeholders_have_the_priority_that_is_charged),
              T(test_the_operator_limits_the_timeout),
              T(test_a_hard_gang_never_starts_without_placeholders),
              T(test_the_total_is_limited_and_shared), T(test_long_texts_cannot_multiply),
              T(test_a_new_leader_keeps_the_nodes), T(test_the_class_of_a_foreign_group),
              T(test_the_class_of_a_native_group), T(test_markers_against_preemption),
              T(test_a_volcano_profile_can_refuse_the_marker), T(test_a_standby_keeps_no_events))
