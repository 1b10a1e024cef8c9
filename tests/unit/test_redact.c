/* Only the fields that scheduling reads survive. */
#include "api/redact.h"

#include "api/kinds.h"
#include "codec/yaml.h"
#include "tap.h"

static struct mst_doc *parse(struct mst_arena *arena, const char *yaml)
{
    MST_AUTO(mst_diags) diags = { 0 };
    struct mst_yaml_reader reader;
    const struct mst_value *value = NULL;
    mst_yaml_init(&reader, mst_str_of(yaml));
    const mst_rc rc = mst_yaml_next(&reader, arena, &diags, &value);
    mst_assert(rc == MST_OK);
    return mst_doc_of(arena, value);
}

static void check_equal(struct mst_test *t, const struct mst_doc *doc, const char *yaml)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_buf) got = { 0 };
    MST_AUTO(mst_buf) want = { 0 };
    mst_doc_write(doc, &(struct mst_json_writer){ .out = &got });
    mst_doc_write(parse(&arena, yaml), &(struct mst_json_writer){ .out = &want });
    mst_buf_char(&want, 0);
    t_str(t, mst_buf_span(&got), want.p);
}

static const struct {
    const char *version, *kind, *text, *want;
} cases[] = {
    { "v1", "Pod", "status: {containerStatuses: [{state: {terminated: {reason: R, message: S}}}]}",
      "status: {containerStatuses: [{state: {terminated: {reason: R}}}]}" },
    { "v1", "Pod",
      "spec: {podNetwork: Isolated, securityContext: {seccompProfile: {type: OCI, oci: S}}}",
      "spec: {podNetwork: Isolated, securityContext: {seccompProfile: {type: OCI}}}" },
    { "v1", "Pod",
      "spec: {containers: [{hostCgroupNamespace: true, securityContext: {windowsOptions: S}}]}",
      "spec: {containers: [{hostCgroupNamespace: true, securityContext: {}}]}" },
    { "v1", "Pod",
      "spec: {ephemeralContainers: [{securityContext: {cgroupOptions: {mountMode: W, x: S}}}]}",
      "spec: {ephemeralContainers: [{securityContext: {cgroupOptions: {mountMode: W}}}]}" },
    { "v1", "Pod",
      "spec: {volumes: [{projected: {sources: [{podCertificate: {keyType: K, keyPath: S}}]}}]}",
      "spec: {volumes: [{projected: {sources: [{podCertificate: {keyType: K}}]}}]}" },
    { "v1", "Pod",
      "status: {extraNodeAllocatableResources: [{containerName: c, requests: {cpu: 1}, x: S}]}",
      "status: {extraNodeAllocatableResources: [{containerName: c, requests: {cpu: 1}}]}" },
    { "resource.k8s.io/v1", "ResourceSlice",
      "spec: {skipNodeOperations: [a], devices: [{nodeAllocatableResources: {cpu: {}}, x: S}]}",
      "spec: {skipNodeOperations: [a], devices: [{nodeAllocatableResources: {cpu: {}}}]}" },
    { "resource.k8s.io/v1", "ResourceSlice",
      "spec: {devices: [{consumesCounters: [{counters: {c: {valueFrom: {capacityName: S}}}}]}]}",
      "spec: {devices: [{consumesCounters: [{counters: {c: {valueFrom: {}}}}]}]}" },
    { "v1", "Pod", "spec: {containers: [{env: [S], image: i}, {args: [S], future: S}]}",
      "spec: {containers: [{image: i}, {}]}" },
    { "v1", "Pod", "spec: {volumes: [{nfs: {server: S}}, {gitRepo: {repository: S}}]}",
      "spec: {volumes: [{nfs: {}}, {gitRepo: {}}]}" },
    { "v1", "Pod", "spec: {volumes: [{csi: {driver: d, volumeAttributes: {k: S}}}]}",
      "spec: {volumes: [{csi: {driver: d}}]}" },
    { "v1", "Pod", "spec: {containers: [{volumeMounts: [{subPath: S, bindMountOptions: [a]}]}]}",
      "spec: {containers: [{volumeMounts: [{bindMountOptions: [a]}]}]}" },
    { "v1", "Pod", "spec: {ephemeralContainers: [{command: [S]}], containers: S}",
      "spec: {ephemeralContainers: [{}], containers: null}" },
    { "v1", "Pod",
      "status: {conditions: [{message: S, type: Ready}, {message: m, type: PodScheduled}]}",
      "status: {conditions: [{type: Ready}, {message: m, type: PodScheduled}]}" },
    { "v1", "Pod", "metadata: {annotations: {a: S, simulate.muster/run-for: 5s, b: S}}",
      "metadata: {annotations: {simulate.muster/run-for: 5s}}" },
    { "v1", "PersistentVolume",
      "metadata: {annotations: {volume.beta.kubernetes.io/mount-options: S}}", "metadata: {}" },
    { "v1", "PersistentVolume", "spec: {flexVolume: {options: {k: S}}}", "spec: {flexVolume: {}}" },
    { "v1", "Node", "status: {addresses: [S], allocatable: {cpu: 1}}",
      "status: {allocatable: {cpu: 1}}" },
    { "scheduling.k8s.io/v1", "PriorityClass", "{value: 1, description: S}", "value: 1" },
    { "scheduling.k8s.io/v1beta1", "Workload",
      "spec: {compositePodGroupTemplates: [{podGroupTemplates: [{name: a, future: S}]}]}",
      "spec: {compositePodGroupTemplates: [{podGroupTemplates: [{name: a}]}]}" },
    { "v1", "Pod", "status: {conditions: [{message: m, type: scheduling.muster/Reserved}]}",
      "status: {conditions: [{message: m, type: scheduling.muster/Reserved}]}" },
    { "scheduling.x-k8s.io/v1alpha1", "PodGroup",
      "{spec: {minMember: 2, minResources: {S: 1}, future: S}, status: {occupiedBy: S}}",
      "{spec: {minMember: 2, minResources: {}}, status: {}}" },
    { "scheduling.volcano.sh/v1beta1", "PodGroup",
      "spec: {minTaskMember: {a: 1}, networkTopology: {mode: soft, future: S}, subGroupPolicy: "
      "[{labelSelector: {matchLabels: {a: b}}, future: S}]}",
      "spec: {minTaskMember: {a: 1}, networkTopology: {mode: soft}, subGroupPolicy: "
      "[{labelSelector: {matchLabels: {a: b}}}]}" },
    { "scheduling.volcano.sh/v1beta1", "PodGroup", "spec: {topologyAffinity: {future: S}}",
      "spec: {topologyAffinity: {}}" },
    { "leaderworkerset.x-k8s.io/v1", "LeaderWorkerSet",
      "spec: {placementPolicy: {topology: rack}, future: S}",
      "spec: {placementPolicy: {topology: rack}}" },
    { "scheduling.run.ai/v2alpha2", "PodGroup",
      "spec: {subGroups: [{name: a, topologyConstraint: {requiredTopologyLevel: r, topology: S}}]}",
      "spec: {subGroups: [{name: a, topologyConstraint: {requiredTopologyLevel: r}}]}" },
    { "scheduler.grove.io/v1alpha1", "PodGang",
      "spec: {podgroups: [{minReplicas: 1, podReferences: [S]}], reuseReservationRef: {name: S}}",
      "spec: {podgroups: [{minReplicas: 1}], reuseReservationRef: {}}" },
    { "autoscaling.x-k8s.io/v1", "ProvisioningRequest",
      "{spec: {podSets: [{count: 2}], parameters: {k: S}}, status: {provisioningClassDetails: {k: "
      "S}}}",
      "{spec: {podSets: [{count: 2}]}, status: {}}" },
    { "resource.k8s.io/v1", "DeviceClass",
      "spec: {selectors: [{cel: {expression: e}}], config: [{opaque: {driver: S, parameters: {k: "
      "S}}}]}",
      "spec: {selectors: [{cel: {expression: e}}], config: [{opaque: {}}]}" },
    { "resource.k8s.io/v1", "ResourceClaim",
      "spec: {devices: {config: [{requests: [r], opaque: {parameters: S}}]}}",
      "spec: {devices: {config: [{requests: [r], opaque: {}}]}}" },
    { "resource.k8s.io/v1", "ResourceClaim",
      "status: {allocation: {devices: {results: [{device: d}], config: [{opaque: {parameters: "
      "S}}]}}}",
      "status: {allocation: {devices: {results: [{device: d}]}}}" },
    { "resource.k8s.io/v1", "ResourceClaim",
      "status: {devices: [{device: d, data: {k: S}, networkData: {ips: [S]}, conditions: [{type: "
      "Ready, message: S}]}]}",
      "status: {devices: [{device: d, conditions: [{type: Ready}]}]}" },
    { "resource.k8s.io/v1", "ResourceClaimTemplate",
      "spec: {metadata: {annotations: {k: S}}, spec: {devices: {config: [{opaque: {parameters: "
      "S}}]}}}",
      "spec: {spec: {devices: {config: [{opaque: {}}]}}}" },
    { "resource.k8s.io/v1", "ResourceSlice",
      "spec: {devices: [{name: d, attributes: {model: {string: m, future: S}}, future: S}]}",
      "spec: {devices: [{name: d, attributes: {model: {string: m}}}]}" },
    { "topology.volcano.sh/v1alpha1", "HyperNode",
      "spec: {tier: 1, members: [{selector: {regexMatch: {pattern: p}}, future: S}]}",
      "spec: {tier: 1, members: [{selector: {regexMatch: {pattern: p}}}]}" },
    { "kueue.x-k8s.io/v1beta2", "Workload",
      "{spec: S, status: {admission: {podSetAssignments: [{count: 2, flavors: S}]}}}",
      "status: {admission: {podSetAssignments: [{count: 2}]}}" },
    { "example.com/v1", "Pod", "{metadata: {name: a}, spec: {nodeName: S}}",
      "metadata: {name: a}" },
};

