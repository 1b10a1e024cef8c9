/* A pod that is not attempted any more gives up its nomination. */
#include "foreign_host.h"
#include "tap.h"

#define ADD(h, ...) host_add(h, (struct host_pod_spec){ __VA_ARGS__ })

static struct host *full_node(bool upstream)
{
    struct host *h = host_new(upstream);
    host_node(h, "n1", "cpu: 2", NULL);
    ADD(h, .name = "victim", .cpu = "2", .more = "nodeName: n1");
    return h;
}

static struct host *gang_preempts(bool upstream)
{
    struct host *h = full_node(upstream);
    host_gang(h, "g", 2, "priorityClassName: p9");
    ADD(h, .name = "a", .group = "g", .priority = 9);
    ADD(h, .name = "b", .group = "g", .priority = 9);
    host_run(h);
    return h;
}

static bool is_nominated(struct host *h, const char *pod)
{
    return host_get(h, MST_KIND_POD, pod)->u.pod.status.nominated_node_name != MST_SYM_NONE;
}

/* Whether a pod that has waited for the victim's node gets it. Frees the host. */
static bool node_is_given_up(struct mst_test *t, struct host *h, const char *nominee)
{
    t_ok(t, is_nominated(h, nominee));
    host_remove(h, MST_KIND_POD, "victim");
    ADD(h, .name = "later", .cpu = "2");
    host_wait(h, 15);
    const bool bound = host_saw(h, "bind default/later n1");
    t_bool(t, is_nominated(h, nominee), !bound);
    host_free(h);
    return bound;
}

static void test_minimum_is_raised(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = gang_preempts(upstream);
        host_gang(h, "g", 3, "priorityClassName: p9");
        t_bool(t, node_is_given_up(t, h, "a"), !upstream);
    }
}

static void test_group_is_deleted(struct mst_test *t)
{
    struct host *h = full_node(false);
    foreign_group(h, COSCHEDULING, "{minMember: 2}");
    foreign_pods(h, "ab", COSCHEDULED, "priorityClassName: p9");
    host_run(h);
    host_remove(h, MST_KIND_COSCHEDULING_GROUP, "g");
    t_ok(t, node_is_given_up(t, h, "a"));
}

static void test_new_leader(struct mst_test *t)
{
    struct host *h = gang_preempts(false);
    host_remove(h, MST_KIND_POD, "b");
    host_restart(h);
    t_ok(t, node_is_given_up(t, h, "a"));
}

static void test_nominee_is_being_deleted(struct mst_test *t)
{
    struct host *h = full_node(false);
    ADD(h, .name = "a", .cpu = "2", .priority = 9);
    host_run(h);
    host_delete(h, "a");
    t_ok(t, node_is_given_up(t, h, "a"));
}

static void test_standalone_pod_lacks_its_claim(struct mst_test *t)
{
    struct host *h = full_node(false);
    ADD(h, .name = "a", .cpu = "2", .priority = 9, .status = "nominatedNodeName: n1",
        .more = "resourceClaims: [{name: c, resourceClaimName: gone}]");
    t_ok(t, node_is_given_up(t, h, "a"));
}

static void test_node_is_deleted(struct mst_test *t)
{
    struct host *h = gang_preempts(false);
    host_gang(h, "g", 3, "priorityClassName: p9");
    host_remove(h, MST_KIND_POD, "victim");
    host_remove(h, MST_KIND_NODE, "n1");
    t_ok(t, is_nominated(h, "a"));
    host_wait(h, 15);
    t_ok(t, !is_nominated(h, "a"));
    host_free(h);
}

static void test_pod_that_never_preempts(struct mst_test *t)
{
    for (int upstream = 0; upstream < 2; upstream++) {
        struct host *h = full_node(upstream);
        ADD(h, .name = "a", .status = "nominatedNodeName: n1", .more = "priorityClassName: never7");
        host_run(h);
        t_bool(t, is_nominated(h, "a"), upstream);
        host_free(h);
    }
}

static void test_short_hold_keeps_it(struct mst_test *t)
{
    struct host *h = gang_preempts(false);
    host_gang(h, "g", 3, "priorityClassName: p9");
    host_remove(h, MST_KIND_POD, "victim");
    ADD(h, .name = "later", .cpu = "2");
    host_wait(h, 8);
    host_gang(h, "g", 2, "priorityClassName: p9");
    host_wait(h, 15);
    t_ok(t, host_saw(h, "bind default/a n1") && !host_saw(h, "bind default/later *"));
    host_free(h);
}

static void test_slow_preemption_keeps_it(struct mst_test *t)
{
    for (int hangs = 0; hangs < 2; hangs++) {
        struct host *h = host_new(false);
        h->evictions = hangs ? HOST_BINDS_HANG : HOST_BINDS_WORK;
        host_node(h, "n1", "cpu: 2", NULL);
        ADD(h, .name = "v1", .more = "nodeName: n1");
        ADD(h, .name = "v2", .more = "nodeName: n1");
        host_gang(h, "g", 1, "priorityClassName: p9");
        ADD(h, .name = "a", .group = "g", .cpu = "2", .priority = 9);
        host_wait(h, 120);
        t_ok(t, is_nominated(h, "a"));
        t_int(t, host_count(h, "nominated []"), 0);
        host_free(h);
    }
}

MST_TEST_MAIN(T(test_minimum_is_raised), T(test_group_is_deleted), T(test_new_leader),
              T(test_nominee_is_being_deleted), T(test_standalone_pod_lacks_its_claim),
              T(test_node_is_deleted), T(test_pod_that_never_preempts), T(test_short_hold_keeps_it),
              T(test_slow_preemption_keeps_it))
