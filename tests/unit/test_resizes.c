/*
 * test_resizes.c - preemption for deferred in-place resizes, on a node with three CPUs.
 */
#include "engine_helper.h"
#include "tap.h"

#define GATE "InPlacePodVerticalScalingSchedulerPreemption"
#define DISABLED "podPreemptionPolicy: {disableResizePreemption: [autoscaler]}"
#define FITS "pod default/grow DeferredPodResize*"

static void node(struct host *h, const char *version, const char *spec)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "{apiVersion: v1, kind: Node, metadata: {name: n1}, spec: {%s}, "
                                   "status: {allocatable: {cpu: 3, pods: 2}, "
                                   "nodeInfo: {kubeletVersion: %s}}}",
                                   spec, version)
                      .p);
}

/* The resize is deferred if `granted` is below `cpu`. */
static void pod(struct host *h, const char *name, const char *class, int cpu, int granted)
{
    host_apply(h, mst_arena_printf(
                      &h->arena,
                      "{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {nodeName: n1, "
                      "priorityClassName: %s, containers: [{name: c, image: i, "
                      "resources: {requests: {cpu: %d}}}]}, status: {conditions: [%s], "
                      "containerStatuses: [{name: c, allocatedResources: {cpu: %d}, "
                      "resources: {requests: {cpu: %d}}}]}}",
                      name, class, cpu,
                      granted < cpu ? "{type: PodResizePending, status: 'True', reason: Deferred}"
                                    : "",
                      granted, granted)
                      .p);
}

static bool evicted(struct host *h, const char *name)
{
    return host_saw(h, mst_arena_printf(&h->arena, "evict default/%s*", name).p);
}

static struct host *crowded(bool upstream, const char *gates, const char *version)
{
    struct host *h = host_with(upstream, NULL, gates);
    pod(h, "low", "p1", 1, 1);
    pod(h, "medium", "p2", 1, 1);
    pod(h, "grow", "p7", 2, 1);
    host_run(h);
    node(h, version, "");
    return h;
}

static void test_follows_the_gate_or_the_kubelet(struct mst_test *t)
{
    static const struct {
        const char *gates, *version;
        bool upstream, evicts, confirms;
    } cases[] = {
        { NULL, "v1.38.1-vendor.2", false, true, true },
        { NULL, "v1.37.2", false, false, false },
        { GATE "=false", "v1.38.0", false, false, false },
        { GATE "=true", "v1.37.2", false, true, false },
        { "SchedulerAsyncPreemption=false", "v1.38.0", false, true, true },
        { "AllBeta=true", "v1.37.2", false, false, false },
        { NULL, "v1.38.0", true, true, true },
        { NULL, "v1.37.2", true, false, false },
        { "AllBeta=true", "v1.37.2", true, false, false },
        { GATE "=false", "v1.38.0", true, false, false },
        { GATE "=true", "v1.37.2", true, true, false },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = crowded(cases[i].upstream, cases[i].gates, cases[i].version);
        host_wait(h, 30);
        t_int(t, evicted(h, "low"), cases[i].evicts);
        t_ok(t, !evicted(h, "medium") && !host_saw(h, "pod default/grow*"));
        host_remove(h, MST_KIND_POD, "low");
        host_wait(h, 30);
        t_int(t, host_saw(h, FITS), cases[i].confirms);
        t_ok(t, !host_saw(h, "bind*"));
        host_free(h);
    }
}

static void test_selects_victims(struct mst_test *t)
{
    static const struct {
        const char *class;
        int cpu, others_cpu, others_granted;
        bool low, medium, fits;
    } cases[] = {
        { "p7", 3, 1, 1, true, true, false },
        { "p7", 4, 1, 1, false, false, false }, /* larger than the node */
        { "p2", 3, 1, 1, false, false, false }, /* low alone is not enough */
        { "never7", 2, 1, 1, false, false, false },
        { "p7", 2, 4, 1, true, false, false }, /* other deferred pods count as granted */
        { "p7", 1, 4, 1, false, false, true },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = host_new(false);
        node(h, "v1.38.0", "");
        pod(h, "low", "p1", cases[i].others_cpu, cases[i].others_granted);
        pod(h, "medium", "p2", cases[i].others_cpu, cases[i].others_granted);
        pod(h, "grow", cases[i].class, cases[i].cpu, 0);
        host_wait(h, 30);
        t_int(t, evicted(h, "low"), cases[i].low);
        t_int(t, evicted(h, "medium"), cases[i].medium);
        t_int(t, host_saw(h, FITS), cases[i].fits);
        t_int(t, host_saw(h, "event default/grow FailedScheduling*"), !cases[i].fits);
        host_free(h);
    }
}

static void test_waits_while_the_node_disables_it(struct mst_test *t)
{
    struct host *h = crowded(false, NULL, "v1.38.0");
    node(h, "v1.38.0", DISABLED);
    host_wait(h, 30);
    t_ok(t, !evicted(h, "low"));
    node(h, "v1.38.0", "");
    host_wait(h, 2);
    t_ok(t, evicted(h, "low"));
    host_free(h);
}

static void test_retries_a_failed_eviction_until_the_resize_ends(struct mst_test *t)
{
    for (int deleted = 0; deleted < 2; deleted++) {
        struct host *h = crowded(false, NULL, "v1.38.0");
        h->evictions = HOST_BINDS_FAIL;
        host_run(h);
        host_forget(h);
        host_wait(h, 2);
        t_ok(t, evicted(h, "low"));
        if (deleted)
            host_remove(h, MST_KIND_POD, "grow");
        else
            pod(h, "grow", "p7", 1, 1);
        host_forget(h);
        host_wait(h, 60);
        t_ok(t, !evicted(h, "low"));
        host_free(h);
    }
}

static void test_evicts_a_whole_group(struct mst_test *t)
{
    struct host *h = host_new(false);
    node(h, "v1.38.0", "");
    host_node(h, "n2", "cpu: 3", NULL);
    host_gang(h, "g", 2, "disruptionMode: {all: {}}");
    host_add(h, (struct host_pod_spec){
                    .name = "a", .cpu = "2", .group = "g", .more = "nodeName: n1" });
    host_add(h, (struct host_pod_spec){
                    .name = "b", .cpu = "2", .group = "g", .more = "nodeName: n2" });
    pod(h, "grow", "p7", 2, 1);
    host_run(h);
    t_ok(t, evicted(h, "a") && evicted(h, "b"));
    host_free(h);
}

/* An explanation renews the stamps of nodes. */
static void test_a_new_stamp_delays_no_change(struct mst_test *t)
{
    struct host *h = host_new(false);
    node(h, "v1.38.0", "");
    pod(h, "high", "p7", 2, 2);
    pod(h, "grow", "p2", 2, 1);
    host_wait(h, 30);
    mst_nodes_touch(&mst_engine_cluster(h->engine)->nodes, 0);
    host_run(h);
    host_remove(h, MST_KIND_POD, "high");
    host_run(h);
    t_ok(t, host_saw(h, FITS));
    host_free(h);
}

MST_TEST_MAIN(T(test_a_new_stamp_delays_no_change), T(test_follows_the_gate_or_the_kubelet),
              T(test_selects_victims), T(test_waits_while_the_node_disables_it),
              T(test_retries_a_failed_eviction_until_the_resize_ends), T(test_evicts_a_whole_group))
