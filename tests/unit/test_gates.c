/* Feature gates: defaults of both profiles, the list of the command line, dependencies. */
#include "framework/gates.h"
#include "tap.h"

static struct mst_str span(struct mst_buf *buf)
{
    return mst_buf_span(buf);
}

static void test_gates_defaults(struct mst_test *t)
{
    struct mst_gates upstream, muster;
    mst_gates_default(&upstream, true);
    mst_gates_default(&muster, false);
    t_bool(t, upstream.on[MST_GATE_GenericWorkload], false);
    t_bool(t, muster.on[MST_GATE_GenericWorkload], true);
    t_bool(t, upstream.on[MST_GATE_CompositePodGroup], false);
    t_bool(t, muster.on[MST_GATE_CompositePodGroup], true);
    t_bool(t, upstream.on[MST_GATE_NodeDeclaredFeatures], true);
    t_bool(t, muster.on[MST_GATE_SchedulerAsyncAPICalls], false);
    t_text(t, mst_gate_name(MST_GATE_GenericWorkload), "GenericWorkload");
    MST_AUTO(mst_buf) errors = { 0 };
    t_bool(t, mst_gates_check(&upstream, &errors), true);
    t_bool(t, mst_gates_check(&muster, &errors), true);
    t_int(t, errors.n, 0);
}

/* Defaults and locks of the versions that can be emulated. */
static void test_gates_emulated(struct mst_test *t)
{
    static const struct {
        mst_gate gate;
        bool on[5]; /* in 1.34 to 1.38 */
        uint32_t locked_since;
    } cases[] = {
        { MST_GATE_NodeDeclaredFeatures, { false, false, true, true, true }, 37 },
        { MST_GATE_OpportunisticBatching, { false, true, true, true, true }, 99 },
        { MST_GATE_StorageCapacityScoring, { false, false, false, true, true }, 99 },
        { MST_GATE_DynamicResourceAllocation, { true, true, true, true, true }, 35 },
        { MST_GATE_DRAExtendedResource, { false, false, true, true, true }, 37 },
        { MST_GATE_DRAPartitionableDevices, { false, false, true, true, true }, 99 },
        { MST_GATE_DRAListTypeAttributes, { false, false, false, false, true }, 99 },
        { MST_GATE_InPlacePodVerticalScalingSchedulerPreemption,
          { false, false, false, false, true },
          99 },
        { MST_GATE_SchedulerAsyncPreemption, { true, true, true, true, true }, 99 },
        { MST_GATE_GenericWorkload, { false, false, false, false, false }, 99 },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        for (uint32_t minor = MST_GATES_OLDEST_MINOR; minor <= MST_GATES_MINOR; minor++) {
            struct mst_gates gates;
            MST_AUTO(mst_buf) errors = { 0 };
            MST_AUTO(mst_buf) list = { 0 };
            const bool on = cases[i].on[minor - MST_GATES_OLDEST_MINOR];
            t_case(t, mst_gate_name(cases[i].gate));
            mst_gates_emulate(&gates, true, minor);
            t_bool(t, gates.on[cases[i].gate], on);
            mst_buf_printf(&list, "%s=%s", mst_gate_name(cases[i].gate), on ? "false" : "true");
            t_bool(t, mst_gates_set(&gates, mst_buf_span(&list), true, &errors, &errors),
                   minor < cases[i].locked_since);
            t_bool(t, gates.on[cases[i].gate], minor < cases[i].locked_since ? !on : on);
        }
    }
}

