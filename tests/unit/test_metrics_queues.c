/*
 * What a running scheduler shows of team queues: its metrics, and /debug/explain.
 */
#include "metrics/metrics_queues.h"

#include "base/time_text.h"
#include "daemon/serving.h"
#include "metrics/metrics_jobs.h"
#include "metrics_helper.h"

#define CONFIG                                                                                     \
    "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: "    \
    "[{pluginConfig: [{name: GangScheduling, args: {queues: {poolLabel: model}}}]}]}"

static void set_queues(struct world *w, const char *list)
{
    MST_AUTO(mst_buf) yaml = { 0 };
    mst_buf_printf(&yaml,
                   "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queues, namespace: "
                   "kube-system}, data: {queues.yaml: '%s'}}%c",
                   list, 0);
    host_apply(w->h, mst_arena_str(&w->h->arena, mst_buf_span(&yaml)).p);
    host_run(w->h);
    print(w);
}

static void has(struct mst_test *t, const struct world *w, const char *text)
{
    if (strstr(w->text.p, text))
        t_ok(t, true);
    else
        t_fail(t, "no %s in\n%s", text, w->text.p);
}

/* Of two pods of 1500m, the queue's limit lets one run. */
static void start_limited(struct world *w)
{
    metrics_world_init(w, false, CONFIG);
    host_start(w->h);
    host_node(w->h, "n1", "cpu: 8", "");
    set_queues(
        w, "[{name: a, guarantee: {cpu: 1}, limit: {cpu: 2}, namespaces: [default]}, {name: b}]");
    host_add(w->h, (struct host_pod_spec){ .name = "first", .cpu = "1500m" });
    host_run(w->h);
    host_add(w->h, (struct host_pod_spec){ .name = "second", .cpu = "1500m" });
    host_run(w->h);
    print(w);
}

static void test_amounts_follow_the_document(struct mst_test *t)
{
    struct world w;
    start_limited(&w);
    has(t, &w, "\nmuster_queue_usage{queue=\"a\",resource=\"cpu\"} 1.5\n");
    has(t, &w, "\nmuster_queue_guarantee{queue=\"a\",resource=\"cpu\"} 1\n");
    has(t, &w, "\nmuster_queue_share{queue=\"a\",resource=\"cpu\"} 2\n");
    has(t, &w, "\nmuster_queue_limit{queue=\"a\",resource=\"cpu\"} 2\n");
    has(t, &w, "\nmuster_queue_pending_jobs{queue=\"a\"} 1\n");
    has(t, &w, "\nmuster_queue_reclaimed_pods_total{queue=\"b\"} 0\n");
    has(t, &w, "\nmuster_queues_valid 1\n");
    t_ok(t, !strstr(w.text.p, "muster_queue_limit{queue=\"b\""));
    set_queues(&w, "[{name: a, parent: nobody}]");
    has(t, &w, "\nmuster_queues_valid 0\n");
    has(t, &w, "\nmuster_queue_limit{queue=\"a\",resource=\"cpu\"} 2\n");
    set_queues(&w, "[{name: a, namespaces: [default]}]");
    has(t, &w, "\nmuster_queues_valid 1\n");
    has(t, &w, "\nmuster_queue_usage{queue=\"a\",resource=\"cpu\"} 3\n");
    t_ok(t, !strstr(w.text.p, "muster_queue_pending_jobs{queue=\"b\""));
    stop(&w);
}

static void set_spending(struct world *w, const char *text)
{
    host_apply(w->h, mst_arena_printf(&w->h->arena,
                                      "{apiVersion: v1, kind: ConfigMap, metadata: {name: "
                                      "muster-queue-usage, namespace: kube-system}, data: "
                                      "{spending.json: '%s'}}",
                                      text)
                         .p);
    host_run(w->h);
    print(w);
}

