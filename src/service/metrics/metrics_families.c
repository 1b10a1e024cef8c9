/*
 * metrics_families.c - kube-scheduler's families.
 *
 * Source: kubernetes v1.38 pkg/scheduler/metrics/metrics.go.
 */
#include "metrics/metrics_families.h"

/* clang-format off */
#define COUNTER(name_, stability_, help_, ...)                                                     \
    { .name = "scheduler_" name_, .stability = #stability_, .help = help_, .type = MST_COUNTER,    \
      .labels = { __VA_ARGS__ } }
#define GAUGE(name_, stability_, help_, ...)                                                       \
    { .name = "scheduler_" name_, .stability = #stability_, .help = help_, .type = MST_GAUGE,      \
      .labels = { __VA_ARGS__ } }
#define HISTOGRAM(name_, stability_, help_, start_, factor_, count_, ...)                          \
    { .name = "scheduler_" name_, .stability = #stability_, .help = help_, .type = MST_HISTOGRAM,  \
      .bucket_start = start_, .bucket_factor = factor_, .bucket_count = count_,                    \
      .labels = { __VA_ARGS__ } }

const struct mst_metric_family mst_families[MST_FAM_COUNT] = {
    [MST_FAM_SCHEDULE_ATTEMPTS] =
        COUNTER("schedule_attempts_total", STABLE,
                "Number of pod scheduling attempts by result: scheduled, unschedulable or "
                "error.",
                "result", "profile"),
    [MST_FAM_ATTEMPT_DURATION] =
        HISTOGRAM("scheduling_attempt_duration_seconds", STABLE,
                  "Duration of a pod scheduling attempt, including binding.",
                  0.001, 2, 15, "result", "profile"),
    [MST_FAM_ALGORITHM_DURATION] =
        HISTOGRAM("scheduling_algorithm_duration_seconds", BETA,
                  "Duration of node selection for a standalone pod.",
                  0.001, 2, 15, NULL),
    [MST_FAM_PREEMPTION_ATTEMPTS] =
        COUNTER("preemption_attempts_total", STABLE,
                "Number of preemption attempts for standalone pods, successful or not.",
                NULL),
    [MST_FAM_PREEMPTION_VICTIMS] =
        HISTOGRAM("preemption_victims", STABLE,
                  "Number of victims per preemption for a standalone pod.",
                  1, 2, 7, NULL),
    [MST_FAM_PENDING_PODS] =
        GAUGE("pending_pods", STABLE,
              "Number of pending pods by queue: active, backoff, unschedulable, gated, "
              "incomplete (PodGroup missing) or pending (group attempt in progress).",
              "queue"),
    [MST_FAM_QUEUED_ENTITIES] =
        GAUGE("queued_entities", ALPHA,
              "Number of queued standalone pods, pod groups and deferred resizes.",
              "queue", "entity", "operation"),
    [MST_FAM_INCOMING_PODS] =
        COUNTER("queue_incoming_pods_total", STABLE,
                "Number of pods added to a queue, by triggering event.",
                "queue", "event"),
    [MST_FAM_INCOMING_ENTITIES] =
        COUNTER("queue_incoming_entities_total", ALPHA,
                "Number of standalone pods and pod groups added to a queue, by triggering "
                "event.",
                "queue", "event", "entity"),
    [MST_FAM_POD_ATTEMPTS] =
        HISTOGRAM("pod_scheduling_attempts", STABLE,
                  "Number of attempts needed to bind a pod.",
                  1, 2, 5, NULL),
    [MST_FAM_SLI_DURATION] =
        HISTOGRAM("pod_scheduling_sli_duration_seconds", BETA,
                  "Time from a pod first becoming eligible for scheduling to its binding.",
                  0.01, 2, 20, "attempts"),
    [MST_FAM_AFTER_FLUSH] =
        COUNTER("pod_scheduled_after_flush_total", ALPHA,
                "Number of pods bound after the periodic flush of the unschedulable queue; may "
                "indicate a missed event.",
                NULL),
    [MST_FAM_UNSCHEDULABLE_PODS] =
        GAUGE("unschedulable_pods", BETA,
              "Number of pending pods rejected or gated by each plugin; a pod can count for "
              "several.",
              "plugin", "profile"),
    [MST_FAM_CACHE_SIZE] =
        GAUGE("cache_size", ALPHA,
              "Number of cached nodes, assigned pods and assumed pods.",
              "type"),
    [MST_FAM_BATCH_ATTEMPTS] =
        COUNTER("batch_attempts_total", ALPHA,
                "Number of attempts to reuse the node ranking of an equivalent pod.",
                "profile", "result"),
    [MST_FAM_BATCH_FLUSHED] =
        COUNTER("batch_cache_flushed_total", ALPHA,
                "Number of cached node rankings discarded.",
                "profile", "reason"),
    [MST_FAM_BATCH_RESCORES] =
        COUNTER("batch_rescore_attempts_total", ALPHA,
                "Number of nodes rescored for a further equivalent pod.",
                "profile"),
    [MST_FAM_BATCH_STORES] =
        COUNTER("store_schedule_results_total", ALPHA,
                "Number of attempts to cache a node ranking, by result: stored, empty_list or "
                "pod_not_batchable.",
                "profile", "result"),
    [MST_FAM_GOROUTINES] =
        GAUGE("goroutines", BETA,
              "Number of pods with PreBind or Bind in flight.",
              "operation"),
    [MST_FAM_POINT_DURATION] =
        HISTOGRAM("framework_extension_point_duration_seconds", STABLE,
                  "Time spent in all plugins of an extension point for one pod.",
                  0.0001, 2, 12, "extension_point", "status", "profile"),
    [MST_FAM_PLUGIN_DURATION] =
        HISTOGRAM("plugin_execution_duration_seconds", BETA,
                  "Duration of one plugin call, sampled in every tenth attempt.",
                  0.00001, 1.5, 20, "plugin", "extension_point", "status"),
    [MST_FAM_HINT_DURATION] =
        HISTOGRAM("queueing_hint_execution_duration_seconds", ALPHA,
                  "Duration of one queueing hint call.",
                  0.00001, 1.5, 20, "plugin", "event", "hint"),
    [MST_FAM_EVENT_DURATION] =
        HISTOGRAM("event_handling_duration_seconds", ALPHA,
                  "Time spent handling a cluster event.",
                  0.0001, 2, 12, "event"),
    [MST_FAM_NODE_HINT_DURATION] =
        HISTOGRAM("get_node_hint_duration_seconds", ALPHA,
                  "Duration of a lookup in the cached node ranking.",
                  0.00001, 2, 12, "hinted", "profile"),
    [MST_FAM_RESCORE_DURATION] =
        HISTOGRAM("batch_rescore_duration_seconds", ALPHA,
                  "Time spent rescoring the previously selected node.",
                  0.00001, 2, 12, "profile"),
    [MST_FAM_STORE_DURATION] =
        HISTOGRAM("store_schedule_results_duration_seconds", ALPHA,
                  "Time spent caching a node ranking.",
                  0.00001, 2, 12, "profile"),
    [MST_FAM_API_UNAVAILABLE] =
        { .name = "muster_resource_unavailable", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "1 while a resource cannot be read, by reason: Forbidden, NotServed, "
                  "NotListed or WatchRefused.", .labels = { "resource", "reason" } },
    [MST_FAM_COLLECTION_DURATION] =
        { .name = "muster_symbol_collection_duration_seconds", .stability = "ALPHA",
          .type = MST_HISTOGRAM, .bucket_start = 0.001, .bucket_factor = 2, .bucket_count = 13,
          .help = "Time for which a collection of unused symbols paused scheduling, in seconds." },
    [MST_FAM_EVICTIONS] =
        COUNTER("preemption_goroutines_execution_total", ALPHA,
                "Number of executed preemptions, by whether all evictions succeeded.",
                "result", "operation"),
    [MST_FAM_EVICTION_DURATION] =
        HISTOGRAM("preemption_goroutines_duration_seconds", ALPHA,
                  "Duration of the evictions of one preemption.",
                  0.01, 2, 20, "result"),
    [MST_FAM_RESIZE_ALGORITHM] =
        HISTOGRAM("resize_scheduling_algorithm_duration_seconds", ALPHA,
                  "Duration of the evaluation of a deferred resize.",
                  0.001, 2, 15, NULL),
    [MST_FAM_RESIZE_PREEMPTIONS] =
        COUNTER("resize_preemption_attempts_total", ALPHA,
                "Number of preemption attempts for deferred resizes, successful or not.",
                NULL),
    [MST_FAM_RESIZE_VICTIMS] =
        HISTOGRAM("resize_preemption_victims", ALPHA,
                  "Number of victims per preemption for a deferred resize.",
                  1, 2, 7, NULL),
    [MST_FAM_GROUP_ATTEMPTS] =
        COUNTER("podgroup_schedule_attempts_total", ALPHA,
                "Number of pod group scheduling attempts by result.",
                "result", "profile", "entity"),
    [MST_FAM_GROUP_DURATION] =
        HISTOGRAM("podgroup_scheduling_attempt_duration_seconds", ALPHA,
                  "Duration of a pod group scheduling attempt, excluding binding.",
                  0.001, 2, 15, "result", "profile", "entity"),
    [MST_FAM_GROUP_ALGORITHM] =
        HISTOGRAM("podgroup_scheduling_algorithm_duration_seconds", ALPHA,
                  "Duration of node selection for a pod group.",
                  0.001, 2, 15, "profile", "entity"),
    [MST_FAM_GROUP_PREEMPTIONS] =
        COUNTER("workload_preemption_attempts_total", ALPHA,
                "Number of preemption attempts for pod groups by result.",
                "result", "preemptor"),
    [MST_FAM_GROUP_VICTIMS] =
        HISTOGRAM("workload_preemption_victims", ALPHA,
                  "Number of victims per preemption for a pod group.",
                  1, 2, 11, "preemptor"),
    [MST_FAM_GROUP_DISRUPTIONS] =
        HISTOGRAM("preemption_workload_disruptions", ALPHA,
                  "Number of pods and whole groups evicted per preemption for a pod group.",
                  1, 2, 11,
                  "preemptor", "victim"),
    [MST_FAM_PREEMPTION_EVALUATION] =
        HISTOGRAM("preemption_evaluation_duration_seconds", ALPHA,
                  "Duration of victim selection, excluding evictions.",
                  0.001, 2, 16, "preemptor", "result", "operation"),
    [MST_FAM_PREEMPTION_EXECUTION] =
        HISTOGRAM("preemption_execution_duration_seconds", ALPHA,
                  "Time from victim selection to the response to the last eviction.",
                  0.001, 2, 16, "preemptor", "result", "operation"),
    [MST_FAM_PDB_VIOLATIONS] =
        COUNTER("preemption_pdb_violations_total", ALPHA,
                "Number of victims selected in violation of a PodDisruptionBudget.",
                "preemptor", "operation"),
    [MST_FAM_CLAIM_CREATES] =
        { .name = "dynamic_resource_allocation_resourceclaim_creates_total", .stability = "ALPHA",
          .type = MST_COUNTER,
          .help = "Requests to create a ResourceClaim for extended resources, by status: success "
                  "or failure.",
          .labels = { "status", "admin_access", "owner_api_group", "owner_api_kind" } },
    [MST_FAM_DEVICE_BINDINGS] =
        COUNTER("dra_bindingconditions_allocations_total", ALPHA,
                "Allocated devices with binding conditions, by how the wait ended: success, "
                "failure, timeout or error.",
                "profile", "driver", "status"),
    [MST_FAM_DEVICE_BINDING_WAIT] =
        HISTOGRAM("dra_bindingconditions_wait_duration_seconds", ALPHA,
                  "Time that a pod waited for binding conditions, once for each of its devices.",
                  0.1, 2, 14, "profile", "driver", "status"),
    [MST_FAM_DEVICE_BUDGETS_SPENT] =
        { .name = "muster_device_budget_exhausted_total", .stability = "ALPHA",
          .type = MST_COUNTER, .help = "Attempts that used up their budget for devices." },
    [MST_FAM_MISSED_RETRIES] =
        { .name = "muster_missed_retries_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Waiting jobs that fitted, but were retried only by the audit." },
    [MST_FAM_EVICTION_LOOPS] =
        { .name = "muster_eviction_loops_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Repeated suspensions of jobs that keep evicting and being evicted." },
    [MST_FAM_PLACEMENTS] =
        COUNTER("generated_placements_total", ALPHA,
                "Topology domains proposed for pod groups.", "profile", "entity"),
    [MST_FAM_PLACEMENT_EVALUATIONS] =
        COUNTER("placement_evaluations_total", ALPHA,
                "Attempts to place a pod group in one domain, by result: feasible or infeasible.",
                "result", "profile", "entity"),
    [MST_FAM_PLACEMENT_DURATION] =
        HISTOGRAM("placement_evaluation_duration_seconds", ALPHA,
                  "Duration of an attempt to place a pod group in one domain.",
                  0.001, 2, 15, "result", "profile", "entity"),
    [MST_FAM_JOBS_SET_ASIDE] =
        { .name = "muster_jobs_set_aside", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Number of jobs that are not scheduled for a while, because muster crashed while "
                  "it worked on them." },
    [MST_FAM_INCOMPLETE_GANGS] =
        { .name = "muster_gangs_partly_bound", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Number of gangs that have been partly bound, with members pending, for at "
                  "least 10 seconds." },
    [MST_FAM_GANGS] =
        { .name = "muster_gangs", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Number of gangs that have started, by health: Running, Completing, NotReady, "
                  "Broken or NoMembers.", .labels = { "health" } },
    [MST_FAM_SEARCHES] =
        { .name = "muster_placement_searches_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Pod group attempts whose greedy placement failed, by result of the search: "
                  "placed, infeasible or budget_exhausted.", .labels = { "result" } },
    [MST_FAM_SEARCH_STEPS] =
        { .name = "muster_placement_search_steps_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Steps taken by placement searches, by result.", .labels = { "result" } },
    [MST_FAM_BUDGETS_SPENT] =
        { .name = "muster_attempt_budget_exhausted_total", .stability = "ALPHA",
          .type = MST_COUNTER, .help = "Pod group attempts that used up their attemptBudget." },
    [MST_FAM_WHOLE_NODES] =
        { .name = "muster_whole_free_nodes", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Number of nodes on which every device of an accelerator is free for any job.",
          .labels = { "resource" } },
    [MST_FAM_STRANDED] =
        { .name = "muster_stranded_accelerators", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Free accelerators that pods like the running and pending ones cannot use.",
          .labels = { "resource" } },
    [MST_FAM_ACCELERATORS] =
        { .name = "muster_accelerators", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Allocatable accelerators on all nodes.", .labels = { "resource" } },
    [MST_FAM_FREE_ACCELERATORS] =
        { .name = "muster_free_accelerators", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Accelerators that no pod on a node requests, by why they are free.",
          .labels = { "resource", "reason" } },
    [MST_FAM_RESERVATIONS] =
        { .name = "muster_reservations", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Number of waiting gangs and pods that hold a reservation." },
    [MST_FAM_RESERVED_IDLE] =
        { .name = "muster_reserved_idle", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Capacity that is reserved and free, in cores, bytes or units.",
          .labels = { "resource" } },
    [MST_FAM_RESERVATIONS_ENDED] =
        { .name = "muster_reservations_ended_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Reservations that ended, by reason: started, withdrawn, displaced or lapsed.",
          .labels = { "reason" } },
    [MST_FAM_BACKFILLED] =
        { .name = "muster_backfilled_pods_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Pods placed on a reserved node that are due to end before its gang starts." },
    [MST_FAM_RESTART_HOLDS] =
        { .name = "muster_restart_held_pods", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Number of lost members of gangs whose place is held for a replacement." },
    [MST_FAM_STUCK] =
        { .name = "muster_stuck_accelerators", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "Number of accelerators held by jobs whose containers cannot run." },
    [MST_FAM_NODE_CLOSED] =
        { .name = "muster_node_closed", .stability = "ALPHA", .type = MST_GAUGE,
          .help = "1 while a node is closed because its kubelet keeps refusing pods.",
          .labels = { "node" } },
    [MST_FAM_MOVED_PODS] =
        { .name = "muster_moved_pods_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Pods that consolidation has chosen to move." },
    [MST_FAM_CONSOLIDATIONS] =
        { .name = "muster_consolidations_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Jobs that pods were moved for, by result: started, withdrawn, refused, expired.",
          .labels = { "result" } },
    [MST_FAM_FOREIGN_BINDINGS] =
        { .name = "muster_foreign_bindings_total", .stability = "ALPHA", .type = MST_COUNTER,
          .help = "Pods with one of this scheduler's names that another scheduler has bound." },
};
/* clang-format on */

bool mst_family_is_served(mst_fam family, const struct mst_gates *gates)
{
    const bool *on = gates->on;
    const bool resizes = on[MST_GATE_InPlacePodVerticalScalingSchedulerPreemption];
    if (family < MST_FAM_EVICTIONS)
        return true;
    if (family <= MST_FAM_EVICTION_DURATION)
        return on[MST_GATE_SchedulerAsyncPreemption];
    if (family == MST_FAM_CLAIM_CREATES)
        return on[MST_GATE_DRAExtendedResource];
    if (family == MST_FAM_DEVICE_BINDINGS || family == MST_FAM_DEVICE_BINDING_WAIT)
        return on[MST_GATE_DRADeviceBindingConditions];
    if (family >= MST_FAM_RESIZE_ALGORITHM && family <= MST_FAM_RESIZE_VICTIMS)
        return resizes;
    if (family >= MST_FAM_PREEMPTION_EVALUATION && family <= MST_FAM_PDB_VIOLATIONS)
        return resizes || on[MST_GATE_GenericWorkload];
    if (family >= MST_FAM_PLACEMENTS && family <= MST_FAM_PLACEMENT_DURATION)
        return on[MST_GATE_TopologyAwareWorkloadScheduling];
    return on[MST_GATE_GenericWorkload];
}
