/*
 * test_minimums.c - evictions from foreign gangs that fail, are interrupted, or follow each other.
 */
#include "foreign_host.h"
#include "tap.h"

#define OLD "creationTimestamp: '2023-01-01T00:00:00Z', "

static void preemptor(struct host *h, const char *name, const char *cpu)
{
    host_add(h, (struct host_pod_spec){ .name = name, .cpu = cpu, .priority = 7 });
}

/* a and b run on n0, c and d on n1; three of them are needed. */
static struct host *four_of_three(void)
{
    struct host *h = foreign_cluster(2);
    foreign_node(h, "n1", 2);
    foreign_pods(h, "ab", OLD LABELS(3), "nodeName: n0");
    foreign_pods(h, "cd", OLD LABELS(3), "nodeName: n1");
    host_run(h);
    return h;
}

static void test_a_gang_that_becomes_a_tree_is_completed(struct mst_test *t)
{
    struct host *h = foreign_cluster(3);
    foreign_group(h, KAI, "{minMember: 3}");
    foreign_pods(h, "abc", SUBGROUP("s"), "");
    t_str(t, foreign_after(h, 0), "abc");
    h->evictions = HOST_BINDS_HANG;
    preemptor(h, "big", "2");
    host_run(h);
    const uint64_t last = h->last_eviction;
    host_delete(h, "a");
    host_answer(h, last - 1, NULL);
    host_remove(h, MST_KIND_POD, "big");
    host_answer(h, last, "the server said no");
    foreign_group(h, KAI, "{subGroups: [{name: s, minMember: 3}]}");
    t_str(t, foreign_after(h, 0), "bc");
    h->evictions = HOST_BINDS_WORK;
    t_str(t, foreign_after(h, 5), "");
    host_free(h);
}

static void test_a_whole_gang_is_completed_after_a_failure(struct mst_test *t)
{
    struct host *h = four_of_three();
    h->evictions = HOST_BINDS_HANG;
    preemptor(h, "big", "2");
    host_run(h);
    const uint64_t last = h->last_eviction;
    host_delete(h, "a");
    host_answer(h, last - 2, NULL);
    host_answer(h, last - 1, "the server said no");
    host_remove(h, MST_KIND_POD, "big");
    host_answer(h, last, "the server said no");
    t_str(t, foreign_after(h, 0), "bcd");
    h->evictions = HOST_BINDS_WORK;
    t_str(t, foreign_after(h, 5), "");
    host_free(h);
}

static void test_a_new_leader_keeps_a_gang_that_lost_a_spare(struct mst_test *t)
{
    struct host *h = four_of_three();
    preemptor(h, "small", "1");
    t_str(t, foreign_after(h, 1), "abc");
    host_restart(h);
    t_str(t, foreign_after(h, 5), "abc");
    host_free(h);
}

static void test_a_new_leader_keeps_a_protected_gang(struct mst_test *t)
{
    struct host *h = foreign_cluster(2);
    foreign_node(h, "n1", 2);
    foreign_group(h, VOLCANO, "{minMember: 3}");
    foreign_pods(h, "a",
                 OLD
                 "annotations: {scheduling.k8s.io/group-name: g, volcano.sh/preemptable: 'false'}",
                 "nodeName: n0");
    foreign_pods(h, "b", OLD ROLE("w"), "nodeName: n0");
    foreign_pods(h, "cd", OLD ROLE("w"), "nodeName: n1");
    preemptor(h, "small", "1");
    t_str(t, foreign_after(h, 1), "abc");
    host_remove(h, MST_KIND_POD, "b");
    host_restart(h);
    t_str(t, foreign_after(h, 5), "ac");
    host_free(h);
}

/* The other subgroup has a spare member, so the gang is no fixed unit. */
static void test_a_new_leader_completes_a_tree(struct mst_test *t)
{
    struct host *h = foreign_cluster(1);
    foreign_node(h, "n1", 2);
    foreign_group(h, KAI, "{subGroups: [{name: x, minMember: 1}, {name: w, minMember: 1}]}");
    foreign_pods(h, "a", OLD SUBGROUP("x"), "nodeName: n0");
    foreign_pods(h, "bc", OLD SUBGROUP("w"), "nodeName: n1");
    foreign_pods(h, "z", OLD "deletionTimestamp: '2023-11-14T22:00:00Z', " SUBGROUP("x"),
                 "nodeName: n0");
    host_get(h, MST_KIND_POD, "z")->u.pod.status.conditions =
        host_conditions(h,
                        &(struct mst_condition){
                            .type = MST_STR("DisruptionTarget"),
                            .status = MST_STR("True"),
                            .reason = MST_STR("PreemptionByScheduler"),
                            .message = MST_STR("default-scheduler: preempting"),
                            .last_transition = { .unix_s = h->now / HOST_SECOND, .set = true } });
    host_restart(h);
    t_str(t, foreign_after(h, 1), "abc");
    host_remove(h, MST_KIND_POD, "a");
    host_restart(h);
    t_str(t, foreign_after(h, 1), "");
    host_free(h);
}

