/* Gang health where the simulator cannot reach: a second watch, restarts and failed evictions. */
#include "engine_helper.h"
#include "health/health.h"
#include "tap.h"

#define CONFIG                                                                                     \
    "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"               \
    "profiles: [{pluginConfig: [{name: GangScheduling, args: {releaseBrokenAfter: 1m}}]}]\n"

static struct host *running_pair(void)
{
    struct host *h = host_with(false, CONFIG, NULL);
    host_node(h, "n1", "cpu: 2", NULL);
    host_gang(h, "g", 2, NULL);
    host_add(h, (struct host_pod_spec){ .name = "a", .group = "g" });
    host_add(h, (struct host_pod_spec){ .name = "b", .group = "g" });
    host_wait(h, 5);
    return h;
}

static mst_health_state state_of(struct host *h)
{
    return mst_health_of(h->engine, host_group(h, "g"));
}

static void set_stale(struct host *h, bool stale)
{
    const struct mst_event event = { .kind = MST_EVENT_SUCCESS_WATCH, .gone = stale };
    mst_engine_event(h->engine, &event, h->now);
}

static void test_watches_deliver_in_any_order(struct mst_test *t)
{
    for (int success_first = 0; success_first < 2; success_first++) {
        struct host *h = running_pair();
        struct mst_object done = *host_get(h, MST_KIND_POD, "a");
        done.u.pod.status.phase = mst_sym_of_text(h->syms, "Succeeded");
        if (success_first)
            host_send(h, MST_EVENT_SUCCEEDED, &done);
        host_wait(h, 5);
        host_update(h, MST_KIND_POD, "a");
        host_wait(h, 5);
        host_remove(h, MST_KIND_POD, "a");
        host_wait(h, 5);
        if (!success_first)
            host_send(h, MST_EVENT_SUCCEEDED, &done);
        host_wait(h, 600);
        t_int(t, state_of(h), MST_HEALTH_COMPLETING);
        t_ok(t, !host_saw(h, "evict *"));
        host_free(h);
    }
}

/* Another leader has bound the pod, and the main watch still shows it as pending. */
static void test_a_success_may_precede_the_binding(struct mst_test *t)
{
    struct host *h = host_with(false, CONFIG, NULL);
    host_gang(h, "g", 2, NULL);
    host_add(h, (struct host_pod_spec){ .name = "a", .group = "g" });
    host_add(h, (struct host_pod_spec){ .name = "b", .group = "g" });
    struct mst_object done = *host_get(h, MST_KIND_POD, "a");
    done.u.pod.spec.node_name = mst_sym_of_text(h->syms, "n1");
    done.u.pod.status.phase = mst_sym_of_text(h->syms, "Succeeded");
    host_send(h, MST_EVENT_SUCCEEDED, &done);
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    t_ok(t, !c->pods.v[host_pod(h, "a")].succeeded);
    host_node(h, "n1", "cpu: 2", NULL);
    host_wait(h, 5);
    t_ok(t, host_saw(h, "bind default/b n1"));
    t_ok(t, c->pods.v[host_pod(h, "a")].succeeded);
    host_free(h);
}

static void test_stale_watch_defers_both_decisions(struct mst_test *t)
{
    struct host *h = running_pair();
    set_stale(h, true);
    host_remove(h, MST_KIND_POD, "a");
    host_wait(h, 600);
    t_int(t, state_of(h), MST_HEALTH_RUNNING);
    set_stale(h, false);
    host_wait(h, 11);
    t_int(t, state_of(h), MST_HEALTH_BROKEN);
    set_stale(h, true);
    host_wait(h, 600);
    t_ok(t, !host_saw(h, "evict *"));
    set_stale(h, false);
    host_wait(h, 11);
    t_ok(t, host_saw(h, "evict default/b *"));
    host_free(h);
}

static void test_failed_release_is_retried(struct mst_test *t)
{
    struct host *h = running_pair();
    h->evictions = HOST_BINDS_FAIL;
    host_remove(h, MST_KIND_POD, "a");
    host_wait(h, 100);
    t_ok(t, host_saw(h, "evict default/b *") && !host_saw(h, "event default/b GangReleased*"));
    h->evictions = HOST_BINDS_WORK;
    host_wait(h, 61);
    t_ok(t, host_saw(h, "event default/b GangReleased*"));
    host_free(h);
}

static void test_a_release_awaits_the_watch_of_a_binding(struct mst_test *t)
{
    for (int refused_first = 0; refused_first < 2; refused_first++) {
        struct host *h = running_pair();
        host_remove(h, MST_KIND_POD, "a");
        host_wait(h, 60);
        h->binds = refused_first ? HOST_BINDS_FAIL : HOST_BINDS_HANG;
        host_add(h, (struct host_pod_spec){ .name = "c", .group = "g" });
        host_wait(h, 5);
        h->binds = HOST_BINDS_HANG;
        host_wait(h, 15);
        if (refused_first)
            host_answer(h, h->last_bind.id, NULL);
        host_wait(h, 30);
        host_bind(h, "c", "n1");
        host_wait(h, 60);
        t_ok(t, !host_saw(h, "evict *"));
        t_int(t, state_of(h), MST_HEALTH_RUNNING);
        host_free(h);
    }
}

static void test_a_binding_that_is_retried_delays_no_release(struct mst_test *t)
{
    struct host *h = running_pair();
    host_remove(h, MST_KIND_POD, "a");
    h->binds = HOST_BINDS_FAIL;
    host_add(h, (struct host_pod_spec){ .name = "c", .group = "g" });
    host_wait(h, 5);
    h->binds = HOST_BINDS_HANG;
    host_wait(h, 100);
    t_ok(t, host_saw(h, "evict default/b *"));
    host_free(h);
}

/* A new leader finds a gang that has been Broken for 40 s. */
static void test_restart_continues_only_our_gangs(struct mst_test *t)
{
    for (int ours = 0; ours < 2; ours++) {
        struct host *h = host_with(false, CONFIG, NULL);
        h->now += 100 * HOST_SECOND;
        host_node(h, "n1", "cpu: 2", NULL);
        host_gang(h, "g", 2, NULL);
        host_add(h, (struct host_pod_spec){ .name = "b",
                                            .group = "g",
                                            .more = ours ? "nodeName: n1"
                                                         : "nodeName: n1, schedulerName: other" });
        struct mst_condition conditions[] = {
            { .type = MST_STR("PodGroupInitiallyScheduled"), .status = MST_STR("True") },
            { .type = MST_STR(MST_COND_HEALTHY),
              .status = MST_STR("False"),
              .reason = MST_STR("Broken"),
              .last_transition = { .unix_s = h->now / HOST_SECOND - 40, .set = true } },
        };
        host_get(h, MST_KIND_POD_GROUP, "g")->u.group.conditions =
            (mst_conditions){ conditions, 2 };
        host_update(h, MST_KIND_POD_GROUP, "g");
        host_wait(h, 18);
        t_ok(t, !host_saw(h, "evict *"));
        host_wait(h, 3);
        t_bool(t, host_saw(h, "evict default/b *"), ours);
        t_bool(t, host_saw(h, "group *"), ours);
        host_free(h);
    }
}

MST_TEST_MAIN(T(test_watches_deliver_in_any_order), T(test_a_success_may_precede_the_binding),
              T(test_stale_watch_defers_both_decisions), T(test_failed_release_is_retried),
              T(test_a_release_awaits_the_watch_of_a_binding),
              T(test_a_binding_that_is_retried_delays_no_release),
              T(test_restart_continues_only_our_gangs))
