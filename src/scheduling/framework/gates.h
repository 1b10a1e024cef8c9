/*
 * gates.h - feature gates: names, defaults of both behaviour profiles, locks, dependencies.
 */
#ifndef MST_GATES_H
#define MST_GATES_H

#include "base/err.h"
#include "base/mem.h"
#include "framework/behaviour.h"

/*
 * X(name, states, default of profile muster). The states have a letter for each version from
 * MST_GATES_OLDEST_MINOR on; a gate that came later has the stage that it came at, and is off.
 *   a  alpha and off     b  beta and off     B  beta and on     G  finished and on
 *   L  locked on         W  locked on, but turning it off still works, with a warning
 */
#define MST_GATES(X)                                                                               \
    X(GenericWorkload, "aaabb", ON)                                                                \
    X(TopologyAwareWorkloadScheduling, "aaaab", ON)                                                \
    X(CompositePodGroup, "aaaab", ON)                                                              \
    X(DRAWorkloadResourceClaims, "aaabb", ON)                                                      \
    X(WorkloadWithJob, "aaaab", ON)                                                                \
    X(DynamicResourceAllocation, "GLLLL", SAME)                                                    \
    X(NodeDeclaredFeatures, "aaBLL", SAME)                                                         \
    X(OpportunisticBatching, "bBBBB", SAME)                                                        \
    X(NominatedNodeNameForExpectation, "aBBBB", SAME)                                              \
    X(ClearingNominatedNodeNameAfterBinding, "aBBBB", SAME)                                        \
    X(SchedulerAsyncPreemption, "BBBBB", SAME)                                                     \
    X(SchedulerPopFromBackoffQ, "BBBBB", SAME)                                                     \
    X(SchedulerAsyncAPICalls, "bbbbb", SAME)                                                       \
    X(StorageCapacityScoring, "aaaBB", SAME)                                                       \
    X(VolumeLimitScaling, "aaaBB", SAME)                                                           \
    X(PodLevelResources, "BBBBW", SAME)                                                            \
    X(InPlacePodLevelResourcesVerticalScaling, "aaBBW", SAME)                                      \
    X(SchedulerPreQueueingHints, "aaaaB", SAME)                                                    \
    X(InterPodAffinityHostnameFastPath, "aaaaa", SAME)                                             \
    X(InPlacePodVerticalScalingSchedulerPreemption, "aaaaB", SAME)                                 \
    X(TaintTolerationComparisonOperators, "aaaaa", SAME)                                           \
    X(DRAExtendedResource, "aaBLL", SAME)                                                          \
    X(DRANodeAllocatableResources, "aaaab", SAME)                                                  \
    X(DRAConsumableCapacity, "aaBBG", SAME)                                                        \
    X(DRADeviceBindingConditions, "aaBBW", SAME)                                                   \
    X(DRADeviceTaintRules, "aabGW", SAME)                                                          \
    X(DRADeviceTaints, "aaBGW", SAME)                                                              \
    X(DRAFractionalCapacityRange, "bbbBG", SAME)                                                   \
    X(DRAListTypeAttributes, "aaaaB", ON)                                                          \
    X(DRAPartitionableDevices, "aaBBW", SAME)                                                      \
    X(WatchListClient, "bBBBW", OFF)

typedef enum {
#define X(name, states, muster) MST_GATE_##name,
    MST_GATES(X)
#undef X
        MST_GATE_COUNT
} mst_gate;

/*
 * muster's own gates, as X(name, flag of behaviour.def). Each turns an optional policy of profile
 * muster off, and gangs still start whole. AllAlpha and AllBeta do not set them.
 */
#define MST_POLICY_GATES(X)                                                                        \
    X(AuditWaitingJobs, audit_waiting_jobs)                                                        \
    X(AvoidRefusingNodes, avoid_refusing_nodes)                                                    \
    X(SpreadTimeSlices, spread_time_slices)                                                        \
    X(CloseRefusingNodes, close_refusing_nodes)                                                    \
    X(FairTurns, fair_turns)                                                                       \
    X(GangHealth, gang_health)                                                                     \
    X(IncompleteGangEvents, report_incomplete_gangs)                                               \
    X(JobReports, report_jobs)                                                                     \
    X(NodeUpgrades, follow_node_upgrades)                                                          \
    X(Parking, park_groups)                                                                        \
    X(PreferAttachedDisks, prefer_attached_disks)                                                  \
    X(Reservations, reserve_capacity)                                                              \
    X(StuckJobs, find_stuck_jobs)                                                                  \
    X(SuspendFailingPreemptors, suspend_failing_preemptors)                                        \
    X(WaitingEvents, report_waits)                                                                 \
    X(WarningEvents, report_mistakes)

enum {
#define X(name, flag) MST_POLICY_GATE_##name,
    MST_POLICY_GATES(X)
#undef X
        MST_POLICY_GATE_COUNT
};

struct mst_gates {
    bool on[MST_GATE_COUNT];
    bool policy_off[MST_POLICY_GATE_COUNT];
    uint32_t minor;            /* of the version 1.x that is emulated */
    uint32_t compatible_minor; /* of --min-compatibility-version */
    /* InPlacePodVerticalScalingSchedulerPreemption has its default, on: for kubelets from v1.38. */
    bool resize_by_kubelet;
};

enum { MST_GATES_MINOR = 38, MST_GATES_OLDEST_MINOR = 34 };

/* The release of kube-scheduler that profile upstream follows. */
#define MST_KUBERNETES_VERSION "1.38.0"

void mst_gates_default(struct mst_gates *gates, bool upstream);
/*
 * As mst_gates_default, for an emulated version 1.`minor`: gates that came later, or were not yet
 * on or locked then, are as they were.
 */
void mst_gates_emulate(struct mst_gates *gates, bool upstream, uint32_t minor);
/* Applies --min-compatibility-version=1.`minor`, which is not above the emulated version. */
void mst_gates_require(struct mst_gates *gates, uint32_t minor, struct mst_buf *warnings);
/*
 * Applies "A=true,B=false" (also AllAlpha, AllBeta). An unknown name is an error in profile
 * upstream and a line in `warnings` otherwise; a locked gate set to another value is an error in
 * both. A setting that only v1.38 refuses is a warning. All errors at once, one per line in
 * `errors`, upstream's wording.
 */
bool mst_gates_set(struct mst_gates *gates, struct mst_str list, bool upstream,
                   struct mst_buf *errors, struct mst_buf *warnings);
/* Checks dependencies: "X is enabled, but depends on features that are disabled: [A B]". */
bool mst_gates_check(const struct mst_gates *gates, struct mst_buf *errors);
/* Clears the flags of the policies whose gates are off. */
void mst_gates_restrict(const struct mst_gates *gates, struct mst_behaviour *behaviour);
/* Appends ",NAME=false" for each of those gates. */
void mst_gates_print_policies(const struct mst_gates *gates, struct mst_buf *out);
const char *mst_gate_name(mst_gate gate);
/* "ALPHA", "BETA", or "" when it is finished; in the version that is emulated. */
const char *mst_gate_stage(const struct mst_gates *gates, mst_gate gate);
/* A gate that concerns other components only: taken, and of no effect. See also gate_history.h. */
bool mst_gate_is_of_others(struct mst_str name);

#endif
