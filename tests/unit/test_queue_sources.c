/* Team queues in the engine: whose queue a job is in, and what is written to their objects. */
#include "foreign_host.h"
#include "tap.h"

#define IN(queue) "labels: {scheduling.muster/queue: " queue "}"
#define OURS "schedulerName: volcano"

static void set_queues(struct host *h, const char *document)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queues}, "
                       "data: {queues.yaml: '%s'}}",
                       document));
}

/* Queue a has room for one pod, and b for any number. */
static struct host *two_queues(void)
{
    struct host *h = foreign_cluster_with(9, "queues: {}");
    set_queues(h, "[{name: a, namespaces: [default], limit: {cpu: 1}}, "
                  "{name: b, namespaces: [default]}]");
    return h;
}

static void test_relabelling_frees_no_limit(struct mst_test *t)
{
    struct host *h = two_queues();
    foreign_pods(h, "xy", IN("a"), "");
    t_str(t, foreign_after(h, 1), "x");
    t_int(t, host_count(h, "StartedIn"), 0);
    host_get(h, MST_KIND_POD, "x")->u.meta.labels.v[0].value = mst_sym_of_text(h->syms, "b");
    host_update(h, MST_KIND_POD, "x");
    t_str(t, foreign_after(h, 30), "x");
    host_restart(h);
    t_str(t, foreign_after(h, 30), "x");
    t_int(t, host_count(h, "group default/x True StartedIn: a"), 1);
    host_remove(h, MST_KIND_POD, "x");
    t_str(t, foreign_after(h, 30), "y");
    host_free(h);
}

static void test_a_failed_binding_fixes_no_queue(struct mst_test *t)
{
    struct host *h = two_queues();
    h->binds = HOST_BINDS_HANG;
    foreign_pods(h, "x", IN("a"), "");
    host_run(h);
    const uint64_t binding = h->last_bind.id;
    h->binds = HOST_BINDS_WORK;
    host_get(h, MST_KIND_POD, "x")->u.meta.labels.v[0].value = mst_sym_of_text(h->syms, "b");
    host_update(h, MST_KIND_POD, "x");
    foreign_node(h, "n1", 9);
    host_bind(h, "x", "n1");
    host_answer(h, binding, "conflict");
    foreign_pods(h, "y", IN("a"), "");
    t_str(t, foreign_after(h, 30), "xy");
    t_int(t, host_count(h, "StartedIn"), 0);
    host_free(h);
}

/* With a minimum of 1 the PodGroup makes no gang, but still names the queue. */
static void test_moving_a_group_frees_no_limit(struct mst_test *t)
{
    for (int min = 1; min <= 2; min++) {
        struct host *h = two_queues();
        const char *running = min == 1 ? "w" : "wx";
        set_queues(h, TEXT(h,
                           "[{name: a, namespaces: [default], limit: {cpu: %d}}, "
                           "{name: b, namespaces: [default]}]",
                           min));
        foreign_group(h, VOLCANO, TEXT(h, "{minMember: %d, queue: a}", min));
        foreign_pods(h, "wx", ROLE("w") ", " IN("b"), "");
        t_str(t, foreign_after(h, 1), running);
        foreign_pods(h, "y", IN("a"), "");
        foreign_group(h, VOLCANO, TEXT(h, "{minMember: %d, queue: b}", min));
        foreign_pods(h, "z", ROLE("w"), ""); /* a gang's new member joins the running ones */
        t_str(t, foreign_after(h, 30), min == 1 ? "wxz" : "wx");
        host_restart(h);
        t_str(t, foreign_after(h, 30), min == 1 ? "wxz" : "wx");
        t_int(t, host_count(h, "StartedIn: a"), min);
        t_int(t, host_count(h, "ignored: queue"), 0);
        host_free(h);
    }
}

static void test_a_team_cannot_use_default(struct mst_test *t)
{
    struct host *h = foreign_cluster_with(9, "queues: {}");
    set_queues(h, "[{name: a, limit: {cpu: 1}}]");
    host_apply(h, "{apiVersion: v1, kind: Namespace, metadata: {name: default, " IN("a") "}}");
    foreign_pods(h, "xy", IN("default"), "");
    t_str(t, foreign_after(h, 30), "x");
    host_free(h);
}

static void test_an_invalid_document_is_reported_once(struct mst_test *t)
{
    struct host *h = two_queues();
    set_queues(h, "[{name: a, limits: {cpu: 9}}]");
    foreign_pods(h, "xy", IN("a"), "");
    t_str(t, foreign_after(h, 30), "x");
    t_int(t, host_count(h, "muster-queues InvalidQueue: the last valid queues stay"), 1);
    t_int(t, host_count(h, "update muster-queue-usage"), 1);
    host_free(h);
}

/* ---- Volcano ---- */

static void log_body(struct host *h, const struct mst_effect *e)
{
    mst_buf_printf(&h->log, "%.*s %.*s\n", MST_ARG(e->name), MST_ARG(e->write.json.body));
}

static void set_queue(struct host *h, const char *name, const char *rest)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: scheduling.volcano.sh/v1beta1, kind: Queue, "
                       "metadata: {name: %s}, %s}",
                       name, rest));
}

static struct host *volcano_cluster(void)
{
    struct host *h = foreign_cluster_with(9, "queues: {source: Volcano}");
    h->write = log_body;
    set_queue(h, "q", "spec: {capability: {cpu: 2}}");
    return h;
}

static void add_group(struct host *h, const char *name, int cpus, const char *more)
{
    host_apply(h, TEXT(h,
                       "{" VOLCANO ", metadata: {name: %s}, spec: {minMember: %d, "
                       "minResources: {cpu: %d}, %s}, status: {phase: Pending}}",
                       name, cpus, cpus, more));
    host_get(h, MST_KIND_VOLCANO_GROUP, name)->u.meta.created.unix_s = h->now / HOST_SECOND;
    host_update(h, MST_KIND_VOLCANO_GROUP, name);
}