static const struct {
    const char *name, *list;
    bool upstream, ok;
    const char *errors, *warnings;
} lists[] = {
    { "empty", "", true, true, "", "" },
    { "spaces and a comma too many", " GenericWorkload = true , ", true, true, "", "" },
    { "spellings of Go", "GenericWorkload=T,OpportunisticBatching=0", true, true, "", "" },
    { "unknown upstream", "Nope=true,GenericWorkload=true", true, false,
      "unrecognized feature gate: Nope\n", "" },
    { "unknown here", "Nope=true", false, true, "", "unrecognized feature gate: Nope\n" },
    { "of other components", "WatchList=false,APIServerIdentity=false", true, true, "", "" },
    { "of libraries",
      "AtomicFIFO=false,ClientsAllowCBOR=true,ContextualLogging=true,LoggingBetaOptions=false,"
      "ReloadKubeletClientCAFile=true",
      true, true, "", "" },
    { "locked to its own value", "NodeDeclaredFeatures=true", true, true, "", "" },
    { "locked", "NodeDeclaredFeatures=false", false, false,
      "cannot set feature gate NodeDeclaredFeatures to false, feature is locked to true\n", "" },
    { "no value", "GenericWorkload", false, false, "missing bool value for GenericWorkload\n", "" },
    { "no boolean", "GenericWorkload=yes", false, false,
      "invalid value of GenericWorkload=yes, err: strconv.ParseBool: parsing \"yes\": invalid "
      "syntax\n",
      "" },
    { "all at once", "A=1,GenericWorkload=,DynamicResourceAllocation=0", true, false,
      "unrecognized feature gate: A\n"
      "invalid value of GenericWorkload=, err: strconv.ParseBool: parsing \"\": invalid syntax\n"
      "cannot set feature gate DynamicResourceAllocation to false, feature is locked to true\n",
      "feature gate DynamicResourceAllocation was removed in Kubernetes v1.38\n" },
    { "removed", "PodGroupPreemptionPolicy=true,NodeSwap=true", true, true, "",
      "feature gate PodGroupPreemptionPolicy was removed in Kubernetes v1.38\n"
      "feature gate NodeSwap was removed in Kubernetes v1.38\n" },
    { "removed before", "GangScheduling=true", true, false,
      "unrecognized feature gate: GangScheduling\n", "" },
    { "newly locked", "DRAPartitionableDevices=false,DRADeviceTaints=true", true, true, "",
      "feature gate DRAPartitionableDevices is locked to true in Kubernetes v1.38\n" },
    { "off by default here", "WatchListClient=false", false, true, "", "" },
    { "new, of other components", "PerPodPIDLimit=true", true, true, "", "" },
    { "not supported", "DRAPreemption=true,DRANodeAllocatableResources=true", true, true, "",
      "feature gate DRAPreemption has no effect: only profile muster preempts for devices\n"
      "feature gate DRANodeAllocatableResources has no effect: devices with "
      "nodeAllocatableResources are not supported\n" },
    { "built in here", "DRAPreemption=true", false, true, "", "" },
};

static void test_gates_lists(struct mst_test *t)
{
    for (size_t i = 0; i < MST_COUNT(lists); i++) {
        struct mst_gates gates;
        MST_AUTO(mst_buf) errors = { 0 };
        MST_AUTO(mst_buf) warnings = { 0 };
        mst_gates_default(&gates, lists[i].upstream);
        const struct mst_gates before = gates;
        t_case(t, lists[i].name);
        t_bool(t,
               mst_gates_set(&gates, mst_str_of(lists[i].list), lists[i].upstream, &errors,
                             &warnings),
               lists[i].ok);
        t_str(t, span(&errors), lists[i].errors);
        t_str(t, span(&warnings), lists[i].warnings);
        if (!lists[i].ok) /* a failure changes nothing */
            t_int(t, memcmp(&gates, &before, sizeof(gates)), 0);
    }
}

static void test_gates_stages(struct mst_test *t)
{
    struct mst_gates gates;
    MST_AUTO(mst_buf) text = { 0 };
    mst_gates_default(&gates, true);
    /* a gate by name wins over its stage, whatever the order */
    t_bool(t,
           mst_gates_set(
               &gates,
               MST_STR("TaintTolerationComparisonOperators=false,AllAlpha=true,AllBeta=false"),
               true, &text, &text),
           true);
    t_bool(t, gates.on[MST_GATE_InterPodAffinityHostnameFastPath], true);
    t_bool(t, gates.on[MST_GATE_TaintTolerationComparisonOperators], false);
    t_bool(t, gates.on[MST_GATE_SchedulerAsyncPreemption], false);
    t_bool(t, gates.on[MST_GATE_GenericWorkload], false);
    t_bool(t, gates.on[MST_GATE_DynamicResourceAllocation], true);
    t_bool(t, mst_gates_set(&gates, MST_STR("AllBeta=true"), true, &text, &text), true);
    t_bool(t, gates.on[MST_GATE_GenericWorkload], true);
    t_int(t, text.n, 0);
}

static void test_gates_dependencies(struct mst_test *t)
{
    struct mst_gates gates;
    MST_AUTO(mst_buf) text = { 0 };
    mst_gates_default(&gates, true);
    gates.on[MST_GATE_CompositePodGroup] = true;
    gates.on[MST_GATE_DRAWorkloadResourceClaims] = true;
    t_bool(t, mst_gates_check(&gates, &text), false);
    t_str(t, span(&text),
          "CompositePodGroup is enabled, but depends on features that are disabled: "
          "[GenericWorkload TopologyAwareWorkloadScheduling]\n"
          "DRAWorkloadResourceClaims is enabled, but depends on features that are disabled: "
          "[GenericWorkload]\n");
    gates.on[MST_GATE_GenericWorkload] = gates.on[MST_GATE_TopologyAwareWorkloadScheduling] = true;
    t_bool(t, mst_gates_check(&gates, &text), true);
}

