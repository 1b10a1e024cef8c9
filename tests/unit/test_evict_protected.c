/* A job takes other victims if the API server keeps denying the deletion of the best one. */
#include "context/context.h"
#include "engine_helper.h"
#include "rules/rules.h"
#include "tap.h"

static const char *const gates[] = { NULL, "SchedulerAsyncPreemption=false" };

static void add_victim(struct host *h, const char *name, int priority)
{
    const char *node = mst_arena_printf(&h->arena, "node-%s", name).p;
    host_node(h, node, "cpu: 1", NULL);
    host_add(h,
             (struct host_pod_spec){ .name = name,
                                     .priority = priority,
                                     .more = mst_arena_printf(&h->arena, "nodeName: %s", node).p });
}

/* Pods a, b and c fill a node each, and go in that order. The deletion of a is refused. */
static struct host *full_cluster(const char *gate)
{
    struct host *h = host_with(false, NULL, gate);
    h->rehearses = true;
    host_restart(h);
    add_victim(h, "a", 1);
    add_victim(h, "b", 2);
    add_victim(h, "c", 3);
    h->protected_pod = "a";
    host_run(h);
    host_forget(h);
    return h;
}

static void submit(struct host *h, const char *name, const char *group)
{
    host_add(h, (struct host_pod_spec){ .name = name, .group = group, .priority = 9 });
    host_run(h);
}

static void fail_probe(struct host *h, bool denied)
{
    const struct mst_event event = { .kind = MST_EVENT_EFFECT_FAILED,
                                     .effect_id = h->last_rehearsal,
                                     .survives = denied,
                                     .reason = MST_STR("no") };
    mst_engine_event(h->engine, &event, h->now);
    mst_engine_check(h->engine);
    host_run(h);
}

/* The first and the last of these probes are so many seconds apart. */
static void fail_probes(struct host *h, int seconds, bool denied)
{
    fail_probe(h, denied);
    for (int i = 0; i < seconds; i++) {
        host_wait(h, 1);
        fail_probe(h, denied);
    }
}

static void test_a_pod_takes_another_victim(struct mst_test *t)
{
    for (size_t i = 0; i < 2 * MST_COUNT(gates); i++) {
        const bool on = i < MST_COUNT(gates);
        struct host *h = full_cluster(gates[i % MST_COUNT(gates)]);
        t_case(t, on ? "with the rule" : "without it");
        h->engine->cluster.rules->off = on ? 0 : UINT64_C(1) << MST_RULE_protected_victim_last;
        submit(h, "high", NULL);
        fail_probes(h, 9, true);
        t_int(t, host_count(h, "evict default/"), 0);
        host_wait(h, 1);
        fail_probe(h, true);
        t_int(t, host_count(h, "evict default/"), on);
        t_bool(t, host_saw(h, "evict default/b *"), on);
        if (on) {
            host_remove(h, MST_KIND_POD, "b");
            host_wait(h, 11);
            t_ok(t, host_saw(h, "bind default/high node-b"));
            t_int(t, h->engine->refused_evictions.n, 0);
        }
        host_free(h);
    }
}

static void test_a_gang_replaces_only_the_protected_victim(struct mst_test *t)
{
    struct host *h = full_cluster(NULL);
    host_gang(h, "high", 2, "priorityClassName: p9");
    submit(h, "h0", "high");
    submit(h, "h1", "high");
    fail_probes(h, 10, true);
    t_int(t, host_count(h, "evict default/"), 2);
    t_ok(t, host_saw(h, "evict default/b *") && host_saw(h, "evict default/c *"));
    host_free(h);
}

static void test_an_outage_costs_no_other_victim(struct mst_test *t)
{
    struct host *h = full_cluster(NULL);
    submit(h, "high", NULL);
    fail_probes(h, 120, false);
    t_case(t, "denials between outages do not add up");
    for (int i = 0; i < 3; i++) {
        fail_probes(h, 9, true);
        fail_probes(h, 5, false);
    }
    t_int(t, host_count(h, "evict default/"), 0);
    h->protected_pod = NULL;
    host_answer(h, h->last_rehearsal, NULL);
    host_run(h);
    t_int(t, host_count(h, "evict default/"), 1);
    t_ok(t, host_saw(h, "evict default/a *"));
    host_free(h);
}

