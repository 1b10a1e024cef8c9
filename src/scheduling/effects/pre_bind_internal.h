/*
 * pre_bind_internal.h - the waiters and barriers that the files of PreBind share.
 */
#ifndef MST_PRE_BIND_INTERNAL_H
#define MST_PRE_BIND_INTERNAL_H

#include "context/context.h"
#include "effects/pre_bind.h"

struct mst_barrier {
    MST_VEC(uint32_t) members; /* some may have dropped out */
    uint32_t pending;          /* states that hold the group and are not done */
    bool due;
    struct mst_buf failure; /* of the first member that dropped out */
};

struct mst_pre_binds {
    struct mst_map waiters; /* row of a pod -> struct waiter *, oldest first */
    struct mst_map writes;  /* effect id -> struct sent_write * */
    struct mst_barrier *forming;
    MST_VEC(struct mst_barrier *) due; /* complete, or a member has dropped out */
    int64_t poll_ns;                   /* no later than any waiter's next poll */
    struct mst_group_log unreleased;   /* rows of pods; see claim_releases.c */
    int64_t release_ns;                /* their next try */
};

struct waiter {
    uint32_t pod;
    uint64_t first_effect; /* answers to earlier effects belong to an earlier attempt */
    struct mst_barrier *barrier;
    int64_t since_ns, poll_ns;
    bool follows;       /* It has had to wait for its predecessor, whose end wakes it. */
    uint32_t overdrawn; /* of the resources that it requests, when that wait began */
};

static inline struct waiter *waiter_of(const struct mst_engine *engine, uint32_t pod)
{
    return mst_map_get_ptr(&engine->pre_binds->waiters, MST_KEY(pod));
}

static inline struct waiter *member_of(const struct mst_engine *engine,
                                       const struct mst_barrier *barrier, uint32_t i)
{
    struct waiter *w = waiter_of(engine, barrier->members.v[i]);
    return w && w->barrier == barrier ? w : NULL;
}

/* ---- claim_releases.c ---- */

void mst_claim_releases_retry(struct mst_engine *engine);

/* ---- pre_bind_quorum.c ---- */

/* A barrier other than `own` at which a pod at or below `top` waits, or NULL. */
struct mst_barrier *mst_barrier_other(const struct mst_engine *engine, uint32_t top,
                                      const struct mst_barrier *own);
/* Whether the pod's group and all groups above it still reach their minimum. */
bool mst_barrier_has_quorum(const struct mst_cluster *c, uint32_t pod);
/* The barrier of another attempt, if the gang is below its minimum without the pods at those. */
struct mst_barrier *mst_barrier_needed(const struct mst_engine *engine,
                                       const struct mst_barrier *barrier);

#endif
