/*
 * faults.c - see faults.h.
 */
#include "faults.h"

#include "check.h"
#include "instances.h"
#include "loop.h"
#include "network.h"
#include "store.h"

static struct {
    int64_t process_gap_ns, watch_gap_ns; /* at most, between two faults */
    int64_t after_write_percent;
    uint32_t numbers[INSTANCES]; /* contexts of actions */
} faults;

static void suspend(uint32_t instance, bool whole)
{
    const int64_t ns = sim_between(100 * MS, whole ? 2 * LEASE_NS : LEASE_NS);
    sim_trace("%u: %s for %lld ms", instance, whole ? "paused" : "main loop stalls",
              (long long)(ns / MS));
    sim.counts[whole ? COUNT_PAUSE : COUNT_STALL]++;
    loop_suspend(instance, sim.now_ns + ns, whole);
    if (!whole)
        return;
    check_paused(instance, sim.now_ns + ns);
    check_between_steps(instance, COUNT_PAUSE_BETWEEN);
}

static void disturb_process(void *ctx)
{
    const uint32_t instance = *(uint32_t *)ctx;
    if (!sim.faulty || !instance_life(instance))
        return;
    switch (sim_between(0, 7)) {
    case 0:
    case 1: instance_kill(instance); break;
    case 2:
    case 3: instance_terminate(instance); break;
    case 4:
    case 5: suspend(instance, true); break;
    case 6: suspend(instance, false); break;
    default: network_outage(instance, sim_between(100 * MS, 20 * SECOND)); break;
    }
}

static void disturb_some_process(void *ctx)
{
    disturb_process(&faults.numbers[sim_between(0, INSTANCES - 1)]);
    if (sim.faulty)
        loop_after(sim_between(0, faults.process_gap_ns), disturb_some_process, ctx);
}

static void disturb_watches(void *ctx)
{
    if (!sim.faulty)
        return;
    if (sim_chance(25)) {
        sim_trace("compaction");
        store.compacted = store.log.n;
    }
    network_disturb_watch(sim_chance(60));
    loop_after(sim_between(0, faults.watch_gap_ns), disturb_watches, ctx);
}

void faults_init(void)
{
    for (uint32_t i = 0; i < INSTANCES; i++)
        faults.numbers[i] = i;
    faults.process_gap_ns = sim_between(30, 200) * SECOND;
    faults.watch_gap_ns = sim_between(2, 40) * SECOND;
    faults.after_write_percent = sim_between(0, 8);
    loop_after(sim_between(0, faults.process_gap_ns), disturb_some_process, NULL);
    loop_after(sim_between(0, faults.watch_gap_ns), disturb_watches, NULL);
}

void faults_disturb_within(uint32_t instance, int64_t ns)
{
    loop_after(sim_between(0, ns), disturb_process, &faults.numbers[instance]);
}

void faults_after_write(uint32_t instance)
{
    if (sim_chance(faults.after_write_percent))
        faults_disturb_within(instance, 20 * MS);
}
