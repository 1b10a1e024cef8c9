/*
 * bench_engine.c - the engine alone: how many pods it decides in a second.
 *
 * Timed is what a host does once the world is known: mst_engine_step until nothing is left, each
 * bind answered at once. <name>-feed is the time before: mst_engine_event for every node, group and
 * pod, with the making of those objects. All nodes are evaluated for every pod, with the default
 * configuration. The peer is a plain loop over the same plugins (engine_naive.h) for the first pods
 * of the same workload; it must come to the same nodes.
 */
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>

#include "bench.h"
#include "engine/engine.h"
#include "engine_load.h"
#include "engine_naive.h"
#include "plugins/registry.h"

enum { NOW_NS = 1000000000, RUNS_MAX = 11, SAMPLE_MAX = 256 };

struct world {
    struct mst_load load;
    struct mst_syms *syms;
    struct mst_registry registry;
    struct mst_config config;
    struct mst_engine *engine;
    struct mst_effects effects;
    uint32_t pods_to_feed, bound;
};

struct plan {
    const char *name;
    struct mst_load_shape shape;
    uint32_t runs, sample; /* sample 0: no plain loop, which knows no topology */
    bool as_time;          /* milliseconds for all instead of pods per second */
};

static void check(bool ok, const char *what)
{
    if (ok)
        return;
    fprintf(stderr, "bench_engine: %s\n", what);
    exit(1);
}

static void world_init(struct world *w, const struct mst_load_shape *shape, uint32_t pods_to_feed)
{
    *w = (struct world){ .syms = mst_syms_new(), .pods_to_feed = pods_to_feed };
    w->registry = mst_plugins_registry();
    mst_gates_default(&w->config.gates, false);
    mst_config_default(&w->config, &w->registry);
    struct mst_err err;
    w->engine = mst_engine_new(&(struct mst_engine_options){ .config = &w->config,
                                                             .registry = &w->registry,
                                                             .syms = w->syms },
                               &err);
    check(w->engine, "the engine cannot be made");
    mst_load_init(&w->load, w->syms, shape);
    w->load.scheduler_name = mst_sym_of(w->syms, w->config.profiles.v[0].scheduler_name);
}

static void world_done(struct world *w)
{
    mst_engine_free(w->engine);
    mst_effects_done(&w->effects);
    mst_config_done(&w->config);
    mst_syms_free(w->syms);
}

static void tell(struct world *w, const struct mst_object *object)
{
    struct mst_event event = { .kind = MST_EVENT_SET, .object = object };
    mst_engine_event(w->engine, &event, NOW_NS);
}

static void feed(void *ctx)
{
    struct world *w = ctx;
    for (uint32_t i = 0; i < w->load.shape.node_count; i++)
        tell(w, mst_load_node(&w->load, i));
    for (uint32_t i = 0; w->load.shape.trees && i < mst_load_group_count(&w->load) / 2; i++)
        tell(w, mst_load_composite(&w->load, i));
    for (uint32_t i = 0; i < mst_load_group_count(&w->load); i++)
        tell(w, mst_load_group(&w->load, i));
    for (uint32_t i = 0; i < w->pods_to_feed; i++)
        tell(w, mst_load_pod(&w->load, i));
}

static void schedule(void *ctx)
{
    struct world *w = ctx;
    while (mst_engine_step(w->engine, NOW_NS, &w->effects)) {
        for (uint32_t i = 0; i < w->effects.list.n; i++) {
            if (w->effects.list.v[i].kind != MST_EFFECT_BIND)
                continue;
            struct mst_event event = { .kind = MST_EVENT_EFFECT_DONE,
                                       .effect_id = w->effects.list.v[i].id };
            mst_engine_event(w->engine, &event, NOW_NS);
            w->bound++;
        }
    }
}

/* ---- the peer ---- */

struct peer {
    struct world world;
    uint32_t pods[SAMPLE_MAX], pod_count;
    mst_sym nodes[SAMPLE_MAX];
};

static void peer_run(void *ctx)
{
    struct peer *p = ctx;
    mst_naive_schedule(mst_engine_framework(p->world.engine, 0), p->pods, p->pod_count, p->nodes);
}

static void peer_init(struct peer *p, const struct plan *plan)
{
    check(plan->sample <= SAMPLE_MAX, "sample too large");
    world_init(&p->world, &plan->shape, plan->sample);
    feed(&p->world);
    p->pod_count = plan->sample;
    for (uint32_t i = 0; i < plan->sample; i++)
        p->pods[i] = i; /* rows are given in order of arrival */
}

/* The engine's first decisions are the plain loop's. */
static void compare(const struct peer *p, const struct world *w)
{
    const struct mst_cluster *cluster = mst_engine_cluster(w->engine);
    for (uint32_t i = 0; i < p->pod_count; i++) {
        struct mst_str ours = mst_sym_str(w->syms, cluster->pods.v[i].node_name);
        struct mst_str theirs = mst_sym_str(p->world.syms, p->nodes[i]);
        if (mst_str_eq(ours, theirs))
            continue;
        fprintf(stderr, "bench_engine: pod %u: engine %.*s, plain loop %.*s\n", i, MST_ARG(ours),
                MST_ARG(theirs));
        exit(1);
    }
}

