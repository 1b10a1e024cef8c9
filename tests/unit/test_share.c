/*
 * test_share.c - team queues in the engine: usage, limits, order, parking and history.
 *
 * Pods request CPUs. A pod or gang named "a1" or "a1-0" is in the queue "a". The host runs the
 * policy's check after every event, which derives all sums and shares again.
 */
#include "backlog/reservation.h"
#include "base/rng.h"
#include "device_host.h"
#include "share/share_internal.h"
#include "tap.h"

#define MINUTES(n) (INT64_C(60) * (n))
#define HELD "NotReadyForScheduling"
#define ANY "namespaces: ['*']"
#define FOREIGN "pod-group.scheduling.sigs.k8s.io/"
#define TEXT(h, ...) mst_arena_printf(&(h)->arena, __VA_ARGS__).p

static void set_queues(struct host *h, const char *queues)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queues, "
                       "namespace: default},\n"
                       " data: {queues.yaml: \"[%s]\"}}",
                       queues));
}

/* Without reclaim, and without the periodic flush, which would hide a lost requeue. */
static struct host *start(const char *args, const char *queues, int cpus)
{
    static char config[400];
    (void)snprintf(config, sizeof(config),
                   "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
                   "profiles: [{pluginConfig: [{name: GangScheduling, args: "
                   "{holdForRestart: 0s, " /* Jobs end here by the deletion of their pods. */
                   "queues: {source: ConfigMap, reclaim: Never, %s}}}]}]\n",
                   args);
    struct host *h = host_with(false, config, NULL);
    h->config.unschedulable_timeout_s = 1000000;
    if (queues)
        set_queues(h, queues);
    if (cpus)
        host_node(h, "n1", TEXT(h, "cpu: %d", cpus), NULL);
    return h;
}

static void pod_in(struct host *h, const char *queue, const char *name, int cpus, const char *spec)
{
    host_apply(
        h, TEXT(h,
                "{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: default,\n"
                " labels: {scheduling.muster/queue: %s}},\n"
                " spec: {containers: [{name: c, image: i, resources: {requests: {cpu: %d}}}], %s}}",
                name, queue, cpus, spec));
}

static void pod(struct host *h, const char *name, int cpus, const char *spec)
{
    pod_in(h, TEXT(h, "%c", name[0]), name, cpus, spec);
}

static void pods(struct host *h, const char *prefix, int count, const char *spec)
{
    for (int i = 0; i < count; i++)
        pod(h, TEXT(h, "%s%d", prefix, i), 1, spec);
}

static void gang(struct host *h, const char *name, int minimum, int count)
{
    host_gang(h, name, minimum, NULL);
    pods(h, TEXT(h, "%s-", name), count, TEXT(h, "schedulingGroup: {podGroupName: %s}", name));
}

static void end(struct host *h, const char *name)
{
    host_remove(h, MST_KIND_POD, name);
    host_wait(h, 2);
}

static struct mst_share_queue queue_of(struct host *h, const char *name)
{
    const struct mst_share_report report = mst_share_report(h->engine, &h->arena);
    uint32_t i = 0;
    while (i < report.queues.n && !mst_str_is(report.queues.v[i].name, name))
        i++;
    mst_assert(i < report.queues.n);
    return report.queues.v[i];
}

/* Of the first resource. */
static struct mst_share_amounts amounts(struct host *h, const char *name)
{
    return queue_of(h, name).amounts[0];
}

static int64_t cpus_of(struct host *h, const char *name)
{
    return amounts(h, name).usage / 1000;
}

static bool has_reason(struct host *h, const char *name, const char *reason)
{
    return mst_str_is(mst_engine_cluster(h->engine)->pods.v[host_pod(h, name)].scheduled.reason,
                      reason);
}

/* ---- limits ---- */

