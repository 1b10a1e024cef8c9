/*
 * scheduler_values.h - the chart's values.yaml as the configuration of a dry run.
 *
 * Their queues.list replaces any ConfigMap. If the values serve only the name muster, the dry run
 * also decides about the pods of default-scheduler. `extraSchedulerNames: [muster]` prevents that.
 */
#ifndef MST_SCHEDULER_VALUES_H
#define MST_SCHEDULER_VALUES_H

#include "cli/setup.h"

/*
 * Does nothing unless --config has the chart's values. Otherwise replaces them by the configuration
 * that the chart makes, and appends their queues.list, if it has a queue, to `ret_queues`.
 * Returns false after an error was printed, as for any scheduler but a dry run.
 */
bool mst_scheduler_values_apply(struct mst_setup *setup, const struct mst_args *args,
                                struct mst_buf *ret_queues);

#endif
