/*
 * bench_search.c - the placement search, and preemption by a gang of unequal members that repel
 * each other. The workloads are those of tests/support/gang_loads.h. Times are CPU time of
 * mst_engine_step.
 */
#include <stdlib.h>
#include <time.h>

#include "bench.h"
#include "gang_loads.h"

enum { CLUSTERS = 500, RUNS = 3 };

static double cpu_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

static void step(void *ctx)
{
    struct host *h = ctx;
    (void)mst_engine_step(h->engine, h->now, &h->out);
}

static double timed_step(struct host *h)
{
    const double start = cpu_ms();
    (void)mst_bench_time(step, h);
    const double ms = cpu_ms() - start;
    for (uint32_t i = 0; i < h->out.list.n; i++)
        host_carry_out(h, &h->out.list.v[i]);
    return ms;
}

static void report(const char *name, const char *suffix, const char *unit, double *v, uint32_t n)
{
    char full[64];
    snprintf(full, sizeof(full), "%s%s", name, suffix);
    mst_bench_report(&(struct mst_bench_case){ .name = full, .unit = unit, .kind = MST_BENCH_TIME },
                     v, n, NULL, 0);
}

static const struct mst_group_row *gang_of(struct host *h)
{
    return &mst_engine_cluster(h->engine)->groups.v[host_group(h, "g")];
}

static void search_64(void)
{
    const uint32_t wanted = mst_bench_reduced() ? 10 : CLUSTERS;
    double ms[CLUSTERS], placed = 0, infeasible = 0, exhausted = 0;
    for (uint32_t n = 0, seed = 0; n < wanted; seed++) {
        struct host *h = host_new(false);
        h->unchecked = true;
        load_tight_gang(h, seed, seed % 4);
        ms[n] = timed_step(h);
        const struct mst_str message = gang_of(h)->initially_scheduled.message;
        if (message.n) { /* empty: the greedy pass placed the gang, which does not count */
            double *share = gang_of(h)->scheduled_count              ? &placed
                            : strstr(message.p, "proven infeasible") ? &infeasible
                                                                     : &exhausted;
            *share += 100.0 / wanted;
            n++;
        }
        host_free(h);
    }
    report("search-64", "", "ms", ms, wanted);
    report("search-64", "-placed", "%", &placed, 1);
    report("search-64", "-infeasible", "%", &infeasible, 1);
    report("search-64", "-exhausted", "%", &exhausted, 1);
}

static void step_until_idle(struct host *h, double *total, double *longest)
{
    do {
        const double ms = timed_step(h);
        *total += ms;
        *longest = MST_MAX(*longest, ms);
    } while (h->out.list.n);
}

/* The victims end in two halves, so that one attempt meets a half-emptied cluster. */
static void preempt(const char *name, unsigned nodes, unsigned members)
{
    double total[RUNS] = { 0 }, longest[RUNS] = { 0 };
    const uint32_t runs = mst_bench_reduced() ? 1 : RUNS;
    for (uint32_t run = 0; run < runs; run++) {
        struct host *h = host_new(false);
        const struct mst_cluster *c = mst_engine_cluster(h->engine);
        unsigned victims = 0;
        h->unchecked = true;
        load_repelling_gang(h, nodes, members);
        step_until_idle(h, &total[run], &longest[run]);
        for (uint32_t pod = 0; pod < c->pods.n; pod++) {
            if (!c->pods.v[pod].live || !c->pods.v[pod].deleting)
                continue;
            host_remove(h, MST_KIND_POD, mst_arena_str(&h->arena, c->pods.v[pod].name).p);
            if (++victims % members)
                continue;
            h->now += 10 * HOST_SECOND;
            step_until_idle(h, &total[run], &longest[run]);
        }
        if (victims != 2 * members || gang_of(h)->scheduled_count != members)
            host_die(h, "the gang was not bound with two victims per member");
        host_free(h);
    }
    report(name, "", "ms", total, runs);
    report(name, "-longest-attempt", "ms", longest, runs);
}

static void unequal_200(void)
{
    preempt("preempt-unequal-200", 400, 200);
}

static void unequal_1000(void)
{
    preempt("preempt-unequal-1000", 5000, mst_bench_reduced() ? 20 : 1000);
}

/* A gang of 1,000 whole nodes reserves among 50,000 pods with different limits. */
static double plan_once(void)
{
    enum { PODS_PER_NODE = 10 };
    const unsigned nodes = mst_bench_reduced() ? 250 : 5000, members = nodes / 5;
    struct host *h = host_new(false);
    h->unchecked = true;
    for (unsigned i = 0; i < nodes; i++)
        host_node(h, mst_arena_printf(&h->arena, "n%u", i).p, "cpu: 10", "");
    for (unsigned i = 0; i < nodes * PODS_PER_NODE; i++) {
        const struct mst_str spec =
            mst_arena_printf(&h->arena, "nodeName: n%u, activeDeadlineSeconds: %u", i % nodes,
                             3600 + (unsigned)(mst_hash_mix(0, i) % 36000));
        host_add(h, (struct host_pod_spec){ .name = mst_arena_printf(&h->arena, "p%u", i).p,
                                            .more = spec.p });
    }
    host_gang(h, "g", (int)members, NULL);
    for (unsigned i = 0; i < members; i++)
        host_add(h, (struct host_pod_spec){ .name = mst_arena_printf(&h->arena, "g%u", i).p,
                                            .cpu = "10",
                                            .group = "g" });
    host_run(h);
    h->now += 301 * HOST_SECOND; /* The next step is due to plan. */
    const double ms = timed_step(h);
    if (!mst_str_is(gang_of(h)->reserved.status, "True"))
        host_die(h, "the gang has no reservation");
    host_free(h);
    return ms;
}

/* Each run has a new cluster, because an unchanged one is not planned again. */
static void plan_1000(void)
{
    const uint32_t runs = mst_bench_reduced() ? 1 : RUNS;
    double ms[RUNS] = { 0 };
    for (uint32_t run = 0; run < runs; run++)
        ms[run] = plan_once();
    report("reservation-plan-1000", "", "ms", ms, runs);
}

MST_BENCH_MAIN(B("search-64", search_64), B("preempt-unequal-200", unequal_200),
               B("preempt-unequal-1000", unequal_1000), B("reservation-plan-1000", plan_1000))