static void test_a_limit_takes_a_minimum_whole_and_members_singly(struct mst_test *t)
{
    struct host *h = start("", "{name: a, limit: {cpu: 3}, " ANY "}", 9);
    gang(h, "a1", 2, 2);
    gang(h, "a2", 2, 4);
    host_wait(h, 5);
    t_int(t, cpus_of(h, "a"), 2);
    t_ok(t, host_saw(h, "pod default/a2-3 " HELD
                        ": queue \"a\" would exceed its limit: cpu requested 2, used 2, limit 3"));
    end(h, "a1-0");
    t_int(t, cpus_of(h, "a"), 3);
    end(h, "a1-1");
    t_int(t, host_count(h, "bind default/a2-"), 3);
    t_int(t, host_count(h, "pod default/a2-3 "), 1);
    t_int(t, queue_of(h, "").stopped_jobs, 1);
    host_free(h);
}

static void test_room_under_a_parent_wakes_one_job(struct mst_test *t)
{
    struct host *h =
        start("", "{name: p, limit: {cpu: 2}, " ANY "}, {name: a, parent: p}, {name: b, parent: p}",
              9);
    pods(h, "a", 10, "");
    host_run(h);
    pods(h, "b", 10, "");
    host_wait(h, MINUTES(30));
    t_int(t, host_count(h, "try "), 20);
    host_forget(h);
    host_delete(h, "a0");
    host_wait(h, 5);
    t_int(t, host_count(h, "try "), 0);
    t_int(t, amounts(h, "p").terminating, 1000);
    end(h, "a0");
    t_int(t, host_count(h, "try "), 1);
    t_ok(t, host_saw(h, "bind default/b0 n1"));
    host_free(h);
}

static void test_edits_apply_at_once_and_evict_nothing(struct mst_test *t)
{
    struct host *h = start("", NULL, 9);
    pods(h, "a", 4, "");
    host_run(h);
    t_ok(t, host_saw(h, "pod default/a0 " HELD ": no valid team queues are defined*"));
    set_queues(h, "{name: a, limit: {cpu: 2}, " ANY "}");
    host_run(h);
    t_int(t, cpus_of(h, "a"), 2);
    set_queues(h, "{name: a, limit: {cpu: 1}, " ANY "}");
    host_wait(h, MINUTES(10));
    t_int(t, cpus_of(h, "a"), 2);
    set_queues(h, "{name: a, " ANY "}");
    host_run(h);
    t_int(t, cpus_of(h, "a"), 4);
    host_free(h);
}

static void test_a_closed_queue_only_replaces_members(struct mst_test *t)
{
    struct host *h = start("", "{name: a, " ANY "}", 9);
    gang(h, "a1", 2, 2);
    host_run(h);
    set_queues(h, "{name: a, closed: true, " ANY "}");
    end(h, "a1-1");
    pod(h, "a1-2", 1, "schedulingGroup: {podGroupName: a1}");
    pod(h, "a2", 1, "");
    host_wait(h, 2);
    t_ok(t, host_saw(h, "bind default/a1-2 n1") && has_reason(h, "a2", HELD));
    t_int(t, amounts(h, "a").demand, 2000);
    pod(h, "a1-3", 1, "schedulingGroup: {podGroupName: a1}");
    pod(h, "a1-4", 1, "schedulingGroup: {podGroupName: a1}");
    host_wait(h, 20);
    t_ok(t, has_reason(h, "a1-3", HELD) && has_reason(h, "a1-4", HELD));
    end(h, "a1-2");
    host_wait(h, 20);
    t_ok(t, host_saw(h, "bind default/a1-3 n1") && has_reason(h, "a1-4", HELD));
    t_int(t, cpus_of(h, "a"), 2);
    host_free(h);
}

static void test_unlent_stays_free(struct mst_test *t)
{
    struct host *h =
        start("", "{name: a, " ANY "}, {name: b, guarantee: {cpu: 2}, unlent: {cpu: 2}, " ANY "}",
              5);
    pods(h, "a", 5, "");
    host_run(h);
    t_int(t, cpus_of(h, "a"), 3);
    t_ok(t, has_reason(h, "a3", HELD));
    pods(h, "b", 2, "");
    host_node(h, "n2", "cpu: 1", NULL);
    host_wait(h, 2);
    t_int(t, cpus_of(h, "b"), 2);
    t_int(t, cpus_of(h, "a"), 4);
    host_free(h);
}

