/*
 * test_provision.c - ProvisioningRequests over time and across leaders. A pod fills a node.
 */
#include "engine_helper.h"
#include "tap.h"

#define WAITING "WaitingForCapacity"
#define UNSCHEDULABLE "Unschedulable"

/* The request that exists; "" if there is none. */
static char request[64];

static void serve(struct host *h, const struct mst_effect *e)
{
    const bool creates = e->write.op == MST_WRITE_CREATE;
    host_answer(h, e->id, NULL);
    if (e->object_kind != MST_KIND_PROVISIONING_REQUEST)
        return;
    if (creates) {
        (void)snprintf(request, sizeof(request), "%.*s", MST_ARG(e->name));
        host_apply(h, mst_arena_str(&h->arena, e->write.json.body).p);
        host_get(h, e->object_kind, request)->u.meta.created =
            (struct mst_time){ .unix_s = h->now / HOST_SECOND, .set = true };
    } else {
        host_remove(h, e->object_kind, request);
        request[0] = '\0';
    }
}

static void answer_with(struct host *h, const char *type, const char *status, const char *reason)
{
    host_get(h, MST_KIND_PROVISIONING_REQUEST, request)->u.provisioning.conditions =
        host_conditions(h, &(struct mst_condition){ .type = mst_str_of(type),
                                                    .status = mst_str_of(status),
                                                    .reason = mst_str_of(reason),
                                                    .message = MST_STR("because") });
    host_update(h, MST_KIND_PROVISIONING_REQUEST, request);
    host_run(h);
}

static void answer(struct host *h, const char *type, const char *status)
{
    answer_with(h, type, status, "Why");
}

static void refuse(struct host *h)
{
    answer_with(h, "Provisioned", "False", "CapacityIsNotFound");
}

/* A gang of three that has a request. */
static struct host *waiting_gang(void)
{
    struct host *h = host_with(
        false,
        "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
        "profiles: [{pluginConfig: [{name: GangScheduling, args: {provisioningClassName: c}}]}]\n",
        NULL);
    h->config.unschedulable_timeout_s = 100000; /* it would hide lost events */
    h->write = serve;
    host_node(h, "tiny", "cpu: 1m", NULL);
    host_gang(h, "g", 3, NULL);
    for (int i = 0; i < 3; i++)
        host_add(h, (struct host_pod_spec){ .name = mst_arena_printf(&h->arena, "g%d", i).p,
                                            .group = "g" });
    host_run(h);
    return h;
}

/* The reason of all members as the API server has it. */
static struct mst_str reason_after(struct host *h, int64_t seconds)
{
    host_wait(h, seconds);
    const struct mst_str first = host_get(h, MST_KIND_POD, "g0")->u.pod.status.conditions.v->reason;
    const struct mst_str last = host_get(h, MST_KIND_POD, "g2")->u.pod.status.conditions.v->reason;
    return mst_str_eq(first, last) ? first : MST_STR("mixed");
}

static void test_unmet_request_expires(struct mst_test *t)
{
    static const struct {
        const char *status; /* of Provisioned */
        int hidden_s;
        const char *event;
    } cases[] = {
        { NULL, 300, "no answer within provisioningTimeout" },
        { "False", 300, "Why: because" },
        { "True", 1200, "provisioned, but the gang still does not fit" },
    };
    for (size_t i = 0; i < 2 * MST_COUNT(cases); i++) {
        const bool restarts = i % 2;
        t_case(t, cases[i / 2].event);
        struct host *h = waiting_gang();
        if (cases[i / 2].status)
            answer(h, "Provisioned", cases[i / 2].status);
        t_str(t, reason_after(h, 200), WAITING);
        t_int(t, host_count(h, "NotProvisioned"), i / 2 == 1);
        if (restarts)
            host_restart(h);
        t_str(t, reason_after(h, cases[i / 2].hidden_s - 201), WAITING);
        t_str(t, reason_after(h, 2), UNSCHEDULABLE);
        t_ok(t, host_count(h, cases[i / 2].event) && !request[0]);
        if (restarts)
            host_restart(h);
        t_str(t, reason_after(h, 298), UNSCHEDULABLE);
        t_ok(t, !request[0]);
        t_str(t, reason_after(h, 2), WAITING);
        t_ok(t, request[0]);
        t_ok(t, !strstr(host_get(h, MST_KIND_POD, "g0")->u.pod.status.conditions.v->message.p,
                        "not before"));
        host_free(h);
    }
}

