/*
 * instances.c - see instances.h. Also decides when an instance collects its symbols.
 */
#include "instances.h"

#include <signal.h>
#include <stdio.h>

#include "check.h"
#include "daemon/collector.h"
#include "daemon/process.h"
#include "effects/job_log.h"
#include "heap.h"
#include "loop.h"
#include "plugins/registry.h"
#include "queues.h"
#include "refusals.h"

/* Small numbers are all over the heap and would keep small ids alive, so those are used up. */
enum { PERMANENT_SYMBOLS = 1500 };

struct instance {
    struct mst_process *process; /* NULL: down */
    struct mst_process_options options;
    struct mst_config config;
    struct mst_log log;
    uint32_t starts;
    bool terminated;
};

static struct {
    struct instance list[INSTANCES];
    struct mst_registry registry;
    bool reserve, throttled;
    int64_t events_per_collection;
} instances;

/* ---- collections; the linker wraps both functions ---- */

typeof(mst_collector_due) __wrap_mst_collector_due;
typeof(mst_collector_run) __wrap_mst_collector_run, __real_mst_collector_run;

bool __wrap_mst_collector_due(const struct mst_collector *collector)
{
    (void)collector;
    return sim_between(1, instances.events_per_collection) == 1;
}

/* What is freed depends on addresses, so it is not part of the trace. */
struct mst_collection __wrap_mst_collector_run(struct mst_collector *collector)
{
    const struct mst_collection result = __real_mst_collector_run(collector);
    sim.counts[COUNT_COLLECTION]++;
    sim.counts[COUNT_FREED] += result.freed;
    return result;
}

/* ---- start ---- */

static void print_log(void *ctx, const char *line, size_t n)
{
    (void)ctx;
    refusals_note_log((struct mst_str){ line, n });
    if (sim.verbose)
        printf("%9.4f %u: log: %.*s", (double)sim.now_ns / SECOND, loop_instance(), (int)n, line);
}

/* A trace must show the run that a campaign had. */
static int log_level(void)
{
    if (!sim.logs_jobs)
        return MST_JOB_LOG_LEVEL - 1;
    return sim.verbose ? 4 : MST_JOB_LOG_LEVEL;
}

static int64_t log_clock(void *ctx)
{
    (void)ctx;
    return EPOCH_S * SECOND + sim.now_ns;
}

static void configure(struct instance *it, struct mst_syms *syms)
{
    MST_AUTO(mst_diags) diags = { 0 };
    const struct mst_str text = sim_json(
        "{'apiVersion':'kubescheduler.config.k8s.io/v1','kind':'KubeSchedulerConfiguration',"
        "'profiles':[{'pluginConfig':[{'name':'GangScheduling','args':{'reserveAfter':'%s'%s%s}}]}]"
        "}",
        instances.reserve ? "10s" : "Never", queues_arguments(),
        instance_may_evict((uint32_t)(it - instances.list)) ? "" : ",'evictions':[]");
    it->config = (struct mst_config){ 0 };
    mst_gates_default(&it->config.gates, false);
    const bool ok = mst_config_read(&it->config, &instances.registry, syms, text, &diags);
    mst_assert(ok && it->config.leader.lease_ns == LEASE_NS);
    mst_assert(it->config.leader.renew_ns == RENEW_DEADLINE_NS);
    mst_assert(it->config.leader.retry_ns == RETRY_NS);
}

static void start(void *ctx)
{
    static const struct mst_connection connection = { .server = MST_STR("http://127.0.0.1") };
    struct instance *it = ctx;
    const uint32_t instance = (uint32_t)(it - instances.list);
    struct mst_syms *syms = mst_syms_new();
    for (uint32_t i = 0; i < PERMANENT_SYMBOLS; i++)
        (void)mst_sym_of(syms, (struct mst_str){ (const char *)&i, sizeof(i) });
    configure(it, syms);
    it->log = (struct mst_log){ .level = log_level(), .write = print_log, .clock = log_clock };
    it->options = (struct mst_process_options){ .connection = &connection,
                                                .syms = syms,
                                                .config = &it->config,
                                                .registry = &instances.registry,
                                                .log = &it->log,
                                                .qps = instances.throttled ? 10 : 50,
                                                .burst = instances.throttled ? 2 : 100,
                                                .seed = mst_rng_next(&sim.rng) };
    it->starts++;
    it->terminated = false;
    sim_trace("%u: starts", instance);
    loop_enter(instance);
    it->process = mst_process_start(&it->options);
    loop_enter(NOBODY);
}

void instances_init(void)
{
    instances.registry = mst_plugins_registry();
    instances.reserve = sim_chance(30);
    instances.throttled = sim_chance(40);
    instances.events_per_collection = sim_chance(10) ? 25 : 200;
    for (uint32_t i = 0; i < INSTANCES; i++) {
        instances.list[i].starts = 0;
        loop_after(sim_between(0, 3 * SECOND), start, &instances.list[i]);
    }
}

bool instances_reserve(void)
{
    return instances.reserve;
}

bool instance_may_evict(uint32_t instance)
{
    return !sim.has_meek_instance || !instance;
}

uint32_t instance_life(uint32_t instance)
{
    return instances.list[instance].process ? instances.list[instance].starts : 0;
}

/* ---- end ---- */

/* Sends nothing, so to the server it looks like a kill. Returns the exit code. */
static int finish(uint32_t instance)
{
    struct instance *it = &instances.list[instance];
    loop_enter(instance);
    const int code = mst_process_finish(it->process);
    loop_enter(NOBODY);
    it->process = NULL;
    mst_config_done(&it->config);
    mst_syms_free(it->options.syms);
    if (heap_blocks(instance))
        sim_fail("instance %u has leaked %u heap blocks", instance, heap_blocks(instance));
    return code;
}

static void restart_later(uint32_t instance)
{
    loop_after(sim_between(100 * MS, sim_chance(70) ? 3 * SECOND : 25 * SECOND), start,
               &instances.list[instance]);
}

void instance_exited(uint32_t instance)
{
    if (!instances.list[instance].terminated)
        check_between_steps(instance, COUNT_LEASE_LOST_BETWEEN);
    const int code = finish(instance);
    sim_trace("%u: exits with %d", instance, code);
    if (code) {
        sim.counts[COUNT_LEASE_LOST]++;
        check_lease_lost(instance);
    } else if (!instances.list[instance].terminated) {
        sim_fail("instance %u exits without a signal", instance);
    }
    restart_later(instance);
}

void instance_kill(uint32_t instance)
{
    sim_trace("%u: killed", instance);
    sim.counts[COUNT_KILL]++;
    check_between_steps(instance, COUNT_KILL_BETWEEN);
    (void)finish(instance);
    restart_later(instance);
}

void instance_terminate(uint32_t instance)
{
    if (instances.list[instance].terminated)
        return;
    sim_trace("%u: SIGTERM", instance);
    sim.counts[COUNT_SIGTERM]++;
    check_between_steps(instance, COUNT_SIGTERM_BETWEEN);
    instances.list[instance].terminated = true;
    check_election_disturbed(instance, sim.now_ns + 30 * SECOND);
    loop_signal(instance, SIGTERM);
}

void instances_done(void)
{
    for (uint32_t i = 0; i < INSTANCES; i++)
        if (instances.list[i].process)
            (void)finish(i);
}
