/* Preemption under team queues. A job is in the queue named by its first letter. */
#include "reclaim_helper.h"
#include "share/ledger.h"
#include "tap.h"
#include "tree_helper.h"

/* ---- candidates ---- */

static void test_who_may_reclaim(struct mst_test *t)
{
    static const struct {
        const char *queues, *reclaim;
        struct pod preemptor;
        const char *victims;
    } cases[] = {
        { EQUALS, "Guarantee", { .name = "b" }, "a4" },
        { EQUALS, "Never", { .name = "b", .priority = 99 }, "" },
        { EQUALS, "Guarantee", { .name = "b", .class_name = "never" }, "" },
        { QUEUE("a", 2, "reclaimable: false") QUEUE("b", 2, ""), "Share", { .name = "b" }, "" },
        { QUEUE("p", 2, "reclaimable: false") QUEUE("a", 2, "parent: p") QUEUE("b", 2, ""),
          "Share",
          { .name = "b" },
          "" },
        { QUEUE("p", 4, "reclaimable: false") QUEUE("a", 2, "parent: p") QUEUE("b", 2, "parent: p"),
          "Guarantee",
          { .name = "b" },
          "a4" },
        { QUEUE("a", 2, "") QUEUE("b", 0, ""), "Guarantee", { .name = "b", .priority = 99 }, "" },
        { QUEUE("a", 2, "") QUEUE("b", 0, ""), "Share", { .name = "b" }, "a4" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = start_with(4, cases[i].queues, cases[i].reclaim);
        add_many(h, 4, (struct pod){ .name = "a", .node = 1, .priority = 50 });
        add(h, cases[i].preemptor);
        t_evicts(t, h, cases[i].victims);
        t_bool(t, runs(h, "b"), *cases[i].victims != 0);
        host_free(h);
    }
}

/* The watch of succeeded pods is ahead of the one that takes them off their nodes. */
static void test_a_succeeded_pod_is_not_evicted(struct mst_test *t)
{
    struct host *h = start(1, QUEUE("a", 0, "reclaimable: false") QUEUE("b", 2, ""));
    add_gang(h, 1, 1, (struct pod){ .name = "a", .node = 1 });
    host_run(h);
    struct mst_object ended = *host_get(h, MST_KIND_POD, "a1");
    ended.u.pod.status.phase = mst_sym_of(h->syms, MST_STR("Succeeded"));
    host_send(h, MST_EVENT_SUCCEEDED, &ended);
    add(h, (struct pod){ .name = "b", .priority = 1 });
    t_terminating(t, h, "");
    host_remove(h, MST_KIND_POD, "a1");
    host_wait(h, 2);
    t_ok(t, runs(h, "b"));
    host_free(h);
}

static void test_victims_learn_who_reclaimed(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    add(h, (struct pod){ .name = "b" });
    t_evicts(t, h, "a4");
    t_ok(t,
         host_saw(h, "evict default/a4 DisruptionTarget: default-scheduler: borrowed capacity is "
                     "reclaimed by queue \"b\""));
    t_ok(t, host_saw(h, "event default/a4 Preempted: Reclaimed by queue \"b\" for pod *"));
    host_free(h);
}

static void test_unshared_resources_give_no_right(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_many(h, 4, (struct pod){ .name = "a", .node = 1, .requests = "cpu: 1, memory: 1Gi" });
    add(h, (struct pod){ .name = "bx", .spec = "nodeSelector: {no: node}" }); /* makes a borrow */
    add(h, (struct pod){ .name = "b", .requests = "memory: 1Gi" });
    t_evicts(t, h, "");
    host_free(h);
}

static void test_system_pods_preempt_by_priority(struct mst_test *t)
{
    struct host *h = start(2, QUEUE("a", 2, "minRuntime: 1h") QUEUE("b", 0, ""));
    add_gang(h, 2, 2, (struct pod){ .name = "a", .node = 1 });
    add(h, (struct pod){ .name = "b", .priority = 2000000000 });
    t_evicts(t, h, "a2");
    t_ok(t, runs(h, "b"));
    host_free(h);
}

static void test_order_of_victims(struct mst_test *t)
{
    struct host *h = start(6, QUEUE("a", 1, "priority: 1") QUEUE("b", 3, "") QUEUE("c", 1, ""));
    add(h, (struct pod){ .name = "blow", .node = 1 });
    add_many(h, 2, (struct pod){ .name = "c", .node = 2, .priority = 90 });
    add_many(h, 3, (struct pod){ .name = "a", .node = 4 });
    add(h, (struct pod){ .name = "b1", .priority = 5 });
    t_evicts(t, h, "c2"); /* the lower queue priority, before the own covered pod */
    add(h, (struct pod){ .name = "b2", .priority = 5 });
    t_evicts(t, h, "a3");
    add(h, (struct pod){ .name = "b3", .priority = 5 });
    t_evicts(t, h, "blow"); /* it would be borrowed now */
    host_free(h);
}

static void test_above_the_share_the_youngest_goes(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("a", 0, "") QUEUE("b", 4, "") QUEUE("c", 0, ""));
    add_many(h, 3, (struct pod){ .name = "a", .node = 1, .priority = 90 });
    add(h, (struct pod){ .name = "c", .node = 4 });
    add(h, (struct pod){ .name = "bx", .requests = "cpu: 3" }); /* it adds demand only */
    add(h, (struct pod){ .name = "b" });
    t_evicts(t, h, "c");
    host_free(h);
}