static void test_failed_request_hides_nothing(struct mst_test *t)
{
    struct host *h = waiting_gang();
    answer(h, "Failed", "True");
    t_str(t, reason_after(h, 30), UNSCHEDULABLE);
    host_restart(h);
    t_str(t, reason_after(h, 59), UNSCHEDULABLE);
    t_str(t, reason_after(h, 2), WAITING);
    host_free(h);
}

static void lose_deletions(struct host *h, const struct mst_effect *e)
{
    if (e->write.op == MST_WRITE_CREATE)
        serve(h, e);
}

static char deleted[64];

static void note_deletion(struct host *h, const struct mst_effect *e)
{
    host_answer(h, e->id, NULL);
    if (e->object_kind == MST_KIND_PROVISIONING_REQUEST && e->write.op == MST_WRITE_DELETE)
        (void)snprintf(deleted, sizeof(deleted), "%.*s", MST_ARG(e->name));
}

static void test_new_leader_deletes_a_superseded_request(struct mst_test *t)
{
    char first[sizeof(request)];
    struct host *h = waiting_gang();
    memcpy(first, request, sizeof(first));
    answer(h, "Failed", "True");
    h->write = lose_deletions;
    t_str(t, reason_after(h, 61), WAITING);
    t_ok(t, strcmp(request, first) != 0);
    h->write = note_deletion;
    host_restart(h);
    t_str(t, reason_after(h, 1), WAITING);
    t_text(t, deleted, first);
    host_free(h);
}

static void add_small_pods(struct host *h)
{
    host_wait(h, 1);
    host_add(h, (struct host_pod_spec){ .name = "small", .cpu = "100m" });
    host_add(h, (struct host_pod_spec){
                    .name = "short", .cpu = "100m", .more = "activeDeadlineSeconds: 5" });
    host_wait(h, 20);
}

static void test_arriving_nodes_are_reserved(struct mst_test *t)
{
    enum { PLAIN, RESTART, AT_ONCE, NOT_READY, BUSY_NODES, CASES };
    static const char *const names[] = { "plain", "restart", "at once", "not ready", "busy nodes" };
    for (int c = 0; c < CASES; c++) {
        t_case(t, names[c]);
        struct host *h = waiting_gang();
        for (int i = 0; i < 3 && c == BUSY_NODES; i++) { /* an ordinary plan exists */
            const char *name = mst_arena_printf(&h->arena, "busy%d", i).p;
            host_node(h, name, "cpu: 1", NULL);
            host_add(h, (struct host_pod_spec){
                            .name = name,
                            .more = mst_arena_printf(&h->arena, "nodeName: %s", name).p });
        }
        answer(h, "Provisioned", "True");
        add_small_pods(h);
        for (int i = 0; i < 3; i++) {
            const char *name = mst_arena_printf(&h->arena, "new%d", i).p;
            if (c == NOT_READY) {
                host_node(h, name, "cpu: 1", "taints: [{key: starting, effect: NoSchedule}]");
                host_run(h);
            }
            host_node(h, name, "cpu: 1", NULL);
            if (c == RESTART && i == 1) { /* the host keeps one condition, so its time is wrong */
                host_get(h, MST_KIND_POD_GROUP, "g")->u.group.conditions.n = 0;
                host_restart(h);
            }
            host_wait(h, c == AT_ONCE ? 0 : 4);
        }
        host_wait(h, 4);
        t_int(t, host_count(h, "bind default/g"), 3);
        t_int(t, host_count(h, "bind default/s"), 0);
        t_text(t, request, "");
        host_free(h);
    }
}