static void test_allocations(struct mst_test *t)
{
    struct world w;
    start_limited(&w);
    t_ok(t, !strstr(w.text.p, "allocation"));
    set_queues(&w, "[{name: a, allocation: 2}, {name: b, allocation: 3}, {name: c}]");
    has(t, &w, "\nmuster_queue_allocation_seconds{queue=\"a\"} 7200\n");
    has(t, &w, "\nmuster_allocations_counted_timestamp_seconds 0\n");
    t_ok(t, !strstr(w.text.p, "allocation_used_seconds{"));
    const int64_t from_s = mst_team_store_allocations(mst_share_store(w.h->engine))->period.from_s;
    set_spending(&w, mst_arena_printf(&w.h->arena,
                                      "{\"from\":%lld,\"recentFrom\":0,\"until\":500,"
                                      "\"teams\":{\"a\":{\"\":[7300,0]}}}",
                                      (long long)from_s)
                         .p);
    has(t, &w, "\nmuster_queue_allocation_used_seconds{queue=\"a\"} 7300\n");
    has(t, &w, "\nmuster_queue_allocation_spent{queue=\"a\"} 1\n");
    has(t, &w, "\nmuster_queue_allocation_spent{queue=\"b\"} 0\n");
    has(t, &w, "\nmuster_allocations_counted_timestamp_seconds 500\n");
    t_ok(t, !strstr(w.text.p, "muster_queue_allocation_spent{queue=\"c\""));
    set_spending(&w, "damaged");
    has(t, &w, "\nmuster_queue_allocation_spent{queue=\"a\"} 0\n");
    has(t, &w, "\nmuster_allocations_counted_timestamp_seconds 0\n");
    stop(&w);
}

#define SECONDS(queue, resource, value)                                                            \
    "\nmuster_queue_usage_seconds_total{queue=\"" queue "\",resource=\"" resource "\"} " value "\n"
#define AMD "amd.com/gpu"
#define MIG "nvidia.com/mig-1g.10gb"
#define TREE(parent)                                                                               \
    "[{name: p}, {name: q}, {name: b, limit: {" MIG ": 1}}, {name: a, parent: " parent             \
    ", guarantee: {" AMD ": 1}, namespaces: [default]}]"

/* No step runs meanwhile, as in a quiet cluster. */
static void scrape_after(struct world *w, int64_t seconds)
{
    w->h->now += seconds * HOST_SECOND;
    print(w);
}

static void test_gpu_seconds(struct mst_test *t)
{
    struct world w;
    metrics_world_init(&w, false, CONFIG);
    host_start(w.h);
    host_node(w.h, "n1", "cpu: 8, " AMD ": 8, " MIG ": 7", "");
    host_apply(w.h,
               "{apiVersion: v1, kind: Pod, metadata: {name: train, namespace: default}, spec: "
               "{containers: [{name: c, image: i, resources: {limits: {" AMD ": 4, " MIG
               ": 2}}}]}}");
    set_queues(&w, TREE("p"));
    scrape_after(&w, 10);
    has(t, &w, SECONDS("a", AMD, "40"));
    has(t, &w, SECONDS("a", MIG, "20"));
    has(t, &w, SECONDS("b", AMD, "0"));

    set_queues(&w, TREE("q"));
    scrape_after(&w, 5);
    has(t, &w, SECONDS("a", AMD, "60"));
    has(t, &w, SECONDS("p", AMD, "40"));
    has(t, &w, SECONDS("q", AMD, "20"));

    host_restart(w.h); /* It is a standby until its first step. */
    scrape_after(&w, 100);
    has(t, &w, SECONDS("a", AMD, "0"));
    host_wait(w.h, 3);
    host_remove(w.h, MST_KIND_POD, "train");
    host_run(w.h);
    scrape_after(&w, 100);
    has(t, &w, SECONDS("a", AMD, "12"));
    stop(&w);
}

static void test_absent_without_queues(struct mst_test *t)
{
    struct world w;
    metrics_world_init(&w, false, NULL);
    host_start(w.h);
    print(&w);
    t_ok(t, !strstr(w.text.p, "muster_queue"));
    stop(&w);
}