/* Node and pod rows are given in order of arrival. */
static void check_racks(const struct world *w)
{
    const struct mst_load_shape *shape = &w->load.shape;
    const struct mst_pod_row *pods = mst_engine_cluster(w->engine)->pods.v;
    for (uint32_t i = 0; shape->rack_size && i < shape->pod_count; i++)
        check(pods[i].node / shape->rack_size ==
                  pods[i - i % shape->gang_size].node / shape->rack_size,
              "a gang spans racks");
    const uint32_t cliques = shape->clique_size ? shape->node_count / shape->clique_size : 0;
    for (uint32_t first = 0; cliques && first < shape->pod_count; first += shape->gang_size) {
        uint32_t spanned = 1;
        for (uint32_t i = first + 1; i < first + shape->gang_size; i++)
            spanned += pods[i].node % cliques != pods[i - 1].node % cliques;
        check(spanned <= (shape->gang_size - 1) / shape->clique_size + 1, "a gang is not compact");
    }
}

/* ---- measuring ---- */

struct figures {
    double schedule[RUNS_MAX], feed[RUNS_MAX], peer[RUNS_MAX];
};

static const struct mst_value *job_manifest(uint32_t pods, struct mst_arena *arena)
{
#define TEMPLATE "\"template\":{\"spec\":{\"schedulerName\":\"default-scheduler\"}}"
    const struct mst_str text =
        mst_arena_printf(arena,
                         "{\"spec\":{\"pytorchReplicaSpecs\":{\"Master\":{" TEMPLATE
                         "},\"Worker\":{\"replicas\":%u," TEMPLATE "}}}}",
                         pods - 1);
    const struct mst_value *job;
    struct mst_err err;
    check(mst_json_parse(text, NULL, arena, NULL, &job, &err) == MST_OK, "the job is not JSON");
    return job;
}

static void one_run(const struct plan *plan, uint32_t run, struct peer *peer, struct figures *out)
{
    double pods = plan->shape.pod_count;
    struct world w;
    world_init(&w, &plan->shape, plan->shape.pod_count);
    MST_AUTO(mst_arena) arena = { 0 };
    if (plan->shape.inferred)
        w.load.job = job_manifest(plan->shape.gang_size, &arena);
    double objects = plan->shape.node_count + mst_load_group_count(&w.load) + pods;
    out->feed[run] = objects / mst_bench_time(feed, &w);
    double seconds = mst_bench_time(schedule, &w);
    out->schedule[run] = plan->as_time ? seconds * 1e3 : pods / seconds;
    check(w.bound == plan->shape.pod_count, "not every pod was bound");
    check_racks(&w);
    if (peer) {
        seconds = mst_bench_time(peer_run, peer) / peer->pod_count;
        out->peer[run] = plan->as_time ? seconds * pods * 1e3 : 1 / seconds;
        compare(peer, &w);
    }
    world_done(&w);
    malloc_trim(0); /* the next run starts like this one */
}

static void report(const struct plan *plan, struct figures *f)
{
    struct mst_bench_case c = {
        .name = plan->name,
        .unit = plan->as_time ? "ms" : "pods/s",
        .kind = plan->as_time ? MST_BENCH_TIME : MST_BENCH_RATE,
        .peer = plan->sample ? "plain loop" : NULL,
    };
    mst_bench_report(&c, f->schedule, plan->runs, plan->sample ? f->peer : NULL,
                     plan->sample ? plan->runs : 0);
    char name[64];
    snprintf(name, sizeof(name), "%s-feed", plan->name);
    c = (struct mst_bench_case){ .name = name, .unit = "objects/s", .kind = MST_BENCH_RATE };
    mst_bench_report(&c, f->feed, plan->runs, NULL, 0);
}

static void bench(const struct plan *plan)
{
    mst_assert(plan->runs <= RUNS_MAX);
    struct figures figures;
    if (mst_bench_reduced()) {
        one_run(plan, 0, NULL, &figures);
        return;
    }
    struct peer *peer = plan->sample ? mst_calloc(1, sizeof(*peer)) : NULL;
    if (peer)
        peer_init(peer, plan);
    one_run(plan, 0, peer, &figures); /* to warm up */
    for (uint32_t run = 0; run < plan->runs; run++)
        one_run(plan, run, peer, &figures);
    report(plan, &figures);
    if (peer)
        world_done(&peer->world);
    mst_free(peer);
}

/* ---- the workloads ---- */

static void basic(void)
{
    struct plan plan = {
        .name = "basic-5k",
        .shape = { .node_count = 5000, .pod_count = 50000, .class_count = 4 },
        .runs = 11,
        .sample = 100,
    };
    if (mst_bench_reduced())
        plan.shape.node_count = 500, plan.shape.pod_count = 5000;
    bench(&plan);
}

static void gang_small(void)
{
    struct plan plan = {
        .name = "gang-small-5k",
        .shape = { .node_count = 5000, .pod_count = 9000, .gang_size = 3, .class_count = 4 },
        .runs = 11,
        .sample = 99,
    };
    if (mst_bench_reduced())
        plan.shape.node_count = 500, plan.shape.pod_count = 3000;
    bench(&plan);
}

