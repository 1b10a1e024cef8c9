/* The pause for pods of another scheduler: when a job waits for it, and what that costs. */
#include "engine_helper.h"
#include "tap.h"

#define THEIRS "schedulerName: other, "
#define WANTS(amounts) "containers: [{name: c, image: i, resources: {limits: {" amounts "}}}]"
#define GPUS(n) WANTS("cpu: 1, nvidia.com/gpu: " #n)
#define PORT "containers: [{name: c, image: i, ports: [{containerPort: 80, hostPort: 80}]}]"
#define CLAIM "resourceClaims: [{name: g, resourceClaimName: g}], " WANTS("cpu: 1")
#define MEMBER "schedulingGroup: {podGroupName: g}, "

static void add_pod(struct host *h, const char *prefix, int number, const char *spec)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "{apiVersion: v1, kind: Pod, metadata: {name: %s%d, namespace: "
                                   "default}, spec: {%s}}",
                                   prefix, number, spec)
                      .p);
}

static void add_pods(struct host *h, const char *prefix, int count, const char *spec)
{
    for (int i = 0; i < count; i++)
        add_pod(h, prefix, i, spec);
}

static void remove_pod(struct host *h, const char *prefix, int number)
{
    host_remove(h, MST_KIND_POD, mst_arena_printf(&h->arena, "%s%d", prefix, number).p);
}

static struct host *start(bool upstream, int nodes)
{
    struct host *h = host_new(upstream);
    h->live = h->unchecked = true;
    host_restart(h);
    for (int i = 0; i < nodes; i++)
        host_node(h, mst_arena_printf(&h->arena, "n%d", i).p, "cpu: 64, nvidia.com/gpu: 8", NULL);
    return h;
}

static void test_pauses_where_both_could_collide(struct mst_test *t)
{
    static const struct race {
        const char *name, *ours;
        int our_count;
        const char *theirs;
        int their_count;
        int first; /* So many of ours are tried before the pause. */
    } cases[] = {
        { "the same GPUs", GPUS(8), 1, THEIRS GPUS(1), 1, 0 },
        { "a backlog could take all", GPUS(1), 2, THEIRS GPUS(1), 20, 0 },
        { "single pods leave room", GPUS(1), 8, THEIRS GPUS(1), 3, 5 },
        { "a basic group", MEMBER GPUS(1), 8, THEIRS GPUS(1), 3, 0 },
        { "room for both", GPUS(4), 1, THEIRS GPUS(2), 2, 1 },
        { "theirs needs no GPU", GPUS(1), 8, THEIRS WANTS("cpu: 1"), 1, 8 },
        { "theirs needs all cores", GPUS(1), 1, THEIRS WANTS("cpu: 64"), 1, 0 },
        { "theirs is too large", GPUS(8), 1, THEIRS GPUS(9), 1, 1 },
        { "the last place for a pod", GPUS(1), 2, THEIRS WANTS(""), 109, 1 },
        { "a host port", PORT, 1, THEIRS PORT, 1, 0 },
        { "only theirs has a port", GPUS(1), 1, THEIRS PORT, 1, 1 },
        { "claims", CLAIM, 1, THEIRS CLAIM, 1, 0 },
        { "only theirs has a claim", GPUS(1), 1, THEIRS CLAIM, 1, 1 },
    };
    for (size_t i = 0; i < MST_COUNT(cases) * 2; i++) {
        const bool upstream = i % 2;
        const struct race *c = &cases[i / 2];
        struct host *h = start(upstream, 1);
        t_case(t, c->name);
        host_gang(h, "g", 0, NULL);
        host_apply(h, "{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: g, "
                      "namespace: default}, spec: {devices: {}}}");
        add_pods(h, "rival", c->their_count, c->theirs);
        add_pods(h, "task", c->our_count, c->ours);
        host_run(h);
        const bool group = strstr(c->ours, MEMBER) != NULL;
        const int all = group ? 1 : c->our_count;
        t_int(t, host_count(h, "try "), upstream ? all : c->first);
        host_wait(h, 1);
        t_int(t, host_count(h, "try "), all);
        host_free(h);
    }
}