static void test_redact_fields(struct mst_test *t)
{
    MST_AUTO(mst_arena) arena = { 0 };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].text);
        struct mst_doc *doc = parse(&arena, cases[i].text);
        mst_redact(doc, mst_str_of(cases[i].version), mst_str_of(cases[i].kind));
        check_equal(t, doc, cases[i].want);
    }
}

static void test_redact_every_kind(struct mst_test *t)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_EACH_KIND (kind) {
        MST_AUTO(mst_buf) version = { 0 };
        t_case(t, mst_kind_name(kind));
        mst_kind_print_api_version(kind, NULL, &version);
        struct mst_doc *doc = parse(&arena, "{future: S, metadata: {labels: {a: b}, future: S}}");
        mst_redact(doc, mst_buf_span(&version), mst_str_of(mst_kind_info(kind)->name));
        check_equal(t, doc, "metadata: {labels: {a: b}}");
    }
}

static void test_redact_noise(struct mst_test *t)
{
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_doc *doc = parse(&arena, "metadata: {managedFields: [1], annotations: {a: b}}");
    mst_redact_noise(doc);
    check_equal(t, doc, "metadata: {annotations: {a: b}}");
}

MST_TEST_MAIN(T(test_redact_fields), T(test_redact_every_kind), T(test_redact_noise))
