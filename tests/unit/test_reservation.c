/*
 * test_reservation.c - parking, reservations and backfill. A pod fills a node; times are minutes.
 */
#include "backlog/backlog_internal.h"
#include "engine_helper.h"
#include "tap.h"

enum { JOBS_MAX = 8, ENDLESS = 100000, NEVER = -1 };

struct job {
    const char *name;
    int arrives, runs, limit;
    int starts; /* expected */
    int size;   /* 0: a standalone pod */
    const char *owner;
};

struct example {
    const char *name;
    int nodes;
    struct job jobs[JOBS_MAX];
    const char *logged, *args;
    bool racks;  /* of two nodes; a gang needs one */
    bool shared; /* run times are not trusted */
    int restart, backfilled;
};

static const char *pod_name(struct host *h, const struct job *job, int i)
{
    return mst_arena_printf(&h->arena, "%s%d", job->name, i).p;
}

static void submit(struct host *h, const struct job *job, bool racks)
{
    if (job->size)
        host_gang(h, job->name, job->size,
                  racks ? "schedulingConstraints: {topology: [{key: rack}]}" : NULL);
    for (int i = 0; i < MST_MAX(job->size, 1); i++) {
        MST_AUTO(mst_buf) text = { 0 };
        mst_buf_printf(&text, "apiVersion: v1\nkind: Pod\nmetadata:\n  name: %s\n",
                       pod_name(h, job, i));
        if (job->limit % 2) /* both ways to declare it are used */
            mst_buf_printf(&text, "  annotations: {" MST_ANN_MAX_RUNTIME ": %dm}\n", job->limit);
        if (job->owner)
            mst_buf_printf(&text,
                           "  ownerReferences: [{apiVersion: apps/v1, kind: %s, name: o, uid: o, "
                           "controller: true}]\n",
                           job->owner);
        mst_buf_text(&text, "  namespace: default\nspec:\n  containers: [{name: c, image: i, "
                            "resources: {requests: {cpu: 1}}}]\n");
        if (job->limit && job->limit % 2 == 0)
            mst_buf_printf(&text, "  activeDeadlineSeconds: %d\n", job->limit * 60);
        if (job->size)
            mst_buf_printf(&text, "  schedulingGroup: {podGroupName: %s}\n", job->name);
        host_apply(h, mst_arena_printf(&h->arena, "%.*s", MST_ARG(mst_buf_span(&text))).p);
    }
}

static struct host *cluster_of(int nodes, const char *args)
{
    static char config[300];
    (void)snprintf(config, sizeof(config),
                   "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
                   "profiles: [{pluginConfig: [{name: GangScheduling, args: {%s}}]}]\n",
                   args ? args : "");
    struct host *h = host_with(false, config, NULL);
    h->config.unschedulable_timeout_s = ENDLESS; /* it would hide lost events */
    for (int i = 0; i < nodes; i++)
        host_apply(h, mst_arena_printf(
                          &h->arena,
                          "apiVersion: v1\nkind: Node\nmetadata: {name: n%d, labels: {rack: r%d}}\n"
                          "status: {allocatable: {cpu: 1, pods: 9}}\n",
                          i, i / 2)
                          .p);
    return h;
}

static void run_example(struct mst_test *t, const struct example *e)
{
    char args[128];
    /* Jobs end here by the deletion of their pods, which would look like a restart. */
    (void)snprintf(args, sizeof(args), "holdForRestart: 0s, trustRuntimes: %s, %s",
                   e->shared ? "false" : "true", e->args ? e->args : "");
    struct host *h = cluster_of(e->nodes, args);
    int started[JOBS_MAX];
    for (int j = 0; j < JOBS_MAX; j++)
        started[j] = NEVER;
    for (int minute = 0; minute < 130; minute++) {
        if (minute && minute == e->restart)
            host_restart(h);
        for (int j = 0; e->jobs[j].name; j++) {
            const struct job *job = &e->jobs[j];
            const bool ends = started[j] != NEVER && started[j] + job->runs == minute;
            for (int i = 0; ends && i < MST_MAX(job->size, 1); i++)
                host_remove(h, MST_KIND_POD, pod_name(h, job, i));
            if (job->arrives == minute)
                submit(h, job, e->racks);
        }
        host_wait(h, 2);
        for (int j = 0; e->jobs[j].name; j++)
            if (started[j] == NEVER &&
                host_saw(h, mst_arena_printf(&h->arena, "bind default/%s0 *", e->jobs[j].name).p))
                started[j] = minute;
        host_wait(h, 57);
        h->now += HOST_SECOND;
    }
    for (int j = 0; e->jobs[j].name; j++)
        if (started[j] != e->jobs[j].starts)
            t_fail(t, "%s: %s starts at %d, want %d", e->name, e->jobs[j].name, started[j],
                   e->jobs[j].starts);
    if (e->logged && !host_count(h, e->logged))
        t_fail(t, "%s: missing \"%s\"", e->name, e->logged);
    t_int(t, mst_reservation_counts_of(h->engine).backfilled_pods, e->backfilled);
    t_int(t, mst_reservation_counts_of(h->engine).active, 0);
    host_free(h);
}