static void test_a_label_moves_only_pending_pods(struct mst_test *t)
{
    struct host *h = start("", "{name: a, limit: {cpu: 1}, " ANY "}, {name: b, " ANY "}", 9);
    pods(h, "a", 3, "");
    host_run(h);
    pod_in(h, "b", "a0", 1, "nodeName: n1");
    pod_in(h, "b", "a2", 1, "");
    host_wait(h, 2);
    t_ok(t, has_reason(h, "a1", HELD) && host_saw(h, "bind default/a2 n1"));
    t_int(t, cpus_of(h, "b"), 1);
    host_free(h);
}

static void daemon_pod(struct host *h, const char *ns)
{
    host_apply(
        h, TEXT(h,
                "{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: %s, ownerReferences:\n"
                " [{apiVersion: apps/v1, kind: DaemonSet, name: d, uid: d, controller: true}]},\n"
                " spec: {nodeName: n1, containers: [{name: c, image: i, resources: {requests: "
                "{cpu: 1}}}],\n"
                " affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
                "{nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, "
                "values: [n1]}]}]}}}}}",
                ns, ns));
}

static void test_an_edit_keeps_node_agents_exempt(struct mst_test *t)
{
    struct host *h = start("", "{name: a, limit: {cpu: 50}, namespaces: [default]}", 9);
    daemon_pod(h, "system");
    t_int(t, amounts(h, "").share, 8000);
    set_queues(h, "{name: a, limit: {cpu: 40}, namespaces: [default]}");
    t_int(t, amounts(h, "").share, 8000);
    host_free(h);
}

static void test_capacity_and_exempt_pods(struct mst_test *t)
{
    struct host *h = start("", "{name: a, limit: {cpu: 50}, namespaces: [default]}", 9);
    host_node(h, "n2", "cpu: 7", "unschedulable: true");
    daemon_pod(h, "system");
    pod(h, "a0", 2, "nodeName: n1, schedulerName: other");
    t_int(t, amounts(h, "").share, 6000);
    pod(h, "a1", 3, "nodeName: n2");
    daemon_pod(h, "default"); /* a tenant could have made that up */
    t_int(t, amounts(h, "").share, 9000);
    t_int(t, cpus_of(h, "a"), 4);
    pod(h, "a2", 12, "");
    pod(h, "a3", 1, "schedulingGates: [{name: g}]");
    t_int(t, amounts(h, "a").demand, 4000);
    host_node(h, "n2", "cpu: 7", NULL);
    t_int(t, amounts(h, "a").demand, 16000);
    pod(h, "a1", 5, "nodeName: n2"); /* resized in place */
    t_int(t, cpus_of(h, "a"), 6);
    h->unchecked = true;
    host_node(h, "n2", "cpu: 7", NULL); /* a heartbeat */
    t_bool(t, h->engine->share->nodes_changed, false);
    host_node(h, "n2", "cpu: 8", NULL);
    t_int(t, amounts(h, "").share, 14000);
    host_free(h);
}

static void test_devices_count_once_and_as_allocated(struct mst_test *t)
{
    struct host *h = start("", "{name: a, limit: {deviceclass/gpu: 3}, " ANY "}", 0);
    host_run(h); /* the first step writes a ConfigMap, which that host would take for a claim */
    device_host_prepare(h);
    device_host_node(h, "n1", "r", "{name: g0}, {name: g1}, {name: g2}, {name: g3}");
    device_host_claim(h, "all", "allocationMode: All");
    pod(h, "a9", 1, "resourceClaims: [{name: c, resourceClaimName: all}]");
    host_run(h);
    t_ok(t, has_reason(h, "a9", HELD));
    end(h, "a9");
    device_host_claim(h, "shared", "count: 2");
    pods(h, "a", 2, "resourceClaims: [{name: c, resourceClaimName: shared}]");
    host_wait(h, 20);
    device_host_claim(h, "own", "count: 2");
    pod(h, "a5", 1, "resourceClaims: [{name: c, resourceClaimName: own}]");
    host_run(h);
    t_int(t, host_count(h, "bind "), 2);
    t_int(t, mst_share_report(h->engine, &h->arena).resources.v[0].capacity, 4);
    end(h, "a0");
    t_ok(t, amounts(h, "a").usage == 2 && has_reason(h, "a5", HELD));
    end(h, "a1");
    t_ok(t, host_saw(h, "bind default/a5 n1"));
    host_free(h);
}

