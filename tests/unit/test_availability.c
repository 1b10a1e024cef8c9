/* Lists that cannot be read: who is held and why, who is not, and that everybody recovers. */
#include "api/availability.h"
#include "device_host.h"
#include "foreign_host.h"
#include "tap.h"

#define MOUNTS(claim) "volumes: [{name: v, persistentVolumeClaim: {claimName: " claim "}}]"
#define TERM(namespaces)                                                                           \
    "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: x}}, "               \
    "namespaceSelector: " namespaces "}"
#define REPELS(namespaces)                                                                         \
    "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [" TERM(         \
        namespaces) "]}}"

static void report(struct host *h, mst_kind kind, mst_api_state state)
{
    const struct mst_object object = mst_api_report(kind, state, &h->arena);
    host_send(h, MST_EVENT_SET, &object);
}

static bool names(struct host *h, const char *pod, mst_kind kind)
{
    const struct mst_str message =
        mst_engine_cluster(h->engine)->pods.v[host_pod(h, pod)].scheduled.message;
    const char *wanted = TEXT(h, "may not list %s:", mst_kind_resource(kind, &h->arena).p);
    return message.n && memmem(message.p, message.n, wanted, strlen(wanted));
}

static bool is_bound(struct host *h, const char *pod)
{
    return host_get(h, MST_KIND_POD, pod)->u.pod.spec.node_name != MST_SYM_NONE;
}

static void add_asking(struct host *h, const char *name, const char *resource)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {containers: "
                       "[{name: c, image: i, resources: {limits: {%s: 1}}}]}}",
                       name, resource));
}

static void add_one_of_each(struct host *h)
{
    device_host_node(h, "n1", "r", "{name: d0}");
    host_node(h, "n2", "cpu: 8, example.com/plugin: 1", NULL);
    host_apply(h,
               "{apiVersion: v1, kind: PersistentVolume, metadata: {name: pv}, spec: {capacity: "
               "{storage: 1}, csi: {driver: d, volumeHandle: h}}}\n---\n"
               "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, "
               "annotations: {pv.kubernetes.io/bind-completed: 'yes'}}, spec: {volumeName: pv}}");
    host_add(h, (struct host_pod_spec){ "plain", .more = "volumes: [{name: v, emptyDir: {}}]" });
    host_add(h, (struct host_pod_spec){ "volume", .more = MOUNTS("data") });
    host_add(h, (struct host_pod_spec){ "everywhere", .more = REPELS("{}") });
    host_add(h, (struct host_pod_spec){ "selector", .more = REPELS("{matchLabels: {a: b}}") });
    device_host_pod(h, (struct host_pod_spec){ .name = "device" }, "");
    add_asking(h, "plugin", "example.com/plugin");
    host_add(h, (struct host_pod_spec){ "member", .group = "g" });
}

static void test_every_kind_holds_only_its_pods(struct mst_test *t)
{
    static const char *const pods[] = { "plain",  "volume", "everywhere", "selector",
                                        "device", "plugin", "member" };
    static const char *const held[MST_KIND_COUNT] = {
        [MST_KIND_NAMESPACE] = "selector",
        [MST_KIND_PV] = "volume",
        [MST_KIND_PVC] = "volume",
        [MST_KIND_STORAGE_CLASS] = "volume",
        [MST_KIND_CSI_NODE] = "volume",
        [MST_KIND_CSI_DRIVER] = "volume",
        [MST_KIND_VOLUME_ATTACHMENT] = "volume",
        [MST_KIND_DEVICE_CLASS] = "device",
        [MST_KIND_RESOURCE_SLICE] = "device",
        [MST_KIND_DEVICE_TAINT_RULE] = "device",
        [MST_KIND_RESOURCE_CLAIM] = "device",
        [MST_KIND_POD_GROUP] = "member",
    };
    MST_EACH_KIND (kind) {
        if (mst_kind_is_essential(kind) || mst_kind_info(kind)->fetch == MST_FETCH_NEVER)
            continue;
        t_case(t, mst_kind_name(kind));
        struct host *h = device_host_new();
        report(h, kind, MST_API_FORBIDDEN);
        add_one_of_each(h);
        if (kind != MST_KIND_POD_GROUP)
            host_gang(h, "g", 1, NULL);
        host_run(h);
        host_wait(h, 11);
        for (size_t i = 0; i < MST_COUNT(pods); i++) {
            const bool expected = held[kind] && strcmp(held[kind], pods[i]) == 0;
            t_bool(t, is_bound(h, pods[i]), !expected);
            if (expected)
                t_ok(t, names(h, pods[i], kind));
        }
        host_gang(h, "g", 1, NULL);
        report(h, kind, MST_API_AVAILABLE);
        host_run(h);
        for (size_t i = 0; i < MST_COUNT(pods); i++)
            t_ok(t, is_bound(h, pods[i]));
        host_free(h);
    }
}