/* Pod a becomes protected, and the rehearsal of the next victim is refused. */
static void pass_over(struct host *h, const char *next)
{
    fail_probes(h, 9, true);
    host_wait(h, 1);
    h->protected_pod = next;
    fail_probe(h, true);
}

static void test_several_protected_pods_in_a_row(struct mst_test *t)
{
    struct host *h = full_cluster(NULL);
    submit(h, "high", NULL);
    pass_over(h, "b");
    t_ok(t, host_saw(h, "event default/high EvictionRefused: cannot evict pod default/b*"));
    t_int(t, host_count(h, "evict default/"), 0);
    fail_probes(h, 10, true);
    t_int(t, host_count(h, "evict default/"), 1);
    t_ok(t, host_saw(h, "evict default/c *"));
    t_int(t, host_count(h, "rehearse "), 3);
    host_free(h);
}

static void test_with_all_protected_each_is_probed_in_turn(struct mst_test *t)
{
    struct host *h = full_cluster(NULL);
    submit(h, "high", NULL);
    pass_over(h, "b");
    pass_over(h, "c");
    fail_probes(h, 10, true);
    host_forget(h);
    fail_probes(h, 29, true);
    t_int(t, host_count(h, "probe default/a\n"), 10);
    t_int(t, host_count(h, "probe default/b\n"), 10);
    t_int(t, host_count(h, "rehearse ") + host_count(h, "nominated []"), 0);
    t_case(t, "once the policy has gone, the best victim goes");
    h->protected_pod = NULL;
    host_answer(h, h->last_rehearsal, NULL);
    host_run(h);
    t_int(t, host_count(h, "evict default/"), 1);
    t_ok(t, host_saw(h, "evict default/a *"));
    host_free(h);
}

/* A policy may have gone by then, and nothing probes for a job that has found other victims. */
static void test_another_job_tries_the_pod_itself(struct mst_test *t)
{
    struct host *h = full_cluster(NULL);
    submit(h, "high", NULL);
    fail_probes(h, 10, true);
    t_ok(t, host_saw(h, "evict default/b *"));
    h->protected_pod = NULL;
    submit(h, "other", NULL);
    t_ok(t, host_saw(h, "evict default/a *"));
    t_int(t, host_count(h, "evict default/"), 2);
    host_free(h);
}

static void test_a_gang_that_has_started_forgets_them(struct mst_test *t)
{
    struct host *h = full_cluster(NULL);
    host_gang(h, "high", 1, "priorityClassName: p9");
    submit(h, "h0", "high");
    fail_probes(h, 10, true);
    host_remove(h, MST_KIND_POD, "b");
    host_wait(h, 11);
    t_ok(t, host_saw(h, "bind default/h0 node-b"));
    h->protected_pod = NULL;
    submit(h, "h1", "high");
    t_ok(t, host_saw(h, "evict default/a *"));
    host_free(h);
}

static void test_a_budget_is_violated_before_the_job_waits(struct mst_test *t)
{
    struct host *h = full_cluster(NULL);
    host_remove(h, MST_KIND_POD, "c");
    host_remove(h, MST_KIND_NODE, "node-c");
    host_apply(h, "{apiVersion: v1, kind: Pod, metadata: {name: b, labels: {app: b}},\n"
                  " spec: {nodeName: node-b, priorityClassName: p2,\n"
                  "  containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]}}\n---\n"
                  "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b},\n"
                  " spec: {selector: {matchLabels: {app: b}}}, status: {disruptionsAllowed: 0}}");
    submit(h, "high", NULL);
    fail_probes(h, 10, true);
    t_ok(t, host_saw(h, "evict default/b *"));
    host_free(h);
}

MST_TEST_MAIN(T(test_a_pod_takes_another_victim), T(test_a_gang_replaces_only_the_protected_victim),
              T(test_an_outage_costs_no_other_victim), T(test_several_protected_pods_in_a_row),
              T(test_with_all_protected_each_is_probed_in_turn),
              T(test_another_job_tries_the_pod_itself),
              T(test_a_gang_that_has_started_forgets_them),
              T(test_a_budget_is_violated_before_the_job_waits))
