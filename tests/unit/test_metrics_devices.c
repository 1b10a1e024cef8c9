/*
 * test_metrics_devices.c - the metrics of DRA.
 */
#include "device_host.h"
#include "dra/devices.h"
#include "metrics_helper.h"

#define LATE "{name: a, bindingConditions: [Up], bindingFailureConditions: [Down]}"

static void start(struct world *w, const char *devices)
{
    metrics_world_init(w, false, NULL);
    host_start(w->h);
    device_host_prepare(w->h);
    device_host_node(w->h, "n1", "a", devices);
}

static void set_condition(struct host *h, const char *type)
{
    struct mst_claim_status *status = &host_get(h, MST_KIND_RESOURCE_CLAIM, "p")->u.claim.status;
    status->devices.v = MST_NEW(&h->arena, struct mst_device_status);
    status->devices.n = 1;
    status->devices.v->id = status->allocation->results.v->id;
    status->devices.v->conditions =
        host_conditions(h, &(struct mst_condition){ .type = mst_str_of(type),
                                                    .status = MST_STR("True") });
    host_update(h, MST_KIND_RESOURCE_CLAIM, "p");
}

static void test_binding_conditions(struct mst_test *t)
{
    static const struct {
        const char *condition, *status;
        int seconds;
    } cases[] = { { "Up", "success", 7 }, { "Down", "failure", 7 }, { NULL, "timeout", 600 } };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct world w;
        t_case(t, cases[i].status);
        start(&w, LATE ", {name: b}");
        device_host_pod(w.h, (struct host_pod_spec){ .name = "p" }, "count: 2");
        host_wait(w.h, cases[i].seconds);
        if (cases[i].condition)
            set_condition(w.h, cases[i].condition);
        print(&w);
        const char *labels =
            mst_arena_printf(&w.h->arena,
                             "{driver=\"d.io\",profile=\"default-scheduler\",status=\"%s\"}",
                             cases[i].status)
                .p;
        want(
            t, &w,
            mst_arena_printf(&w.h->arena, "dra_bindingconditions_allocations_total%s 1", labels).p);
        want(t, &w,
             mst_arena_printf(&w.h->arena, "dra_bindingconditions_wait_duration_seconds_sum%s %d",
                              labels, 2 * cases[i].seconds)
                 .p);
        stop(&w);
    }
}

static void test_no_wait_without_conditions(struct mst_test *t)
{
    struct world w;
    start(&w, "{name: a}");
    device_host_pod(w.h, (struct host_pod_spec){ .name = "p" }, "");
    host_run(w.h);
    print(&w);
    t_int(t, host_count(w.h, "bind "), 1);
    t_ok(t, !strstr(w.text.p, "driver=\"d.io\""));
    stop(&w);
}

static void accept_creation(struct host *h, const struct mst_effect *e)
{
    if (e->write.op == MST_WRITE_CREATE)
        host_answer(h, e->id, NULL);
}

static void refuse_creation(struct host *h, const struct mst_effect *e)
{
    if (e->write.op == MST_WRITE_CREATE)
        host_answer(h, e->id, "exceeded quota");
}

static void test_claim_creations(struct mst_test *t)
{
#define CREATES                                                                                    \
    "\ndynamic_resource_allocation_resourceclaim_creates_total{admin_access=\"false\",owner_api_"  \
    "group=\"\",owner_api_kind=\"Pod\",status="
    for (int fails = 0; fails <= 1; fails++) {
        struct world w;
        start(&w, "{name: a}");
        w.h->write = fails ? refuse_creation : accept_creation;
        host_apply(w.h, "apiVersion: v1\nkind: Pod\nmetadata: {name: p, namespace: default}\n"
                        "spec: {containers: [{name: c, image: i, resources: "
                        "{limits: {deviceclass.resource.kubernetes.io/gpu: 1}}}]}");
        host_run(w.h);
        print(&w);
        t_ok(t, strstr(w.text.p, fails ? CREATES "\"failure\"} 1\n" : CREATES "\"success\"} 1\n"));
        stop(&w);
    }
}

static void test_exhausted_budgets(struct mst_test *t)
{
    struct world w;
    start(&w, "{name: a}");
    mst_devices_configure(mst_engine_cluster(w.h->engine)->devices, 0,
                          (struct mst_device_profile){
                              .enabled = true, .search_steps = 1000, .attempt_steps = 1 });
    device_host_pod(w.h, (struct host_pod_spec){ .name = "p" }, "");
    host_run(w.h);
    print(&w);
    t_ok(t, strstr(w.text.p, "\nmuster_device_budget_exhausted_total 1\n"));
    stop(&w);
}

static void test_stuck_accelerators(struct mst_test *t)
{
    struct world w;
    start(&w, "{name: a}");
    host_node(w.h, "g", "nvidia.com/gpu: 8", NULL);
    host_apply(w.h, "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\n"
                    "spec: {nodeName: g, containers: [{name: c, image: i, resources: "
                    "{limits: {nvidia.com/gpu: 4}}}]}\n"
                    "status: {containerStatuses: [{name: c, state: "
                    "{waiting: {reason: ErrImagePull}}}]}");
    host_wait(w.h, 2);
    print(&w);
    t_ok(t, strstr(w.text.p, "\nmuster_stuck_accelerators 4\n"));
    host_remove(w.h, MST_KIND_POD, "p");
    print(&w);
    t_ok(t, strstr(w.text.p, "\nmuster_stuck_accelerators 0\n"));
    stop(&w);
}

MST_TEST_MAIN(T(test_binding_conditions), T(test_no_wait_without_conditions),
              T(test_claim_creations), T(test_exhausted_budgets), T(test_stuck_accelerators))