#define POD(name, arrives, runs, limit, starts)                                                    \
    {                                                                                              \
        name, arrives, runs, limit, starts, 0, NULL                                                \
    }
#define GANG(size, starts)                                                                         \
    {                                                                                              \
        "g", 1, 10, 0, starts, size, NULL                                                          \
    }
#define TWO_RUNNING POD("a", 0, 10, 0, 0), POD("b", 0, 20, 0, 0)
#define TWO_LATER(c, d) POD("c", 8, 20, 0, c), POD("d", 18, 20, 0, d)

static const struct example examples[] = {
    { "holds",
      2,
      { TWO_RUNNING, GANG(2, 20), TWO_LATER(30, 30) },
      .logged = "1 node(s) were reserved for a waiting gang" },
    { "restart",
      2,
      { TWO_RUNNING, GANG(2, 20), TWO_LATER(30, 30) },
      .restart = 12,
      .logged = "(assumed run times); capacity for 1 of 2 pods is free" },
    { "off", 2, { TWO_RUNNING, GANG(2, 40), TWO_LATER(10, 20) }, .args = "reserveAfter: Never" },
    { "later", 2, { TWO_RUNNING, GANG(2, 30), TWO_LATER(10, 40) }, .args = "reserveAfter: 15m" },
    { "backfill",
      2,
      { POD("a", 0, 10, 11, 0), POD("b", 0, 38, 40, 0), GANG(2, 38), POD("c", 7, 30, 35, 48),
        POD("d", 8, 5, 0, 48), POD("e", 9, 15, 20, 10) },
      .logged = "(declared run times)",
      .backfilled = 1 },
    { "too large",
      2,
      { TWO_RUNNING, GANG(3, NEVER), TWO_LATER(10, 20) },
      .logged = "False CannotFit" },
    { "endless pod",
      2,
      { POD("a", 0, 10, 0, 0), POD("b", 0, ENDLESS, 0, 0), GANG(2, NEVER), TWO_LATER(60, 80) },
      .logged = "False Lapsed" },
    { "overrun",
      2,
      { POD("a", 0, 10, 11, 0), POD("b", 0, ENDLESS, 15, 0), GANG(2, NEVER), TWO_LATER(45, 65) },
      .args = "assumedRuntime: 30m",
      .logged = "ReservationLapsed" },
    { "service",
      2,
      { POD("a", 0, 10, 0, 0),
        { "b", 0, ENDLESS, 0, 0, 0, "ReplicaSet" },
        GANG(2, NEVER),
        TWO_LATER(10, 30) },
      .logged = "False CannotFit" },
    { "daemon",
      2,
      { TWO_RUNNING, GANG(2, 20), { "c", 12, 2, 0, 12, 0, "DaemonSet" } },
      .logged = "False Ended" },
    { "moves",
      3,
      { POD("a", 0, 15, 0, 0), POD("b", 0, 50, 0, 0), POD("c", 0, 10, 0, 0), GANG(2, 15),
        POD("d", 8, 20, 0, 25) },
      .logged = "True Waiting" },
    { "racks",
      4,
      { POD("a", 0, 10, 11, 0), POD("b", 0, 50, 51, 0), POD("c", 0, 20, 21, 0),
        POD("e", 0, 30, 31, 0), GANG(2, 30), POD("d", 8, 60, 0, 10) },
      .racks = true },
    { "two gangs",
      2,
      { TWO_RUNNING, GANG(2, 20), { "h", 2, 10, 0, 30, 2, NULL }, TWO_LATER(40, 40) },
      .logged = "default/h False Queued" },
    { "parked behind",
      2,
      { TWO_RUNNING, GANG(2, 20), { "h", 7, 10, 0, 30, 1, NULL } },
      .logged = MST_REASON_RESERVED },
    { "only a deadline backfills", /* odd limits are annotations */
      2,
      { POD("a", 0, 10, 12, 0), POD("b", 0, 88, 90, 0), GANG(2, 88), POD("c", 7, 20, 1, 98),
        POD("d", 8, 20, 0, 98), POD("e", 9, 15, 20, 10) },
      .logged = "event default/c0 MaxRuntimeIgnored",
      .shared = true,
      .backfilled = 1 },
    { "an annotation is no estimate",
      2,
      { POD("a", 0, 10, 11, 0), POD("b", 0, 20, 21, 0), GANG(2, 20) },
      .logged = "(assumed run times)",
      .shared = true },
    { "trusted estimates backfill",
      2,
      { POD("a", 0, 10, 12, 0), POD("b", 0, 88, 90, 0), GANG(2, 88), POD("d", 7, 5, 0, 10),
        POD("c", 12, 30, 1, 15) },
      .logged = "event default/c0 RuntimeExceeded",
      .args = "assumedRuntime: 79m, horizon: 2h",
      .backfilled = 2 },
    { "invalid limit", 1, { POD("a", 0, 10, -1, 0) }, .logged = "InvalidMaxRuntime" },
};