/* ---- order ---- */

static void test_freed_capacity_goes_by_share(struct mst_test *t)
{
    struct host *h =
        start("resources: [cpu]",
              "{name: a, " ANY "}, {name: b, weight: 3, " ANY "}, {name: c, " ANY "}", 8);
    pods(h, "c", 8, "");
    host_run(h);
    pods(h, "a", 8, "");
    host_wait(h, 2);
    for (int i = 0; i < 8; i++)
        gang(h, TEXT(h, "b%d", i), 1, 1);
    host_wait(h, 2);
    host_forget(h);
    for (int i = 0; i < 8; i++)
        end(h, TEXT(h, "c%d", i));
    t_int(t, cpus_of(h, "a"), 2);
    t_int(t, cpus_of(h, "b"), 6);
    t_int(t, host_count(h, "try "), 8);
    host_free(h);
}

static void test_members_above_the_minimum_take_turns(struct mst_test *t)
{
    struct host *h = start("", "{name: a, " ANY "}, {name: b, weight: 3, " ANY "}", 8);
    gang(h, "a1", 0, 8);
    gang(h, "b1", 2, 8);
    host_run(h);
    t_int(t, cpus_of(h, "a"), 2);
    t_int(t, cpus_of(h, "b"), 6);
    t_int(t, host_count(h, "turn"), 0);
    t_ok(t, has_reason(h, "a1-7", "Unschedulable") && has_reason(h, "b1-7", "Unschedulable"));
    host_free(h);
}

/* Each leaf has half of the reservations, but those of a leaf that has its share bind no other. */
static void test_reservations_do_not_undo_weights(struct mst_test *t)
{
    struct host *h = start("", "{name: a, " ANY "}, {name: b, weight: 3, " ANY "}", 8);
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    int64_t sum = 0;
    for (int i = 0; i < 80; i++)
        gang(h, TEXT(h, "%c%d", "ab"[i % 2], i), 1, 1);
    host_wait(h, MINUTES(6));
    t_int(t, mst_reservation_counts_of(h->engine).active, 8);
    for (int ended = 0; ended < 32; ended++) {
        uint32_t row = 0;
        while (!c->pods.v[row].assigned)
            row++;
        end(h, TEXT(h, "%.*s", MST_ARG(c->pods.v[row].name)));
        sum += cpus_of(h, "b");
    }
    t_int(t, sum, 32 * 6);
    host_free(h);
}

static void test_entitlement_then_queue_priority_outrank_pods(struct mst_test *t)
{
    struct host *h = start("",
                           "{name: a, " ANY "}, {name: b, priority: 1, " ANY
                           "}, {name: c, guarantee: {cpu: 1}, " ANY "}",
                           3);
    pods(h, "a", 3, "priorityClassName: never9");
    pods(h, "b", 3, "");
    pods(h, "c", 3, "");
    host_run(h);
    t_int(t, cpus_of(h, "c"), 1);
    t_int(t, cpus_of(h, "b"), 2);
    host_free(h);
}

static void keep_usage(struct host *h, const struct mst_effect *e)
{
    if (e->object_kind == MST_KIND_CONFIG_MAP)
        h->extend_ctx = (void *)mst_arena_str(&h->arena, e->write.json.body).p;
}

