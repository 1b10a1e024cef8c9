/*
 * Resident memory after one million pods with unique labels, as a percentage of that after the
 * first 100,000. The daemon's scheduler runs between fake reflectors and a fake writer.
 */
#include <malloc.h>
#include <time.h>

#include "bench.h"
#include "churn.h"
#include "daemon/collector.h"
#include "metrics/proc_self.h"

enum { NODES = 50, LIVE_PODS = 1000, PODS = 1000000 };

static double resident_after(struct churn *c, uint32_t pods)
{
    struct mst_proc_self self;
    while (c->jobs < pods / CHURN_JOB_PODS)
        churn_job(c);
    mst_proc_self_read("/proc", &self);
    mst_assert(self.has_stat);
    (void)fprintf(stderr, "%7u pods: %.1f MB resident, %u symbol ids\n", pods,
                  self.resident_bytes / 1e6, mst_syms_count(c->rig.syms));
    return self.resident_bytes;
}

static void print_pause(struct mst_syms *syms)
{
    struct mst_collector collector;
    mst_collector_init(&collector, syms);
    const clock_t began = clock();
    const struct mst_collection result = mst_collector_run(&collector);
    (void)fprintf(stderr, "one collection: %.1f MB scanned in %.0f CPU ms\n",
                  (double)result.scanned_bytes / 1e6,
                  (double)(clock() - began) * 1e3 / CLOCKS_PER_SEC);
}

static void measure(const char *name, bool leads)
{
    const uint32_t pods = mst_bench_reduced() ? PODS / 100 : PODS;
    struct churn c;
    malloc_trim(0); /* what an earlier measurement freed would hide growth */
    churn_init(&c, NODES, LIVE_PODS / CHURN_JOB_PODS, leads);
    const double first = resident_after(&c, pods / 10);
    double percent = 0;
    for (uint32_t tenth = 2; tenth <= 10; tenth++)
        percent = 100 * resident_after(&c, pods / 10 * tenth) / first;
    mst_assert(c.bound == (leads ? c.jobs * (CHURN_JOB_PODS - 1) : 0));
    const struct mst_bench_case result = { .name = name, .unit = "%", .kind = MST_BENCH_TIME };
    mst_bench_report(&result, &percent, 1, NULL, 0);
    print_pause(c.rig.syms);
    rig_done(&c.rig);
}

static void bench_leader(void)
{
    measure("memory-leader", true);
}

static void bench_standby(void)
{
    measure("memory-standby", false);
}

MST_BENCH_MAIN(B("memory-leader", bench_leader), B("memory-standby", bench_standby))
