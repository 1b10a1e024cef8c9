/*
 * kube-scheduler's metrics: what an engine that is driven through a scenario counts, as it is
 * printed. engine_helper.h answers binds and evictions at once, so engine time stands still
 * unless a test moves it.
 */
#include "gang_loads.h"
#include "metrics_helper.h"

/* The default set without default spread constraints: pods can be signed. */
static const char signs[] =
    "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
    "profiles:\n- pluginConfig:\n  - name: PodTopologySpread\n    args:\n"
    "      apiVersion: kubescheduler.config.k8s.io/v1\n      kind: PodTopologySpreadArgs\n"
    "      defaultingType: List\n";

/* With a configuration: profile upstream. */
static void start(struct world *w, const char *upstream)
{
    metrics_world_init(w, upstream, upstream);
    host_start(w->h);
}

static void want_none(struct mst_test *t, struct world *w, const char *name)
{
    if (strstr(w->text.p, name))
        t_fail(t, "there is a %s", name);
    else
        t_ok(t, true);
}

static void test_scheduled_pods(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    host_node(w.h, "n1", "cpu: 4", NULL);
    host_add(w.h, (struct host_pod_spec){ .name = "a", .cpu = "1" });
    w.h->binds = HOST_BINDS_HANG;
    host_run(w.h);
    print(&w);
    want(t, &w, "cache_size{type=\"assumed_pods\"} 1");
    want(t, &w, "scheduling_algorithm_duration_seconds_bucket{le=\"0.004\"} 1");
    want(t, &w, "scheduling_algorithm_duration_seconds_sum 0.003");
    want_none(t, &w, "schedule_attempts_total{"); /* not before it is bound */
    w.h->now += 2 * HOST_SECOND;
    host_answer(w.h, w.h->last_bind.id, NULL);
    host_run(w.h);
    print(&w);
    want(t, &w, "schedule_attempts_total{profile=\"default-scheduler\",result=\"scheduled\"} 1");
    want(t, &w,
         "scheduling_attempt_duration_seconds_sum{profile=\"default-scheduler\","
         "result=\"scheduled\"} 2");
    want(t, &w, "pod_scheduling_attempts_sum 1");
    want(t, &w, "pod_scheduling_sli_duration_seconds_sum{attempts=\"1\"} 2");
    want(t, &w, "queue_incoming_pods_total{event=\"UnscheduledPodAdd\",queue=\"active\"} 1");
    want(t, &w,
         "queue_incoming_entities_total{entity=\"pod\",event=\"UnscheduledPodAdd\",queue="
         "\"active\"} 1");
    want(t, &w, "cache_size{type=\"nodes\"} 1");
    want(t, &w, "cache_size{type=\"pods\"} 1");
    want(t, &w, "pending_pods{queue=\"active\"} 0");
    want(t, &w, "pod_scheduled_after_flush_total 0");
    stop(&w);
}

static void test_a_failed_bind_is_an_error(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    host_node(w.h, "n1", "cpu: 4", NULL);
    host_add(w.h, (struct host_pod_spec){ .name = "a", .cpu = "1" });
    w.h->binds = HOST_BINDS_HANG;
    host_run(w.h);
    w.h->now += HOST_SECOND / 2;
    host_answer(w.h, w.h->last_bind.id, "conflict");
    print(&w);
    want(t, &w, "schedule_attempts_total{profile=\"default-scheduler\",result=\"error\"} 1");
    want(t, &w,
         "scheduling_attempt_duration_seconds_sum{profile=\"default-scheduler\","
         "result=\"error\"} 0.5");
    want(t, &w, "queue_incoming_pods_total{event=\"ScheduleAttemptFailure\",queue=\"backoff\"} 1");
    want(t, &w, "pending_pods{queue=\"backoff\"} 1");
    want_none(t, &w, "entity=\"pod\",event=\"ScheduleAttemptFailure\"");
    stop(&w);
}

