/*
 * availability.h - whether the list of each kind can be trusted, and what depends on it.
 *
 * A driver reports a change as an object of the internal kind APIAvailability, so it is part of
 * recordings and snapshots. Without a report, a kind is assumed to be available.
 *
 * A list that cannot be read is never taken for empty. availability.c says what stops for each
 * kind. These cases are finer:
 * - Without DeviceClasses, an extended resource fits only the nodes that advertise it.
 * - Without the owners of pods, a default spread constraint with DoNotSchedule holds the pods that
 *   have no constraints of their own.
 * - Without Namespaces, a pod is also held if a running pod's required anti-affinity selects
 *   namespaces by label and may match it.
 * - Without PriorityClasses, a first pod whose followers have another class does not preempt.
 * - If the list of a workload kind is failing, its pods wait 30 s before they go one by one.
 */
#ifndef MST_AVAILABILITY_H
#define MST_AVAILABILITY_H

#include "api/kinds.h"

#define MST_INTERNAL_VERSION "internal.muster/v1"

typedef enum {
    MST_API_AVAILABLE,
    MST_API_NOT_SERVED, /* in any version that muster reads */
    MST_API_FORBIDDEN,
    MST_API_NOT_LISTED, /* its first list is incomplete, or keeps failing */
    /* The list still counts as available, but new objects are unknown. Only owners get this. */
    MST_API_WATCH_REFUSED,
} mst_api_state;
enum { MST_API_STATES = MST_API_WATCH_REFUSED + 1 };

/* A set of kinds. */
typedef uint64_t mst_kinds;
static_assert(MST_KIND_COUNT <= 64, "a kind is a bit of mst_kinds");
#define MST_KIND_BIT(kind) (UINT64_C(1) << (kind))

/* Zero-initialised: every kind is available. */
struct mst_apis {
    mst_api_state state[MST_KIND_COUNT];
    /* Kinds that may have unknown objects. An optional API that is not served has none. */
    mst_kinds unreadable;
    mst_kinds unavailable; /* those, and optional APIs that are not served */
    mst_kinds reported;    /* their state is known, not assumed */
    uint64_t generation;   /* A watch that is refused, or open again, leaves it as it is. */
};

/* Returns whether the state changed. */
bool mst_apis_set(struct mst_apis *apis, mst_kind kind, mst_api_state state);
/* Also marks the state as known. Returns whether it changed or was unknown. */
bool mst_apis_learn(struct mst_apis *apis, mst_kind kind, mst_api_state state);
/* Learns from an APIAvailability object, or applies its removal. Returns whether that is news. */
bool mst_apis_take(struct mst_apis *apis, const struct mst_object *report, bool exists);
static inline bool mst_apis_unreadable(const struct mst_apis *apis, mst_kind kind)
{
    return apis->unreadable & MST_KIND_BIT(kind);
}
/* The cause and its remedy, for the first of `kinds` that is unavailable; else an absent span. */
struct mst_str mst_apis_reason(const struct mst_apis *apis, mst_kinds kinds,
                               struct mst_arena *arena);

/* "Available", "NotServed", "Forbidden", "NotListed" or "WatchRefused". */
const char *mst_api_state_name(mst_api_state state);
/* As kubectl names it: "pods", "resourceclaims.resource.k8s.io". */
struct mst_str mst_kind_resource(mst_kind kind, struct mst_arena *arena);
/* The report of a state; its name is in `arena`. */
struct mst_object mst_api_report(mst_kind kind, mst_api_state state, struct mst_arena *arena);

/* Without these nothing can be scheduled. */
static inline bool mst_kind_is_essential(mst_kind kind)
{
    return kind == MST_KIND_NODE || kind == MST_KIND_POD;
}
/* What happens while a kind that is not essential cannot be read: "preemption is disabled". */
const char *mst_kind_consequence(mst_kind kind);

#endif
