/*
 * forecast_list.h - the waiting jobs with their expected starts, as a table and as JSON.
 */
#ifndef MST_FORECAST_LIST_H
#define MST_FORECAST_LIST_H

#include "codec/json.h"
#include "diagnosis/diagnosis.h"
#include "forecast/start_text.h"
#include "inspect/forecast_plan.h"
#include "inspect/scope.h"

struct mst_listed_job {
    struct mst_start start; /* A job without pods has only `ns`, `job` and `since_s`. */
    struct mst_str note;    /* on what occasion it starts, or why it has no time */
};

struct mst_forecast_list {
    struct mst_starts *starts;
    const struct mst_forecast_plan *plan; /* The JSON includes it, unless it is NULL. */
    struct mst_ns_scope scope;
    struct mst_str idle;                  /* The scope is one job, which is suspended. */
    MST_LIST(struct mst_listed_job) jobs; /* in the order of their starts */
    uint32_t timed;                       /* The first so many have a time. */
};

/* A job that a layer before the team queues blocks has no time. The result lives in `arena`. */
struct mst_forecast_list mst_forecast_list(struct mst_diagnosis *d, struct mst_starts *starts,
                                           const struct mst_ns_scope *scope,
                                           struct mst_arena *arena);
void mst_forecast_list_print(const struct mst_forecast_list *list, bool wide, bool colours,
                             struct mst_buf *out);
void mst_forecast_list_json(const struct mst_forecast_list *list, struct mst_json_writer *w);

#endif
