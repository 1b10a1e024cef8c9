/*
 * refusal.h - recognises the pods that a kubelet has refused to admit, and their replacements.
 *
 * Source: kubernetes v1.37 pkg/kubelet/lifecycle/predicate.go, cm/topologymanager; containerd's
 *         container_start.go; runc's libcontainer/standard_init_linux.go; crun's find_executable;
 *         nvidia-container-toolkit v1.20 (internal/modifier, pkg/nvcdi).
 */
#ifndef MST_API_REFUSAL_H
#define MST_API_REFUSAL_H

#include "api/types.h"

/* Returns whether the pod has failed because the kubelet of its node did not admit it. */
bool mst_pod_was_refused(const struct mst_syms *syms, const struct mst_pod *pod);
/* Returns whether the pod has failed, and was not refused, deleted, evicted or timed out. */
bool mst_pod_has_crashed(const struct mst_syms *syms, const struct mst_pod *pod);
/* Returns whether the runtime could not start one of the pod's containers, so no program ran. */
bool mst_pod_has_start_error(const struct mst_pod *pod);
/* Returns whether a container could not start because its command is missing or not executable. */
bool mst_pod_has_bad_command(const struct mst_pod *pod);
/* Returns whether a container could not start because its node's GPU driver or hook is broken. */
bool mst_pod_has_bad_driver(const struct mst_pod *pod);
/* Returns a termination message, or none, that gets the same two verdicts and quotes nothing. */
struct mst_str mst_start_error_gist(struct mst_str reason, struct mst_str message,
                                    struct mst_arena *arena);

/*
 * Returns a hash that a pod shares with its replacements. It covers the namespace and the name of
 * the JobSet or LeaderWorkerSet, else of the owner, the PodGroup or the pod. UIDs would not do,
 * because a restart changes them.
 */
uint64_t mst_pod_lineage(const struct mst_syms *syms, const struct mst_pod *pod);
/*
 * Returns a hash that the pods of numbered jobs share, such as the runs of a CronJob. Their
 * lineages differ only in the final digits of the name. Returns 0 if the name ends in no digit.
 */
uint64_t mst_pod_kin(const struct mst_syms *syms, const struct mst_pod *pod);

#endif