static void test_history_orders_and_survives_a_restart(struct mst_test *t)
{
    struct host *h = start("usageHalfLife: 1h", "{name: a, " ANY "}, {name: b, " ANY "}", 2);
    h->write = keep_usage;
    pod(h, "a0", 2, "");
    host_wait(h, MINUTES(60));
    t_int(t, queue_of(h, "a").history * 1e6 + 0.5, 500000);
    host_remove(h, MST_KIND_POD, "a0");
    host_wait(h, MINUTES(30));
    t_int(t, queue_of(h, "a").history * 1e6 + 0.5, 353553);
    t_int(t, host_count(h, "update muster-queue-usage") <= 3, true);
    host_apply(h, h->extend_ctx);
    host_restart(h);
    pod(h, "a1", 2, "");
    pod(h, "b1", 2, "");
    host_run(h);
    t_int(t, queue_of(h, "a").history * 1e6 + 0.5, 353553);
    t_ok(t, host_saw(h, "bind default/b1 n1"));
    host_apply(h, "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queue-usage, "
                  "namespace: default},\n"
                  " data: {usage.json: '{\"time\": 1, \"queues\": {\"a\": [-1, 0]}}'}}");
    host_restart(h);
    host_run(h);
    t_int(t, host_count(h, "InvalidQueueUsage"), 1);
    t_int(t, queue_of(h, "a").history * 1e6, 0);
    host_free(h);
}

static void test_the_history_of_the_largest_tree_is_read(struct mst_test *t)
{
    struct host *h = start("usageHalfLife: 1h", "{name: a, " ANY "}", 2);
    MST_AUTO(mst_buf) queues = { 0 };
    for (int i = 0; i < MST_TEAMS_MAX; i++)
        mst_buf_printf(&queues, "\"q%d\": [1, 1], ", i);
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queue-usage, "
                       "namespace: default},\n data: {usage.json: "
                       "'{\"time\": 1, \"queues\": {%.*s\"default\": [1, 1]}}'}}",
                       MST_ARG(mst_buf_span(&queues))));
    host_restart(h);
    host_run(h);
    t_int(t, host_count(h, "InvalidQueueUsage"), 0);
    host_free(h);
}

/* ---- reservations ---- */

static void test_a_gang_reserves_room_under_its_limit(struct mst_test *t)
{
    struct host *h = start("", "{name: a, limit: {cpu: 3}, " ANY "}", 9);
    pods(h, "a", 3, "activeDeadlineSeconds: 3000");
    host_run(h);
    gang(h, "a-huge", 4, 4);
    gang(h, "a-big", 3, 3);
    host_wait(h, MINUTES(6));
    end(h, "a0");
    pod(h, "a-long", 1, "");
    pod(h, "a-short", 1, "activeDeadlineSeconds: 600");
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a-short n1") && has_reason(h, "a-long", HELD));
    t_int(t, host_count(h, "reserved 3 for default/a-big") > 0, true);
    t_int(t, mst_reservation_counts_of(h->engine).active, 0);
    end(h, "a1");
    end(h, "a2");
    end(h, "a-short");
    t_int(t, host_count(h, "bind default/a-big"), 3);
    end(h, "a-big-0");
    t_ok(t, host_saw(h, "bind default/a-long n1"));
    host_free(h);
}

/* The gang fits its own limit and its parent's, but never beside what `b` does not lend. */
static void test_a_gang_that_unlent_amounts_stop_reserves_no_room(struct mst_test *t)
{
    static const char *const limits[][2] = { { "3", "9" }, { "9", "3" } };
    for (size_t i = 0; i < MST_COUNT(limits); i++) {
        struct host *h = start("", NULL, 4);
        set_queues(h, TEXT(h,
                           "{name: p, limit: {cpu: %s}, " ANY "}, "
                           "{name: a, parent: p, limit: {cpu: %s}}, "
                           "{name: b, parent: p, guarantee: {cpu: 2}, unlent: {cpu: 2}}",
                           limits[i][0], limits[i][1]));
        pods(h, "a", 1, "activeDeadlineSeconds: 3000");
        host_run(h);
        gang(h, "a-big", 3, 3);
        host_wait(h, MINUTES(6));
        end(h, "a0");
        pod(h, "a-long", 1, "");
        host_wait(h, 2);
        t_ok(t, host_saw(h, "bind default/a-long n1"));
        host_free(h);
    }
}

