/* The holds of losses that no leader has stored. */
#include "engine_helper.h"
#include "tap.h"

/* Returns a standby that watches a gang on a full node, and a pod that waits. */
static struct host *standby(void)
{
    struct host *h = host_new(false);
    host_node(h, "n1", "cpu: 2", NULL);
    host_gang(h, "g", 2, NULL);
    host_add(h, (struct host_pod_spec){ .name = "a", .group = "g" });
    host_add(h, (struct host_pod_spec){ .name = "b", .group = "g" });
    host_wait(h, 5);
    host_add(h, (struct host_pod_spec){ .name = "later" });
    host_wait(h, 5);
    host_restart(h);
    h->now += 3600 * MST_NS_PER_S;
    return h;
}

static void test_only_recent_losses_are_held(struct mst_test *t)
{
    static const struct {
        const char *name;
        int seconds;
        uint32_t holds;
    } cases[] = { { "the leader went with them", 20, 2 }, { "the leader stored none", 70, 0 } };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct host *h = standby();
        t_case(t, cases[i].name);
        host_remove(h, MST_KIND_POD, "a");
        host_remove(h, MST_KIND_POD, "b");
        h->now += cases[i].seconds * MST_NS_PER_S;
        host_wait(h, 5);
        t_int(t, mst_engine_cluster(h->engine)->restart_holds, cases[i].holds);
        t_bool(t, host_saw(h, "bind default/later n1"), !cases[i].holds);
        host_free(h);
    }
}

static void test_a_loss_after_a_restart_is_held_once(struct mst_test *t)
{
    struct host *h = standby();
    host_remove(h, MST_KIND_POD, "a");
    host_add(h, (struct host_pod_spec){ .name = "c", .group = "g" });
    host_bind(h, "c", "n1");
    h->now += 10 * MST_NS_PER_S;
    host_remove(h, MST_KIND_POD, "b");
    host_wait(h, 5);
    t_int(t, mst_engine_cluster(h->engine)->restart_holds, 1);
    t_ok(t, !host_saw(h, "bind default/later n1"));
    host_free(h);
}

MST_TEST_MAIN(T(test_only_recent_losses_are_held), T(test_a_loss_after_a_restart_is_held_once))