static void test_the_other_backlog_gets_each_freed_gpu(struct mst_test *t)
{
    struct host *h = start(false, 1);
    add_pods(h, "old", 8, "nodeName: n0, " GPUS(1));
    add_pods(h, "task", 8, GPUS(1));
    add_pods(h, "rival", 7, THEIRS GPUS(1));
    for (int i = 0; i < 8; i++) {
        host_wait(h, 20);
        remove_pod(h, "old", i);
        host_run(h);
        t_int(t, host_count(h, "bind "), i == 7);
        if (i < 7)
            host_bind(h, mst_arena_printf(&h->arena, "rival%d", i).p, "n0");
    }
    host_free(h);
}

static void test_an_update_renews_no_pause(struct mst_test *t)
{
    struct host *h = start(false, 1);
    add_pod(h, "rival", 0, THEIRS GPUS(1));
    host_wait(h, 1);
    host_update(h, MST_KIND_POD, "rival0");
    add_pod(h, "task", 0, GPUS(8));
    host_run(h);
    t_int(t, host_count(h, "bind "), 1);
    host_free(h);
}

static void test_the_pause_ends_once_the_newer_contenders_leave_room(struct mst_test *t)
{
    struct host *h = start(false, 1);
    h->now += HOST_SECOND / 4; /* A full second is a deadline anyway. */
    add_pod(h, "rival", 0, THEIRS GPUS(4));
    host_run(h);
    const int64_t stale = h->now + HOST_SECOND;
    h->now += HOST_SECOND * 7 / 8;
    add_pod(h, "rival", 1, THEIRS GPUS(2));
    add_pod(h, "task", 0, GPUS(4));
    host_run(h);
    t_int(t, host_count(h, "bind "), 0);
    h->now = mst_engine_deadline(h->engine, h->now);
    host_run(h);
    t_int(t, h->now, stale);
    t_int(t, host_count(h, "bind "), 1);
    host_free(h);
}

static void test_a_freed_node_may_go(struct mst_test *t)
{
    struct host *h = start(false, 2);
    add_pod(h, "rival", 0, THEIRS GPUS(1));
    host_wait(h, 1);
    host_update(h, MST_KIND_NODE, "n0");
    add_pod(h, "task", 0, GPUS(8));
    host_run(h);
    t_int(t, host_count(h, "bind "), 0);
    host_remove(h, MST_KIND_NODE, "n0");
    host_run(h);
    t_ok(t, host_saw(h, "bind default/task0 n1"));
    host_free(h);
}

static void test_a_long_backlog_for_other_nodes_costs_nothing(struct mst_test *t)
{
    struct host *h = start(false, 200);
    add_pods(h, "rival", 1000, THEIRS "nodeSelector: {pool: other}, " GPUS(1));
    add_pods(h, "task", 3, GPUS(1));
    host_run(h);
    t_int(t, host_count(h, "bind "), 3);
    host_free(h);
}

/* Returns how many seconds 1,000 tasks of a minute take on 200 GPUs, beyond their five minutes. */
static int64_t delay_of_sweep(const char *rival)
{
    enum { TASKS = 1000, NODES = 25, WAVE = NODES * 8, TASK_S = 60 };
    struct host *h = start(false, NODES);
    int64_t delay_s = 0;
    if (rival)
        add_pod(h, "rival", 0, rival);
    host_wait(h, TASK_S);
    for (int first = 0; first < TASKS; first += WAVE) {
        host_forget(h);
        for (int i = first; i < first + WAVE; i++)
            add_pod(h, "task", i, GPUS(1));
        for (host_run(h); host_count(h, "bind ") < WAVE && delay_s < TASK_S; delay_s++)
            host_wait(h, 1);
        host_wait(h, TASK_S);
        for (int i = first; i < first + WAVE; i++)
            remove_pod(h, "task", i);
    }
    host_free(h);
    return delay_s;
}

static void test_a_pod_that_waits_for_ever_costs_a_sweep_little(struct mst_test *t)
{
    t_int(t, delay_of_sweep(NULL), 0);
    t_int(t, delay_of_sweep(THEIRS GPUS(9)), 0);
    t_int(t, delay_of_sweep(THEIRS WANTS("cpu: 1")), 0);
    t_int(t, delay_of_sweep(THEIRS GPUS(1)), 4); /* one for each wave that follows another */
}

MST_TEST_MAIN(T(test_pauses_where_both_could_collide),
              T(test_the_other_backlog_gets_each_freed_gpu), T(test_an_update_renews_no_pause),
              T(test_the_pause_ends_once_the_newer_contenders_leave_room),
              T(test_a_freed_node_may_go), T(test_a_long_backlog_for_other_nodes_costs_nothing),
              T(test_a_pod_that_waits_for_ever_costs_a_sweep_little))