static void test_nodes_are_reserved_only_while_a_job_can_backfill(struct mst_test *t)
{
    struct host *h = start("", "{name: a, limit: {cpu: 4}, " ANY "}", 3);
    pods(h, "a", 3, "activeDeadlineSeconds: 3000");
    host_run(h);
    gang(h, "a-big", 3, 3);
    host_wait(h, MINUTES(6));
    host_gang(h, "a-short", 1, NULL);
    pod(h, "a-short-0", 1, "activeDeadlineSeconds: 1217, schedulingGroup: {podGroupName: a-short}");
    host_wait(h, MINUTES(6));
    t_int(t, mst_reservation_counts_of(h->engine).active, 1);
    for (int i = 0; i < 200 && mst_reservation_counts_of(h->engine).active; i++) {
        const int64_t deadline = mst_engine_deadline(h->engine, h->now);
        h->now = deadline - 1;
        t_ok(t, !host_step(h));
        h->now = deadline;
        host_run(h);
    }
    t_ok(t, has_reason(h, "a-short-0", HELD));
    host_free(h);
}

/* Every plan and every cached right follows the ledger's generation. */
static void test_only_an_update_of_its_terms_changes_a_job(struct mst_test *t)
{
    struct host *h = start("", "{name: a, " ANY "}", 2);
    pod(h, "a0", 2, "");
    host_wait(h, 2);
    gang(h, "a1", 2, 2);
    for (int i = 0; i < 2; i++)
        host_apply(h, TEXT(h,
                           "{apiVersion: v1, kind: Pod, metadata: {name: a2-%d, namespace: default,"
                           " labels: {scheduling.muster/queue: a, " FOREIGN "name: a2, " FOREIGN
                           "min-available: '2'}}, spec: {containers: [{name: c, image: i, "
                           "resources: {requests: {cpu: 1}}}]}}",
                           i));
    host_wait(h, MINUTES(10));
    const uint64_t before = mst_ledger_of(h->engine)->generation;
    host_update(h, MST_KIND_POD_GROUP, "a1");
    host_update(h, MST_KIND_POD, "a2-0");
    host_wait(h, 2);
    t_int(t, mst_ledger_of(h->engine)->generation, before);
    host_gang(h, "a1", 1, NULL);
    t_ok(t, mst_ledger_of(h->engine)->generation > before);
    host_free(h);
}

static void test_a_full_queue_reserves_no_nodes(struct mst_test *t)
{
    struct host *h = start("", "{name: a, limit: {cpu: 4}, " ANY "}, {name: b, " ANY "}", 4);
    pods(h, "b", 4, "");
    host_run(h);
    gang(h, "a1", 4, 4);
    pod(h, "a2", 4, "");
    pod(h, "a3", 4, "");
    host_wait(h, MINUTES(6));
    t_int(t, mst_reservation_counts_of(h->engine).active, 1);
    host_node(h, "n2", "cpu: 1", NULL);
    host_wait(h, 5);
    t_ok(t, has_reason(h, "a1-0", "Unschedulable") && queue_of(h, "a").stopped_jobs == 2);
    pod(h, "a4", 1, "nodeName: n2");
    host_wait(h, 2);
    t_int(t, mst_reservation_counts_of(h->engine).active, 0);
    t_ok(t, has_reason(h, "a1-0", HELD) && queue_of(h, "a").stopped_jobs == 3);
    host_free(h);
}

/* The last leader ended between two bindings. Queue b is entitled, and its gang may reserve. */
static void test_a_partly_bound_gang_goes_before_other_queues(struct mst_test *t)
{
    for (int reserves = 0; reserves < 2; reserves++) {
        struct host *h =
            start("", "{name: a, " ANY "}, {name: b, guarantee: {cpu: 2}, " ANY "}", 2);
        gang(h, "b", 1 + reserves, 1 + reserves);
        pod(h, "a0", 2, "nodeName: n1");
        host_wait(h, reserves ? MINUTES(6) : 1);
        t_bool(t, host_saw(h, "group default/b True Waiting*"), reserves);
        host_remove(h, MST_KIND_POD, "a0");
        gang(h, "a", 2, 1);
        pod(h, "a-bound", 1, "nodeName: n1, schedulingGroup: {podGroupName: a}");
        host_restart(h);
        host_wait(h, 2);
        t_ok(t, host_saw(h, "bind default/a-0 n1"));
        t_int(t, host_count(h, "bind "), 1);
        host_free(h);
    }
}