static void test_a_borrower_spares_covered_units(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_many(h, 3, (struct pod){ .name = "a", .node = 1 });
    add(h, (struct pod){ .name = "b1", .node = 4 });
    add(h, (struct pod){ .name = "bx", .spec = "nodeSelector: {no: node}" });
    add_gang(h, 3, 3, (struct pod){ .name = "ag", .priority = 9 });
    t_evicts(t, h, "");
    host_free(h);
}

/* The pods have one class and priority, and their victims' node does not change. */
static void test_one_teams_refusal_is_not_reused_for_another(struct mst_test *t)
{
    struct host *h = start(2, QUEUE("a", 0, "") QUEUE("b", 2, "") QUEUE("c", 0, ""));
    host_apply(h, "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: default, labels: "
                  "{scheduling.muster/queue: a}}, spec: {nodeName: n1, containers: [{name: c, "
                  "image: i, resources: {requests: {cpu: 1}}}]}, "
                  "status: {startTime: '2020-01-01T00:00:00Z'}}");
    add(h, (struct pod){ .name = "bold", .node = 2 });
    add_many(h, 3, (struct pod){ .name = "c" });
    t_evicts(t, h, "");
    add(h, (struct pod){ .name = "b" });
    t_evicts(t, h, "a");
    host_free(h);
}

static void test_a_disruption_budget_comes_before_the_order(struct mst_test *t)
{
    struct host *h = start(2, QUEUE("a", 0, "priority: 1") QUEUE("b", 2, "") QUEUE("c", 0, ""));
    host_apply(h, "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: c, "
                  "namespace: default}, spec: {minAvailable: 1, selector: {matchLabels: "
                  "{scheduling.muster/queue: c}}}, status: {disruptionsAllowed: 0}}");
    add(h, (struct pod){ .name = "a", .node = 1 });
    add(h, (struct pod){ .name = "c", .node = 2 });
    add(h, (struct pod){ .name = "bx", .spec = "nodeSelector: {no: node}" });
    add(h, (struct pod){ .name = "b" });
    t_evicts(t, h, "a");
    host_free(h);
}

/* ---- terminating pods ---- */

static void due_in(struct host *h, const char *pod, int64_t seconds)
{
    host_get(h, MST_KIND_POD, pod)->u.meta.deleted =
        (struct mst_time){ .unix_s = h->now / HOST_SECOND + seconds, .set = true };
    host_update(h, MST_KIND_POD, pod);
}

enum { YEAR_S = 365 * 86400 };