static void test_series_are_bounded(struct mst_test *t)
{
    enum { QUEUES = 4000, SERIES_EACH = 8 };
    MST_AUTO(mst_arena) arena = { 0 };
    struct world w = { 0 };
    const struct mst_team leaf = { .leaf = true, .depth = 1 };
    struct mst_share_resource gpu = { MST_STR("nvidia.com/gpu"), true, 8 };
    struct mst_share_amounts amounts = { .limit = 8 };
    const struct mst_share_report report = {
        .resources = { &gpu, 1 },
        .queues = { MST_NEW_N(&arena, struct mst_share_queue, QUEUES + 1), QUEUES + 1 },
    };
    for (uint32_t i = 0; i < report.queues.n; i++)
        report.queues.v[i] = (struct mst_share_queue){ .team = &leaf,
                                                       .name = mst_arena_printf(&arena, "q%u", i),
                                                       .amounts = &amounts };
    mst_queue_metrics_print(&report, &w.text);
    uint32_t labelled = 0;
    for (size_t i = 0; i < w.text.n; i++)
        labelled += w.text.p[i] == '{';
    mst_buf_char(&w.text, '\0');
    t_ok(t, labelled == MST_QUEUE_SERIES_MAX / SERIES_EACH * SERIES_EACH);
    has(t, &w, "\nmuster_queues_omitted 875\n");
    mst_buf_done(&w.text);
}

static void explain_second(struct world *w, bool json)
{
    w->text.n = 0;
    (void)mst_serving_explain(NULL, w->h->engine, w->h->now, MST_STR_NONE, MST_STR("default"),
                              MST_STR("second"), json, &w->text);
    mst_buf_char(&w->text, '\0');
}

static void test_scheduler_explains_a_limit(struct mst_test *t)
{
    struct world w;
    start_limited(&w);
    explain_second(&w, false);
    has(t, &w,
        "remedy   wait until jobs of queue a release 1 cpu, or have its limit raised to 3\n");
    has(t, &w, "then     the pod would fit\n");
    has(t, &w, "queue    a uses 1500m cpu (guarantee 1, share 2, limit 2)\n");
    has(t, &w, "position 1 of 1 waiting in this queue\n");
    host_add(w.h, (struct host_pod_spec){ .name = "later", .cpu = "1500m" });
    host_add(w.h, (struct host_pod_spec){ .name = "urgent", .cpu = "3", .priority = 10 });
    host_wait(w.h, 600);
    explain_second(&w, true);
    has(t, &w, "\"position\":2,\"waitingJobs\":3");
    has(t, &w, "\"feasible\":false,\"layer\":\"teamQueue\",\"advice\":\"wait until");
    has(t, &w, "\"requested\":1500,\"used\":1500,\"kept\":0,\"bound\":2000");
    stop(&w);
}

static void test_scheduler_awaits_no_pod_on_a_deleted_node(struct mst_test *t)
{
    struct world w;
    metrics_world_init(&w, false, CONFIG);
    host_start(w.h);
    host_node(w.h, "n1", "cpu: 1", "");
    host_node(w.h, "n2", "cpu: 1", "");
    set_queues(&w, "[{name: a, maxRuntime: 24h, namespaces: [default]}]");
    host_add(w.h, (struct host_pod_spec){ .name = "first", .cpu = "1", .more = "nodeName: n1" });
    host_add(w.h, (struct host_pod_spec){ .name = "lost", .cpu = "1", .more = "nodeName: n2" });
    host_remove(w.h, MST_KIND_NODE, "n2");
    host_add(w.h, (struct host_pod_spec){ .name = "second", .cpu = "1" });
    host_run(w.h);
    explain_second(&w, false);
    has(t, &w, "remedy   wait for pod/first to end");
    t_ok(t, !strstr(w.text.p, "lost"));
    stop(&w);
}

static void test_amounts_of_a_pool(struct mst_test *t)
{
    struct world w;
    start_limited(&w);
    set_queues(&w, "[{name: a, limit: {cpu@: 2, cpu@H: 1}, namespaces: [default]}]");
    has(t, &w, "\nmuster_queue_usage{queue=\"a\",resource=\"cpu@\"} 1.5\n");
    has(t, &w, "\nmuster_queue_limit{queue=\"a\",resource=\"cpu@H\"} 1\n");
    scrape_after(&w, 10);
    has(t, &w, SECONDS("a", "cpu@", "15"));
    has(t, &w, SECONDS("a", "cpu@H", "0"));
    stop(&w);
}