static void count_release(struct host *h, const struct mst_effect *e)
{
    if (e->object_kind != MST_KIND_RESOURCE_CLAIM)
        return;
    mst_buf_printf(&h->log, "write %.*s\n", MST_ARG(e->write.json.body));
    host_answer(h, e->id, "refused");
}

/* A failed binding has left the claim allocated, and its pod is stopped by a limit, or held. */
static void test_claims_are_released_without_an_attempt(struct mst_test *t)
{
    for (int held = 0; held < 2; held++) {
        struct host *h = start("", "{name: a, limit: {cpu: 1}, " ANY "}", 9);
        h->write = count_release;
        pod(h, "a0", 1, "nodeName: n1");
        host_gang(h, "g", 1 + held, NULL);
        pod(h, "a1", 1,
            "schedulingGroup: {podGroupName: g}, resourceClaims: [{name: d, resourceClaimName: "
            "c}]");
        host_apply(
            h, TEXT(h,
                    DRA_KIND
                    "ResourceClaim\nmetadata: {name: c, namespace: default}\n"
                    "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu}}]}}\n"
                    "status: {allocation: {devices: {results: [{request: r, driver: d.io, pool: p, "
                    "device: d0}]}}, "
                    "reservedFor: [{resource: pods, name: a1, uid: '%.*s'}]}",
                    MST_ARG(host_get(h, MST_KIND_POD, "a1")->u.meta.uid)));
        host_wait(h, 1);
        t_int(t, host_count(h, "\"allocation\":null"), !held);
        host_wait(h, 14);
        for (int round = 0; round < 2; round++) {
            host_forget(h);
            host_wait(h, 10);
            t_int(t, host_count(h, "\"allocation\":null"), 1);
        }
        device_host_deallocate(h, "c");
        host_forget(h);
        host_wait(h, 60);
        t_int(t, host_count(h, "write "), 0);
        host_free(h);
    }
}

static void test_each_leaf_gets_a_first_reservation(struct mst_test *t)
{
    struct host *h = start("", "{name: a, " ANY "}, {name: b, " ANY "}, {name: c, " ANY "}", 30);
    pods(h, "c", 30, "");
    host_run(h);
    for (int i = 0; i < 10; i++)
        gang(h, TEXT(h, "a%d", i), 2, 2);
    host_wait(h, MINUTES(6));
    gang(h, "b0", 2, 2);
    host_wait(h, MINUTES(6));
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    t_int(t, mst_reservation_counts_of(h->engine).active, 8);
    t_ok(t, mst_reservation_is_held(h->engine, mst_group_ref(c, host_group(h, "b0"))));
    t_ok(t, !mst_reservation_is_held(h->engine, mst_group_ref(c, host_group(h, "a7"))));
    host_free(h);
}

/* ---- random trees ---- */

enum { TEAMS = 8, JOBS = 24 };

static const char *random_tree(struct host *h, struct mst_rng *rng)
{
    const char *text = "";
    for (int i = 0; i < TEAMS; i++) {
        const int parent = (int)mst_rng_below(rng, 4), guarantee = (int)mst_rng_below(rng, 4);
        text = TEXT(h, "%s{name: %c, " ANY ", weight: %d", text, 'a' + i,
                    1 + (int)mst_rng_below(rng, 3));
        if (parent < MST_MIN(i, 3))
            text = TEXT(h, "%s, parent: %c", text, 'a' + parent);
        if (!mst_rng_below(rng, 3))
            text = TEXT(h, "%s, limit: {cpu: %d}", text, guarantee + (int)mst_rng_below(rng, 6));
        text = TEXT(h, "%s, guarantee: {cpu: %d}, unlent: {cpu: %d}, priority: %d}, ", text,
                    guarantee, guarantee && !mst_rng_below(rng, 6), !mst_rng_below(rng, 4));
    }
    return text;
}