/* Rejected, woken by a node that is too small still, then by one that is not. */
static void test_unschedulable_pods(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    w.h->config.behaviour.pods_wait_like_gangs = false; /* no event requeues a parked pod */
    host_node(w.h, "n1", "cpu: 1", NULL);
    host_add(w.h, (struct host_pod_spec){ .name = "a", .cpu = "2" });
    host_run(w.h);
    print(&w);
    want(t, &w,
         "schedule_attempts_total{profile=\"default-scheduler\",result=\"unschedulable\"} 1");
    want(t, &w,
         "scheduling_attempt_duration_seconds_sum{profile=\"default-scheduler\","
         "result=\"unschedulable\"} 0.003");
    want(t, &w, "unschedulable_pods{plugin=\"NodeResourcesFit\",profile=\"default-scheduler\"} 1");
    want(t, &w, "pending_pods{queue=\"unschedulable\"} 1");
    want(t, &w,
         "queued_entities{entity=\"pod\",operation=\"initial_placement\","
         "queue=\"unschedulable\"} 1");
    want(t, &w,
         "queue_incoming_pods_total{event=\"ScheduleAttemptFailure\",queue=\"unschedulable\"} 1");
    want_none(t, &w, "entity=\"pod\",event=\"ScheduleAttemptFailure\",queue=\"unschedulable\"");
    want(t, &w, "preemption_attempts_total 1");
    host_wait(w.h, 20);
    host_node(w.h, "n2", "cpu: 2", NULL);
    host_run(w.h);
    print(&w);
    want(t, &w, "queue_incoming_pods_total{event=\"NodeAdd\",queue=\"active\"} 1");
    want(t, &w,
         "queue_incoming_entities_total{entity=\"pod\",event=\"NodeAdd\",queue=\"active\"} 1");
    want(t, &w, "pod_scheduling_attempts_sum 2");
    want(t, &w, "pod_scheduling_sli_duration_seconds_count{attempts=\"2\"} 1");
    want(t, &w, "unschedulable_pods{plugin=\"NodeResourcesFit\",profile=\"default-scheduler\"} 0");
    want(t, &w, "pending_pods{queue=\"unschedulable\"} 0");
    stop(&w);
}

static void test_gated_pods_and_groups(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    host_node(w.h, "n1", "cpu: 4", NULL);
    host_add(w.h, (struct host_pod_spec){ .name = "early", .group = "later", .cpu = "1" });
    host_gang(w.h, "g", 3, NULL);
    host_add(w.h, (struct host_pod_spec){ .name = "a", .group = "g", .cpu = "1" });
    host_add(w.h, (struct host_pod_spec){ .name = "b", .group = "g", .cpu = "1" });
    host_run(w.h);
    print(&w);
    want(t, &w, "pending_pods{queue=\"incomplete\"} 1");
    want(t, &w, "pending_pods{queue=\"gated\"} 2");
    want(t, &w,
         "queued_entities{entity=\"podgroup\",operation=\"initial_placement\",queue=\"gated\"} 1");
    host_add(w.h, (struct host_pod_spec){ .name = "c", .group = "g", .cpu = "1" });
    host_run(w.h);
    print(&w);
    want(t, &w,
         "podgroup_schedule_attempts_total{entity=\"podgroup\",profile=\"default-scheduler\","
         "result=\"scheduled\"} 1");
    want(t, &w,
         "podgroup_scheduling_algorithm_duration_seconds_count{entity=\"podgroup\","
         "profile=\"default-scheduler\"} 1");
    want(t, &w, "schedule_attempts_total{profile=\"default-scheduler\",result=\"scheduled\"} 3");
    want(t, &w, "pending_pods{queue=\"gated\"} 0");
    want(t, &w, "pod_scheduling_attempts_count 3");
    stop(&w);
}

static void test_preemption(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    host_node(w.h, "n1", "cpu: 2", NULL);
    host_add(w.h, (struct host_pod_spec){ .name = "low1", .cpu = "1" });
    host_add(w.h, (struct host_pod_spec){ .name = "low2", .cpu = "1" });
    host_run(w.h);
    host_add(w.h, (struct host_pod_spec){ .name = "high", .cpu = "2", .priority = 9 });
    host_run(w.h);
    print(&w);
    want(t, &w, "preemption_attempts_total 1");
    want(t, &w, "preemption_victims_sum 2");
    want(t, &w, "preemption_victims_count 1");
    want(t, &w,
         "preemption_goroutines_execution_total{operation=\"initial_placement\","
         "result=\"success\"} 1");
    want(t, &w,
         "preemption_execution_duration_seconds_count{operation=\"initial_placement\","
         "preemptor=\"pod\",result=\"success\"} 1");
    host_gang(w.h, "g", 2, "priorityClassName: p20");
    host_add(w.h, (struct host_pod_spec){ .name = "m1", .cpu = "3", .group = "g", .priority = 20 });
    host_add(w.h, (struct host_pod_spec){ .name = "m2", .cpu = "3", .group = "g", .priority = 20 });
    host_run(w.h);
    print(&w);
    want(t, &w,
         "workload_preemption_attempts_total{preemptor=\"podgroup\",result=\"Unschedulable\"} 1");
    want(t, &w,
         "podgroup_schedule_attempts_total{entity=\"podgroup\",profile=\"default-scheduler\","
         "result=\"unschedulable\"} 1");
    stop(&w);
}

