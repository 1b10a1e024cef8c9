/*
 * bench_explain.c - one explanation with remedies, in CPU time. The cluster has 5,000 nodes of 8
 * GPUs in racks of 20; each runs a DaemonSet pod and three pods of one GPU.
 */
#include <time.h>

#include "bench.h"
#include "engine_helper.h"

enum { NODES = 5000, RACK = 20, RUNS = 11 };

static const struct gang {
    const char *name, *pod_spec, *group_spec;
    int size, gpus;
} GANGS[] = {
    { "explain-fragments-5k", "", NULL, 64, 8 },
    { "explain-selector-5k", "nodeSelector: {pool: trainig}, ", NULL, 64, 8 },
    { "explain-rack-5k", "", "schedulingConstraints: {topology: [{key: rack}]}", 32, 4 },
};

static void add_pod(struct host *h, struct mst_str meta, struct mst_str spec, int gpus)
{
    host_apply(
        h, mst_arena_printf(&h->arena,
                            "{apiVersion: v1, kind: Pod, metadata: {%s}, spec: {%s, containers: "
                            "[{name: c, image: i, resources: {limits: "
                            "{cpu: 1, nvidia.com/gpu: %d}}}]}}",
                            meta.p, spec.p, gpus)
               .p);
}

static void add_node(struct host *h, int i)
{
    struct mst_arena *a = &h->arena;
    const struct mst_str on = mst_arena_printf(a, "nodeName: n%d", i);
    host_apply(h, mst_arena_printf(a,
                                   "{apiVersion: v1, kind: Node, metadata: {name: n%d, labels: "
                                   "{kubernetes.io/hostname: n%d, rack: r%d, block: b%d, "
                                   "pool: training}}, status: {allocatable: "
                                   "{cpu: 96, pods: 110, nvidia.com/gpu: 8}}}",
                                   i, i, i / RACK, i / RACK / 10)
                      .p);
    add_pod(h,
            mst_arena_printf(a,
                             "name: d%d, ownerReferences: [{apiVersion: apps/v1, "
                             "kind: DaemonSet, name: d, uid: d}]",
                             i),
            on, 0);
    for (int k = 0; k < 3; k++)
        add_pod(h, mst_arena_printf(a, "name: p%d-%d", i, k), on, 1);
}

struct question {
    struct host *h;
    struct mst_ref group;
};

static void explain(void *ctx)
{
    const struct question *q = ctx;
    MST_AUTO(mst_arena) arena = { 0 };
    struct mst_explanation e;
    (void)mst_explain(q->h->engine, q->group, q->h->now, &arena, &e, &q->h->out);
    mst_assert(!e.feasible && e.fixes.n >= 5);
}

static void bench_explain(void)
{
    struct host *h = host_new(false);
    h->unchecked = true;
    for (int i = 0; i < NODES; i++)
        add_node(h, i);
    for (const struct gang *g = GANGS; g < GANGS + MST_COUNT(GANGS); g++) {
        host_gang(h, g->name, g->size, g->group_spec);
        for (int i = 0; i < g->size; i++)
            add_pod(h, mst_arena_printf(&h->arena, "name: %s-%d", g->name, i),
                    mst_arena_printf(&h->arena, "%sschedulingGroup: {podGroupName: %s}",
                                     g->pod_spec, g->name),
                    g->gpus);
        struct question q = { h, { MST_ENTITY_GROUP, host_group(h, g->name) } };
        const uint32_t runs = mst_bench_reduced() ? 1 : RUNS;
        double ms[RUNS];
        for (uint32_t i = 0; i < runs; i++) {
            const clock_t start = clock();
            (void)mst_bench_time(explain, &q);
            ms[i] = (double)(clock() - start) * 1e3 / CLOCKS_PER_SEC;
        }
        mst_bench_report(&(struct mst_bench_case){ .name = g->name,
                                                   .unit = "ms",
                                                   .kind = MST_BENCH_TIME },
                         ms, runs, NULL, 0);
    }
    host_free(h);
}

MST_BENCH_MAIN(B("explain-5k", bench_explain))