static void test_a_terminating_spare_is_taken_over_alone(struct mst_test *t)
{
    struct host *h = four_of_three();
    preemptor(h, "first", "1");
    t_str(t, foreign_after(h, 1), "abc");
    host_remove(h, MST_KIND_POD, "first");
    preemptor(h, "second", "1");
    t_str(t, foreign_after(h, 1), "abc");
    host_free(h);
}

/* What was found out about n0 for the first pod no longer holds, although n0 has not changed. */
static void test_alike_preemptors_share_one_spare(struct mst_test *t)
{
    struct host *h = four_of_three();
    foreign_node(h, "n2", 1);
    foreign_pods(h, "s", "", "nodeName: n2");
    preemptor(h, "p1", "1");
    preemptor(h, "p2", "1");
    t_str(t, foreign_after(h, 1), "abc");
    preemptor(h, "p3", "1");
    t_str(t, foreign_after(h, 1), "");
    host_free(h);
}

static void test_a_resize_takes_spares_then_the_gang(struct mst_test *t)
{
    for (int cpus = 2; cpus <= 3; cpus++) {
        struct host *h =
            host_with(false, NULL, "InPlacePodVerticalScalingSchedulerPreemption=true");
        foreign_node(h, "n0", 3);
        foreign_node(h, "n1", 2);
        foreign_pods(h, "ab", LABELS(3), "nodeName: n0");
        foreign_pods(h, "cd", LABELS(3), "nodeName: n1");
        host_apply(h,
                   TEXT(h,
                        "{apiVersion: v1, kind: Pod, metadata: {name: grow}, spec: {nodeName: n0, "
                        "priorityClassName: p7, containers: [{name: c, image: i, resources: "
                        "{requests: {cpu: %d}}}]}, status: {conditions: [{type: PodResizePending, "
                        "status: 'True', reason: Deferred}], containerStatuses: [{name: c, "
                        "allocatedResources: {cpu: 1}, resources: {requests: {cpu: 1}}}]}}",
                        cpus));
        t_str(t, foreign_after(h, 5), cpus == 2 ? "acd" : "");
        host_free(h);
    }
}

static const char *name_two(struct host *h, const struct mst_effect *e)
{
    (void)e;
    return TEXT(h,
                "{\"NodeNameToMetaVictims\": {\"n0\": {\"Pods\": [{\"UID\": \"%.*s\"}, "
                "{\"UID\": \"%.*s\"}]}}}",
                MST_ARG(foreign_row_of(h, 'a')->uid), MST_ARG(foreign_row_of(h, 'c')->uid));
}

static void test_victims_of_an_extender_are_settled(struct mst_test *t)
{
    struct host *h =
        host_with(false,
                  CONFIG
                  "extenders: [{urlPrefix: 'http://x/', preemptVerb: p, nodeCacheCapable: true}]",
                  NULL);
    h->extend = name_two;
    foreign_node(h, "n0", 2);
    foreign_node(h, "n1", 2);
    foreign_pods(h, "ab", LABELS(3), "nodeName: n0");
    foreign_pods(h, "cd", LABELS(3), "nodeName: n1");
    preemptor(h, "small", "1");
    t_str(t, foreign_after(h, 1), "");
    host_free(h);
}

MST_TEST_MAIN(T(test_a_gang_that_becomes_a_tree_is_completed),
              T(test_a_whole_gang_is_completed_after_a_failure),
              T(test_a_new_leader_keeps_a_gang_that_lost_a_spare),
              T(test_a_new_leader_keeps_a_protected_gang), T(test_a_new_leader_completes_a_tree),
              T(test_a_terminating_spare_is_taken_over_alone),
              T(test_alike_preemptors_share_one_spare), T(test_a_resize_takes_spares_then_the_gang),
              T(test_victims_of_an_extender_are_settled))