/* Without the periodic flush, which would hide a lost requeue. */
static struct host *start_borrowed(int gang)
{
    struct host *h = start(4, QUEUE("a", 0, "") QUEUE("b", 4, ""));
    h->config.unschedulable_timeout_s = 1000000;
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    if (gang)
        add_gang(h, 1, 1, (struct pod){ .name = "b" });
    else
        add_many(h, 1, (struct pod){ .name = "b" });
    return h;
}

static void test_only_a_deletion_that_is_due_is_awaited(struct mst_test *t)
{
    for (int gang = 0; gang < 2; gang++) {
        struct host *h = start_borrowed(gang);
        due_in(h, "a1", YEAR_S);
        t_terminating(t, h, "a1 a4");
        host_free(h);

        h = start_borrowed(gang);
        due_in(h, "a1", 60);
        host_wait(h, 350);
        t_terminating(t, h, "a1");
        host_wait(h, 20); /* a finalizer holds it */
        t_terminating(t, h, "a1 a4");
        host_free(h);
    }
}

static void test_a_slow_victim_is_awaited_for_an_hour(struct mst_test *t)
{
    for (int gang = 0; gang < 2; gang++) {
        struct host *h = start_borrowed(gang);
        t_terminating(t, h, "a4");
        due_in(h, "a4", YEAR_S);
        host_wait(h, 3550);
        t_terminating(t, h, "a4");
        host_wait(h, 70);
        t_terminating(t, h, "a3 a4");
        host_free(h);
    }
}

static void test_a_borrower_is_not_nominated_for_a_lingering_pod(struct mst_test *t)
{
    struct host *h = start(0, EQUALS);
    host_node(h, "n1", "cpu: 4, memory: 1Gi", NULL);
    add(h, (struct pod){ "a1", .node = 1, .requests = "cpu: 2" });
    add(h, (struct pod){ "a2", .node = 1, .requests = "cpu: 2", .priority = 9 });
    due_in(h, "a1", YEAR_S);
    add(h, (struct pod){ "b", .requests = "cpu: 2" });
    t_terminating(t, h, "a1 a2");
    add(h, (struct pod){ "a3", .requests = "cpu: 2", .priority = 10 });
    host_run(h);
    host_remove(h, MST_KIND_POD, "a2");
    host_wait(h, 20);
    t_ok(t, runs(h, "b"));
    t_int(t, host_count(h, "bind default/a3"), 0);
    host_free(h);
}

static void test_a_lingering_pod_uses_the_share(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    due_in(h, "a3", YEAR_S);
    due_in(h, "a4", YEAR_S);
    add_gang(h, 2, 2, (struct pod){ .name = "b" });
    t_terminating(t, h, "a1 a2 a3 a4");
    host_free(h);
}

/* Once the unlent amount is in use, the job lacks nodes, and autoscalers must learn that. */
static void test_a_lingering_pod_uses_no_unlent_amount(struct mst_test *t)
{
    struct host *h = start(3, QUEUE("a", 2, "unlent: {cpu: 1}") QUEUE("b", 0, ""));
    add(h, (struct pod){ "a1", .node = 1 });
    due_in(h, "a1", YEAR_S);
    add(h, (struct pod){ "b", .requests = "cpu: 3" });
    host_wait(h, 20);
    t_ok(t, host_saw(h, "pod default/b NotReadyForScheduling: *"));
    add(h, (struct pod){ .name = "a2" });
    host_wait(h, 20);
    t_ok(t, runs(h, "a2") && host_saw(h, "pod default/b Unschedulable: *"));
    host_free(h);
}

