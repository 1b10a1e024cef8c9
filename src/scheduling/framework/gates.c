/*
 * gates.c - feature gates: defaults, the --feature-gates list, dependencies.
 *
 * Owns:       nothing but the constant tables.
 * Invariants: a gate in the state L is always on.
 * Source:     kubernetes v1.38 component-base featuregate, pkg/features.
 */
#include "framework/gates.h"

#include "framework/gate_history.h"

enum {
    ALPHA_OFF = 'a',
    BETA_OFF = 'b',
    BETA_ON = 'B',
    LOCKED = 'L',
    NEWLY_LOCKED = 'W',
};

typedef enum { OWN_SAME, OWN_ON, OWN_OFF } own_default;

static const struct {
    const char *name;
    const char *states;
    own_default muster;
} infos[] = {
#define X(name, states, muster) { #name, states, OWN_##muster },
    MST_GATES(X)
#undef X
};

#define X(name, states, muster)                                                                    \
    static_assert(sizeof(states) - 1 == MST_GATES_MINOR - MST_GATES_OLDEST_MINOR + 1, #name);
MST_GATES(X)
#undef X

static const char *const policy_names[] = {
#define X(name, flag) #name,
    MST_POLICY_GATES(X)
#undef X
};

static const struct {
    mst_gate gate;
    mst_gate needs[2];
    uint32_t need_count;
} dependencies[] = {
    { MST_GATE_TopologyAwareWorkloadScheduling, { MST_GATE_GenericWorkload }, 1 },
    { MST_GATE_CompositePodGroup,
      { MST_GATE_GenericWorkload, MST_GATE_TopologyAwareWorkloadScheduling },
      2 },
    { MST_GATE_DRAWorkloadResourceClaims, { MST_GATE_GenericWorkload }, 1 },
    { MST_GATE_WorkloadWithJob, { MST_GATE_GenericWorkload }, 1 },
};

#define NO_NODE_RESOURCES "devices with nodeAllocatableResources are not supported"

/* Settings that change kube-scheduler's decisions, and not muster's. */
static const struct {
    const char *name;
    bool value, upstream_only;
    const char *why;
} ignored[] = {
    { "DRADerivedAttributes", true, false, "derivedAttributes are not supported" },
    { "DRADeviceCompatibilityGroups", true, false, "compatibilityGroups are not supported" },
    { "DRAExtendedResourceCapacity", true, false, "extendedResourceRequest is not supported" },
    { "DRANodeAllocatableResources", true, false, NO_NODE_RESOURCES },
    { "DRAOptionalNodeOperations", false, false, "skipNodeOperations is always honoured" },
    { "DRAPreemption", true, true, "only profile muster preempts for devices" },
    { "DRASharedConsumableCapacity", true, false,
      "counters with valueFrom or consumptionPolicy are not supported" },
};

static char state_of(const struct mst_gates *gates, mst_gate gate)
{
    mst_assert((unsigned)gate < MST_GATE_COUNT);
    mst_assert(gates->minor >= MST_GATES_OLDEST_MINOR && gates->minor <= MST_GATES_MINOR);
    return infos[gate].states[gates->minor - MST_GATES_OLDEST_MINOR];
}

const char *mst_gate_name(mst_gate gate)
{
    mst_assert((unsigned)gate < MST_GATE_COUNT);
    return infos[gate].name;
}

const char *mst_gate_stage(const struct mst_gates *gates, mst_gate gate)
{
    const char state = state_of(gates, gate);
    if (state == ALPHA_OFF)
        return "ALPHA";
    return state == BETA_OFF || state == BETA_ON ? "BETA" : "";
}

static bool default_of(const struct mst_gates *gates, mst_gate gate, bool upstream)
{
    if (!upstream && infos[gate].muster != OWN_SAME)
        return infos[gate].muster == OWN_ON;
    return state_of(gates, gate) != ALPHA_OFF && state_of(gates, gate) != BETA_OFF;
}

void mst_gates_default(struct mst_gates *gates, bool upstream)
{
    mst_gates_emulate(gates, upstream, MST_GATES_MINOR);
}

void mst_gates_emulate(struct mst_gates *gates, bool upstream, uint32_t minor)
{
    *gates = (struct mst_gates){
        .minor = minor,
        .compatible_minor = MST_MAX(minor - 1, MST_GATES_OLDEST_MINOR + 0u),
    };
    for (uint32_t i = 0; i < MST_GATE_COUNT; i++)
        gates->on[i] = default_of(gates, (mst_gate)i, upstream);
    gates->resize_by_kubelet = gates->on[MST_GATE_InPlacePodVerticalScalingSchedulerPreemption];
}

void mst_gates_require(struct mst_gates *gates, uint32_t minor, struct mst_buf *warnings)
{
    enum { NODE_RESOURCES_MINOR = 38 };
    mst_assert(minor >= MST_GATES_OLDEST_MINOR && minor <= gates->minor);
    gates->compatible_minor = minor;
    if (minor < NODE_RESOURCES_MINOR)
        return;
    gates->on[MST_GATE_DRANodeAllocatableResources] = true;
    mst_buf_text(warnings, "it turns on the feature gate DRANodeAllocatableResources, which has no "
                           "effect: " NO_NODE_RESOURCES "\n");
}

static struct mst_str trim(struct mst_str s)
{
    while (s.n && (s.p[0] == ' ' || s.p[0] == '\t'))
        s = (struct mst_str){ s.p + 1, s.n - 1 };
    while (s.n && (s.p[s.n - 1] == ' ' || s.p[s.n - 1] == '\t'))
        s.n--;
    return s;
}

/* The spellings of Go's strconv.ParseBool. */
static bool parse_bool(struct mst_str s, bool *out)
{
    static const char *const yes[] = { "1", "t", "T", "TRUE", "true", "True" };
    static const char *const no[] = { "0", "f", "F", "FALSE", "false", "False" };
    for (size_t i = 0; i < MST_COUNT(yes); i++) {
        if (mst_str_is(s, yes[i]) || mst_str_is(s, no[i])) {
            *out = mst_str_is(s, yes[i]);
            return true;
        }
    }
    return false;
}

/* kube-scheduler has such a gate off anyway, so "AllAlpha=false" can mean what it did before. */
static bool has_just_left_alpha(const struct mst_gates *gates, mst_gate gate)
{
    return gates->minor == MST_GATES_MINOR && state_of(gates, gate) == BETA_OFF &&
           infos[gate].states[MST_GATES_MINOR - MST_GATES_OLDEST_MINOR - 1] == ALPHA_OFF;
}

/* "AllAlpha" and "AllBeta" set every gate of the stage. */
static void set_stage(struct mst_gates *gates, struct mst_str name, bool value)
{
    if (!mst_str_is(name, "AllAlpha") && !mst_str_is(name, "AllBeta"))
        return;
    const bool alpha = mst_str_is(name, "AllAlpha");
    const char *stage = alpha ? "ALPHA" : "BETA";
    for (uint32_t i = 0; i < MST_GATE_COUNT; i++)
        if (strcmp(mst_gate_stage(gates, (mst_gate)i), stage) == 0 ||
            (alpha && !value && has_just_left_alpha(gates, (mst_gate)i)))
            gates->on[i] = value;
}

/* Returns whether the name is that of a gate that v1.38 has removed. */
static bool warn_of_removal(struct mst_str name, struct mst_buf *warnings)
{
    const struct mst_gate_history *history = mst_gate_history_of(name);
    if (!history || history->removed != MST_GATES_MINOR)
        return false;
    mst_buf_printf(warnings, "feature gate %s was removed in Kubernetes v1.%u\n", history->name,
                   history->removed);
    return true;
}

static void warn_if_ignored(struct mst_str name, bool value, bool upstream,
                            struct mst_buf *warnings)
{
    for (size_t i = 0; i < MST_COUNT(ignored); i++) {
        const bool applies = ignored[i].value == value && (upstream || !ignored[i].upstream_only);
        if (applies && mst_str_is(name, ignored[i].name))
            mst_buf_printf(warnings, "feature gate %s has no effect: %s\n", ignored[i].name,
                           ignored[i].why);
    }
}

static bool set_one(struct mst_gates *gates, struct mst_str name, bool value, bool upstream,
                    struct mst_buf *errors, struct mst_buf *warnings)
{
    const bool removed = warn_of_removal(name, warnings);
    warn_if_ignored(name, value, upstream, warnings);
    for (uint32_t i = 0; i < MST_GATE_COUNT; i++) {
        if (!mst_str_is(name, infos[i].name))
            continue;
        const char state = state_of(gates, (mst_gate)i);
        if (!value && state == LOCKED) {
            mst_buf_printf(errors,
                           "cannot set feature gate %s to false, feature is locked to true\n",
                           infos[i].name);
            return false;
        }
        if (!value && state == NEWLY_LOCKED && default_of(gates, (mst_gate)i, upstream))
            mst_buf_printf(warnings, "feature gate %s is locked to true in Kubernetes v1.%u\n",
                           infos[i].name, gates->minor);
        gates->on[i] = value;
        if (i == MST_GATE_InPlacePodVerticalScalingSchedulerPreemption)
            gates->resize_by_kubelet = false;
        return true;
    }
    for (uint32_t i = 0; i < MST_POLICY_GATE_COUNT; i++) {
        if (upstream || !mst_str_is(name, policy_names[i]))
            continue;
        gates->policy_off[i] = !value;
        return true;
    }
    if (value && mst_str_is(name, "CoordinatedLeaderElection")) {
        mst_buf_text(errors, "feature gate CoordinatedLeaderElection is not supported; turn it off "
                             "for every scheduler that shares the Lease\n");
        return false;
    }
    const struct mst_gate_history *history = mst_gate_history_of(name);
    if (removed || (history && !history->removed) || mst_gate_is_of_others(name))
        return true;
    mst_buf_printf(upstream ? errors : warnings, "unrecognized feature gate: %.*s\n",
                   MST_ARG(name));
    return !upstream;
}

struct gate_setting {
    struct mst_str name;
    bool value;
};

/* The next "NAME=BOOL" of the list; false at the end. A bad item is reported and gives no name. */
static bool next_setting(struct mst_str *rest, struct gate_setting *out, struct mst_buf *errors)
{
    *out = (struct gate_setting){ 0 };
    if (rest->n == 0)
        return false;
    const char *comma = memchr(rest->p, ',', rest->n);
    const size_t n = comma ? (size_t)(comma - rest->p) : rest->n;
    const struct mst_str item = trim((struct mst_str){ rest->p, n });
    const size_t used = comma ? n + 1 : n;
    *rest = (struct mst_str){ rest->p + used, rest->n - used };
    if (item.n == 0)
        return true;
    const char *eq = memchr(item.p, '=', item.n);
    if (!eq) {
        mst_buf_printf(errors, "missing bool value for %.*s\n", MST_ARG(item));
        return true;
    }
    const struct mst_str name = trim((struct mst_str){ item.p, (size_t)(eq - item.p) });
    const struct mst_str text =
        trim((struct mst_str){ eq + 1, item.n - (size_t)(eq - item.p) - 1 });
    if (!parse_bool(text, &out->value)) {
        mst_buf_printf(errors,
                       "invalid value of %.*s=%.*s, err: strconv.ParseBool: parsing "
                       "\"%.*s\": invalid syntax\n",
                       MST_ARG(name), MST_ARG(text), MST_ARG(text));
        return true;
    }
    out->name = name;
    return true;
}

bool mst_gates_set(struct mst_gates *gates, struct mst_str list, bool upstream,
                   struct mst_buf *errors, struct mst_buf *warnings)
{
    struct mst_gates next = *gates;
    MST_AUTO(mst_buf) found = { 0 }; /* `warnings` may be the same buffer as `errors`. */
    struct gate_setting setting;
    /* Stages first, whatever the order: a gate that is named overrides its stage. */
    struct mst_buf dropped = { 0 };
    for (struct mst_str rest = list; next_setting(&rest, &setting, &dropped);)
        if (setting.name.p)
            set_stage(&next, setting.name, setting.value);
    mst_buf_done(&dropped);
    for (struct mst_str rest = list; next_setting(&rest, &setting, &found);) {
        if (!setting.name.p || mst_str_is(setting.name, "AllAlpha") ||
            mst_str_is(setting.name, "AllBeta"))
            continue;
        (void)set_one(&next, setting.name, setting.value, upstream, &found, warnings);
    }
    if (found.n) {
        mst_buf_str(errors, mst_buf_span(&found));
        return false;
    }
    *gates = next;
    return true;
}

bool mst_gates_check(const struct mst_gates *gates, struct mst_buf *errors)
{
    bool ok = true;
    for (size_t i = 0; i < MST_COUNT(dependencies); i++) {
        if (!gates->on[dependencies[i].gate])
            continue;
        bool first = true;
        for (uint32_t k = 0; k < dependencies[i].need_count; k++) {
            const mst_gate need = dependencies[i].needs[k];
            if (gates->on[need])
                continue;
            if (first)
                mst_buf_printf(errors,
                               "%s is enabled, but depends on features that are disabled: [%s",
                               mst_gate_name(dependencies[i].gate), mst_gate_name(need));
            else
                mst_buf_printf(errors, " %s", mst_gate_name(need));
            first = false;
        }
        if (!first)
            mst_buf_text(errors, "]\n");
        ok &= first;
    }
    return ok;
}

void mst_gates_restrict(const struct mst_gates *gates, struct mst_behaviour *behaviour)
{
#define X(name, flag) behaviour->flag &= !gates->policy_off[MST_POLICY_GATE_##name];
    MST_POLICY_GATES(X)
#undef X
}

void mst_gates_print_policies(const struct mst_gates *gates, struct mst_buf *out)
{
    for (uint32_t i = 0; i < MST_POLICY_GATE_COUNT; i++)
        if (gates->policy_off[i])
            mst_buf_printf(out, ",%s=false", policy_names[i]);
}