static void test_victims_of_a_group_by_kind(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    host_node(w.h, "n1", "cpu: 4", NULL);
    host_gang(w.h, "low", 2, "disruptionMode: {all: {}}");
    host_add(w.h, (struct host_pod_spec){ .name = "l1", .cpu = "1", .group = "low" });
    host_add(w.h, (struct host_pod_spec){ .name = "l2", .cpu = "1", .group = "low" });
    host_add(w.h, (struct host_pod_spec){ .name = "p1", .cpu = "1" });
    host_add(w.h, (struct host_pod_spec){ .name = "p2", .cpu = "1" });
    host_run(w.h);
    host_gang(w.h, "g", 1, "priorityClassName: p20");
    host_add(w.h, (struct host_pod_spec){ .name = "m", .cpu = "4", .group = "g", .priority = 20 });
    host_run(w.h);
    print(&w);
    want(t, &w, "workload_preemption_victims_sum{preemptor=\"podgroup\"} 4");
    want(t, &w, "preemption_workload_disruptions_sum{preemptor=\"podgroup\",victim=\"pod\"} 2");
    want(t, &w,
         "preemption_workload_disruptions_sum{preemptor=\"podgroup\",victim=\"podgroup\"} 1");
    stop(&w);
}

static void test_a_resize_has_its_own_series(struct mst_test *t)
{
    struct world w;
    metrics_world_init(&w, false, NULL);
    w.h->marks = mst_sched_metrics_marks(w.m);
    host_start(w.h);
    host_apply(w.h, "{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: "
                    "{cpu: 2, pods: 9}, nodeInfo: {kubeletVersion: v1.38.0}}}");
    host_add(w.h, (struct host_pod_spec){ .name = "low", .cpu = "1" });
    host_run(w.h);
    host_apply(w.h, "{apiVersion: v1, kind: Pod, metadata: {name: grow}, spec: {nodeName: n1, "
                    "priorityClassName: p7, containers: [{name: c, image: i, resources: {requests: "
                    "{cpu: 2}}}]}, status: {conditions: [{type: PodResizePending, status: 'True', "
                    "reason: Deferred}]}}");
    host_run(w.h);
    print(&w);
    want(t, &w, "resize_preemption_attempts_total 1");
    want(t, &w, "resize_scheduling_algorithm_duration_seconds_count 1");
    want(t, &w, "resize_preemption_victims_sum 1");
    want(t, &w, "preemption_attempts_total 0");
    want(t, &w, "preemption_victims_count 0");
    want(t, &w,
         "queued_entities{entity=\"pod\",operation=\"pod_resize\",queue=\"unschedulable\"} 1");
    want(t, &w,
         "preemption_goroutines_execution_total{operation=\"pod_resize\",result=\"success\"} 1");
    want(t, &w,
         "preemption_evaluation_duration_seconds_count{operation=\"pod_resize\","
         "preemptor=\"pod\",result=\"Success\"} 1");
    stop(&w);
}

static void test_batching(struct mst_test *t)
{
    struct world w;
    start(&w, signs);
    for (int i = 1; i <= 4; i++) {
        char name[16];
        snprintf(name, sizeof(name), "n%d", i);
        host_node(w.h, name, "cpu: 2", NULL);
    }
    for (int i = 0; i < 3; i++) {
        char name[16];
        snprintf(name, sizeof(name), "p%d", i);
        host_add(w.h, (struct host_pod_spec){ .name = name, .cpu = "2" });
    }
    host_run(w.h);
    print(&w);
    want(t, &w, "batch_attempts_total{profile=\"default-scheduler\",result=\"no_hint\"} 1");
    want(t, &w, "batch_attempts_total{profile=\"default-scheduler\",result=\"hint_used\"} 2");
    want(t, &w, "store_schedule_results_total{profile=\"default-scheduler\",result=\"stored\"} 1");
    print(&w); /* nothing is counted twice */
    want(t, &w, "batch_attempts_total{profile=\"default-scheduler\",result=\"hint_used\"} 2");
    stop(&w);
}

static void test_reset(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    mst_sched_metrics_reset(w.m);
    print(&w);
    want(t, &w, "pending_pods{queue=\"gated\"} 0");
    stop(&w);
}

