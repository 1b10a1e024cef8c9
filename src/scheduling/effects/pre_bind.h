/*
 * pre_bind.h - assumed pods that wait for API writes or a predecessor before they are bound.
 *
 * Invariants: a pod waits until every plugin that reserved something for it is done. Members of a
 *             gang also wait at a barrier for each other's plugins that hold the group. Each
 *             attempt has its own; members move on to another if their minimum needs its pods.
 *             Every write is answered exactly once, also after its pod has gone.
 */
#ifndef MST_PRE_BIND_H
#define MST_PRE_BIND_H

#include "context/protocol.h"

struct mst_group_try;

struct mst_pre_binds *mst_pre_binds_new(void);
void mst_pre_binds_free(struct mst_pre_binds *all);
/* The pods that wait. */
uint32_t mst_pre_binds_count(const struct mst_pre_binds *all);
/* Whether a barrier awaits mst_pre_bind_poll, and when the next poll of a pod is due. */
bool mst_pre_binds_due(const struct mst_pre_binds *all);
int64_t mst_pre_binds_deadline(const struct mst_pre_binds *all);

/* Around the binding of the members that an attempt placed. */
void mst_pre_bind_group_begin(struct mst_engine *engine, const struct mst_group_try *attempt);
void mst_pre_bind_group_end(struct mst_engine *engine);
/* Starts PreBind of an assumed pod. False: there is nothing to wait for, and the caller binds. */
bool mst_engine_pre_bind(struct mst_engine *engine, uint32_t pod);
/* An object that the pod may be waiting for has changed. */
void mst_pre_bind_wake(struct mst_engine *engine, uint32_t pod);
/* Binds or fails the pods whose poll is due, and resolves barriers. */
void mst_pre_bind_poll(struct mst_engine *engine);
/* The pod is being removed. */
void mst_pre_bind_drop(struct mst_engine *engine, uint32_t pod);

/* Asserts that every assumed pod has its binding sent, or waits for something that ends. */
void mst_pre_binds_check(const struct mst_engine *engine);

/* Emits writes that no pod waits for. */
void mst_engine_send_writes(struct mst_engine *engine, const struct mst_writes *writes);
/* Releases what failed bindings have left of the claims of pods that are not attempted. */
void mst_engine_release_claims(struct mst_engine *engine, const uint32_t *rows, uint32_t count);
/* A claim of the pending pod has changed. If it gets no attempt, the release is tried again. */
void mst_claim_releases_note(struct mst_engine *engine, uint32_t pod);
/* False: the answer is not that of a write. */
bool mst_engine_write_answered(struct mst_engine *engine, const struct mst_event *event);

/* The binding of an assumed pod failed: it leaves its node and returns to the queue. */
void mst_engine_bind_failed(struct mst_engine *engine, uint32_t pod, struct mst_str message);
/* Fails a pod that is in PreBind. False: it is not. */
bool mst_engine_cancel_bind(struct mst_engine *engine, uint32_t pod, struct mst_str reason);
bool mst_engine_may_cancel_bind(const struct mst_engine *engine, uint32_t pod);

#endif