static void test_reservation_examples(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(examples); i++)
        run_example(t, &examples[i]);
}

static void test_reservation_ends_with_its_gang(struct mst_test *t)
{
    struct host *h = cluster_of(2, NULL);
    host_add(h, (struct host_pod_spec){ .name = "a" });
    submit(h, &(struct job)GANG(2, 0), false);
    host_wait(h, 301);
    host_add(h, (struct host_pod_spec){ .name = "late" });
    host_wait(h, 30);
    t_ok(t, !host_saw(h, "bind default/late *"));
    t_int(t, mst_reserved_idle(h->engine, MST_RES_CPU), 1000);
    host_remove(h, MST_KIND_POD, "g0");
    host_remove(h, MST_KIND_POD, "g1");
    host_run(h);
    t_ok(t, host_saw(h, "bind default/late n1"));
    host_free(h);
}

static void test_grace_period_counts_for_backfill(struct mst_test *t)
{
    struct host *h = cluster_of(2, NULL);
    host_add(h, (struct host_pod_spec){ .name = "a", .more = "activeDeadlineSeconds: 3600" });
    submit(h, &(struct job)GANG(2, 0), false);
    host_wait(h, 301);
    host_add(h, (struct host_pod_spec){
                    .name = "slow",
                    .more = "activeDeadlineSeconds: 1, terminationGracePeriodSeconds: 86400" });
    host_add(h, (struct host_pod_spec){
                    .name = "quick",
                    .more = "activeDeadlineSeconds: 1, terminationGracePeriodSeconds: 600" });
    host_wait(h, 5);
    t_ok(t, !host_saw(h, "bind default/slow *") && host_saw(h, "bind default/quick n1"));
    host_free(h);
}

static void test_parked_gang_is_attempted_when_it_fits(struct mst_test *t)
{
    struct host *h = cluster_of(4, "reserveAfter: Never");
    const struct job running = { .name = "r", .size = 4 };
    submit(h, &running, false);
    submit(h, &(struct job)GANG(4, 0), false);
    submit(h, &(struct job){ .name = "h", .size = 4 }, false);
    for (int i = 0; i < 4; i++) {
        host_wait(h, 600);
        host_remove(h, MST_KIND_POD, pod_name(h, &running, i));
    }
    host_run(h);
    t_int(t, host_count(h, "bind default/g"), 4);
    t_int(t, host_count(h, "try default/g"), 2);
    t_int(t, host_count(h, "try default/h"), 1);
    t_int(t, host_count(h, "pod default/g"), 4);
    host_free(h);
}

static void retry(struct host *h, const char *gang)
{
    mst_backlog_invalidate(h->engine, host_group(h, gang));
    host_wait(h, 5);
}

static void test_repeated_failure_is_reported_on_the_group(struct mst_test *t)
{
    struct host *h = cluster_of(1, NULL);
    submit(h, &(struct job)GANG(9, 0), false);
    host_wait(h, 5);
    host_forget(h);
    for (int i = 0; i < 3; i++) {
        host_node(h, mst_arena_printf(&h->arena, "tiny%d", i).p, "cpu: 1m", NULL);
        retry(h, "g");
    }
    t_int(t, host_count(h, "try default/g"), 3);
    t_int(t, host_count(h, "pod default/") + host_count(h, "group default/"), 0);
    t_int(t, host_count(h, "event default/"), 2);
    t_ok(t, host_saw(h, "event default/g FailedScheduling*"));
    t_ok(t, host_saw(h, "event default/g WaitingToStart*"));
    host_node(h, "cordoned", "cpu: 1", "unschedulable: true");
    retry(h, "g");
    t_ok(t, host_count(h, "pod default/g1 Unschedulable: 0/5 nodes"));
    host_free(h);
}

static void test_round_goes_on_in_the_next_step(struct mst_test *t)
{
    static const char *const gangs[] = { "f", "g", "h" };
    struct host *h = cluster_of(6, NULL);
    submit(h, &(struct job){ "running", .limit = 30, .size = 6 }, false);
    host_run(h);
    for (size_t i = 0; i < MST_COUNT(gangs); i++)
        submit(h, &(struct job){ gangs[i], .size = 2 }, false);
    host_wait(h, 5);
    h->engine->now_ns = h->now += 10 * MST_MINUTE_NS;
    mst_backlog_charge_plan(h->engine, INT32_MAX);
    mst_reservations_poll(h->engine);
    t_int(t, mst_reservation_counts_of(h->engine).active, 1);
    host_run(h);
    t_int(t, mst_reservation_counts_of(h->engine).active, 3);
    host_free(h);
}

int main(int argc, char **argv)
{
    static const struct mst_test_entry tests[] = {
        T(test_reservation_examples),
        T(test_reservation_ends_with_its_gang),
        T(test_grace_period_counts_for_backfill),
        T(test_parked_gang_is_attempted_when_it_fits),
        T(test_round_goes_on_in_the_next_step),
        T(test_repeated_failure_is_reported_on_the_group),
    };
    return mst_test_main(argc, argv, tests, MST_COUNT(tests));
}