static void test_a_restarted_gang_belongs_to_its_new_queue(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("a", 2, "") QUEUE("b", 2, "") QUEUE("c", 0, ""));
    host_gang(h, "g", 1, NULL);
    add_many(h, 2, (struct pod){ .name = "c", .node = 3 });
    add(h, (struct pod){ "a1", "g", .node = 1 });
    add(h, (struct pod){ "b", "g", .spec = "schedulingGates: [{name: g}]" });
    add(h, (struct pod){ "a2", "g", .node = 2 });
    due_in(h, "a1", YEAR_S);
    due_in(h, "a2", YEAR_S);
    add(h, (struct pod){ "b", .group = "g" });
    host_wait(h, 2);
    t_ok(t, host_saw(h, "event default/c2 Preempted: Reclaimed by queue \"b\" for podgroup *"));
    host_free(h);
}

static void test_a_pod_lingers_across_an_edit(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    due_in(h, "a3", YEAR_S);
    due_in(h, "a4", YEAR_S);
    set_queues(h, EQUALS QUEUE("c", 0, ""));
    add_gang(h, 2, 2, (struct pod){ .name = "b" });
    t_terminating(t, h, "a1 a2 a3 a4");
    host_free(h);
}

/* ---- gangs ---- */

static void test_a_spare_exempt_member_leaves_no_broken_gang(struct mst_test *t)
{
    for (int node = 1; node <= 3; node += 2) {
        struct host *h = start(3, QUEUE("a", 0, "") QUEUE("b", 3, ""));
        add_gang(h, 2, 2, (struct pod){ .name = "a", .node = node == 1 ? 2 : 1 });
        add(h, (struct pod){
                   .name = "ax", .group = "a", .node = node, .spec = "schedulerName: other" });
        add_gang(h, 2, 2, (struct pod){ .name = "b", .priority = 9 });
        t_evicts(t, h, "a1 a2 ax");
        host_free(h);
    }
}

static void test_a_marked_member_without_requests_protects_no_gang(struct mst_test *t)
{
    struct host *h = start(2, QUEUE("a", 0, "") QUEUE("b", 2, ""));
    host_apply(h, "{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, "
                  "metadata: {name: g, namespace: default}, spec: {minMember: 2}}");
    const char *member = "scheduling.k8s.io/group-name: g";
    add_many(h, 2, (struct pod){ .name = "a", .node = 1, .annotations = member });
    add(h, (struct pod){ .name = "ax",
                         .node = 1,
                         .requests = "memory: 1Mi",
                         .annotations = TEXT(h, "%s, volcano.sh/preemptable: 'false'", member) });
    add_gang(h, 2, 2, (struct pod){ .name = "b" });
    t_evicts(t, h, "a1 a2 ax");
    host_free(h);
}

static void test_only_entitled_members_evict(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("a", 0, "") QUEUE("b", 3, ""));
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    add_gang(h, 4, 2, (struct pod){ .name = "b" });
    t_evicts(t, h, "a2 a3 a4");
    t_int(t, runs(h, "b1") + runs(h, "b2") + runs(h, "b3") + runs(h, "b4"), 3);
    host_wait(h, 120);
    t_evicts(t, h, "");
    host_free(h);
}

static void test_nothing_is_evicted_for_a_part(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    add_gang(h, 2, 2,
             (struct pod){ .name = "b", .spec = "nodeSelector: {kubernetes.io/hostname: n4}" });
    t_evicts(t, h, "");
    host_free(h);
}

static void test_a_minimum_goes_with_its_surplus(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_gang(h, 4, 3, (struct pod){ .name = "a", .node = 1 });
    add(h, (struct pod){ .name = "b1" });
    t_evicts(t, h, "a4");
    add(h, (struct pod){ .name = "b2" });
    t_evicts(t, h, "a1 a2 a3");
    host_free(h);
}

static void test_a_tree_loses_its_spare_child(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    tree_composite(h, (struct tree_group){ .name = "root", .min = 1 });
    tree_leaf(h, (struct tree_group){ .name = "x", .parent = "root", .min = 2 });
    tree_leaf(h, (struct tree_group){ .name = "z", .parent = "root", .min = 2 });
    add_many(h, 2, (struct pod){ .name = "ax", .group = "x", .node = 1 });
    add_many(h, 2, (struct pod){ .name = "ay", .group = "z", .node = 3 });
    add(h, (struct pod){ .name = "b1" });
    t_evicts(t, h, "ay1 ay2");
    host_free(h);
}

