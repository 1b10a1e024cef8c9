/*
 * test_protection.c - which Bindings carry the annotations against scale-down.
 */
#include "api/scale_down.h"
#include "engine_helper.h"
#include "tap.h"

#define OWNER(kind)                                                                                \
    "ownerReferences: [{apiVersion: x/v1, kind: " kind ", name: o, uid: o, controller: true}]"
#define OFF                                                                                        \
    "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"               \
    "profiles: [{pluginConfig: [{name: GangScheduling, args: {protectFromScaleDown: false}}]}]\n"

static void test_bindings(struct mst_test *t)
{
    enum {
        CA = 1 << MST_CLUSTER_AUTOSCALER,
        KARPENTER = 1 << MST_KARPENTER,
        BOTH = CA | KARPENTER
    };
    static const struct {
        const char *name, *meta, *restart;
        int want;
        bool basic, upstream;
        const char *config, *capacity;
    } cases[] = {
        { "job", OWNER("Job"), "OnFailure", .want = BOTH },
        { "parameter server", OWNER("TFJob"), "Always", .want = BOTH },
        { "task of a Volcano Job", OWNER("Job"), "Always", .want = BOTH },
        { "no controller", "", "Always", .want = BOTH },
        { "service", OWNER("StatefulSet"), "Always", .want = 0 },
        { "RayJob", OWNER("RayCluster"), "Always", .want = BOTH },
        { "RayService", OWNER("RayCluster") ", labels: {ray.io/serve: 'false'}", "Never",
          .want = 0 },
        { "own value", "annotations: {" MST_ANN_SAFE_TO_EVICT ": 'true'}", "Never",
          .want = KARPENTER },
        { "empty value", "annotations: {" MST_ANN_DO_NOT_DISRUPT ": ''}", "Never", .want = CA },
        { "spot node", "", "Never", .want = CA, .capacity = "spot" },
        { "on-demand node", "labels: {a: spot}", "Never", .want = BOTH, .capacity = "on-demand" },
        { "basic group", "", "Never", .basic = true },
        { "upstream", "", "Never", .upstream = true },
        { "turned off", "", "Never", .config = OFF },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].name);
        struct host *h = host_with(cases[i].upstream, cases[i].config, NULL);
        int got = -1;
        host_node(h, "n1", "cpu: 1", NULL);
        if (cases[i].capacity)
            host_apply(h, mst_arena_printf(&h->arena,
                                           "apiVersion: v1\nkind: Node\nmetadata: {name: n1, "
                                           "labels: {karpenter.sh/capacity-type: %s}}\n"
                                           "status: {allocatable: {pods: 1}}",
                                           cases[i].capacity)
                              .p);
        host_gang(h, "g", !cases[i].basic, NULL);
        host_apply(h, mst_arena_printf(&h->arena,
                                       "apiVersion: v1\nkind: Pod\nmetadata: {name: p, %s}\n"
                                       "spec: {restartPolicy: %s, schedulingGroup: {podGroupName: "
                                       "g}, containers: [{name: c, image: i}]}",
                                       cases[i].meta, cases[i].restart)
                          .p);
        while (host_step(h))
            for (uint32_t k = 0; k < h->out.list.n; k++)
                if (h->out.list.v[k].kind == MST_EFFECT_BIND)
                    got = h->out.list.v[k].protections;
        t_int(t, got, cases[i].want);
        host_free(h);
    }
}

MST_TEST_MAIN(T(test_bindings))
