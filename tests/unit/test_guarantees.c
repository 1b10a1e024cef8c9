/* The promises of team queues (docs/teams.md) on unequal nodes. */
#include "reclaim_helper.h"

#define ON(node) "nodeSelector: {kubernetes.io/hostname: n" #node "}"

static struct host *start_sized(int nodes, int cpus, const char *queues, const char *reclaim)
{
    struct host *h = start_with(0, queues, reclaim);
    h->config.unschedulable_timeout_s = 1000000; /* The flush would hide a lost requeue. */
    for (int i = 1; i <= nodes; i++)
        host_node(h, TEXT(h, "n%d", i), TEXT(h, "cpu: %d, memory: 1Gi", cpus), NULL);
    return h;
}

static void add_tainted_node(struct host *h)
{
    host_apply(h, "{apiVersion: v1, kind: Node, metadata: {name: idle}, spec: {taints: [{key: k, "
                  "effect: NoSchedule}]}, status: {allocatable: {cpu: 64, pods: 110}}}");
}

/* ---- a shortage ---- */

static void test_a_shortage_evicts_only_for_a_higher_queue(struct mst_test *t)
{
    static const char *const queues[] = { QUEUE("a", 4, "") QUEUE("b", 4, ""),
                                          QUEUE("a", 4, "priority: 1") QUEUE("b", 4, ""),
                                          QUEUE("a", 4, "") QUEUE("b", 4, "priority: 1") };
    for (int i = 0; i < 6; i++) {
        struct host *h = start_with(6, queues[i / 2], i % 2 ? "Share" : "Guarantee");
        add_gang(h, 4, 4, (struct pod){ .name = "a", .node = 1 });
        add_many(h, 4, (struct pod){ .name = "b" });
        t_evicts(t, h, i / 2 == 2 ? "a1 a2 a3 a4" : "");
        t_int(t, runs(h, "b1") + runs(h, "b2") + runs(h, "b3") + runs(h, "b4"), i / 2 == 2 ? 4 : 2);
        host_free(h);
    }
}

static void test_lost_members_do_not_stand_for_their_replacements(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("a", 0, "") QUEUE("b", 2, ""));
    add_many(h, 2, (struct pod){ .name = "a", .node = 1 });
    add_gang(h, 2, 2, (struct pod){ .name = "b", .node = 3 });
    host_remove(h, MST_KIND_NODE, "n3");
    host_remove(h, MST_KIND_NODE, "n4");
    add_many(h, 2, (struct pod){ .name = "bnew", .group = "b" });
    t_evicts(t, h, "a1 a2");
    host_free(h);
}

/* ---- the placement chooses ---- */

static void test_old_pods_go_while_the_guarantee_stays(struct mst_test *t)
{
    for (int guarantee = 4; guarantee <= 5; guarantee++) {
        struct host *h = start_sized(3, 2,
                                     guarantee == 4 ? QUEUE("a", 4, "") QUEUE("b", 2, "")
                                                    : QUEUE("a", 5, "") QUEUE("b", 2, ""),
                                     "Guarantee");
        add_many(h, 3, (struct pod){ .name = "aold", .node = 1 });
        add_many(h, 3, (struct pod){ .name = "anew", .node = 1 });
        add(h, (struct pod){ "b", .requests = "cpu: 2" });
        t_evicts(t, h, guarantee == 4 ? "aold3 anew3" : "");
        t_bool(t, runs(h, "b"), guarantee == 4);
        host_free(h);
    }
}

static void test_the_oldest_pod_leaves_the_only_suitable_node(struct mst_test *t)
{
    for (int share = 0; share < 2; share++) {
        struct host *h = start_with(2,
                                    share ? QUEUE("a", 1, "") QUEUE("b", 0, "weight: 9999")
                                          : QUEUE("a", 0, "") QUEUE("b", 1, ""),
                                    share ? "Share" : "Guarantee");
        add_many(h, 2, (struct pod){ .name = "a", .node = 1 });
        add(h, (struct pod){ "b", .spec = ON(1) });
        t_evicts(t, h, "a1");
        host_free(h);
    }
}

