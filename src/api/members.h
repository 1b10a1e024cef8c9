/*
 * members.h - the states of a gang's members, and which of them count towards its minimum.
 *
 * These rules hold for native and foreign gangs. cluster/members.h applies them to the engine's
 * rows, the adapters to their copies of pods, and inspect/gangs.h to API objects.
 *
 * Source: spec/adapters.md 1.3.
 */
#ifndef MST_API_MEMBERS_H
#define MST_API_MEMBERS_H

#include "api/types.h"

typedef enum {
    MST_STATE_PENDING,
    MST_STATE_GATED,
    MST_STATE_LIVE,        /* bound to an existing node */
    MST_STATE_TERMINATING, /* or chosen as a victim */
    MST_STATE_LOST,        /* bound to a node that does not exist */
    MST_STATE_SUCCEEDED,
    MST_STATE_FAILED, /* or it exited with 0 while being deleted or evicted */
} mst_pod_state;
enum { MST_STATE_COUNT = MST_STATE_FAILED + 1 };

struct mst_member_facts {
    bool gated, bound, lost, terminating, succeeded, failed;
};

/* The most advanced state that the facts allow. */
static inline mst_pod_state mst_member_classify(struct mst_member_facts facts)
{
    if (facts.failed || facts.succeeded)
        return facts.failed ? MST_STATE_FAILED : MST_STATE_SUCCEEDED;
    if (facts.terminating || facts.lost)
        return facts.terminating ? MST_STATE_TERMINATING : MST_STATE_LOST;
    return facts.bound ? MST_STATE_LIVE : facts.gated ? MST_STATE_GATED : MST_STATE_PENDING;
}

/* Whether a member in this state runs or can still run, and so counts towards the minimum. */
static inline bool mst_state_is_present(mst_pod_state state)
{
    return state <= MST_STATE_LIVE;
}

/* All facts but `lost`, which the object does not show. */
struct mst_member_facts mst_pod_facts(const struct mst_syms *syms, const struct mst_pod *pod);

/* Identifies one run of a job: the pod's JobSet and restart, else its owner. 0 without either. */
uint64_t mst_pod_run(const struct mst_syms *syms, const struct mst_meta *pod);

/* What is left of a minimum. Succeeded members only make up for absent ones. */
static inline int64_t mst_minimum_left(int64_t minimum, uint32_t present, uint32_t succeeded)
{
    return present < minimum ? minimum - MST_MIN(minimum, (int64_t)succeeded) : minimum;
}

#endif
