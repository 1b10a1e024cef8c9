/*
 * binding.h - from a placed pod to written claims, and the writes that release claims again.
 */
#ifndef MST_DRA_BINDING_H
#define MST_DRA_BINDING_H

#include "api/write.h"
#include "dra/devices.h"

/* Allocates the claims of a placed pod, unless placing it did. Unplacing the pod undoes it. */
bool mst_devices_reserve(struct mst_devices *devices, uint32_t pod);
/* Whether a reserved pod has an allocated claim; whether one has binding conditions. */
bool mst_devices_held(const struct mst_devices *devices, uint32_t pod);
bool mst_devices_bind_late(const struct mst_devices *devices, uint32_t pod);

/* The writes that must succeed before the pod is bound. The caller sends them at once. */
void mst_devices_pre_bind(struct mst_devices *devices, uint32_t pod, struct mst_writes *out);
/* After those were answered: whether the pod may bind. If it never can, *ret_error is set. */
bool mst_devices_ready(const struct mst_devices *devices, uint32_t pod, struct mst_arena *arena,
                       struct mst_str *ret_error);
/* The writes that take PreBind back. `bind_sent`: the pod may be running nevertheless. */
void mst_devices_undo(const struct mst_devices *devices, uint32_t pod, bool bind_sent,
                      struct mst_writes *out);

/* ---- after a failed attempt; these only add writes ---- */

struct mst_unplaced_pod {
    uint32_t pod;
    bool rejected; /* for its devices, on some node */
    /* Rows on which an allocated claim of the pod was found unavailable. */
    const uint32_t *rows;
    uint32_t row_count;
};
typedef MST_LIST(struct mst_unplaced_pod) mst_unplaced_pods;

/* Whether a claim of the pod is allocated although none of its users is on a node. */
bool mst_devices_have_idle(const struct mst_devices *devices, uint32_t pod);
/* Whether a claim is reserved for the pending pod, or was created for its extended resources. */
bool mst_devices_have_left_over(const struct mst_devices *devices, uint32_t pod);
/* kube-scheduler's step for one pod. Returns its message, or NULL if nothing is released. */
const char *mst_devices_release_one(const struct mst_devices *devices,
                                    const struct mst_unplaced_pod *pod, struct mst_writes *out);
/* The same for claims of a PodGroup without scheduled members. `ret_final`: skip preemption. */
const char *mst_devices_release_for_group(const struct mst_devices *devices, mst_unplaced_pods pods,
                                          struct mst_writes *out, bool *ret_final);
/* Takes the pods out of reservedFor of the claims that other pods are using. */
void mst_devices_unreserve(const struct mst_devices *devices, mst_unplaced_pods pods,
                           struct mst_writes *out);
/* Releases their claims that are reserved only for pending pods or, with `groups`, PodGroups. */
void mst_devices_release_all(const struct mst_devices *devices, mst_unplaced_pods pods, bool groups,
                             struct mst_writes *out);
/*
 * "ns/name" of a claim whose pods are gone and whose devices the pods may use, or absent. Releases
 * the claims of preemption victims that the claim controller would leave allocated.
 */
struct mst_str mst_devices_awaited(struct mst_devices *devices, mst_unplaced_pods pods,
                                   struct mst_writes *out);
/* Whether there is such a claim to release. */
bool mst_devices_have_orphans(const struct mst_devices *devices);
/* While on, claims that only await deallocation hold no devices. Returns whether there are any. */
bool mst_devices_anticipate(struct mst_devices *devices, bool on);

#endif
