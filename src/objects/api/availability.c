/*
 * availability.c - see availability.h.
 */
#include "api/availability.h"

#define VOLUMES "pods with persistent volumes are held"
#define DEVICES "pods that need DRA devices are held"
#define SPREADING "default topology spreading is disabled"
#define GROUPS "pods of such groups are held, and are not preempted"
#define QUEUES "jobs are held, unless team queues have been read before"
#define NETWORK "gangs that require one of its topology levels are held"

static const char *const consequences[MST_KIND_COUNT] = {
    [MST_KIND_NAMESPACE] = "pods whose affinity depends on a namespaceSelector are held",
    [MST_KIND_PV] = VOLUMES,
    [MST_KIND_PVC] = VOLUMES,
    [MST_KIND_STORAGE_CLASS] = VOLUMES,
    [MST_KIND_CSI_NODE] = VOLUMES,
    [MST_KIND_CSI_DRIVER] = VOLUMES,
    [MST_KIND_VOLUME_ATTACHMENT] = VOLUMES,
    [MST_KIND_CSI_STORAGE_CAPACITY] = "pods with unbound PersistentVolumeClaims are held",
    [MST_KIND_SERVICE] = SPREADING,
    [MST_KIND_REPLICATION_CONTROLLER] = SPREADING,
    [MST_KIND_REPLICA_SET] = SPREADING,
    [MST_KIND_STATEFUL_SET] = SPREADING,
    [MST_KIND_PDB] = "preemption and the release of broken gangs are disabled",
    [MST_KIND_POD_GROUP] = GROUPS,
    [MST_KIND_COMPOSITE_POD_GROUP] = GROUPS,
    [MST_KIND_COSCHEDULING_GROUP] = GROUPS,
    [MST_KIND_VOLCANO_GROUP] = GROUPS,
    [MST_KIND_KAI_GROUP] = GROUPS,
    [MST_KIND_KOORDINATOR_GROUP] = GROUPS,
    [MST_KIND_GROVE_GANG] = GROUPS,
    [MST_KIND_KUEUE_WORKLOAD] = GROUPS,
    [MST_KIND_PRIORITY_CLASS] = "gangs whose group object names a PriorityClass are held",
    [MST_KIND_RESOURCE_QUOTA] = ("leaders are placed without their followers; with placeholders: "
                                 "WithinQuota, task groups that need them are held"),
    [MST_KIND_HYPER_NODE] = NETWORK,
    [MST_KIND_NETWORK_TOPOLOGY] = NETWORK,
    [MST_KIND_DEVICE_CLASS] = DEVICES,
    [MST_KIND_RESOURCE_SLICE] = DEVICES,
    [MST_KIND_DEVICE_TAINT_RULE] = DEVICES,
    [MST_KIND_RESOURCE_CLAIM] = DEVICES,
    [MST_KIND_CONFIG_MAP] = QUEUES,
    [MST_KIND_VOLCANO_QUEUE] = QUEUES,
    [MST_KIND_KAI_QUEUE] = QUEUES,
    [MST_KIND_CLAIM_TEMPLATE] = "simulated pods get no claims from templates",
    [MST_KIND_PROVISIONING_REQUEST] = "the autoscaler's answers to requests are not seen",
};

const char *mst_kind_consequence(mst_kind kind)
{
    mst_assert(!mst_kind_is_essential(kind));
    if (mst_kind_is_owner(kind))
        return "their pods are scheduled one by one, unless they declare a group";
    return consequences[kind] ? consequences[kind] : "what depends on them is disabled";
}

const char *mst_api_state_name(mst_api_state state)
{
    static const char *const names[MST_API_STATES] = { "Available", "NotServed", "Forbidden",
                                                       "NotListed", "WatchRefused" };
    return names[state];
}

struct mst_str mst_kind_resource(mst_kind kind, struct mst_arena *arena)
{
    const struct mst_kind_info *info = mst_kind_info(kind);
    return mst_arena_printf(arena, "%s%s%s", info->plural, *info->group ? "." : "", info->group);
}

struct mst_object mst_api_report(mst_kind kind, mst_api_state state, struct mst_arena *arena)
{
    return (struct mst_object){
        .kind = MST_KIND_API_AVAILABILITY,
        .api_version = MST_STR(MST_INTERNAL_VERSION),
        .u.foreign = { .meta.name = mst_kind_resource(kind, arena),
                       .phase = mst_str_of(mst_api_state_name(state)) },
    };
}

static bool is_listed(mst_api_state state)
{
    return state == MST_API_AVAILABLE || state == MST_API_WATCH_REFUSED;
}

bool mst_apis_set(struct mst_apis *apis, mst_kind kind, mst_api_state state)
{
    if (apis->state[kind] == state)
        return false;
    if (!is_listed(apis->state[kind]) || !is_listed(state))
        apis->generation++;
    apis->state[kind] = state;
    apis->unavailable &= ~MST_KIND_BIT(kind);
    apis->unreadable &= ~MST_KIND_BIT(kind);
    if (is_listed(state))
        return true;
    apis->unavailable |= MST_KIND_BIT(kind);
    if (state != MST_API_NOT_SERVED || !mst_kind_info(kind)->optional)
        apis->unreadable |= MST_KIND_BIT(kind);
    return true;
}

bool mst_apis_learn(struct mst_apis *apis, mst_kind kind, mst_api_state state)
{
    const bool was_unknown = !(apis->reported & MST_KIND_BIT(kind));
    apis->reported |= MST_KIND_BIT(kind);
    return mst_apis_set(apis, kind, state) || was_unknown;
}

/* A phase that this version does not know must not pass for an available list. */
static mst_api_state state_named(struct mst_str phase)
{
    for (int state = 0; state < MST_API_STATES; state++)
        if (mst_str_is(phase, mst_api_state_name((mst_api_state)state)))
            return (mst_api_state)state;
    return MST_API_NOT_LISTED;
}

bool mst_apis_take(struct mst_apis *apis, const struct mst_object *report, bool exists)
{
    mst_assert(report->kind == MST_KIND_API_AVAILABILITY);
    MST_AUTO(mst_arena) arena = { 0 };
    MST_EACH_KIND (kind)
        if (mst_str_eq(report->u.meta.name, mst_kind_resource(kind, &arena)))
            return exists ? mst_apis_learn(apis, kind, state_named(report->u.foreign.phase))
                          : mst_apis_set(apis, kind, MST_API_AVAILABLE);
    return false;
}

struct mst_str mst_apis_reason(const struct mst_apis *apis, mst_kinds kinds,
                               struct mst_arena *arena)
{
    if (!(kinds & apis->unavailable))
        return MST_STR_NONE;
    const mst_kind kind = (mst_kind)__builtin_ctzll(kinds & apis->unavailable);
    const struct mst_kind_info *info = mst_kind_info(kind);
    const char *resource = mst_kind_resource(kind, arena).p;
    switch (apis->state[kind]) {
    case MST_API_FORBIDDEN:
        return mst_arena_printf(arena, "muster may not list %s: grant it get, list and watch",
                                resource);
    case MST_API_NOT_SERVED:
        return mst_arena_printf(arena,
                                "the cluster does not serve %s in %s%s%s, and muster reads no "
                                "other version",
                                resource, info->versions[0], info->versions[1] ? " or " : "",
                                info->versions[1] ? info->versions[1] : "");
    case MST_API_NOT_LISTED:
    case MST_API_WATCH_REFUSED:
    case MST_API_AVAILABLE: break;
    }
    return mst_arena_printf(arena, "muster has not been able to list %s yet", resource);
}