static void test_a_start_elsewhere_wakes_the_waiting_job(struct mst_test *t)
{
    for (int gang = 0; gang < 2; gang++) {
        struct host *h = start_sized(3, 2, EQUALS, "Guarantee");
        const struct pod job = { "b", .requests = "cpu: 2", .spec = ON(1) };
        add(h, (struct pod){ "a1", .node = 1 });
        add(h, (struct pod){ "a2", .node = 1 });
        if (gang)
            add_gang(h, 1, 1, job);
        else
            add(h, job);
        for (int i = 2; i <= 3; i++) {
            host_wait(h, 20);
            t_evicts(t, h, "");
            add(h, (struct pod){ TEXT(h, "amore%d", i), .node = i });
        }
        t_evicts(t, h, "a1 a2");
        host_free(h);
    }
}

static void test_capacity_that_the_job_cannot_use_protects_nobody(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_tainted_node(h);
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    add(h, (struct pod){ .name = "b" });
    t_evicts(t, h, "a4");
    host_free(h);

    h = start_sized(2, 2, QUEUE("a", 0, "") QUEUE("b", 4, ""), "Guarantee");
    add_many(h, 2, (struct pod){ .name = "a", .node = 1 });
    add(h, (struct pod){ "b", .requests = "cpu: 2" });
    t_evicts(t, h, "a2");
    host_free(h);
}

static void test_a_generous_second_guarantee_protects_nobody(struct mst_test *t)
{
    struct host *h =
        start(2, "{name: a, " ANY ", guarantee: {cpu: 1, memory: 9Gi}}, " QUEUE("b", 1, ""));
    add_many(h, 2, (struct pod){ "a", .node = 1, .requests = "cpu: 1, memory: 1Mi" });
    add(h, (struct pod){ "b", .spec = ON(1) });
    t_evicts(t, h, "a1");
    host_free(h);
}

#define GPU(n) "example.com/gpu: " #n
#define TEAM(name, amounts) "{name: " name ", " ANY ", guarantee: {" amounts "}}, "

static struct host *start_with_gpus(const char *queues)
{
    struct host *h = start(0, queues);
    host_node(h, "n1", "cpu: 64, " GPU(2), NULL);
    host_node(h, "n2", "cpu: 64, " GPU(2), NULL);
    return h;
}

static void test_a_guarantee_of_gpus_comes_with_cpu(struct mst_test *t)
{
    for (int own = 0; own < 2; own++) {
        struct host *h =
            start_with_gpus(own ? TEAM("a", GPU(2)) TEAM("b", GPU(2) ", cpu: 8") TEAM("c", "")
                                : TEAM("a", GPU(2)) TEAM("b", GPU(2)) TEAM("c", "cpu: 8"));
        add(h, (struct pod){ "c", .node = 1, .requests = "cpu: 1, " GPU(2) });
        add(h, (struct pod){ "a", .node = 2, .requests = "cpu: 9, " GPU(2) });
        add(h, (struct pod){ "b1", .requests = "cpu: 1, " GPU(2), .spec = ON(2) });
        t_evicts(t, h, "");
        add(h, (struct pod){ "b2", .requests = "cpu: 1, " GPU(2) });
        t_evicts(t, h, "c");
        host_free(h);
    }
}

static void test_unused_cpu_protects_no_borrowed_gpus(struct mst_test *t)
{
    struct host *h = start_with_gpus(TEAM("a", GPU(2) ", cpu: 99") TEAM("b", GPU(2) ", cpu: 9"));
    add_many(h, 2, (struct pod){ "aold", .node = 1, .requests = "cpu: 8, " GPU(1) });
    add_many(h, 2, (struct pod){ "anew", .node = 1, .requests = "cpu: 1, " GPU(1) });
    add(h, (struct pod){ "b", .requests = "cpu: 1, " GPU(2) });
    t_evicts(t, h, "aold2 anew2");
    host_free(h);
}