static void test_gates(struct mst_test *t)
{
    struct host *h = host_with(true, NULL, "GenericWorkload=false,SchedulerAsyncPreemption=false");
    struct mst_sched_metrics *m = mst_sched_metrics_new(&h->config);
    MST_AUTO(mst_buf) text = { 0 };
    mst_sched_metrics_print(m, h->engine, h->now, &text);
    mst_buf_char(&text, '\0');
    t_ok(t, !strstr(text.p, "podgroup_scheduling"));
    t_ok(t, !strstr(text.p, "workload_preemption"));
    t_ok(t, strstr(text.p, "scheduler_preemption_victims_count 0"));
    mst_sched_metrics_free(m);
    host_free(h);
}

/* Each gate that has families is off in one case. */
static void test_accelerators_without_a_gate(struct mst_test *t)
{
    static const struct {
        const char *gates;
        bool exported;
    } cases[] = {
        { "GenericWorkload=false", false },
        { "GenericWorkload=true,TopologyAwareWorkloadScheduling=false", true },
        { "GenericWorkload=true,SchedulerAsyncPreemption=false,DRADeviceBindingConditions=false",
          true },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = host_with(true, NULL, cases[i].gates);
        struct mst_sched_metrics *m = mst_sched_metrics_new(&h->config);
        MST_AUTO(mst_buf) text = { 0 };
        t_case(t, cases[i].gates);
        host_node(h, "n1", "cpu: 4, nvidia.com/gpu: 8", NULL);
        host_run(h);
        mst_sched_metrics_print(m, h->engine, h->now, &text);
        const struct mst_str page = mst_buf_span(&text);
        t_ok(t, mst_str_contains(page, "scheduler_cache_size{type=\"nodes\"} 1\n"));
        t_int(t, mst_str_contains(page, "muster_accelerators{resource=\"nvidia.com/gpu\"} 8\n"),
              cases[i].exported);
        mst_sched_metrics_free(m);
        host_free(h);
    }
}

/* An engine that counts does what one that does not count does. */
static void test_counting_changes_nothing(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    struct host *h = host_new(false);
    struct host *both[] = { w.h, h };
    for (size_t i = 0; i < MST_COUNT(both); i++) {
        host_node(both[i], "n1", "cpu: 3", NULL);
        host_gang(both[i], "g", 2, NULL);
        host_add(both[i], (struct host_pod_spec){ .name = "a", .cpu = "2", .group = "g" });
        host_add(both[i], (struct host_pod_spec){ .name = "b", .cpu = "2", .group = "g" });
        host_add(both[i], (struct host_pod_spec){ .name = "c", .cpu = "1" });
        host_wait(both[i], 100);
        host_node(both[i], "n2", "cpu: 3", NULL);
        host_run(both[i]);
    }
    MST_AUTO(mst_buf) other = { 0 };
    mst_buf_str(&other, host_log(h));
    mst_buf_char(&other, '\0');
    t_str(t, host_log(w.h), other.p);
    host_free(h);
    stop(&w);
}

