/*
 * reservation_args.h - the arguments of GangScheduling that tune reservations and the order.
 */
#ifndef MST_RESERVATION_ARGS_H
#define MST_RESERVATION_ARGS_H

#include "config/config_values.h"

#define MST_RESERVATION_FIELDS                                                                     \
    "reserveAfter", "assumedRuntime", "drainAfter", "horizon", "trustRuntimes", "standalonePods",  \
        "smallJobsFirst", "maintenance"

struct mst_reservation_args {
    bool enabled; /* reserveAfter is not Never */
    int64_t after_ns, assumed_runtime_ns, horizon_ns;
    int64_t drain_ns; /* After this wait, the assumed run time grows for the largest jobs too. */
    int64_t delay_max_ns; /* This is smallJobsFirst; 0 keeps the order of arrival. */
    bool trusts_runtimes; /* those that nothing enforces: annotated and assumed ones */
    bool standalone_pods; /* they are parked and reserve too */
    bool maintenance;     /* Jobs keep off the nodes that close before they end. */
};

/* `args` is an object, or NULL for the defaults. */
struct mst_reservation_args mst_reservation_args_read(const struct mst_reading *rd,
                                                      const struct mst_value *args,
                                                      struct mst_str path);
void mst_reservation_args_print(const struct mst_reservation_args *args, struct mst_json_writer *w);

#endif