static void test_a_half_evicted_gang_is_completed(struct mst_test *t)
{
    for (int restart = 0; restart < 2; restart++) {
        struct host *h = start(2, QUEUE("a", 0, "") QUEUE("b", 2, ""));
        add_gang(h, 2, 2, (struct pod){ .name = "a", .node = 1 });
        add(h, (struct pod){ .name = "b" });
        host_step(h); /* the first eviction succeeds */
        h->evictions = HOST_BINDS_FAIL;
        host_step(h);
        t_int(t, strlen(victims(h, false)), strlen("a1"));
        host_remove(h, MST_KIND_POD, "b");
        h->evictions = HOST_BINDS_WORK;
        if (restart)
            host_restart(h);
        host_wait(h, 10);
        t_int(t, strlen(victims(h, false)), strlen("a1 a2"));
        host_free(h);
    }
}

/* The deletion is not answered, so only the decision can wake the parked pod. */
static void test_a_released_gang_is_awaited_at_once(struct mst_test *t)
{
    struct host *h = start(2, QUEUE("a", 0, "reclaimable: false") QUEUE("b", 2, ""));
    host_apply(h, "{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: a, "
                  "namespace: default, annotations: {scheduling.muster/release-broken-after: 1m}}, "
                  "spec: {priorityClassName: p0, schedulingPolicy: {gang: {minCount: 2}}}}");
    add_many(h, 2, (struct pod){ .name = "a", .group = "a" });
    host_wait(h, 2);
    host_remove(h, MST_KIND_NODE, "n2");
    host_remove(h, MST_KIND_POD, "a2");
    add(h, (struct pod){ .name = "b" });
    h->evictions = HOST_BINDS_HANG;
    host_wait(h, 30);
    t_ok(t, mst_engine_cluster(h->engine)->pods.v[host_pod(h, "b")].nominated == MST_SYM_NONE);
    host_wait(h, 90);
    t_int(t, host_count(h, "GangReleased"), 1);
    t_ok(t, mst_engine_cluster(h->engine)->pods.v[host_pod(h, "b")].nominated != MST_SYM_NONE);
    host_free(h);
}

/* Both pods only wait for pods that their owner has deleted. */
static void test_a_waiting_preemptor_keeps_lower_nominations(struct mst_test *t)
{
    struct host *h = host_with(false, NULL, "SchedulerAsyncPreemption=false");
    host_node(h, "n1", "cpu: 2, memory: 1Gi", NULL);
    add(h, (struct pod){ .name = "old", .node = 1, .requests = "cpu: 2" });
    add(h, (struct pod){ .name = "tiny", .node = 1, .requests = "memory: 1Mi", .priority = 9 });
    host_delete(h, "old");
    add(h, (struct pod){ .name = "high", .priority = 9 });
    add(h, (struct pod){ .name = "low", .priority = 5 });
    host_wait(h, 20);
    host_forget(h);
    host_remove(h, MST_KIND_POD, "tiny");
    host_wait(h, 60);
    t_int(t, host_count(h, "try default/high"), 1);
    t_int(t, host_count(h, "low nominated []"), 0);
    host_free(h);
}

static void test_minimum_runtime_protects_only_the_minimum(struct mst_test *t)
{
    struct host *h = start(3, QUEUE("a", 0, "minRuntime: 1m") QUEUE("b", 3, ""));
    add_gang(h, 3, 2, (struct pod){ .name = "a", .node = 1 });
    add_many(h, 3, (struct pod){ .name = "b" });
    t_evicts(t, h, "a3");
    host_wait(h, 45);
    t_evicts(t, h, "");
    host_wait(h, 3);
    t_evicts(t, h, "a1 a2");
    host_free(h);
}