static void test_reserved_nodes_are_freed_with_the_request(struct mst_test *t)
{
    struct host *h = waiting_gang();
    answer(h, "Provisioned", "True");
    add_small_pods(h);
    host_node(h, "new", "cpu: 1", NULL);
    host_wait(h, 500);
    t_int(t, host_count(h, "bind default/"), 0);
    t_ok(t, host_count(h, "waiting for provisioned nodes; capacity for 1 pod(s) is free"));
    answer(h, "BookingExpired", "True");
    host_wait(h, 15);
    t_int(t, host_count(h, "bind default/s"), 2);
    host_free(h);
}

static void test_refused_gang_stays_hidden(struct mst_test *t)
{
    struct host *h = waiting_gang();
    host_node(h, "free", "cpu: 1", NULL);
    for (int i = 0; i < 8; i++) {
        refuse(h);
        if (i == 2)
            host_restart(h);
        t_str(t, reason_after(h, 310), WAITING);
        t_ok(t, request[0]);
    }
    t_int(t, host_count(h, "g0 Unschedulable"), 0);
    t_str(t, reason_after(h, 300), UNSCHEDULABLE); /* The autoscaler has stopped answering. */
    host_free(h);
}

/* A new leader knows the number of the try, but not how many were renewals. */
static void test_refused_gang_that_shrinks_asks_again_soon(struct mst_test *t)
{
    struct host *h = waiting_gang();
    for (int i = 0; i < 6; i++) {
        refuse(h);
        host_wait(h, 310);
    }
    refuse(h);
    host_restart(h);
    host_wait(h, 10);
    host_get(h, MST_KIND_POD_GROUP, "g")->u.group.spec.min_count = 2;
    host_update(h, MST_KIND_POD_GROUP, "g");
    host_wait(h, 10);
    t_text(t, request, "");
    host_wait(h, 60);
    t_ok(t, request[0]);
    host_free(h);
}

static int unschedulable_after(struct host *h, int64_t seconds)
{
    static const char *const names[] = { "g0", "g1", "g2" };
    int count = 0;
    host_wait(h, seconds);
    for (size_t i = 0; i < MST_COUNT(names); i++)
        count += mst_str_is(host_get(h, MST_KIND_POD, names[i])->u.pod.status.conditions.v->reason,
                            UNSCHEDULABLE);
    return count;
}

static void test_refused_gang_keeps_its_free_nodes(struct mst_test *t)
{
    struct host *h = waiting_gang();
    for (int i = 0; i < 3; i++) {
        const char *name = mst_arena_printf(&h->arena, "busy%d", i).p;
        host_node(h, name, "cpu: 1", NULL);
        host_add(h,
                 (struct host_pod_spec){
                     .name = name, .more = mst_arena_printf(&h->arena, "nodeName: %s", name).p });
    }
    refuse(h);
    t_int(t, unschedulable_after(h, 30), 0);
    host_remove(h, MST_KIND_POD, "busy0");
    t_int(t, unschedulable_after(h, 30), 1);
    t_text(t, request, "");
    host_remove(h, MST_KIND_POD, "busy1");
    t_int(t, unschedulable_after(h, 30), 2);
    t_int(t, unschedulable_after(h, 280), 0);
    refuse(h);
    t_int(t, unschedulable_after(h, 1), 2);
    host_restart(h);
    t_int(t, unschedulable_after(h, 1), 0);
    refuse(h);
    t_int(t, unschedulable_after(h, 3), 2);
    host_remove(h, MST_KIND_NODE, "busy0");
    t_int(t, unschedulable_after(h, 30), 0);
    host_free(h);
}

MST_TEST_MAIN(T(test_refused_gang_stays_hidden), T(test_refused_gang_keeps_its_free_nodes),
              T(test_refused_gang_that_shrinks_asks_again_soon), T(test_unmet_request_expires),
              T(test_failed_request_hides_nothing), T(test_new_leader_deletes_a_superseded_request),
              T(test_arriving_nodes_are_reserved),
              T(test_reserved_nodes_are_freed_with_the_request))