static struct mst_str phase_after(struct host *h, int seconds, const char *name)
{
    (void)foreign_after(h, seconds);
    return host_get(h, MST_KIND_VOLCANO_GROUP, name)->u.foreign.phase;
}

static void test_volcano_groups_wait_for_room(struct mst_test *t)
{
    struct host *h = volcano_cluster();
    add_group(h, "g", 2, "queue: q");
    add_group(h, "next", 2, "queue: q");
    add_group(h, "lost", 1, "queue: missing");
    t_str(t, phase_after(h, 2, "g"), "Inqueue");
    t_str(t, phase_after(h, 2, "next"), "Pending");
    foreign_pods(h, "ab", ROLE("w"), OURS);
    t_str(t, phase_after(h, 10, "g"), "Running");
    t_int(t, host_count(h, "next NotEnqueued: queue q has a limit of 2 cpu"), 1);
    t_int(t, host_count(h, "lost NotEnqueued: queue \"missing\" does not exist"), 1);
    host_restart(h);
    t_str(t, phase_after(h, 2, "next"), "Pending");
    set_queue(h, "q", "spec: {capability: {cpu: 4}}, status: {state: Closed}");
    t_str(t, phase_after(h, 2, "next"), "Pending");
    set_queue(h, "q", "spec: {capability: {cpu: 4}}, status: {state: Open}");
    t_str(t, phase_after(h, 2, "next"), "Inqueue");
    t_str(t, phase_after(h, 2, "lost"), "Pending");
    host_free(h);
}

static void test_volcano_lower_priorities_take_no_room(struct mst_test *t)
{
    struct host *h = volcano_cluster();
    host_apply(h, "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, "
                  "metadata: {name: high}, value: 7}");
    add_group(h, "g", 1, "queue: q");
    add_group(h, "idle", 1, "queue: q");
    foreign_pods(h, "a", ROLE("w"), OURS);
    t_str(t, phase_after(h, 10, "idle"), "Inqueue");
    add_group(h, "urgent", 2, "queue: q, priorityClassName: high");
    add_group(h, "huge", 3, "queue: q, priorityClassName: high");
    t_str(t, phase_after(h, 2, "urgent"), "Inqueue");
    t_str(t, phase_after(h, 2, "huge"), "Pending");
    host_free(h);
}

static void test_volcano_guarantees_always_have_room(struct mst_test *t)
{
    struct host *h = volcano_cluster();
    set_queue(h, "borrower", "spec: {parent: q}");
    set_queue(h, "owner", "spec: {parent: q, deserved: {cpu: 1}}");
    add_group(h, "g", 2, "queue: borrower");
    t_str(t, phase_after(h, 2, "g"), "Inqueue");
    add_group(h, "one", 1, "queue: owner");
    add_group(h, "two", 1, "queue: owner");
    t_str(t, phase_after(h, 2, "one"), "Inqueue");
    t_str(t, phase_after(h, 2, "two"), "Pending");
    host_free(h);
}

static void test_volcano_small_groups_pass_only_for_a_while(struct mst_test *t)
{
    for (int late = 0; late < 2; late++) {
        struct host *h = volcano_cluster();
        add_group(h, "first", 1, "queue: q");
        add_group(h, "large", 2, "queue: q");
        t_str(t, phase_after(h, late ? 3600 : 2, "large"), "Pending");
        add_group(h, "small", 1, "queue: q");
        t_str(t, phase_after(h, 2, "small"), late ? "Pending" : "Inqueue");
        host_remove(h, MST_KIND_VOLCANO_GROUP, "first");
        t_str(t, phase_after(h, 2, "large"), late ? "Inqueue" : "Pending");
        host_free(h);
    }
}

static void test_volcano_allocated(struct mst_test *t)
{
    struct host *h = volcano_cluster();
    set_queue(h, "root", "status: {allocated: {cpu: 2000m, pods: 2, memory: 0}}");
    set_queue(h, "idle", "status: {allocated: {cpu: 0}}");
    set_queue(h, "stale", "status: {allocated: {pods: 2}}");
    add_group(h, "g", 2, "queue: q");
    foreign_pods(h, "ab", ROLE("w"), OURS ", nodeName: n0");
    (void)foreign_after(h, 60);
    t_int(t, host_count(h, "q {\"allocated\":{\"cpu\":\"2\",\"pods\":\"2\"}}"), 1);
    t_int(t, host_count(h, "stale {\"allocated\":{\"pods\":null}}"), 1);
    t_int(t, host_count(h, "allocated"), 2);
    host_remove(h, MST_KIND_POD, "a");
    (void)foreign_after(h, 1);
    host_remove(h, MST_KIND_POD, "b");
    (void)foreign_after(h, 5);
    t_int(t, host_count(h, "q {"), 2);
    (void)foreign_after(h, 5);
    t_int(t, host_count(h, "q {\"allocated\":{\"cpu\":null,\"pods\":null}}"), 1);
    host_free(h);
}

MST_TEST_MAIN(T(test_relabelling_frees_no_limit), T(test_a_failed_binding_fixes_no_queue),
              T(test_moving_a_group_frees_no_limit), T(test_a_team_cannot_use_default),
              T(test_an_invalid_document_is_reported_once), T(test_volcano_groups_wait_for_room),
              T(test_volcano_lower_priorities_take_no_room),
              T(test_volcano_small_groups_pass_only_for_a_while),
              T(test_volcano_guarantees_always_have_room), T(test_volcano_allocated))
