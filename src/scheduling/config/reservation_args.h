/*
 * reservation_args.h - the arguments of GangScheduling that tune reservations and the order.
 */
#ifndef MST_RESERVATION_ARGS_H
#define MST_RESERVATION_ARGS_H

#include "config/config_values.h"

#define MST_RESERVATION_FIELDS                                                                     \
    "reserveAfter", "assumedRuntime", "drainAfter", "horizon", "trustRuntimes", "standalonePods",  \
        "smallJobsFirst", "maintenance", "keepAge", "startsFirst"

#define MST_YEAR_NS (MST_NS_PER_S * 8760 * 3600) /* keeps every sum of times far from overflow */

struct mst_reservation_args {
    bool enabled; /* reserveAfter is not Never */
    int64_t after_ns, assumed_runtime_ns, horizon_ns;
    int64_t drain_ns; /* After this wait, the assumed run time grows for the largest jobs too. */
    int64_t delay_max_ns; /* This is smallJobsFirst; 0 keeps the order of arrival. */
    bool delay_set;       /* smallJobsFirst is not Auto, and replaces the head start. */
    bool horizon_set;     /* horizon is not Auto, and also limits the assumed run time. */
    bool keeps_age;       /* Replacement pods are as old as their workload. */
    bool starts_first;    /* More of a running job goes behind the start of another. */
    bool trusts_runtimes; /* those that nothing enforces: annotated and assumed ones */
    bool standalone_pods; /* they are parked and reserve too */
    bool maintenance;     /* Jobs keep off the nodes that close before they end. */
};

/* Returns the longest run time that a waiting job may assume. */
static inline int64_t mst_patience_max(const struct mst_reservation_args *args)
{
    return args->horizon_set ? args->horizon_ns : MST_YEAR_NS;
}

/* `args` is an object, or NULL for the defaults. */
struct mst_reservation_args mst_reservation_args_read(const struct mst_reading *rd,
                                                      const struct mst_value *args,
                                                      struct mst_str path);
void mst_reservation_args_print(const struct mst_reservation_args *args, struct mst_json_writer *w);

#endif
