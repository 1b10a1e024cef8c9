/* A preemptor that does not start or does not last, while its victims are replaced. */
#include "device_host.h"
#include "metrics_helper.h"
#include "reclaim_helper.h"

static void refuse_write(struct host *h, const struct mst_effect *e)
{
    host_answer(h, e->id, "refused");
}

static bool is_there(struct host *h, const char *pod)
{
    return host_pod(h, pod) != MST_ROW_NONE;
}

/* Ends the victim when it is evicted, and replaces it 20 s later. Returns how many there were. */
static int count_victims(struct host *h, int seconds)
{
    int victims = 0;
    for (int elapsed = 0; elapsed < seconds; elapsed += 20) {
        if (!is_there(h, "v"))
            host_add(h, (struct host_pod_spec){ "v", "8", .more = "nodeName: n1" });
        host_run(h);
        host_wait(h, 19);
        if (mst_engine_cluster(h->engine)->pods.v[host_pod(h, "v")].deleting) {
            victims++;
            host_remove(h, MST_KIND_POD, "v");
            host_run(h);
        }
        host_wait(h, 1);
    }
    return victims;
}

static struct host *failing_preemptor(bool upstream, bool gang, bool claim)
{
    struct host *h = host_new(upstream);
    const struct host_pod_spec pod = { "a", .group = gang ? "g" : NULL, .priority = 7 };
    h->api.claims = true;
    h->write = refuse_write;
    h->binds = HOST_BINDS_FAIL;
    host_apply(h, DRA_KIND "DeviceClass\nmetadata: {name: gpu}\nspec: {}");
    device_host_node(h, "n1", "r", "{name: d0}");
    if (gang)
        host_gang(h, "g", 1, "priorityClassName: p7");
    if (claim)
        device_host_pod(h, pod, "");
    else
        host_add(h, pod);
    return h;
}

static void test_evictions_stop(struct mst_test *t)
{
    static const char *const names[] = { "binding", "gang's binding", "claim", "gang's claim" };
    for (size_t i = 0; i < MST_COUNT(names); i++) {
        t_case(t, names[i]);
        struct host *h = failing_preemptor(false, i & 1, i & 2);
        const int victims = count_victims(h, 280);
        t_ok(t, victims == 1 || victims == 2);
        t_int(t, host_count(h, "PreemptionSuspended"), 1);
        t_ok(t, host_count(h, "not eligible because binding pod a keeps failing"));
        /* One victim after each of the suspensions of 5, 10 and 20 minutes. */
        t_int(t, count_victims(h, 3000), 3);
        host_free(h);
    }
}

static void test_repaired_pod_preempts_again(struct mst_test *t)
{
    struct host *h = failing_preemptor(false, false, false);
    (void)count_victims(h, 100);
    h->binds = HOST_BINDS_WORK;
    host_wait(h, 400);
    host_remove(h, MST_KIND_POD, "v");
    host_run(h);
    t_ok(t, host_count(h, "evict default/v") > 1);
    t_ok(t, host_get(h, MST_KIND_POD, "a")->u.pod.spec.node_name != MST_SYM_NONE);
    host_free(h);
}

static void test_profile_upstream_goes_on(struct mst_test *t)
{
    struct host *h = failing_preemptor(true, false, false);
    t_ok(t, count_victims(h, 280) > 5);
    host_free(h);
}

static void add_replica(struct host *h, int i)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "{apiVersion: v1, kind: Pod, metadata: {name: v%d, namespace: "
                                   "default, labels: {app: v}}, spec: {containers: [{name: c, "
                                   "image: i}], nodeName: n%d}}",
                                   i, 1 + i % 2)
                      .p);
    host_run(h);
}

/* Replaces each victim while it terminates, as a ReplicaSet does. Returns the newest replica. */
static int replace_victims(struct host *h, int replica, int seconds)
{
    for (int elapsed = 0; elapsed < seconds; elapsed += 10) {
        const char *name = mst_arena_printf(&h->arena, "v%d", replica).p;
        host_wait(h, 10);
        if (!mst_engine_cluster(h->engine)->pods.v[host_pod(h, name)].deleting)
            continue;
        add_replica(h, ++replica);
        host_remove(h, MST_KIND_POD, name);
    }
    return replica;
}

/* The replacements name their nodes, so no nomination keeps them out of the zone. */
static void test_futile_preemptions_stop(struct mst_test *t)
{
    for (int gang = 0; gang < 2; gang++) {
        struct host *h = host_new(false);
        for (int i = 1; i <= 2; i++)
            host_apply(h, mst_arena_printf(&h->arena,
                                           "{apiVersion: v1, kind: Node, metadata: {name: n%d, "
                                           "labels: {zone: z}}, status: {allocatable: {cpu: 8, "
                                           "pods: 9}}}",
                                           i)
                              .p);
        add_replica(h, 0);
        if (gang)
            host_gang(h, "g", 1, "priorityClassName: p7");
        host_add(h, (struct host_pod_spec){
                        "a", "1", gang ? "g" : NULL,
                        "affinity: {podAntiAffinity: "
                        "{requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, "
                        "labelSelector: {matchLabels: {app: v}}}]}}",
                        .priority = 7 });
        t_int(t, replace_victims(h, 0, 280), 3);
        t_int(t, host_count(h, "PreemptionSuspended"), 1);
        t_ok(t, host_count(h, "not eligible because earlier evictions for pod a did not let it"));
        /* One victim after each of the suspensions of 5, 10 and 20 minutes. */
        t_int(t, replace_victims(h, 3, 3600), 6);
        host_remove(h, MST_KIND_POD, "v6");
        host_wait(h, 11);
        t_ok(t, host_saw(h, "bind default/a *"));
        host_free(h);
    }
}

/* The pod evicts the only pod of the node, and starts. */
static void displace(struct host *h, const char *victim, const char *pod, int priority)
{
    add(h, (struct pod){ pod, .requests = "cpu: 8", .priority = priority });
    host_wait(h, 1);
    host_remove(h, MST_KIND_POD, victim);
    host_wait(h, 11);
}

static void test_a_loop_counts_from_its_second_suspension(struct mst_test *t)
{
    struct world w;
    metrics_world_init(
        &w, false,
        "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, "
        "profiles: [{pluginConfig: [{name: GangScheduling, args: {queues: {}}}]}]}");
    host_start(w.h);
    set_queues(w.h, QUEUE("a", 0, "") QUEUE("b", 8, ""));
    device_host_node(w.h, "n1", "r", "{name: d0}");
    for (int round = 0; round < 3; round++) {
        add(w.h, (struct pod){ "a-low", .requests = "cpu: 8", .node = 1 });
        displace(w.h, "a-low", "a-mid", 5);
        displace(w.h, "a-mid", "b-owner", 0);
        host_remove(w.h, MST_KIND_POD, "b-owner");
        host_wait(w.h, 310);
        print(&w);
        t_ok(t, strstr(w.text.p, round < 2 ? "\nmuster_eviction_loops_total 0\n"
                                           : "\nmuster_eviction_loops_total 1\n"));
    }
    stop(&w);
}

MST_TEST_MAIN(T(test_a_loop_counts_from_its_second_suspension), T(test_futile_preemptions_stop),
              T(test_evictions_stop), T(test_repaired_pod_preempts_again),
              T(test_profile_upstream_goes_on))
