/* All or nothing through binding: failed bindings, deleted nodes and partial gangs. */
#include "effects/withdraw.h"
#include "engine_helper.h"
#include "health/incomplete.h"
#include "tap.h"

#define ADD(h, ...) host_add(h, (struct host_pod_spec){ __VA_ARGS__ })

/* The bindings of a to n1 and of b to n2 are in flight. */
static struct host *binding_pair(bool upstream, int min_count)
{
    struct host *h = host_new(upstream);
    h->binds = HOST_BINDS_HANG;
    host_node(h, "n1", "cpu: 1", NULL);
    host_node(h, "n2", "cpu: 1", NULL);
    host_gang(h, "g", min_count, NULL);
    ADD(h, .name = "a", .group = "g");
    ADD(h, .name = "b", .group = "g");
    host_run(h);
    host_forget(h);
    return h;
}

static void test_failed_member_keeps_its_capacity(struct mst_test *t)
{
    struct host *h = binding_pair(false, 2);
    host_bind(h, "a", "n1");
    h->binds = HOST_BINDS_FAIL;
    host_answer(h, h->last_bind.id, "denied");
    ADD(h, .name = "other");
    host_wait(h, 9);
    t_ok(t, !host_saw(h, "event default/g GangIncomplete*"));
    host_wait(h, 60);
    t_ok(t, !host_saw(h, "bind default/other *"));
    t_ok(t, !host_saw(h, "pod default/b Unschedulable*"));
    t_ok(t, host_saw(h, "event default/g GangIncomplete: 1 pod(s) bound, but minCount (2) is not "
                        "met; pod b is pending: running Bind plugin*"));
    t_int(t, mst_incomplete_count(mst_engine_cluster(h->engine)), 1);
    h->binds = HOST_BINDS_WORK;
    host_wait(h, 12);
    t_ok(t, host_saw(h, "event default/b Scheduled*"));
    t_int(t, mst_incomplete_count(mst_engine_cluster(h->engine)), 0);
    host_forget(h);
    host_remove(h, MST_KIND_POD, "a"); /* a job that finishes is not reported */
    host_wait(h, 400);
    t_ok(t, !host_saw(h, "event default/g GangIncomplete*"));
    host_free(h);
}

/* The larger gang has waited longer, and reserves both nodes in case "a" ends. */
static void test_no_reservation_keeps_a_failed_member_out(struct mst_test *t)
{
    struct host *h = binding_pair(false, 2);
    host_gang(h, "large", 2, NULL);
    ADD(h, .name = "l1", .group = "large");
    ADD(h, .name = "l2", .group = "large");
    host_wait(h, 5);
    host_bind(h, "a", "n1");
    h->binds = HOST_BINDS_WORK;
    host_answer(h, h->last_bind.id, "conflict");
    ADD(h, .name = "urgent", .priority = 9);
    host_wait(h, 600);
    t_ok(t, host_saw(h, "bind default/urgent n2"));
    host_forget(h);
    host_remove(h, MST_KIND_POD, "urgent");
    host_wait(h, 12);
    t_ok(t, host_saw(h, "bind default/b n2"));
    host_free(h);
}

static void test_withdrawals(struct mst_test *t)
{
    static const struct {
        const char *name;
        bool upstream;
        int min_count;
        uint32_t withdrawn;
    } cases[] = {
        { "the gang needs the node", false, 2, 2 },
        { "the gang can do without it", false, 1, 1 },
        { "profile upstream", true, 2, 0 },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].name);
        struct host *h = binding_pair(cases[i].upstream, cases[i].min_count);
        host_remove(h, MST_KIND_NODE, "n2");
        const mst_withdrawals list = mst_engine_withdrawals(h->engine, MST_STR("n2"), &h->arena);
        t_int(t, list.n, cases[i].withdrawn);
        for (uint32_t k = 0; k < list.n; k++)
            host_answer(h, list.v[k].effect_id, list.v[k].reason.p);
        host_wait(h, 20);
        t_ok(t, !host_saw(h, "bind *"));
        t_int(t, mst_engine_cluster(h->engine)->nominated_pod_count, 0);
        host_node(h, "n3", "cpu: 1", NULL);
        host_wait(h, 2);
        t_bool(t, host_saw(h, "bind default/b n3"), !cases[i].upstream);
        host_free(h);
    }
}

MST_TEST_MAIN(T(test_failed_member_keeps_its_capacity), T(test_withdrawals),
              T(test_no_reservation_keeps_a_failed_member_out))