static void test_non_preemptible_gangs_stay(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("a", 1, "") QUEUE("b", 3, ""));
    host_apply(h, "{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, "
                  "metadata: {name: g, namespace: default}, spec: {minMember: 3}}");
    add(h, (struct pod){ .name = "aold", .node = 1 });
    add_many(h, 3,
             (struct pod){ .name = "a",
                           .node = 2,
                           .annotations = "scheduling.k8s.io/group-name: g, "
                                          "volcano.sh/preemptable: 'false'" });
    add_many(h, 3, (struct pod){ .name = "b" });
    t_evicts(t, h, "aold"); /* With the gang, its queue still has its guarantee. */
    host_free(h);
}

/* ---- limits ---- */

static void test_evictions_make_room_under_a_limit(struct mst_test *t)
{
    for (int gang = 0; gang < 2; gang++) {
        struct host *h = start(8, QUEUE("a", 0, "limit: {cpu: 3}"));
        add_many(h, 3, (struct pod){ .name = "a", .node = 1 });
        if (gang)
            add_gang(h, 2, 2, (struct pod){ .name = "ahot", .priority = 9 });
        else
            add(h, (struct pod){ .name = "ahot1", .priority = 9 });
        t_terminating(t, h, gang ? "a2 a3" : "a3");
        add(h, (struct pod){ .name = "anew" });
        host_wait(h, 400);
        t_bool(t, runs(h, "ahot1"), false); /* terminating pods count against the limit */
        t_evicts(t, h, gang ? "a2 a3" : "a3");
        t_ok(t, runs(h, "ahot1"));
        t_bool(t, runs(h, "anew"), false);
        host_free(h);
    }
}

static void test_a_pod_on_a_deleted_node_offers_no_room(struct mst_test *t)
{
    struct host *h = start(2, QUEUE("a", 0, "limit: {cpu: 1}"));
    add(h, (struct pod){ .name = "alow", .node = 1 });
    host_remove(h, MST_KIND_NODE, "n1");
    add(h, (struct pod){ .name = "ahot", .priority = 5 });
    t_evicts(t, h, "");
    t_ok(t, host_saw(h, "pod default/ahot NotReadyForScheduling: *"));
    host_remove(h, MST_KIND_POD, "alow");
    host_wait(h, 2);
    t_ok(t, runs(h, "ahot"));
    host_free(h);
}

static void test_one_victim_serves_node_and_limit(struct mst_test *t)
{
    struct host *h = start(8, QUEUE("a", 0, "limit: {cpu: 3}"));
    add_many(h, 3, (struct pod){ .name = "a", .node = 1 });
    add(h, (struct pod){ .name = "ahot",
                         .priority = 9,
                         .spec = "nodeSelector: {kubernetes.io/hostname: n1}" });
    t_evicts(t, h, "a1");
    t_ok(t, runs(h, "ahot"));
    host_free(h);
}

static void test_reclaim_under_a_common_limit(struct mst_test *t)
{
    struct host *h = start(8, QUEUE("p", 4, "limit: {cpu: 4}") QUEUE("a", 2, "parent: p")
                                  QUEUE("b", 2, "parent: p") QUEUE("c", 0, ""));
    add_many(h, 4, (struct pod){ .name = "a", .node = 1 });
    add_many(h, 2, (struct pod){ .name = "c", .node = 5 });
    add_many(h, 3, (struct pod){ .name = "b" });
    t_evicts(t, h, "a3 a4");
    t_int(t, runs(h, "b1") + runs(h, "b2") + runs(h, "b3"), 2);
    host_free(h);
}

static void test_no_eviction_if_the_limit_would_still_stop_it(struct mst_test *t)
{
    struct host *h = start(8, QUEUE("a", 0, "limit: {cpu: 3}"));
    add(h, (struct pod){ .name = "alow", .node = 1 });
    add_many(h, 2, (struct pod){ .name = "a", .node = 2, .priority = 9 });
    add_gang(h, 2, 2, (struct pod){ .name = "ahot", .priority = 9 });
    t_evicts(t, h, "");
    host_free(h);
}

/* ---- nominations, reservations, requeues ---- */

