/*
 * metrics_helper.h - an engine that is driven through a scenario (engine_helper.h), and
 * kube-scheduler's metrics of it as they are printed.
 */
#ifndef MST_METRICS_HELPER_H
#define MST_METRICS_HELPER_H

#include "engine_helper.h"
#include "metrics/metrics_scheduler.h"
#include "tap.h"

struct world {
    struct host *h;
    struct mst_stats stats;
    struct mst_sched_metrics *m;
    struct mst_buf text;
    /* for tests of marks: them, and their clock */
    const struct mst_marks *marks;
    int64_t now_ns, tick_ns;
};

/* All but the engine, which host_start begins with what the test adds. */
void metrics_world_init(struct world *w, bool upstream, const char *config);

void stop(struct world *w);

/* Takes over with a step of 3 ms and prints. */
void print(struct world *w);

/* The sample "scheduler_NAME VALUE" is there, as a whole line. */
void want(struct mst_test *t, struct world *w, const char *sample);

#endif
