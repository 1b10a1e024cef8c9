/*
 * budget.c - see budget.h.
 */
#include "forecast/budget.h"

#include <stdlib.h>
#include <time.h>

#include "backlog/backlog.h"
#include "context/context.h"
#include "dra/budget.h"

enum { TEAMS_WEIGHT = 4 }; /* With team queues, a step costs so many times as much. */

#define BYTES_MAX (INT64_C(288) << 20)
#if defined(MST_SLOW_ASSERTS) || defined(MST_ASAN)
#define CPU_MAX_NS (300 * MST_NS_PER_S) /* A slow build should reach the same answers. */
#else
#define CPU_MAX_NS (11 * MST_NS_PER_S)
#endif

static struct mst_forecast_meters meters_of(const struct mst_run *run)
{
    const struct mst_apiserver *server = &run->server;
    const struct mst_devices *devices = mst_engine_cluster(run->engine)->devices;
    /* The server frees no object that it has created or rewritten. */
    const size_t bytes = server->scenario->arena.bytes + server->arena.bytes +
                         server->scenario->docs.n * sizeof(struct mst_scenario_doc) +
                         server->served.n * sizeof(struct mst_served) +
                         server->dues.n * sizeof(struct mst_due);
    struct timespec used = { 0 };
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return (struct mst_forecast_meters){
        .steps = (int64_t)run->step_count,
        .device_steps = devices ? (int64_t)mst_devices_work(devices).steps : 0,
        .renewals = (int64_t)run->engine->evals.renewals,
        .bytes = (int64_t)bytes,
        .cpu_ns = used.tv_sec * MST_NS_PER_S + used.tv_nsec,
    };
}

struct mst_forecast_budget mst_forecast_budget_of(const struct mst_scenario *scenario,
                                                  int64_t *work_left, uint32_t effort, bool timed)
{
    const int64_t times = MST_MAX(effort, 1U);
    return (struct mst_forecast_budget){
        .work_left = work_left,
        /* The other half is for the forecasts that follow. */
        .bytes_left = (BYTES_MAX * times - scenario->forecasts.bytes) / 2,
        .cpu_max_ns = timed ? CPU_MAX_NS * times : INT64_MAX,
    };
}

void mst_forecast_budget_resume(struct mst_forecast_budget *budget, const struct mst_run *run)
{
    budget->read = meters_of(run);
}

static int64_t step_cost(const struct mst_run *run, uint32_t waiting)
{
    const int64_t size = mst_backlog_listed_count(run->engine) + waiting / 32 +
                         mst_engine_cluster(run->engine)->nodes.count / 8;
    return (100 + size) * (mst_share_is_on(run->engine) ? TEAMS_WEIGHT : 1);
}

/* A search with claims renews the plugins' states for each pod that it tries. */
static int64_t renewal_cost(const struct mst_run *run)
{
    enum { NODES_MAX = 64 }; /* The cost was measured up to this size. */
    return 60 +
           4 * MST_MIN((int64_t)mst_engine_cluster(run->engine)->nodes.count, (int64_t)NODES_MAX);
}

/* With this variable, a test stops the forecasts of a small cluster as early as a large one's. */
static bool is_cut_by_test(const struct mst_run *run)
{
    const char *steps = getenv("MST_FORECAST_STEPS");
    return steps && run->step_count >= strtoull(steps, NULL, 10);
}

mst_spent mst_forecast_budget_charge(struct mst_forecast_budget *budget, const struct mst_run *run,
                                     uint32_t waiting)
{
    struct mst_scenario *scenario = run->server.scenario;
    const struct mst_forecast_meters then = budget->read, now = meters_of(run);
    budget->read = now;
    *budget->work_left -= (now.steps - then.steps) * step_cost(run, waiting) +
                          (now.device_steps - then.device_steps) +
                          (now.renewals - then.renewals) * renewal_cost(run);
    budget->bytes_left -= now.bytes - then.bytes;
    scenario->forecasts.bytes += now.bytes - then.bytes;
    scenario->forecasts.cpu_ns += now.cpu_ns - then.cpu_ns;
    if (budget->bytes_left < 0)
        return MST_SPENT_MEMORY;
    if (scenario->forecasts.cpu_ns > budget->cpu_max_ns)
        return MST_SPENT_CPU;
    return *budget->work_left < 0 || is_cut_by_test(run) ? MST_SPENT_WORK : MST_SPENT_NOTHING;
}