static void test_a_nomination_binds_other_queues(struct mst_test *t)
{
    for (int restart = 0; restart < 2; restart++) {
        struct host *h = start(4, EQUALS);
        add_many(h, 4, (struct pod){ .name = "a", .node = 1, .priority = 90 });
        add_gang(h, 2, 2, (struct pod){ .name = "b" });
        t_terminating(t, h, "a3 a4");
        if (restart)
            host_restart(h);
        host_remove(h, MST_KIND_POD, "a3");
        add(h, (struct pod){ .name = "anew", .priority = 90 });
        t_evicts(t, h, "a4");
        t_ok(t, runs(h, "b1") && runs(h, "b2"));
        t_bool(t, runs(h, "anew"), false);
        host_free(h);
    }
}

/* Two such queues would take the cluster from each other for ever. */
static void test_a_borrower_cannot_use_its_leafs_reclaim(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_gang(h, 4, 4, (struct pod){ .name = "a", .node = 1 });
    add_gang(h, 4, 4, (struct pod){ .name = "bbig", .priority = 9 });
    add(h, (struct pod){ .name = "b" });
    add(h, (struct pod){ .name = "ax", .spec = "nodeSelector: {no: node}" });
    t_evicts(t, h, "a1 a2 a3 a4");
    t_ok(t, runs(h, "b"));
    t_bool(t, runs(h, "bbig1"), false);
    host_free(h);
}

static void test_only_entitled_jobs_ignore_a_reservation(struct mst_test *t)
{
    struct host *h = start(4, QUEUE("a", 1, "") QUEUE("b", 2, "") QUEUE("c", 0, ""));
    add(h, (struct pod){ .name = "b1", .node = 1 });
    add_gang(h, 4, 4, (struct pod){ .name = "a", .priority = 9 });
    host_wait(h, 900);
    t_ok(t, host_count(h, "Reserved") > 0);
    add(h, (struct pod){ .name = "c", .priority = 90 });
    add(h, (struct pod){ .name = "b2" });
    host_wait(h, 2);
    t_bool(t, runs(h, "c"), false);
    t_ok(t, runs(h, "b2"));
    host_free(h);
}

static void test_a_job_that_becomes_entitled_is_requeued(struct mst_test *t)
{
    static const char *const specs[] = {
        "", "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
            "[{topologyKey: kubernetes.io/hostname, labelSelector: {}}]}}"
    };
    for (int i = 0; i < 4; i++) {
        struct host *h =
            start_with(4, QUEUE("a", 0, "") QUEUE("b", 0, "") QUEUE("c", 4, ""), "Share");
        const struct pod job = { .name = "b",
                                 .spec = specs[i % 2],
                                 .requests = i % 2 ? "cpu: 500m" : NULL };
        add_many(h, 4, (struct pod){ .name = "a", .node = 1, .requests = job.requests });
        add(h, (struct pod){ .name = "c", .requests = "cpu: 4" }); /* its demand leaves no share */
        if (i / 2)
            add_gang(h, 1, 1, job);
        else
            add_many(h, 1, job);
        host_wait(h, 100);
        t_evicts(t, h, "");
        host_remove(h, MST_KIND_POD, "c");
        if (i % 2) /* leaves a share for both, but a borrows */
            add(h, (struct pod){ .name = "c", .requests = "cpu: 2" });
        t_evicts(t, h, "a4");
        host_free(h);
    }
}

static void test_the_victims_demand_holds(struct mst_test *t)
{
    struct host *h = start(4, EQUALS);
    add_gang(h, 3, 3, (struct pod){ .name = "a", .node = 1 });
    add_gang(h, 2, 2, (struct pod){ .name = "b" });
    t_evicts(t, h, "a1 a2 a3");
    const struct mst_ledger *l = mst_ledger_of(h->engine);
    const uint32_t a = mst_team_find(l->tree, mst_sym_of_text(h->syms, "a"));
    host_wait(h, 50);
    t_int(t, mst_ledger_of(h->engine)->accounts[a].of[0].demand, 3000);
    host_wait(h, 10);
    t_int(t, mst_ledger_of(h->engine)->accounts[a].of[0].demand, 0);
    host_free(h);
}

