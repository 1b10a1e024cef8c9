/* A gang that a failed binding has broken passes a reservation. Each pod fills a node. */
#include "engine_helper.h"
#include "tap.h"

#define TEXT(h, ...) mst_arena_printf(&(h)->arena, __VA_ARGS__).p

static const char WITH_QUEUES[] =
    "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
    "profiles: [{pluginConfig: [{name: GangScheduling, args: {queues: {source: ConfigMap, "
    "reclaim: Never}}}]}]";

struct owner {
    const char *queue, *user;
};
static const struct owner ANN = { "x", "ann" };

static const struct site {
    const char *name;
    bool queues;
    struct owner rival;
} SITES[] = {
    { "no queues", false, { "x", "ann" } },
    { "the same user", true, { "x", "ann" } },
    { "a teammate", true, { "x", "bob" } },
    { "another team", true, { "z", "bob" } },
};

static void add_member(struct host *h, const char *gang, const char *name, struct owner owner)
{
    host_apply(h, TEXT(h,
                       "{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: default,\n"
                       " labels: {scheduling.muster/queue: %s, scheduling.muster/user: %s}},\n"
                       " spec: {schedulingGroup: {podGroupName: %s}, containers: [{name: c,\n"
                       " image: i, resources: {limits: {cpu: 1, nvidia.com/gpu: 8}}}]}}",
                       name, owner.queue, owner.user, gang));
}

/* A pod of another scheduler, which a nomination does not keep out. */
static void occupy(struct host *h, const char *node)
{
    host_add(h, (struct host_pod_spec){ .name = TEXT(h, "on-%s", node),
                                        .more = TEXT(h, "nodeName: %s", node) });
}

/* The bindings of a to n1 and of b to n2 are in flight, and the gang "large" needs both nodes. */
static struct host *start(const struct site *site)
{
    struct host *h = host_with(false, site->queues ? WITH_QUEUES : NULL, NULL);
    if (site->queues)
        host_apply(h, "{apiVersion: v1, kind: ConfigMap, metadata: {name: muster-queues, "
                      "namespace: default}, data: {queues.yaml: \"[{name: x, namespaces: ['*']}, "
                      "{name: z, namespaces: ['*']}]\"}}");
    h->binds = HOST_BINDS_HANG;
    host_node(h, "n1", "cpu: 1, nvidia.com/gpu: 8", NULL);
    host_node(h, "n2", "cpu: 1, nvidia.com/gpu: 8", NULL);
    host_gang(h, "g", 2, NULL);
    add_member(h, "g", "a", ANN);
    add_member(h, "g", "b", ANN);
    host_run(h);
    host_gang(h, "large", 2, NULL);
    add_member(h, "large", "l1", site->rival);
    add_member(h, "large", "l2", site->rival);
    host_wait(h, 5);
    h->binds = HOST_BINDS_WORK;
    return h;
}

static void fail_b(struct host *h)
{
    host_answer(h, h->last_bind.id, "conflict");
    occupy(h, "n2");
    host_run(h);
}

static bool starts_when_n2_is_free(struct host *h, const char *pod)
{
    host_forget(h);
    host_remove(h, MST_KIND_POD, "on-n2");
    host_wait(h, 12);
    return host_saw(h, TEXT(h, "bind default/%s *", pod));
}

static void test_no_reservation_keeps_the_member_out(struct mst_test *t)
{
    for (size_t i = 0; i < 4 * MST_COUNT(SITES); i++) {
        const bool fails_first = i & 1, failover = i & 2;
        struct host *h = start(&SITES[i / 4]);
        t_case(t, SITES[i / 4].name);
        if (fails_first)
            fail_b(h);
        host_bind(h, "a", "n1");
        if (!fails_first)
            fail_b(h);
        host_wait(h, 600);
        if (failover)
            host_restart(h);
        host_wait(h, 60);
        t_ok(t, starts_when_n2_is_free(h, "b"));
        host_free(h);
    }
}

static void test_a_higher_minimum_earns_nothing(struct mst_test *t)
{
    for (size_t i = 0; i < 4 * MST_COUNT(SITES); i++) {
        const bool rises = i & 1, failover = i & 2;
        t_case(t, SITES[i / 4].name);
        struct host *h = start(&SITES[i / 4]);
        host_bind(h, "a", "n1");
        fail_b(h);
        host_wait(h, 60);
        add_member(h, "g", "c", ANN);
        host_run(h);
        if (rises)
            host_gang(h, "g", 3, NULL);
        host_wait(h, 600);
        if (failover)
            host_restart(h);
        host_wait(h, 60);
        t_bool(t, starts_when_n2_is_free(h, "b") || host_saw(h, "bind default/c *"), !rises);
        host_free(h);
    }
}

static void test_a_replacement_passes_like_the_member_that_it_replaces(struct mst_test *t)
{
    for (size_t i = 0; i < 2 * MST_COUNT(SITES); i++) {
        t_case(t, SITES[i / 2].name);
        struct host *h = start(&SITES[i / 2]);
        host_bind(h, "a", "n1");
        fail_b(h);
        host_wait(h, 60);
        add_member(h, "g", "c", ANN);
        host_remove(h, MST_KIND_POD, "b");
        host_wait(h, 600);
        if (i & 1)
            host_restart(h);
        host_wait(h, 60);
        t_ok(t, starts_when_n2_is_free(h, "c"));
        host_free(h);
    }
}

static void test_a_gang_without_a_bound_member_is_not_ahead(struct mst_test *t)
{
    struct host *h = start(&SITES[0]);
    const uint64_t binding_of_a = h->last_bind.id - 1;
    fail_b(h);
    host_answer(h, binding_of_a, "conflict");
    occupy(h, "n1");
    host_wait(h, 600);
    host_remove(h, MST_KIND_POD, "on-n1");
    t_ok(t, starts_when_n2_is_free(h, "l1"));
    host_free(h);
}

MST_TEST_MAIN(T(test_no_reservation_keeps_the_member_out), T(test_a_higher_minimum_earns_nothing),
              T(test_a_replacement_passes_like_the_member_that_it_replaces),
              T(test_a_gang_without_a_bound_member_is_not_ahead))