static void test_plain_resource_beside_pools(struct mst_test *t)
{
    struct world w;
    metrics_world_init(&w, false, CONFIG);
    host_start(w.h);
    host_node(w.h, "n1", "cpu: 8, " AMD ": 8", "");
    host_apply(w.h, "{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: default}, spec: "
                    "{containers: [{name: c, image: i, resources: {limits: {" AMD ": 4}}}]}}");
    set_queues(&w, "[{name: a, guarantee: {" AMD "@: 2}, namespaces: [default]}]");
    has(t, &w, "\nmuster_queue_usage{queue=\"a\",resource=\"" AMD "\"} 4\n");
    stop(&w);
}

#define LONGEST(guaranteed, queue, value)                                                          \
    "\nmuster_longest_wait_seconds{guaranteed=\"" guaranteed "\",queue=\"" queue "\"} " value "\n"

static void add_gpu_pod(struct world *w, const char *name, const char *queue, int gpus)
{
    MST_AUTO(mst_buf) created = { 0 };
    mst_time_print(w->h->now / HOST_SECOND, 0, &created);
    host_apply(w->h, mst_arena_printf(&w->h->arena,
                                      "{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: "
                                      "default, creationTimestamp: '%.*s', labels: "
                                      "{scheduling.muster/queue: %s}}, spec: {containers: [{name: "
                                      "c, image: i, resources: {limits: {" AMD ": %d}}}]}}",
                                      name, MST_ARG(created), queue, gpus)
                         .p);
    host_run(w->h);
}

static void test_waits_and_evictions(struct mst_test *t)
{
    struct world w;
    metrics_world_init(&w, false, CONFIG);
    host_start(w.h);
    host_node(w.h, "n1", "cpu: 8, " AMD ": 8", "");
    set_queues(&w, "[{name: a, minRuntime: 10m, namespaces: [default]}, {name: b, guarantee: {" AMD
                   ": 8}, namespaces: [default]}]");
    has(t, &w, "\nmuster_job_evictions_total{queue=\"a\",reason=\"Reclaim\"} 0\n");
    add_gpu_pod(&w, "borrows", "a", 8);
    add_gpu_pod(&w, "claims", "b", 8);
    add_gpu_pod(&w, "waits", "a", 2);
    scrape_after(&w, 100);
    has(t, &w, LONGEST("true", "b", "100"));
    has(t, &w, LONGEST("true", "a", "0"));
    has(t, &w, LONGEST("false", "a", "100"));
    has(t, &w, "\nmuster_waiting_accelerators{queue=\"a\"} 2\n");
    host_wait(w.h, 600);
    print(&w);
    has(t, &w, "\nmuster_job_evictions_total{queue=\"a\",reason=\"Reclaim\"} 1\n");
    add_gpu_pod(&w, "later", "a", 2);
    scrape_after(&w, 100);
    has(t, &w, "\nmuster_job_evictions_total{queue=\"a\",reason=\"Reclaim\"} 1\n");
    stop(&w);
}

static void test_job_series_are_bounded(struct mst_test *t)
{
    struct world w;
    MST_AUTO(mst_buf) list = { 0 };
    metrics_world_init(&w, false, CONFIG);
    host_start(w.h);
    for (int i = 0; i < 2 * MST_JOB_METRICS_QUEUES_MAX; i++)
        mst_buf_printf(&list, "%s{name: q%d}", i ? ", " : "[", i);
    mst_buf_printf(&list, "]%c", 0);
    set_queues(&w, list.p);
    int series = 0;
    for (const char *at = w.text.p; (at = strstr(at + 1, "\nmuster_waiting_accelerators{"));)
        series++;
    t_ok(t, series == MST_JOB_METRICS_QUEUES_MAX + 1);
    has(t, &w, LONGEST("false", "(other)", "0"));
    set_queues(&w, "[{name: later}]");
    has(t, &w, LONGEST("false", "later", "0"));
    t_ok(t, !strstr(w.text.p, "(other)"));
    stop(&w);
}

MST_TEST_MAIN(T(test_plain_resource_beside_pools), T(test_waits_and_evictions),
              T(test_job_series_are_bounded), T(test_amounts_of_a_pool),
              T(test_amounts_follow_the_document), T(test_gpu_seconds), T(test_allocations),
              T(test_absent_without_queues), T(test_series_are_bounded),
              T(test_scheduler_explains_a_limit), T(test_scheduler_awaits_no_pod_on_a_deleted_node))