static void delete_claim(struct host *h, const struct mst_effect *e)
{
    if (e->write.op == MST_WRITE_DELETE_CLAIM)
        host_remove(h, MST_KIND_RESOURCE_CLAIM, "old");
    host_answer(h, e->id, NULL);
}

static void test_a_preemptor_is_requeued_when_its_old_claim_is_gone(struct mst_test *t)
{
    struct host *h = start(1, QUEUE("a", 1, ""));
    device_host_prepare(h);
    h->write = delete_claim;
    device_host_pool(h, "p", "nodeName: n1", "{name: d0}");
    add(h, (struct pod){ "a1", .node = 1 });
    add(h, (struct pod){ "a2", .priority = 10,
                         .requests = "cpu: 1, deviceclass.resource.kubernetes.io/gpu: 1" });
    device_host_applyf(h,
                       DRA_KIND "ResourceClaim\nmetadata: {name: old, namespace: default, "
                                "annotations: {resource.kubernetes.io/extended-resource-claim: "
                                "'true'}, ownerReferences: [{apiVersion: v1, kind: Pod, name: a2, "
                                "uid: %.*s, controller: true}]}\n"
                                "spec: {devices: {requests: [{name: r, exactly: "
                                "{deviceClassName: gpu}}]}}",
                       MST_ARG(host_get(h, MST_KIND_POD, "a2")->u.meta.uid));
    host_wait(h, 20);
    t_ok(t, host_count(h, "update old") > 0);
    t_int(t, host_count(h, "evict default/a1"), 1);
    host_free(h);
}

MST_TEST_MAIN(
    T(test_who_may_reclaim), T(test_victims_learn_who_reclaimed),
    T(test_a_restarted_gang_belongs_to_its_new_queue), T(test_unshared_resources_give_no_right),
    T(test_system_pods_preempt_by_priority), T(test_order_of_victims),
    T(test_above_the_share_the_youngest_goes), T(test_a_borrower_spares_covered_units),
    T(test_one_teams_refusal_is_not_reused_for_another),
    T(test_a_disruption_budget_comes_before_the_order), T(test_only_entitled_members_evict),
    T(test_nothing_is_evicted_for_a_part), T(test_a_minimum_goes_with_its_surplus),
    T(test_a_tree_loses_its_spare_child), T(test_a_released_gang_is_awaited_at_once),
    T(test_a_waiting_preemptor_keeps_lower_nominations), T(test_a_half_evicted_gang_is_completed),
    T(test_minimum_runtime_protects_only_the_minimum), T(test_non_preemptible_gangs_stay),
    T(test_evictions_make_room_under_a_limit), T(test_a_pod_on_a_deleted_node_offers_no_room),
    T(test_one_victim_serves_node_and_limit), T(test_reclaim_under_a_common_limit),
    T(test_no_eviction_if_the_limit_would_still_stop_it), T(test_a_nomination_binds_other_queues),
    T(test_a_borrower_cannot_use_its_leafs_reclaim),
    T(test_only_entitled_jobs_ignore_a_reservation),
    T(test_a_job_that_becomes_entitled_is_requeued), T(test_the_victims_demand_holds),
    T(test_only_a_deletion_that_is_due_is_awaited), T(test_a_slow_victim_is_awaited_for_an_hour),
    T(test_a_lingering_pod_uses_the_share), T(test_a_lingering_pod_uses_no_unlent_amount),
    T(test_a_pod_lingers_across_an_edit), T(test_a_succeeded_pod_is_not_evicted),
    T(test_a_spare_exempt_member_leaves_no_broken_gang),
    T(test_a_marked_member_without_requests_protects_no_gang),
    T(test_a_borrower_is_not_nominated_for_a_lingering_pod),
    T(test_a_preemptor_is_requeued_when_its_old_claim_is_gone))
