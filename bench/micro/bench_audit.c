/*
 * bench_audit.c - the share of a core that muster takes while 20,000 unequal jobs wait on 1,000
 * full nodes and nothing changes, with and without the audit. Every fourth job is a gang of four.
 */
#include <time.h>

#include "bench.h"
#include "engine_helper.h"

enum { NODES = 1000, JOBS = 20000, RUNS = 3, RUN_S = 1200 };

static void add_pod(struct host *h, struct mst_str name, const char *spec, int cpu_milli, int gpus)
{
    host_apply(h, mst_arena_printf(&h->arena,
                                   "{apiVersion: v1, kind: Pod, metadata: {name: %s}, spec: {%s"
                                   "containers: [{name: c, image: i, resources: {limits: "
                                   "{cpu: %dm, nvidia.com/gpu: %d}}}]}}",
                                   name.p, spec, cpu_milli, gpus)
                      .p);
}

static void add_job(struct host *h, int i)
{
    const struct mst_str name = mst_arena_printf(&h->arena, "j%d", i);
    if (i % 4) {
        add_pod(h, name, "", 1000 + i, 1 << i % 4);
        return;
    }
    host_gang(h, name.p, 4, NULL);
    for (int k = 0; k < 4; k++)
        add_pod(h, mst_arena_printf(&h->arena, "%s-%d", name.p, k),
                mst_arena_printf(&h->arena, "schedulingGroup: {podGroupName: %s}, ", name.p).p,
                1000 + i, 8);
}

static struct host *full_cluster(const char *gates)
{
    const int divisor = mst_bench_reduced() ? 50 : 1;
    struct host *h = host_with(false, NULL, gates);
    h->unchecked = h->live = true;
    host_restart(h);
    for (int i = 0; i < NODES / divisor; i++) {
        host_node(h, mst_arena_printf(&h->arena, "n%d", i).p, "cpu: 96, nvidia.com/gpu: 8", NULL);
        for (int k = 0; k < 4; k++)
            add_pod(h, mst_arena_printf(&h->arena, "r%d-%d", i, k),
                    mst_arena_printf(&h->arena, "nodeName: n%d, ", i).p, 1000, 2);
    }
    for (int i = 0; i < JOBS / divisor; i++) {
        add_job(h, i);
        host_run(h);
    }
    host_wait(h, 600);
    return h;
}

static void rest(void *host)
{
    for (int s = 0; s < RUN_S; s += 60)
        host_wait(host, 60);
}

static void measure(const char *gates, double percent[RUNS])
{
    struct host *h = full_cluster(gates);
    for (int i = 0; i < RUNS; i++) {
        host_forget(h);
        const clock_t start = clock();
        (void)mst_bench_time(rest, h);
        percent[i] = 100.0 * (double)(clock() - start) / CLOCKS_PER_SEC / RUN_S;
        mst_assert(!host_count(h, "MissedRetry"));
    }
    host_free(h);
}

static void bench_audit(void)
{
    double with[RUNS], without[RUNS];
    measure(NULL, with);
    measure("AuditWaitingJobs=false", without);
    mst_bench_report(&(struct mst_bench_case){ .name = "audit-20k",
                                               .unit = "% of a core",
                                               .kind = MST_BENCH_TIME,
                                               .peer = "no audit" },
                     with, RUNS, without, RUNS);
}

MST_BENCH_MAIN(B("audit-20k", bench_audit))
