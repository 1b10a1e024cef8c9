/*
 * test_quotas.c - how many pods fit into what a namespace's ResourceQuotas have left.
 */
#include "foreign_host.h"
#include "quota/quotas.h"
#include "tap.h"

enum { ASKED = 100 };
#define CPU "containers: [{name: c, image: i, resources: {limits: {cpu: 2}, requests: {cpu: 1}}}]"
#define ONLY(resource) "containers: [{name: c, image: i, resources: {limits: {" resource "}}}]"
#define CLASS(op, values)                                                                          \
    "hard: {pods: 3}, scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: " op \
    ", values: [" values "]}]}"
#define ANYWHERE                                                                                   \
    "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: " \
    "k, namespaceSelector: {}}]}}"

static const struct mst_object *pod_of(struct host *h, const char *name, const char *spec)
{
    host_apply(h, TEXT(h, "{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {%s}}", name,
                       spec));
    return host_get(h, MST_KIND_POD, name);
}

static void set_quota(struct host *h, struct mst_quotas *q, const char *spec)
{
    foreign_quota(h, spec);
    mst_quotas_object(q, host_get(h, MST_KIND_RESOURCE_QUOTA, "q"), true);
}

static uint32_t hold(struct host *h, struct mst_quotas *q, const char *holder, const char *spec,
                     bool renewal)
{
    struct mst_str limit;
    const struct mst_quota_request request = { mst_str_of(holder), &pod_of(h, "model", spec)->u.pod,
                                               ASKED, renewal };
    mst_quotas_release(q, request.pod->meta.namespace_, request.holder);
    return mst_quotas_hold(q, &request, &h->arena, &limit);
}

static void test_keys_and_scopes(struct mst_test *t)
{
    static const struct {
        const char *quota, *pod;
        uint32_t fit;
    } cases[] = {
        { "hard: {cpu: 3500m}", CPU, 3 },
        { "hard: {requests.cpu: 4, pods: 9}", CPU, 4 },
        { "hard: {limits.cpu: 4}", CPU, 2 },
        { "hard: {cpu: 9, count/pods: 5}", CPU, 5 },
        { "hard: {pods: 0}", CPU, 0 },
        { "hard: {services: 0, requests.storage: 0, memory: 0}", CPU, ASKED },
        { "hard: {memory: 1Gi}", ONLY("memory: 256Mi"), 4 },
        { "hard: {memory: 1Gi}", ONLY("memory: 7Ei"), 0 },
        { "hard: {hugepages-2Mi: 8Mi}", ONLY("hugepages-2Mi: 4Mi, cpu: 1"), 2 },
        { "hard: {requests.example.com/gpu: 8}", ONLY("example.com/gpu: 3"), 2 },
        { "hard: {gpu.deviceclass.resource.k8s.io/devices: 8}", ONLY("example.com/gpu: 4"), 2 },
        { "hard: {requests.example.com/gpu: 8}", ONLY("deviceclass.resource.kubernetes.io/gpu: 8"),
          1 },
        { "hard: {pods: 3}, scopes: [Terminating]", CPU, ASKED },
        { "hard: {pods: 3}, scopes: [Terminating]", CPU ", activeDeadlineSeconds: 9", 3 },
        { "hard: {pods: 3}, scopes: [NotTerminating, NotBestEffort]", CPU, 3 },
        { "hard: {pods: 3}, scopes: [BestEffort]", CPU, ASKED },
        { "hard: {pods: 3}, scopes: [BestEffort]", ONLY("example.com/gpu: 1"), 3 },
        { "hard: {pods: 3}, scopes: [CrossNamespacePodAffinity]", CPU, ASKED },
        { "hard: {pods: 3}, scopes: [CrossNamespacePodAffinity]", CPU ", " ANYWHERE, 3 },
        { "hard: {pods: 3}, scopes: [VolumeAttributesClass]", CPU, ASKED },
        { CLASS("In", "p1, p7"), CPU ", priorityClassName: p7", 3 },
        { CLASS("In", "p1"), CPU ", priorityClassName: p7", ASKED },
        { CLASS("In", "p7"), CPU, ASKED },
        { CLASS("NotIn", "p7"), CPU ", priorityClassName: p7", ASKED },
        { CLASS("NotIn", "p7"), CPU, 3 },
        { CLASS("Exists", ""), CPU, ASKED },
        { CLASS("Exists", ""), CPU ", priorityClassName: p7", 3 },
        { CLASS("DoesNotExist", ""), CPU, 3 },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = host_new(false);
        struct mst_quotas *q = mst_quotas_new(h->syms);
        const struct mst_object class = {
            .kind = MST_KIND_DEVICE_CLASS,
            .u.device_class = { .meta.name = MST_STR("gpu"),
                                .extended_resource = mst_sym_of_text(h->syms, "example.com/gpu") },
        };
        set_quota(h, q, cases[i].quota);
        mst_quotas_object(q, &class, true);
        t_int(t, hold(h, q, "a", cases[i].pod, false), cases[i].fit);
        mst_quotas_free(q);
        host_free(h);
    }
}

static void test_pods_and_holds_share_the_quota(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_quotas *q = mst_quotas_new(h->syms);
    const mst_sym ns = mst_sym_of_text(h->syms, "default");
    mst_quotas_object(q, pod_of(h, "early", CPU), true);
    set_quota(h, q, "hard: {cpu: 5}");
    t_int(t, hold(h, q, "a", CPU, false), 4);
    t_int(t, hold(h, q, "b", CPU, false), 0);
    t_ok(t, !mst_quotas_exceeded(q, ns));
    mst_quotas_object(q, pod_of(h, "late", CPU), true);
    t_ok(t, mst_quotas_exceeded(q, ns));
    t_int(t, hold(h, q, "a", CPU, true), 3);
    foreign_succeed(h, "late");
    mst_quotas_object(q, host_get(h, MST_KIND_POD, "late"), true);
    mst_quotas_object(q, host_get(h, MST_KIND_POD, "early"), false);
    t_int(t, hold(h, q, "b", CPU, false), 2);
    set_quota(h, q, "hard: {limits.cpu: 12}");
    t_int(t, hold(h, q, "b", CPU, false), 3);
    mst_quotas_object(q, host_get(h, MST_KIND_RESOURCE_QUOTA, "q"), false);
    t_int(t, hold(h, q, "b", CPU, false), ASKED);
    mst_quotas_free(q);
    host_free(h);
}

/* The status of a quota can arrive before the pod that takes a placeholder's place. */
static void test_the_status_limits_only_new_holds(struct mst_test *t)
{
    struct host *h = host_new(false);
    struct mst_quotas *q = mst_quotas_new(h->syms);
    set_quota(h, q, "hard: {cpu: 5}}, status: {used: {cpu: 2}");
    t_int(t, hold(h, q, "a", CPU, false), 3);
    t_int(t, hold(h, q, "a", CPU, true), 5);
    t_ok(t, !mst_quotas_exceeded(q, mst_sym_of_text(h->syms, "default")));
    mst_quotas_free(q);
    host_free(h);
}

MST_TEST_MAIN(T(test_keys_and_scopes), T(test_pods_and_holds_share_the_quota),
              T(test_the_status_limits_only_new_holds))