static void test_a_small_pod_of_lower_priority_costs_no_rights(struct mst_test *t)
{
    struct host *h = start_sized(2, 2, EQUALS, "Guarantee");
    host_node(h, "n3", "cpu: 1", NULL);
    add_many(h, 2, (struct pod){ .name = "aold", .node = 1 });
    add_many(h, 2, (struct pod){ .name = "anew", .node = 1 });
    add(h, (struct pod){ "blow", .node = 3 });
    add(h, (struct pod){ "b", .requests = "cpu: 2", .priority = 9 });
    t_evicts(t, h, "aold2 anew2");
    host_free(h);
}

static void test_a_guaranteed_gang_reserves_without_a_drain_wait(struct mst_test *t)
{
    for (int guaranteed = 0; guaranteed < 2; guaranteed++) {
        struct host *h =
            start_with(2, guaranteed ? EQUALS : QUEUE("a", 2, "") QUEUE("b", 0, ""), "Never");
        /* Jobs that run for days make the drain wait long. */
        add_many(h, 2, (struct pod){ .name = "aold", .requests = "cpu: 0", .node = 1 });
        host_wait(h, 48 * 3600);
        add(h, (struct pod){ "a1", .node = 1 });
        add_gang(h, 2, 2, (struct pod){ .name = "b" });
        host_wait(h, 6 * 3600);
        add(h, (struct pod){ "a2", .node = 2 });
        host_wait(h, 2 * 3600);
        host_remove(h, MST_KIND_POD, "a1");
        host_wait(h, 120);
        add(h, (struct pod){ .name = "a3" });
        host_wait(h, 2);
        t_bool(t, runs(h, "a3"), !guaranteed);
        t_bool(t, mst_str_is(mst_engine_cluster(h->engine)->groups.v[0].reserved.status, "True"),
               guaranteed);
        host_free(h);
    }
}

static void test_a_new_leader_keeps_the_order_under_a_limit(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("a", 0, "limit: {cpu: 1}"));
    add(h, (struct pod){ "a0", .node = 1 });
    add(h, (struct pod){ "a1", .spec = "schedulingGates: [{name: g}]" }); /* It is listed first. */
    add(h, (struct pod){ .name = "a2" });
    host_wait(h, 20);
    add(h, (struct pod){ .name = "a1" });
    host_wait(h, 20);
    host_restart(h);
    host_wait(h, 20);
    host_remove(h, MST_KIND_POD, "a0");
    host_wait(h, 20);
    t_ok(t, runs(h, "a2") && !runs(h, "a1"));
    host_free(h);
}

/* There are too many units for backtracking, and the cheapest nodes are all one queue's. */
static void test_a_gang_takes_from_each_queue_what_it_can_lose(struct mst_test *t)
{
    struct host *h = start_sized(60, 4,
                                 QUEUE("a", 74, "") QUEUE("b", 12, "") QUEUE("c", 72, "priority: 1")
                                     QUEUE("d", 77, ""),
                                 "Guarantee");
    for (int i = 0; i < 12; i++)
        add_many(h, 20,
                 (struct pod){ TEXT(h, "%c%d-", "acd"[i % 3], i / 3), .node = 1 + i % 3 * 20 });
    add_gang(h, 3, 3, (struct pod){ "b", .requests = "cpu: 4" });
    (void)victims(h, true);
    t_ok(t, runs(h, "b1") && runs(h, "b2") && runs(h, "b3"));
    t_int(t, host_count(h, "evict default/a"), 4);
    t_int(t, host_count(h, "evict default/c"), 8);
    t_int(t, host_count(h, "evict default/d"), 0);
    host_free(h);
}

