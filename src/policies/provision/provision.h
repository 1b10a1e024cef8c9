/*
 * provision.h - one ProvisioningRequest for each gang that does not fit.
 *
 * A request is named muster-<group UID>-<try>, and its templates add -<index>. It counts all
 * members that the minimum lacks, except gated ones, because the autoscaler subtracts free capacity
 * itself. A try that fails, expires, is revoked or deleted, or whose members change, is followed by
 * a pause that doubles from 1 to 30 minutes. A provisioned request gets 15 minutes beyond its
 * timeout. A request survives a failover with its timeout. Without the right to list requests, a
 * failure goes unnoticed.
 *
 * The class best-effort-atomic-scale-up grows one node group, by at most Cluster Autoscaler's
 * --max-nodes-per-scaleup. Its booking expires after 10 minutes, and does not keep other pods off
 * the nodes.
 *
 * Invariants: a gang has at most one request, which is created after its templates; only a failed
 *             attempt creates one. Members are hidden from ordinary scale-up only during a try
 *             or after the autoscaler has refused one, and every try has a deadline.
 */
#ifndef MST_PROVISION_H
#define MST_PROVISION_H

#include "cycle/attempt.h"

/* NULL if no scheduler profile has a provisioningClassName. */
struct mst_provisioner *mst_provisioner_new(const struct mst_config *config);
void mst_provisioner_free(struct mst_provisioner *provisioner);

/* Inputs: `_set` after the cluster has changed, `_removed` before. */
void mst_provision_pod_set(struct mst_engine *engine, uint32_t row, const struct mst_object *pod);
void mst_provision_pod_removed(struct mst_engine *engine, uint32_t row);
/* `group` is NULL if the group is about to be removed, or only its members have changed. */
void mst_provision_group_changed(struct mst_engine *engine, uint32_t row,
                                 const struct mst_object *group);
void mst_provision_request_set(struct mst_engine *engine, const struct mst_object *object);
void mst_provision_request_removed(struct mst_engine *engine, const struct mst_object *object);
/* The answer to any write. */
void mst_provision_answered(struct mst_engine *engine, const struct mst_event *event);
/* After a failed attempt, before the members get their conditions. */
void mst_provision_rejected(struct mst_engine *engine, const struct mst_group_try *t);
/* After a successful attempt, likewise. */
void mst_provision_scheduled(struct mst_engine *engine, uint32_t root);

/* The reason of PodScheduled=False for a pod that does not fit. */
const char *mst_provision_reason(const struct mst_engine *engine, uint32_t pod);
/* Its message, in the engine's arena: during a pause it ends with the time of the next try. */
struct mst_str mst_provision_message(struct mst_engine *engine, uint32_t pod,
                                     struct mst_str message);

/* Acts on the requests that are due; when the next one is (INT64_MAX: never). */
void mst_provision_poll(struct mst_engine *engine);
int64_t mst_provision_deadline(const struct mst_engine *engine);
/* Asserts that every try ends. */
void mst_provision_check(struct mst_engine *engine);

#endif