static void test_unbound_claims_need_capacities(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 8", NULL);
    report(h, MST_KIND_CSI_STORAGE_CAPACITY, MST_API_FORBIDDEN);
    host_apply(h, "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: late}}");
    host_add(h, (struct host_pod_spec){ "a", .more = MOUNTS("late") });
    host_run(h);
    t_ok(t, names(h, "a", MST_KIND_CSI_STORAGE_CAPACITY));
    host_free(h);
}

static void test_gang_waits_for_the_list_of_one_member(struct mst_test *t)
{
    struct host *h = device_host_new();
    device_host_node(h, "n1", "r", "{name: d0}");
    report(h, MST_KIND_RESOURCE_CLAIM, MST_API_NOT_LISTED);
    host_gang(h, "g", 2, NULL);
    host_add(h, (struct host_pod_spec){ "a", .group = "g" });
    device_host_pod(h, (struct host_pod_spec){ "b", .group = "g" }, "");
    host_run(h);
    host_wait(h, 600);
    t_ok(t, !host_saw(h, "bind *") && host_count(h, "not been able to list resourceclaims"));
    t_int(t, host_count(h, "Reserved"), 0);
    report(h, MST_KIND_RESOURCE_CLAIM, MST_API_AVAILABLE);
    host_run(h);
    host_wait(h, 2);
    t_ok(t, is_bound(h, "a") && is_bound(h, "b"));
    host_free(h);
}

static void test_held_gang_requests_no_nodes(struct mst_test *t)
{
    struct host *h = host_with(false,
                               CONFIG "profiles: [{pluginConfig: [{name: GangScheduling, args: "
                                      "{provisioningClassName: c}}]}]",
                               NULL);
    report(h, MST_KIND_DEVICE_CLASS, MST_API_FORBIDDEN);
    host_node(h, "n1", "cpu: 8", NULL);
    host_gang(h, "g", 1, NULL);
    host_apply(h, "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {schedulingGroup: "
                  "{podGroupName: g}, containers: [{name: c, image: i, resources: {limits: "
                  "{example.com/gpu: 1}}}]}}");
    host_run(h);
    t_ok(t, host_saw(h, "pod default/a Unschedulable*") && !host_saw(h, "update *"));
    report(h, MST_KIND_DEVICE_CLASS, MST_API_AVAILABLE);
    host_wait(h, 2);
    t_ok(t, host_saw(h, "update *"));
    host_free(h);
}

static void test_extended_resource_may_be_behind_a_class(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 8", NULL);
    report(h, MST_KIND_DEVICE_CLASS, MST_API_FORBIDDEN);
    add_asking(h, "a", "example.com/gpu");
    host_run(h);
    t_ok(t, names(h, "a", MST_KIND_DEVICE_CLASS));
    host_node(h, "n1", "cpu: 8, example.com/gpu: 1", NULL);
    host_run(h);
    t_ok(t, is_bound(h, "a"));
    host_free(h);
}

/* As on v1.33, which serves claims only in beta versions. */
static void test_pod_names_the_missing_api_version(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = host_new(upstream);
        h->api.claims = true;
        host_node(h, "n1", "cpu: 8", NULL);
        host_add(h, (struct host_pod_spec){
                        "a", .more = "resourceClaims: [{name: c, resourceClaimName: c}]" });
        report(h, MST_KIND_RESOURCE_CLAIM, MST_API_NOT_SERVED);
        host_run(h);
        t_ok(t, host_saw(h, "pod default/a Unschedulable: 0/1 nodes are available: the cluster "
                            "does not serve resourceclaims.resource.k8s.io in v1,*"));
        host_free(h);
    }
}

static void test_anti_affinity_of_a_running_pod_needs_namespaces(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 8", NULL);
    report(h, MST_KIND_NAMESPACE, MST_API_FORBIDDEN);
    foreign_pods(h, "p", "", REPELS("{matchLabels: {pending: pod}}"));
    foreign_pods(h, "a", "labels: {app: x}", "");
    t_str(t, foreign_after(h, 0), "a");
    foreign_pods(h, "r", "", "nodeName: n1, " REPELS("{matchLabels: {a: b}}"));
    foreign_pods(h, "b", "labels: {app: x}", "");
    foreign_pods(h, "c", "labels: {app: other}", "");
    t_str(t, foreign_after(h, 0), "acr");
    t_ok(t, names(h, "b", MST_KIND_NAMESPACE));
    host_remove(h, MST_KIND_POD, "r");
    t_str(t, foreign_after(h, 2), "abc");
    host_free(h);
}