/* Source: the tables of pkg/features in v1.37.2 and v1.38.0. */
static void test_stages(struct mst_test *t)
{
    static const struct {
        mst_gate gate;
        const char *stages; /* of 1.34 to 1.38; '-': not there yet, 'G': finished */
    } cases[] = {
        { MST_GATE_GenericWorkload, "-AABB" },
        { MST_GATE_TopologyAwareWorkloadScheduling, "--AAB" },
        { MST_GATE_CompositePodGroup, "---AB" },
        { MST_GATE_DRAWorkloadResourceClaims, "--ABB" },
        { MST_GATE_WorkloadWithJob, "--AAB" },
        { MST_GATE_DynamicResourceAllocation, "GGGGG" },
        { MST_GATE_NodeDeclaredFeatures, "-ABGG" },
        { MST_GATE_OpportunisticBatching, "-BBBB" },
        { MST_GATE_NominatedNodeNameForExpectation, "ABBBB" },
        { MST_GATE_ClearingNominatedNodeNameAfterBinding, "ABBBB" },
        { MST_GATE_SchedulerAsyncPreemption, "BBBBB" },
        { MST_GATE_SchedulerPopFromBackoffQ, "BBBBB" },
        { MST_GATE_SchedulerAsyncAPICalls, "BBBBB" },
        { MST_GATE_StorageCapacityScoring, "AAABB" },
        { MST_GATE_VolumeLimitScaling, "-AABB" },
        { MST_GATE_PodLevelResources, "BBBBG" },
        { MST_GATE_InPlacePodLevelResourcesVerticalScaling, "-ABBG" },
        { MST_GATE_SchedulerPreQueueingHints, "---AB" },
        { MST_GATE_InterPodAffinityHostnameFastPath, "---AA" },
        { MST_GATE_InPlacePodVerticalScalingSchedulerPreemption, "---AB" },
        { MST_GATE_TaintTolerationComparisonOperators, "-AAAA" },
        { MST_GATE_DRAConsumableCapacity, "AABBG" },
        { MST_GATE_DRADeviceBindingConditions, "AABBG" },
        { MST_GATE_DRADeviceTaintRules, "-ABGG" },
        { MST_GATE_DRADeviceTaints, "AABGG" },
        { MST_GATE_DRAFractionalCapacityRange, "---BG" },
        { MST_GATE_DRAListTypeAttributes, "--AAB" },
        { MST_GATE_DRAPartitionableDevices, "AABBG" },
        { MST_GATE_DRAExtendedResource, "AABGG" },
        { MST_GATE_DRANodeAllocatableResources, "--AAB" },
        { MST_GATE_WatchListClient, "BBBBG" },
    };
    t_int(t, MST_COUNT(cases), MST_GATE_COUNT);
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        for (uint32_t minor = MST_GATES_OLDEST_MINOR; minor <= MST_GATES_MINOR; minor++) {
            const char want = cases[i].stages[minor - MST_GATES_OLDEST_MINOR];
            struct mst_gates gates;
            mst_gates_emulate(&gates, true, minor);
            t_case(t, mst_gate_name(cases[i].gate));
            if (want == '-')
                continue;
            t_text(t, mst_gate_stage(&gates, cases[i].gate),
                   want == 'A'   ? "ALPHA"
                   : want == 'B' ? "BETA"
                                 : "");
        }
    }
}

static void test_compatibility_with_v138_turns_a_gate_on(struct mst_test *t)
{
    for (uint32_t minor = 37; minor <= 38; minor++) {
        struct mst_gates gates;
        MST_AUTO(mst_buf) warnings = { 0 };
        mst_gates_default(&gates, true);
        mst_gates_require(&gates, minor, &warnings);
        t_int(t, gates.compatible_minor, minor);
        t_bool(t, gates.on[MST_GATE_DRANodeAllocatableResources], minor == 38);
        t_bool(t, warnings.n > 0, minor == 38);
    }
}

static void test_coordinated_election_is_rejected(struct mst_test *t)
{
    struct mst_gates gates;
    MST_AUTO(mst_buf) errors = { 0 };
    mst_gates_default(&gates, false);
    t_ok(t, mst_gates_set(&gates, MST_STR("CoordinatedLeaderElection=false"), false, &errors,
                          &errors));
    t_ok(t, !mst_gates_set(&gates, MST_STR("CoordinatedLeaderElection=true"), false, &errors,
                           &errors));
    t_ok(t, mst_str_has_prefix(mst_buf_span(&errors), "feature gate CoordinatedLeaderElection"));
}

MST_TEST_MAIN(T(test_coordinated_election_is_rejected), T(test_stages), T(test_gates_defaults),
              T(test_gates_emulated), T(test_gates_lists), T(test_gates_stages),
              T(test_gates_dependencies), T(test_compatibility_with_v138_turns_a_gate_on))