static void test_an_elastic_job_starts_with_what_others_can_lose(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("a", 2, "") QUEUE("b", 4, ""));
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    add_gang(h, 4, 2, (struct pod){ .name = "b" });
    t_evicts(t, h, "a3 a4");
    t_int(t, runs(h, "b1") + runs(h, "b2") + runs(h, "b3") + runs(h, "b4"), 2);
    host_free(h);
}

static void test_a_parent_keeps_its_guarantee(struct mst_test *t)
{
    for (int size = 1; size <= 2; size++) {
        struct host *h = start(4, QUEUE("p", 3, "") QUEUE("a", 0, "parent: p") QUEUE("b", 2, ""));
        add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
        add_gang(h, size, size, (struct pod){ .name = "b" });
        t_evicts(t, h, size == 1 ? "a4" : "");
        host_free(h);
    }
}

static void test_children_keep_no_more_than_their_parent_has(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("p", 2, "") QUEUE("a", 2, "parent: p")
                                  QUEUE("c", 2, "parent: p") QUEUE("b", 2, ""));
    add_tainted_node(h);
    add_many(h, 2, (struct pod){ .name = "a", .node = 1 });
    add_many(h, 2, (struct pod){ .name = "c", .node = 3 });
    add_gang(h, 2, 2, (struct pod){ .name = "b" });
    t_evicts(t, h, "a2 c2");
    host_free(h);
}

/* ---- pods without shared resources, and heads ---- */

#define RAY(type) "ray.io/cluster: r, ray.io/node-type: " #type

static void test_a_pod_without_shared_resources_yields(struct mst_test *t)
{
    for (int head = 0; head < 2; head++) { /* A head would take the guaranteed worker with it. */
        struct host *h = start(2, QUEUE("a", 1, "") QUEUE("b", 1, ""));
        add(h, (struct pod){ "acache", .node = 1, .requests = "memory: 1Gi",
                             .labels = head ? RAY(head) : NULL });
        add(h, (struct pod){ "aworker", .node = 2, .labels = RAY(worker) });
        add(h, (struct pod){ "b", .requests = "cpu: 1, memory: 1Gi" });
        t_evicts(t, h, head ? "" : "acache");
        host_free(h);
    }
}

static void test_a_head_goes_last(struct mst_test *t)
{
    static const struct {
        const char *head, *other, *owner;
    } cases[] = {
        { RAY(head), RAY(worker), NULL },
        { "spark-app-selector: s, spark-role: driver", "spark-app-selector: other", NULL },
        { NULL, NULL, "ownerReferences: [{apiVersion: v1, kind: Pod, name: ahead, uid: u}]," },
    };
    for (size_t i = 0; i < 2 * MST_COUNT(cases); i++) {
        struct host *h = start(3, QUEUE("a", 2, "") QUEUE("b", 1, ""));
        add_many(h, 2,
                 (struct pod){ "a", .node = 1, .labels = cases[i / 2].other,
                               .meta = cases[i / 2].owner });
        add(h, (struct pod){ "ahead", .node = 3, .labels = cases[i / 2].head });
        add(h, (struct pod){ i % 2 ? "aurgent" : "b", .priority = 9 });
        t_evicts(t, h, "a2");
        host_free(h);
    }
}

static void test_a_borrowed_head_cannot_hide_behind_guaranteed_pods(struct mst_test *t)
{
    struct host *h = start(2, QUEUE("a", 1, "") QUEUE("b", 1, ""));
    add(h, (struct pod){ "aworker", .node = 1, .labels = RAY(worker) });
    add(h, (struct pod){ "ahead", .node = 2, .labels = RAY(head) });
    add(h, (struct pod){ "b", .spec = ON(2) });
    t_evicts(t, h, "ahead");
    host_free(h);
}

