/*
 * pre_bind.h - assumed pods that wait for API writes before they are bound.
 *
 * Invariants: a pod waits until every plugin that reserved something for it is done. Members of a
 *             gang also wait at a barrier for each other's plugins that hold the group. Every write
 *             is answered exactly once, also after its pod has gone.
 * Source:     spec/scheduling.md 2.7, spec/plugins.md 4.15, spec/dra.md 5.
 */
#ifndef MST_PRE_BIND_H
#define MST_PRE_BIND_H

#include "cycle/engine.h"

struct mst_barrier;
struct mst_group_try;

struct mst_pre_binds {
    struct mst_map waiters; /* row of a pod -> struct waiter *, oldest first */
    struct mst_map writes;  /* effect id -> struct sent_write * */
    struct mst_barrier *forming;
    MST_VEC(struct mst_barrier *) due; /* complete, or a member has dropped out */
    int64_t poll_ns;                   /* no later than any waiter's next poll */
};

void mst_pre_binds_done(struct mst_pre_binds *pre_binds);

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

/* Emits writes that no pod waits for. */
void mst_engine_send_writes(struct mst_engine *engine, const struct mst_writes *writes);
/* False: the answer is not that of a write. */
bool mst_engine_write_answered(struct mst_engine *engine, const struct mst_event *event);

/* The binding of an assumed pod failed: it leaves its node and returns to the queue. */
void mst_engine_bind_failed(struct mst_engine *engine, uint32_t pod, struct mst_str message);
/* Fails a pod that is in PreBind. False: it is not. */
bool mst_engine_cancel_bind(struct mst_engine *engine, uint32_t pod, struct mst_str reason);
bool mst_engine_may_cancel_bind(const struct mst_engine *engine, uint32_t pod);

#endif
