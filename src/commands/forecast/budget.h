/*
 * budget.h - what a forecast may spend: counted work, then memory, and CPU time as the last resort.
 *
 * Work and memory are counted, so they stop a forecast at the same place on every machine. All
 * forecasts of a scenario share one allowance of memory and one of CPU time, because a command may
 * make many, and the objects that they create last as long as the scenario.
 *
 * Without --until, a forecast also stops after a simulated year. The CPU time is 11 s per command,
 * or 55 s in `forecast`. `jobs` reaches the limit on memory after about 6,000 tasks with DRA.
 */
#ifndef MST_FORECAST_BUDGET_H
#define MST_FORECAST_BUDGET_H

#include "sim/run.h"

/* A step costs as much as there are nodes and lines of jobs. This budget takes some seconds. */
#define MST_FORECAST_WORK INT64_C(400000000)

/* Why a forecast has stopped early. From MST_SPENT_MEMORY on, it must not make another step. */
typedef enum { MST_SPENT_NOTHING, MST_SPENT_WORK, MST_SPENT_MEMORY, MST_SPENT_CPU } mst_spent;

struct mst_forecast_budget {
    int64_t *work_left;
    int64_t bytes_left;
    int64_t cpu_max_ns; /* of all forecasts of the scenario */
    struct mst_forecast_meters {
        int64_t steps, device_steps, renewals, bytes, cpu_ns;
    } read; /* at the last charge */
};

/* `effort` multiplies the allowances. Without `timed`, CPU time has no limit. */
struct mst_forecast_budget mst_forecast_budget_of(const struct mst_scenario *scenario,
                                                  int64_t *work_left, uint32_t effort, bool timed);
/* The run goes on now. What has happened since the last charge is not its cost. */
void mst_forecast_budget_resume(struct mst_forecast_budget *budget, const struct mst_run *run);
/* Charges the steps since the last call, during which so many pods and groups have waited. */
mst_spent mst_forecast_budget_charge(struct mst_forecast_budget *budget, const struct mst_run *run,
                                     uint32_t waiting);

#endif
