/*
 * members.h - the states of a gang's members, and which of them count towards its minimum.
 *
 * These rules hold for native and foreign gangs. cluster/members.h applies them to the engine's
 * rows, the adapters to their copies of pods, and diagnosis/gangs.h to API objects.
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

/* Appends the members that exist but do not count: "; 1 terminating, 2 on deleted nodes". */
struct mst_str mst_with_absent(struct mst_str text, uint32_t terminating, uint32_t lost,
                               struct mst_arena *arena);

/* All facts but `lost`, which the object does not show. */
struct mst_member_facts mst_pod_facts(const struct mst_syms *syms, const struct mst_pod *pod);

/* Identifies one run of a job: the pod's JobSet and restart, else its owner. 0 without either. */
uint64_t mst_pod_run(const struct mst_syms *syms, const struct mst_meta *pod);

/* The order in which the newest member, and with it the current run, is found. */
static inline bool mst_member_is_newer(struct mst_time created, struct mst_str name,
                                       struct mst_time other_created, struct mst_str other_name)
{
    return created.unix_s != other_created.unix_s ? created.unix_s > other_created.unix_s
                                                  : mst_str_cmp(name, other_name) > 0;
}

/* What is left of a minimum. Succeeded members make up for absent ones, never for pending ones. */
static inline int64_t mst_minimum_left(int64_t minimum, uint32_t present, uint32_t succeeded)
{
    return present < minimum ? MST_MAX(minimum - succeeded, (int64_t)present) : minimum;
}

/*
 * A controller creates the next wave of a job pod by pod. While no member runs, the last wave's
 * successes count only after a pause, or the first pod would start alone. Returns when the pause
 * ends, or 0 if there is none. The arguments are the creation times of the newest present member
 * and of the newest success.
 */
int64_t mst_wave_pause_end_ns(int64_t newest_s, int64_t newest_success_s, int64_t now_ns);

/* ---- which succeeded pods count for a native gang ---- */

struct mst_success {
    uint64_t run;
    int64_t created_s, ended_s;
};
/* Of a succeeded pod. It ended when Ready last changed; without that condition, at `seen_s`. */
struct mst_success mst_success_of(const struct mst_syms *syms, const struct mst_pod *pod,
                                  int64_t seen_s);

/* Set the first three fields, add every success of the group, then take the count. */
struct mst_success_tally {
    uint64_t run;     /* of the newest member that is present */
    int64_t newest_s; /* its creation */
    int64_t group_created_s;
    uint32_t same_run, overlapping;
    int64_t last_created_s; /* among those of the same run */
};
void mst_success_tally_add(struct mst_success_tally *tally, const struct mst_success *success);
/* The successes that belong to the newest member's run. */
uint32_t mst_success_tally_count(const struct mst_success_tally *tally, int64_t minimum);

#endif