static void test_search_results(struct mst_test *t)
{
    static const struct {
        const char *config, *cpu, *line;
    } cases[] = {
        { NULL, "2", "muster_placement_searches_total{result=\"placed\"} 1\n" },
        { NULL, "3", "muster_placement_searches_total{result=\"infeasible\"} 1\n" },
        { GANG_ARGS("searchBudget: 1"), "2", "searches_total{result=\"budget_exhausted\"} 1\n" },
        { GANG_ARGS("searchBudget: 1, attemptBudget: 2"), "2", "budget_exhausted_total 1\n" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct world w;
        t_case(t, cases[i].line);
        metrics_world_init(&w, false, cases[i].config);
        host_start(w.h);
        host_node(w.h, "n1", "cpu: 4", NULL);
        host_node(w.h, "n2", "cpu: 2", NULL);
        host_gang(w.h, "g", 2, NULL);
        host_add(w.h, (struct host_pod_spec){ .name = "a", .group = "g", .cpu = cases[i].cpu });
        host_add(w.h, (struct host_pod_spec){ .name = "b", .group = "g", .cpu = "4" });
        host_run(w.h);
        print(&w);
        t_ok(t, strstr(w.text.p, cases[i].line) != NULL);
        stop(&w);
    }
}

static void test_reservations(struct mst_test *t)
{
    struct world w;
    metrics_world_init(&w, false, GANG_ARGS("reserveAfter: 0s"));
    host_start(w.h);
    host_node(w.h, "n1", "cpu: 2", NULL);
    host_add(w.h, (struct host_pod_spec){ .name = "running", .more = "nodeName: n1" });
    host_gang(w.h, "g", 2, NULL);
    host_add(w.h, (struct host_pod_spec){ .name = "a", .group = "g" });
    host_add(w.h, (struct host_pod_spec){ .name = "b", .group = "g" });
    host_run(w.h);
    print(&w);
    t_ok(t, strstr(w.text.p, "muster_reservations 1\n") != NULL);
    t_ok(t, strstr(w.text.p, "muster_reserved_idle{resource=\"cpu\"} 1\n") != NULL);
    host_remove(w.h, MST_KIND_POD, "running");
    host_run(w.h);
    print(&w);
    t_ok(t, strstr(w.text.p, "muster_reserved_idle{resource=\"cpu\"} 0\n") != NULL);
    t_ok(t, strstr(w.text.p, "muster_reservations_ended_total{reason=\"started\"} 1\n") != NULL);
    stop(&w);
}

static void expect_free(struct mst_test *t, const struct world *w, const int *cards)
{
    static const char *const reasons[] = { "reserved", "held",     "unlent",
                                           "closing",  "stranded", "unwanted" };
    for (size_t i = 0; i < MST_COUNT(reasons); i++) {
        MST_AUTO(mst_arena) arena = { 0 };
        const struct mst_str line =
            mst_arena_printf(&arena,
                             "muster_free_accelerators{reason=\"%s\",resource=\"a.io/gpu\"} %d\n",
                             reasons[i], cards[i]);
        t_case(t, reasons[i]);
        t_ok(t, strstr(w->text.p, line.p) != NULL);
    }
}

static void test_fragmentation(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    host_node(w.h, "n1", "cpu: 4, a.io/gpu: 8", NULL);
    host_node(w.h, "n2", "cpu: 32, a.io/gpu: 8", NULL);
    host_apply(w.h,
               "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {nodeName: n1, containers: "
               "[{name: c, image: i, resources: {limits: {cpu: 2, a.io/gpu: 1}}}]}}");
    print(&w);
    t_ok(t, strstr(w.text.p, "muster_whole_free_nodes{resource=\"a.io/gpu\"} 1\n") != NULL);
    t_ok(t, strstr(w.text.p, "muster_stranded_accelerators{resource=\"a.io/gpu\"} 6\n") != NULL);
    t_ok(t, strstr(w.text.p, "muster_accelerators{resource=\"a.io/gpu\"} 16\n") != NULL);
    expect_free(t, &w, (const int[]){ 0, 0, 0, 0, 6, 9 });
    host_remove(w.h, MST_KIND_NODE, "n1");
    host_remove(w.h, MST_KIND_NODE, "n2");
    print(&w);
    t_ok(t, strstr(w.text.p, "muster_whole_free_nodes{resource=\"a.io/gpu\"} 0\n") != NULL);
    t_ok(t, strstr(w.text.p, "muster_stranded_accelerators{resource=\"a.io/gpu\"} 0\n") != NULL);
    t_ok(t, strstr(w.text.p, "muster_accelerators{resource=\"a.io/gpu\"} 0\n") != NULL);
    expect_free(t, &w, (const int[]){ 0, 0, 0, 0, 0, 0 });
    stop(&w);
}

static void test_a_held_node_is_not_whole(struct mst_test *t)
{
    struct world w;
    start(&w, NULL);
    host_node(w.h, "n1", "cpu: 4, a.io/gpu: 8", NULL);
    host_apply(w.h, "{apiVersion: v1, kind: Pod, metadata: {name: p}, status: {nominatedNodeName: "
                    "n1}, spec: {containers: [{name: c, image: i, resources: {limits: "
                    "{a.io/gpu: 2}}}]}}");
    print(&w);
    t_ok(t, strstr(w.text.p, "muster_whole_free_nodes{resource=\"a.io/gpu\"} 0\n") != NULL);
    expect_free(t, &w, (const int[]){ 0, 2, 0, 0, 0, 6 });
    stop(&w);
}

MST_TEST_MAIN(T(test_fragmentation), T(test_a_held_node_is_not_whole), T(test_reservations),
              T(test_search_results), T(test_scheduled_pods), T(test_a_failed_bind_is_an_error),
              T(test_unschedulable_pods), T(test_gated_pods_and_groups), T(test_preemption),
              T(test_victims_of_a_group_by_kind), T(test_a_resize_has_its_own_series),
              T(test_batching), T(test_reset), T(test_gates), T(test_accelerators_without_a_gate),
              T(test_counting_changes_nothing))
