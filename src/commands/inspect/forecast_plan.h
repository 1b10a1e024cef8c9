/*
 * forecast_plan.h - the plan: where and when the running and waiting jobs run in a forecast.
 *
 * Owns:       a record of each pod's booking. Borrows the diagnosis, which owns the forecast.
 * Invariants: a job to which forecast_list.h gives no time has no planned pods.
 */
#ifndef MST_FORECAST_PLAN_H
#define MST_FORECAST_PLAN_H

#include "codec/json.h"
#include "diagnosis/diagnosis.h"
#include "forecast/starts.h"

struct mst_forecast_plan;
/* Gives the diagnosis a new forecast, and runs that to its end. */
struct mst_forecast_plan *mst_forecast_plan_new(struct mst_diagnosis *d,
                                                const struct mst_starts_options *options);
void mst_forecast_plan_free(struct mst_forecast_plan *plan);

struct mst_ns_scope;
/* Writes the key "plan". Pods that differ only in their nodes share an item. */
void mst_forecast_plan_json(const struct mst_forecast_plan *plan, const struct mst_ns_scope *scope,
                            struct mst_json_writer *w);

#endif