/* The same gangs in three forms, without the plain loop, so that their instructions compare. */
static void gang_form(const char *name, bool labelled, bool inferred)
{
    struct plan plan = {
        .name = name,
        .shape = { .node_count = 5000,
                   .pod_count = 9000,
                   .gang_size = 3,
                   .class_count = 4,
                   .labelled = labelled,
                   .inferred = inferred },
        .runs = 11,
    };
    if (mst_bench_reduced())
        plan.shape.node_count = 500, plan.shape.pod_count = 3000;
    bench(&plan);
}

static void gang_native(void)
{
    gang_form("gang-native-5k", false, false);
}

static void gang_labels(void)
{
    gang_form("gang-labels-5k", true, false);
}

static void gang_inferred(void)
{
    gang_form("gang-inferred-5k", false, true);
}

static void gang_big(void)
{
    struct plan plan = {
        .name = "gang-big-5k",
        .shape = { .node_count = 5000,
                   .pod_count = 5000,
                   .gang_size = 5000,
                   .class_count = 1,
                   .gpu = true },
        .runs = 11,
        .sample = 0, /* The gang is kept in few zones, which the plain loop does not do. */
        .as_time = true,
    };
    if (mst_bench_reduced())
        plan.shape.node_count = plan.shape.pod_count = plan.shape.gang_size = 1000;
    bench(&plan);
}

static void distinct(void)
{
    struct plan plan = {
        .name = "distinct-5k",
        .shape = { .node_count = 5000, .pod_count = 10000, .distinct = true },
        .runs = 11,
        .sample = 100,
    };
    if (mst_bench_reduced())
        plan.shape.node_count = 500, plan.shape.pod_count = 1000;
    bench(&plan);
}

static void huge(void)
{
    struct plan plan = {
        .name = "huge-100k",
        .shape = { .node_count = 100000,
                   .pod_count = 1000000,
                   .gang_size = 1000,
                   .class_count = 8 },
        .runs = 3,
        .sample = 10,
    };
    if (mst_bench_reduced())
        plan.shape.node_count = 2000, plan.shape.pod_count = 4000;
    bench(&plan);
}

static void racks(const char *name, bool trees)
{
    struct plan plan = {
        .name = name,
        .shape = { .node_count = 5000,
                   .pod_count = 9000,
                   .gang_size = 4,
                   .class_count = 1,
                   .rack_size = 100,
                   .trees = trees },
        .runs = 11,
    };
    if (mst_bench_reduced())
        plan.shape.node_count = 2000, plan.shape.pod_count = 1000;
    bench(&plan);
}

static void rack_gangs(void)
{
    racks("rack-gangs-5k", false);
}

static void rack_trees(void)
{
    racks("rack-trees-5k", true);
}

/* The first attempt of a new engine: it also builds the domains and evaluates every node. */
static void rack_gang_huge(void)
{
    struct plan plan = {
        .name = "rack-gang-100k",
        .shape = { .node_count = 100000,
                   .pod_count = 100,
                   .gang_size = 100,
                   .class_count = 1,
                   .gpu = true,
                   .rack_size = 100 },
        .runs = 5,
        .as_time = true,
    };
    if (mst_bench_reduced())
        plan.shape.node_count = 5000;
    bench(&plan);
}

/* Runs on nodes with and without the label of their rack take turns. */
static void compact(const char *name, uint32_t gang_size)
{
    const uint32_t scale = mst_bench_reduced() ? 1 : 10, runs = mst_bench_reduced() ? 1 : RUNS_MAX;
    struct plan plan = { .shape = { .node_count = 500 * scale,
                                    .pod_count = 384 * scale,
                                    .gang_size = gang_size,
                                    .class_count = 1,
                                    .gpu = true,
                                    .pool = true } };
    struct figures plain, racked;
    for (uint32_t run = 0; run < 2 * runs; run++) {
        plan.shape.clique_size = run % 2 ? 18 : 0;
        one_run(&plan, run / 2, NULL, run % 2 ? &racked : &plain);
    }
    const struct mst_bench_case c = {
        .name = name, .unit = "pods/s", .kind = MST_BENCH_RATE, .peer = "without racks"
    };
    if (!mst_bench_reduced())
        mst_bench_report(&c, racked.schedule, runs, plain.schedule, runs);
}

static void compact_small(void)
{
    compact("compact-4-5k", 4);
}

static void compact_large(void)
{
    compact("compact-64-5k", 64);
}

MST_BENCH_MAIN(B("basic-5k", basic), B("gang-small-5k", gang_small),
               B("gang-native-5k", gang_native), B("gang-labels-5k", gang_labels),
               B("gang-inferred-5k", gang_inferred), B("gang-big-5k", gang_big),
               B("distinct-5k", distinct), B("huge-100k", huge), B("rack-gangs-5k", rack_gangs),
               B("rack-trees-5k", rack_trees), B("rack-gang-100k", rack_gang_huge),
               B("compact-4-5k", compact_small), B("compact-64-5k", compact_large))
