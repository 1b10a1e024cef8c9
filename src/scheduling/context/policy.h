/*
 * policy.h - a feature around the scheduling cycle: its own state, and hooks that the engine calls.
 *
 * The modules below a policy do not know it; they call a hook. To add one, define a
 * `struct mst_policy` and add a row to policies.def.
 */
#ifndef MST_POLICY_H
#define MST_POLICY_H

#include "context/protocol.h"

struct mst_adapted_root;
struct mst_failure;
struct mst_group_try;
struct mst_node_facts;
struct mst_own_victims;
struct mst_pod_no;
struct mst_preemption;
struct mst_pod_report;
struct mst_pool_list;
struct mst_setback_report;
struct mst_trial_scope;
struct mst_victims;

/* Every member may be NULL. */
struct mst_policy {
    /* Creates the state. False: the policy is off, and none of its other members is called. */
    bool (*init)(struct mst_engine *engine);
    void (*done)(struct mst_engine *engine);
    /* When it next needs a step; INT64_MAX: never. */
    int64_t (*deadline)(const struct mst_engine *engine, int64_t now_ns);
#define MST_HOOK(name, ...) void (*name)(struct mst_engine * engine, __VA_ARGS__);
#define MST_STEP_HOOK(name) void (*name)(struct mst_engine * engine);
#include "context/hooks.def"
#undef MST_STEP_HOOK
#undef MST_HOOK
};

#define MST_POLICY(name) extern const struct mst_policy mst_##name##_policy;
#include "context/policies.def"
#undef MST_POLICY

enum {
#define MST_POLICY(name) MST_POLICY_ROW_##name,
#include "context/policies.def"
#undef MST_POLICY
    MST_POLICY_ROWS
};

/* What the engine is doing. Only the crash handler reads this. */
struct mst_focus {
    const struct mst_policy *policy; /* whose hook runs; may be NULL */
    uint32_t entity;                 /* mst_entity_slot + 1, or 0 */
};

/* The policies that are on, and for each hook those that have it. NULL ends each list. */
struct mst_hooks {
    const struct mst_policy *policies[MST_POLICY_ROWS + 1];
#define MST_HOOK(name, ...) const struct mst_policy *name[MST_POLICY_ROWS + 1];
#define MST_STEP_HOOK(name) const struct mst_policy *name[MST_POLICY_ROWS + 1];
#include "context/hooks.def"
#undef MST_STEP_HOOK
#undef MST_HOOK
};

/* Calls hook `name` of every policy that has it. The arguments are evaluated for each. */
#define MST_CALL_HOOKS(name, engine, ...) MST_CALL_POLICIES(name, engine, ((engine), __VA_ARGS__))
#define MST_CALL_STEP_HOOKS(name, engine) MST_CALL_POLICIES(name, engine, (engine))
#define MST_CALL_POLICIES(name, engine, arguments)                                                 \
    do {                                                                                           \
        const struct mst_focus outer_ = (engine)->focus;                                           \
        for (const struct mst_policy *const *policy_ = (engine)->hooks.name; *policy_;             \
             policy_++) {                                                                          \
            (engine)->focus.policy = *policy_;                                                     \
            (*policy_)->name arguments;                                                            \
            (engine)->focus.entity = outer_.entity;                                                \
        }                                                                                          \
        (engine)->focus.policy = outer_.policy;                                                    \
    } while (0)

#endif
