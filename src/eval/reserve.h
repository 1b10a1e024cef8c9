/*
 * reserve.h - the Reserve and Unreserve extension points, and the state between them.
 */
#ifndef MST_RESERVE_H
#define MST_RESERVE_H

#include "eval/framework.h"

/* What a plugin set aside for a pod that is placed but not bound (bind_volumes.c). */
struct mst_held_volumes {
    uint32_t pod;
    uint32_t slot; /* of the profile's framework */
    const struct mst_framework *fw;
    struct mst_reservation *reservation;
    bool waits;                       /* the writes are out, the bind is not */
    uint64_t first_write, last_write; /* effect ids */
    int64_t poll_ns, deadline_ns;
};

struct mst_reserves {
    struct mst_held_volumes *v;
    uint32_t n, cap;
};

/* Runs Reserve for a pod that was just placed. */
void mst_reserve(struct mst_reserves *reserves, const struct mst_framework *fw, uint32_t pod,
                 struct mst_arena *scratch);
/* The pod is bound, or (`revert`) will not run where it was placed. It may hold nothing. */
void mst_unreserve(struct mst_reserves *reserves, uint32_t pod, bool revert);
/* NULL: the pod holds nothing. */
struct mst_held_volumes *mst_reserved(struct mst_reserves *reserves, uint32_t pod);

#endif