static void test_spare_workers_of_one_node_go_but_not_rank_zero(struct mst_test *t)
{
    struct host *h = start_sized(3, 2, EQUALS, "Guarantee");
    host_gang(h, "a", 2, NULL);
    for (int rank = 5; rank >= 0; rank--)
        add(h,
            (struct pod){
                TEXT(h, "a%d", rank), "a", .node = 1 + rank % 3,
                .labels = TEXT(
                    h,
                    "training.kubeflow.org/job-name: a, training.kubeflow.org/replica-index: '%d'",
                    rank) });
    add(h, (struct pod){ "b", .requests = "cpu: 2" });
    t_evicts(t, h, "a4 a1");
    host_free(h);
}

/* ---- evictions end ---- */

/* Recreates every victim, and returns how many there were in the last of many rounds. */
static int last_victims(struct host *h, const struct pod *pods, int count)
{
    int last = 0;
    for (int round = 0; round < 20; round++) {
        host_wait(h, 70);
        const char *names = victims(h, true);
        last = 0;
        for (int i = 0; i < count; i++)
            if (strstr(names, pods[i].name)) {
                add(h, pods[i]);
                last++;
            }
    }
    return last;
}

/* Each small pod reclaims the node, which the large one of its queue then takes by priority. */
static void test_two_queues_do_not_trade_a_node_for_ever(struct mst_test *t)
{
    static const struct pod pods[] = { { "abig", .requests = "cpu: 4", .priority = 9 },
                                       { "bbig", .requests = "cpu: 4", .priority = 9 },
                                       { .name = "asmall" },
                                       { .name = "bsmall" } };
    for (int share = 0; share < 2; share++) {
        struct host *h = start_sized(1, 4, EQUALS, share ? "Share" : "Guarantee");
        add_tainted_node(h);
        for (int i = 0; i < 4; i++)
            add(h, pods[i]);
        t_int(t, last_victims(h, pods, 4), 0);
        t_ok(t, runs(h, "asmall") && runs(h, "bsmall"));
        host_free(h);
    }
}

static void test_a_full_queue_takes_no_guaranteed_pod(struct mst_test *t)
{
    struct host *h = start(3, QUEUE("a", 1, "") QUEUE("b", 1, ""));
    add(h, (struct pod){ "ahigh", .node = 1, .priority = 9 });
    add(h, (struct pod){ "alow", .node = 2 });
    add(h, (struct pod){ "blow", .node = 3 });
    add(h, (struct pod){ "bhigh", .priority = 9, .spec = ON(1) });
    t_evicts(t, h, "");
    host_free(h);
}

MST_TEST_MAIN(T(test_a_shortage_evicts_only_for_a_higher_queue),
              T(test_lost_members_do_not_stand_for_their_replacements),
              T(test_old_pods_go_while_the_guarantee_stays),
              T(test_the_oldest_pod_leaves_the_only_suitable_node),
              T(test_a_start_elsewhere_wakes_the_waiting_job),
              T(test_capacity_that_the_job_cannot_use_protects_nobody),
              T(test_a_generous_second_guarantee_protects_nobody),
              T(test_a_guarantee_of_gpus_comes_with_cpu),
              T(test_unused_cpu_protects_no_borrowed_gpus),
              T(test_a_small_pod_of_lower_priority_costs_no_rights),
              T(test_a_guaranteed_gang_reserves_without_a_drain_wait),
              T(test_a_new_leader_keeps_the_order_under_a_limit),
              T(test_a_gang_takes_from_each_queue_what_it_can_lose),
              T(test_an_elastic_job_starts_with_what_others_can_lose),
              T(test_a_parent_keeps_its_guarantee),
              T(test_children_keep_no_more_than_their_parent_has),
              T(test_a_pod_without_shared_resources_yields), T(test_a_head_goes_last),
              T(test_a_borrowed_head_cannot_hide_behind_guaranteed_pods),
              T(test_spare_workers_of_one_node_go_but_not_rank_zero),
              T(test_two_queues_do_not_trade_a_node_for_ever),
              T(test_a_full_queue_takes_no_guaranteed_pod))
