/* Decisions after resource columns, node sets and label keys were reclaimed. */
#include "cluster/reclaim.h"

#include "engine_helper.h"
#include "tap.h"

static const char *many_resources(struct host *h, uint32_t count)
{
    MST_AUTO(mst_buf) list = { 0 };
    for (uint32_t i = 0; i < count; i++)
        mst_buf_printf(&list, "e.com/r%u: 1, ", i);
    return mst_arena_str(&h->arena, mst_buf_span(&list)).p;
}

static void pod(struct host *h, const char *meta, const char *limits, const char *spec)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {"
                                   "containers: [{name: c, image: i, resources: {limits: {%s}}}], "
                                   "%s}}",
                                   meta, limits, spec)
                      .p);
    host_run(h);
}

static void test_columns_of_a_deleted_pod_are_freed(struct mst_test *t)
{
    struct host *h = host_new(false);
    pod(h, "greedy", many_resources(h, 1030), "");
    host_remove(h, MST_KIND_POD, "greedy");
    t_int(t, mst_engine_cluster(h->engine)->nodes.resource_count, MST_RES_FIXED);
    host_node(h, "n1", "e.com/new: 1", "");
    pod(h, "a", "e.com/new: 1", "");
    t_ok(t, host_saw(h, "bind default/a n1"));
    host_free(h);
}

/* Requests that went to the overflow column count once a node offers their resource. */
static void test_pods_cannot_exhaust_the_columns(struct mst_test *t)
{
    for (int upstream = 0; upstream <= 1; upstream++) {
        struct host *h = host_new(upstream);
        host_node(h, "n1", "cpu: 1", "");
        pod(h, "greedy", many_resources(h, 1030), "");
        pod(h, "running", "e.com/new: 1", "nodeName: n1");
        pod(h, "other", "e.com/other: 1", "");
        pod(h, "a", "e.com/new: 1", "");
        t_ok(t, !host_saw(h, "bind *"));
        host_node(h, "n1", "cpu: 1, e.com/new: 2", "");
        host_wait(h, 20);
        t_ok(t, host_saw(h, "bind default/a n1"));
        host_forget(h);
        pod(h, "b", "e.com/new: 1", "");
        host_remove(h, MST_KIND_POD, "greedy");
        host_wait(h, 400);
        t_ok(t, !host_saw(h, "bind *"));
        t_ok(t, host_saw(h, "pod default/other Unschedulable: 0/1 nodes are available: "
                            "1 Insufficient e.com/other.*"));
        host_remove(h, MST_KIND_POD, "running");
        host_wait(h, 20);
        t_ok(t, host_saw(h, "bind default/b n1"));
        host_free(h);
    }
}

static void test_a_node_offers_more_than_the_limit(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", mst_arena_printf(&h->arena, "%s z.com/last: 1", many_resources(h, 1030)).p,
              "");
    pod(h, "a", "z.com/last: 1", "");
    pod(h, "b", "e.com/r0: 1", "");
    t_ok(t, !host_saw(h, "bind default/a n1"));
    t_ok(t, host_saw(h, "bind default/b n1"));
    host_free(h);
}

/* The two sets swap their ids while their number stays the same. */
static void test_cached_verdicts_follow_renumbered_taints(struct mst_test *t)
{
    static const char taint[] = "taints: [{key: k, effect: NoSchedule}]";
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 8", "");
    host_node(h, "n2", "cpu: 8", taint);
    pod(h, "a", "cpu: 1", "");
    pod(h, "b", "cpu: 1", "");
    host_node(h, "n1", "cpu: 8", taint);
    host_node(h, "n2", "cpu: 8", "");
    host_apply(h, "{apiVersion: v1, kind: Pod, metadata: {name: c}, spec: {containers: "
                  "[{name: c, image: i, resources: {limits: {cpu: 1}}}]}}");
    mst_cluster_reclaim_all(mst_engine_cluster(h->engine));
    host_run(h);
    t_ok(t, host_saw(h, "bind default/c n2"));
    host_free(h);
}

static void test_label_keys_last_as_long_as_their_selectors(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_cluster *cluster = mst_engine_cluster(h->engine);
    host_apply(h, "{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {host: n1}}, "
                  "status: {allocatable: {pods: 9}}}\n---\n"
                  "{apiVersion: v1, kind: Service, metadata: {name: s}, spec: {selector: {s: x}}}");
    pod(h, "guard", "",
        "nodeName: n1, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution:"
        " [{topologyKey: host, labelSelector: {matchLabels: {noisy: x}}}]}}");
    mst_cluster_reclaim_all(cluster);
    t_int(t, cluster->mentioned_keys.n, 2);
    pod(h, "a, labels: {noisy: x}", "", "");
    t_ok(t, !host_saw(h, "bind *"));
    host_remove(h, MST_KIND_POD, "a");
    host_remove(h, MST_KIND_POD, "guard");
    mst_cluster_reclaim_all(cluster);
    t_int(t, cluster->mentioned_keys.n, 1);
    host_free(h);
}

MST_TEST_MAIN(T(test_columns_of_a_deleted_pod_are_freed), T(test_pods_cannot_exhaust_the_columns),
              T(test_a_node_offers_more_than_the_limit),
              T(test_cached_verdicts_follow_renumbered_taints),
              T(test_label_keys_last_as_long_as_their_selectors))