/* No limit is exceeded, and no pod waits that both its queues and the node have room for. */
static void check_settled(struct mst_test *t, struct host *h)
{
    const struct mst_share_report report = mst_share_report(h->engine, &h->arena);
    const struct mst_cluster *c = mst_engine_cluster(h->engine);
    for (uint32_t i = 0; i < report.queues.n; i++)
        t_ok(t, report.queues.v[i].amounts->usage <= report.queues.v[i].amounts->limit);
    for (uint32_t row = 0; row < c->pods.n; row++) {
        const struct mst_pod_row *p = &c->pods.v[row];
        if (!p->live || p->assigned || p->group != MST_ROW_NONE ||
            mst_share_verdict(h->engine, mst_pod_ref(row), &h->arena).stop != MST_STOP_NONE)
            continue;
        t_ok(t, mst_cluster_usage(c, p->usage)->amounts.v->amount >
                    mst_nodes_free(&c->nodes, MST_RES_CPU, 0));
    }
}

static void test_random_trees(struct mst_test *t)
{
    for (uint64_t seed = 1; seed <= 40 && !t->failures; seed++) {
        struct mst_rng rng;
        int members[JOBS] = { 0 }; /* -1: a standalone pod */
        mst_rng_init(&rng, seed);
        struct host *h = start("", NULL, 12);
        t_case(t, TEXT(h, "seed %d", (int)seed));
        set_queues(h, random_tree(h, &rng));
        for (int step = 0; step < 80; step++) {
            const int job = (int)mst_rng_below(&rng, JOBS), size = 1 + (int)mst_rng_below(&rng, 3);
            const char *name = TEXT(h, "%c%d", 'a' + job % TEAMS, job);
            for (int i = 0; i < members[job]; i++)
                host_remove(h, MST_KIND_POD, TEXT(h, "%s-%d", name, i));
            if (members[job])
                host_remove(h, members[job] < 0 ? MST_KIND_POD : MST_KIND_POD_GROUP, name);
            members[job] = members[job] ? 0 : job % 3 ? -1 : size + 1;
            if (members[job] < 0)
                pod(h, name, size, "");
            else if (members[job])
                gang(h, name, size, size + 1);
            host_wait(h, 2);
            host_forget(h);
            check_settled(t, h);
        }
        t_case(t, "");
        host_free(h);
    }
}

MST_TEST_MAIN(
    T(test_a_limit_takes_a_minimum_whole_and_members_singly),
    T(test_room_under_a_parent_wakes_one_job), T(test_edits_apply_at_once_and_evict_nothing),
    T(test_a_closed_queue_only_replaces_members), T(test_unlent_stays_free),
    T(test_a_label_moves_only_pending_pods), T(test_capacity_and_exempt_pods),
    T(test_an_edit_keeps_node_agents_exempt), T(test_devices_count_once_and_as_allocated),
    T(test_freed_capacity_goes_by_share), T(test_entitlement_then_queue_priority_outrank_pods),
    T(test_history_orders_and_survives_a_restart), T(test_the_history_of_the_largest_tree_is_read),
    T(test_a_gang_reserves_room_under_its_limit),
    T(test_a_gang_that_unlent_amounts_stop_reserves_no_room),
    T(test_only_an_update_of_its_terms_changes_a_job), T(test_a_full_queue_reserves_no_nodes),
    T(test_nodes_are_reserved_only_while_a_job_can_backfill),
    T(test_each_leaf_gets_a_first_reservation), T(test_members_above_the_minimum_take_turns),
    T(test_a_partly_bound_gang_goes_before_other_queues),
    T(test_claims_are_released_without_an_attempt), T(test_reservations_do_not_undo_weights),
    T(test_random_trees))
