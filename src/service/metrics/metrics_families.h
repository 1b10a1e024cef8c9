/*
 * metrics_families.h - the families that are there, in a table.
 *
 * Names, labels and buckets are upstream's; helps are our own words.
 *
 * These families of kube-scheduler are missing (tests/support/upstream_metrics.h has all names):
 * - scheduler_plugin_evaluation_total, because plugins run for each class of pods, with a cache.
 * - Those of in-flight events, waits at Permit, PreQueueing hints and asynchronous API calls,
 *   because muster has no such mechanism.
 * - rest_client_request_retries_total, because each retry counts as a request.
 * - Those of the volume binder, of exec plugins' certificates, and of Go and its libraries.
 */
#ifndef MST_METRICS_FAMILIES_H
#define MST_METRICS_FAMILIES_H

#include "framework/gates.h"
#include "metrics/metrics.h"

typedef enum {
    MST_FAM_SCHEDULE_ATTEMPTS,
    MST_FAM_ATTEMPT_DURATION,
    MST_FAM_ALGORITHM_DURATION,
    MST_FAM_PREEMPTION_ATTEMPTS,
    MST_FAM_PREEMPTION_VICTIMS,
    MST_FAM_PENDING_PODS,
    MST_FAM_QUEUED_ENTITIES,
    MST_FAM_INCOMING_PODS,
    MST_FAM_INCOMING_ENTITIES,
    MST_FAM_POD_ATTEMPTS,
    MST_FAM_SLI_DURATION,
    MST_FAM_AFTER_FLUSH,
    MST_FAM_UNSCHEDULABLE_PODS,
    MST_FAM_CACHE_SIZE,
    MST_FAM_BATCH_ATTEMPTS,
    MST_FAM_BATCH_FLUSHED,
    MST_FAM_BATCH_RESCORES,
    MST_FAM_BATCH_STORES,
    MST_FAM_GOROUTINES,
    MST_FAM_POINT_DURATION,
    MST_FAM_PLUGIN_DURATION,
    MST_FAM_HINT_DURATION,
    MST_FAM_EVENT_DURATION,
    MST_FAM_NODE_HINT_DURATION,
    MST_FAM_RESCORE_DURATION,
    MST_FAM_STORE_DURATION,
    MST_FAM_API_UNAVAILABLE,
    MST_FAM_DEVICE_BUDGETS_SPENT,
    MST_FAM_MISSED_RETRIES,
    MST_FAM_EVICTION_LOOPS,
    MST_FAM_COLLECTION_DURATION,
    MST_FAM_EVICTIONS, /* from here on: only with a gate */
    MST_FAM_EVICTION_DURATION,
    MST_FAM_CLAIM_CREATES,
    MST_FAM_DEVICE_BINDINGS,
    MST_FAM_DEVICE_BINDING_WAIT,
    MST_FAM_RESIZE_ALGORITHM,
    MST_FAM_RESIZE_PREEMPTIONS,
    MST_FAM_RESIZE_VICTIMS,
    MST_FAM_GROUP_ATTEMPTS,
    MST_FAM_GROUP_DURATION,
    MST_FAM_GROUP_ALGORITHM,
    MST_FAM_GROUP_PREEMPTIONS,
    MST_FAM_GROUP_VICTIMS,
    MST_FAM_GROUP_DISRUPTIONS,
    MST_FAM_PREEMPTION_EVALUATION,
    MST_FAM_PREEMPTION_EXECUTION,
    MST_FAM_PDB_VIOLATIONS,
    MST_FAM_JOBS_SET_ASIDE,
    MST_FAM_INCOMPLETE_GANGS,
    MST_FAM_GANGS,
    MST_FAM_PLACEMENTS,
    MST_FAM_PLACEMENT_EVALUATIONS,
    MST_FAM_PLACEMENT_DURATION,
    MST_FAM_SEARCHES,
    MST_FAM_SEARCH_STEPS,
    MST_FAM_BUDGETS_SPENT,
    MST_FAM_WHOLE_NODES,
    MST_FAM_STRANDED,
    MST_FAM_ACCELERATORS,
    MST_FAM_FREE_ACCELERATORS,
    MST_FAM_RESERVATIONS,
    MST_FAM_RESERVED_IDLE,
    MST_FAM_RESERVATIONS_ENDED,
    MST_FAM_BACKFILLED,
    MST_FAM_RESTART_HOLDS,
    MST_FAM_STUCK,
    MST_FAM_NODE_CLOSED,
    MST_FAM_MOVED_PODS,
    MST_FAM_CONSOLIDATIONS,
    MST_FAM_FOREIGN_BINDINGS,
    MST_FAM_COUNT,
} mst_fam;

extern const struct mst_metric_family mst_families[MST_FAM_COUNT];
/* Whether the family exists under these gates. */
bool mst_family_is_served(mst_fam family, const struct mst_gates *gates);

/* The value of the label `operation`. */
static inline struct mst_str mst_operation_label(bool resize)
{
    return resize ? MST_STR("pod_resize") : MST_STR("initial_placement");
}

#endif