static void test_required_default_spreading_needs_selectors(struct mst_test *t)
{
    struct host *h = host_with(
        false,
        CONFIG "profiles: [{pluginConfig: [{name: PodTopologySpread, args: {defaultingType: List, "
               "defaultConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: "
               "DoNotSchedule}]}}]}]",
        NULL);
    host_node(h, "n1", "cpu: 8", NULL);
    report(h, MST_KIND_REPLICA_SET, MST_API_FORBIDDEN);
    foreign_pods(h, "a", "", "");
    t_str(t, foreign_after(h, 0), "");
    t_ok(t, names(h, "a", MST_KIND_REPLICA_SET));
    report(h, MST_KIND_REPLICA_SET, MST_API_AVAILABLE);
    t_str(t, foreign_after(h, 2), "a");
    host_free(h);
}

static void test_no_preemption_without_budgets(struct mst_test *t)
{
    for (int gang = 0; gang < 2; gang++) {
        struct host *h = host_new(false);
        host_node(h, "n1", "cpu: 1", NULL);
        report(h, MST_KIND_PDB, MST_API_FORBIDDEN);
        foreign_pods(h, "v", "", "nodeName: n1");
        host_gang(h, "g", 1, "priorityClassName: p7");
        host_add(h, (struct host_pod_spec){ "a", .group = gang ? "g" : NULL, .priority = 7 });
        t_str(t, foreign_after(h, 60), "v");
        t_ok(t, host_count(h, "not eligible because muster may not list poddisruptionbudgets"));
        report(h, MST_KIND_PDB, MST_API_AVAILABLE);
        t_str(t, foreign_after(h, 2), "");
        host_free(h);
    }
}

static void test_members_of_unreadable_groups_are_no_victims(struct mst_test *t)
{
    static const struct {
        mst_kind kind;
        const char *meta, *spec;
    } cases[] = {
        { MST_KIND_POD_GROUP, "", "nodeName: n1, schedulingGroup: {podGroupName: g}" },
        { MST_KIND_COSCHEDULING_GROUP, COSCHEDULED, "nodeName: n1" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, mst_kind_name(cases[i].kind));
        struct host *h = host_new(false);
        host_node(h, "n1", "cpu: 1", NULL);
        report(h, cases[i].kind, MST_API_FORBIDDEN);
        foreign_pods(h, "v", cases[i].meta, cases[i].spec);
        host_add(h, (struct host_pod_spec){ "a", .priority = 7 });
        t_str(t, foreign_after(h, 60), "v");
        report(h, cases[i].kind, MST_API_AVAILABLE);
        t_str(t, foreign_after(h, 2), "");
        host_free(h);
    }
}

static void test_foreign_gangs_wait_for_their_lists(struct mst_test *t)
{
    static const struct {
        mst_kind kind;
        const char *spec;
    } cases[] = {
        { MST_KIND_PRIORITY_CLASS, "{minMember: 2, priorityClassName: unseen}" },
        { MST_KIND_HYPER_NODE, "{minMember: 2, networkTopology: {highestTierAllowed: 9}}" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, mst_kind_name(cases[i].kind));
        struct host *h = foreign_cluster(4);
        report(h, cases[i].kind, MST_API_FORBIDDEN);
        foreign_group(h, VOLCANO, cases[i].spec);
        foreign_pods(h, "ab", ROLE("w"), "");
        t_str(t, foreign_after(h, 11), "");
        t_ok(t, names(h, "a", cases[i].kind));
        report(h, cases[i].kind, MST_API_AVAILABLE);
        t_str(t, foreign_after(h, 2), cases[i].kind == MST_KIND_PRIORITY_CLASS ? "ab" : "");
        host_free(h);
    }
}

MST_TEST_MAIN(T(test_every_kind_holds_only_its_pods), T(test_unbound_claims_need_capacities),
              T(test_gang_waits_for_the_list_of_one_member), T(test_held_gang_requests_no_nodes),
              T(test_extended_resource_may_be_behind_a_class),
              T(test_pod_names_the_missing_api_version),
              T(test_anti_affinity_of_a_running_pod_needs_namespaces),
              T(test_required_default_spreading_needs_selectors),
              T(test_no_preemption_without_budgets),
              T(test_members_of_unreadable_groups_are_no_victims),
              T(test_foreign_gangs_wait_for_their_lists))
