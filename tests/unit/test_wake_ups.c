/* No lost wake-up and no lost turn: what fits is bound promptly, the longest wait first. */
#include "engine_helper.h"
#include "tap.h"

#define ADD(h, ...) host_add(h, (struct host_pod_spec){ __VA_ARGS__ })
#define DB "labelSelector: {matchLabels: {app: db}}"
#define REQUIRED(kind, more)                                                                       \
    "affinity: {" kind                                                                             \
    ": {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, " DB more "}]}}"

static void zoned_node(struct host *h, const char *name, const char *zone, bool cordoned)
{
    host_apply(
        h, mst_arena_printf(&h->arena,
                            "apiVersion: v1\nkind: Node\nmetadata: {name: %s, labels: {zone: %s}}\n"
                            "spec: {unschedulable: %s}\nstatus: {allocatable: {pods: 9}}\n",
                            name, zone, cordoned ? "true" : "false")
               .p);
}

static void labelled_pod(struct host *h, const char *name, const char *app, const char *spec)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "apiVersion: v1\nkind: Pod\n"
                                   "metadata: {name: %s, namespace: default, labels: {app: %s}}\n"
                                   "spec: {containers: [{name: c, image: i}], %s}\n",
                                   name, app, spec)
                      .p);
}

static void remove_peer(struct host *h)
{
    host_remove(h, MST_KIND_POD, "peer");
}

static void relabel_peer(struct host *h)
{
    labelled_pod(h, "peer", "web", "nodeName: closed");
}

static void terminate_peer(struct host *h)
{
    host_delete(h, "peer");
}

static void remove_closed_node(struct host *h)
{
    host_remove(h, MST_KIND_NODE, "closed");
}

static void move_closed_node(struct host *h)
{
    zoned_node(h, "closed", "c", true);
}

static void label_namespace(struct host *h)
{
    host_apply(h, "apiVersion: v1\nkind: Namespace\nmetadata: {name: default, labels: {t: x}}\n");
}

static void test_changes_that_upstream_misses(struct mst_test *t)
{
    static const struct {
        const char *name, *free_zone, *peer, *pod;
        void (*change)(struct host *);
    } cases[] = {
        { "last peer ends", "b", "nodeName: closed", REQUIRED("podAffinity", ""), remove_peer },
        { "last peer is relabelled", "b", "nodeName: closed", REQUIRED("podAffinity", ""),
          relabel_peer },
        { "node of a repelling pod is deleted", "a",
          "nodeName: closed, " REQUIRED("podAntiAffinity", ""), "", remove_closed_node },
        { "node of a repelling pod moves", "a",
          "nodeName: closed, " REQUIRED("podAntiAffinity", ""), "", move_closed_node },
        { "namespace is labelled", "a", "nodeName: closed",
          REQUIRED("podAffinity", ", namespaceSelector: {matchLabels: {t: x}}"), label_namespace },
        { "counted pod terminates", "b", "nodeName: free",
          "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, "
          "whenUnsatisfiable: DoNotSchedule, " DB "}]",
          terminate_peer },
    };
    for (size_t i = 0; i < 2 * MST_COUNT(cases); i++) {
        const bool upstream = i % 2;
        struct host *h = host_new(upstream);
        t_case(t, cases[i / 2].name);
        zoned_node(h, "free", cases[i / 2].free_zone, false);
        zoned_node(h, "closed", "a", true);
        labelled_pod(h, "peer", "db", cases[i / 2].peer);
        labelled_pod(h, "p", "db", cases[i / 2].pod);
        host_wait(h, 20);
        t_ok(t, !host_saw(h, "bind *"));
        cases[i / 2].change(h);
        host_wait(h, 2);
        t_bool(t, host_saw(h, "bind default/p free"), !upstream);
        host_free(h);
    }
}

/* A gang of three 1-CPU pods that has waited long enough to reach its maximum backoff. */
static struct host *waiting_gang(void)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 3", NULL);
    ADD(h, .name = "running", .cpu = "2", .more = "nodeName: n1");
    host_gang(h, "g", 3, NULL);
    ADD(h, .name = "a", .group = "g");
    ADD(h, .name = "b", .group = "g");
    ADD(h, .name = "c", .group = "g");
    host_wait(h, 60);
    return h;
}

static void test_only_the_last_missing_node_wakes_a_gang(struct mst_test *t)
{
    struct host *h = waiting_gang();
    host_forget(h);
    host_node(h, "n2", "cpu: 1", NULL);
    host_run(h);
    t_ok(t, !host_saw(h, "try *"));
    h->now += HOST_SECOND / 4;
    host_node(h, "n3", "cpu: 1", NULL);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/c *"));
    host_free(h);
}

static void test_lower_min_count_ends_backoff(struct mst_test *t)
{
    struct host *h = waiting_gang();
    host_gang(h, "g", 1, NULL);
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a n1"));
    host_free(h);
}

/* Capacity is freed in every second of a backoff period, including that of the timed retry. */
static void test_gang_keeps_its_turn(struct mst_test *t)
{
    for (int wait_s = 20; wait_s < 40; wait_s++) {
        struct host *h = waiting_gang();
        ADD(h, .name = "later", .cpu = "2");
        host_wait(h, wait_s);
        host_remove(h, MST_KIND_POD, "running");
        host_wait(h, 2);
        t_ok(t, host_saw(h, "bind default/c n1"));
        t_ok(t, !host_saw(h, "bind default/later *"));
        host_free(h);
    }
}

static void test_preemptor_sees_a_new_node(struct mst_test *t)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 1", NULL);
    ADD(h, .name = "victim", .more = "nodeName: n1");
    host_gang(h, "g", 1, "priorityClassName: p9");
    ADD(h, .name = "a", .group = "g", .priority = 9);
    host_wait(h, 5);
    t_ok(t, host_saw(h, "evict default/victim *"));
    host_node(h, "n2", "cpu: 1", NULL); /* while the victim is still terminating */
    host_run(h);
    t_ok(t, host_saw(h, "bind default/a n2"));
    host_free(h);
}

MST_TEST_MAIN(T(test_preemptor_sees_a_new_node), T(test_changes_that_upstream_misses),
              T(test_only_the_last_missing_node_wakes_a_gang), T(test_lower_min_count_ends_backoff),
              T(test_gang_keeps_its_turn))
