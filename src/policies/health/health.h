/*
 * health.h - the live health of gangs that have started.
 *
 * A release delay counts from the condition's transition, which the first evidence of a loss
 * resets. After a failover during a release, the remaining members can wait for another delay. A
 * new leader counts each succeeded pod that still exists, and misses those that were deleted in
 * between.
 *
 * Invariants: a gang that was never unhealthy causes no write, unless it has a release delay; no
 *             gang becomes Broken or is released while successes may be missing; a gang that has
 *             lost no member is never released for being Broken.
 */
#ifndef MST_HEALTH_H
#define MST_HEALTH_H

#include "adapters/adapters.h"
#include "health/casualties.h"
#include "health/deadlocks.h"
#include "health/losses.h"
#include "health/rescue.h"

/* A gang without a known workload keeps its holds for so long after its last object has gone. */
#define MST_VANISHED_NS (10 * MST_NS_PER_S)

typedef enum {
    MST_HEALTH_RUNNING,
    MST_HEALTH_COMPLETING,
    MST_HEALTH_NOT_READY,
    MST_HEALTH_BROKEN,
    MST_HEALTH_NO_MEMBERS,
} mst_health_state;
enum { MST_HEALTH_STATES = MST_HEALTH_NO_MEMBERS + 1 };

/* Zero-initialised is valid. */
struct mst_health {
    MST_VEC(struct mst_gang_health) gangs;     /* by group row, grown on demand */
    MST_VEC(struct mst_member_health) members; /* by pod row, likewise */
    MST_VEC(struct mst_losses) losses;         /* A root has lost these since it was last whole. */
    MST_VEC(struct mst_losses) recorded;       /* as in the root's condition, until a takeover */
    MST_VEC(uint32_t) watched;                 /* groups with a check ahead */
    MST_VEC(uint32_t) doubted;                 /* repairable roots that have changed */
    int64_t due_ns;                            /* the earliest of those checks */
    int64_t successes_known_ns;                /* from when the watch of successes is trusted */
    struct mst_rescues rescues;
    struct mst_deadlocks deadlocks;
    struct mst_casualties casualties;
};
void mst_health_done(struct mst_health *health);

/* The reason of the condition, and the label of the metric. */
const char *mst_health_name(mst_health_state state);
/* As of the last check; Running for a group that has had none. */
mst_health_state mst_health_of(const struct mst_engine *engine, uint32_t group);
/* Counts the started gangs by state, without those of other schedulers. */
void mst_health_count(const struct mst_engine *engine, uint32_t out[MST_HEALTH_STATES]);
/* Returns `releaseBrokenAfter` as it applies to the gang; INT64_MAX: unset or Never. */
int64_t mst_health_release_delay(const struct mst_engine *engine, uint32_t group);
/* Returns when that delay of a Broken gang ends, or INT64_MAX. */
int64_t mst_health_release_time(const struct mst_engine *engine, uint32_t group);
/* Whether a release can follow from the passing of time alone. */
bool mst_health_may_release(const struct mst_engine *engine);

/* Returns when a preemptor next stops waiting for pods that are ending, or INT64_MAX. */
int64_t mst_finishing_deadline(const struct mst_engine *engine, int64_t now_ns);

/* Returns whether the gang or tree has its minimum on nodes at this moment. O(its groups). */
bool mst_health_is_whole(const struct mst_engine *engine, uint32_t root);
/* Returns the group of a pod that may have no row, or MST_ROW_NONE. */
uint32_t mst_health_group_of_finished(struct mst_engine *engine, const struct mst_pod *pod);
/* Lets replacements that need no more than was lost wait since then, and reserve at once. */
void mst_health_expedite(struct mst_engine *engine, uint32_t root, struct mst_time created,
                         const struct mst_losses *lost);
/* For a new leader: whether the gang's condition says Broken, and no member was bound since. */
bool mst_health_is_as_recorded(const struct mst_engine *engine, uint32_t root);
/* For a new leader: the last one has recorded that the gang lost a member. */
void mst_health_note_loss(struct mst_engine *engine, uint32_t root);
void mst_health_take_over(struct mst_engine *engine);

/* Inputs: `_set` after the cluster has changed, `_removed` before. */
void mst_health_pod_set(struct mst_engine *engine, uint32_t row, const struct mst_pod *pod);
void mst_health_pod_removed(struct mst_engine *engine, uint32_t row);
void mst_health_pod_finished(struct mst_engine *engine, const struct mst_pod *pod);
void mst_health_group_set(struct mst_engine *engine, uint32_t row,
                          const struct mst_pod_group *group, bool added);
void mst_health_group_removed(struct mst_engine *engine, uint32_t row);
/* After every change of an adapted gang. Its root and its spare branches are monitored. */
void mst_health_adapted(struct mst_engine *engine, uint32_t row,
                        const struct mst_adapted_root *root);
/* Emits a Warning if the group's release-broken-after annotation is invalid. */
void mst_health_report_annotation(struct mst_engine *engine, uint32_t row);
/* The node was added, or is about to be removed. */
void mst_health_node_changed(struct mst_engine *engine, uint32_t node);
void mst_health_successes_stale(struct mst_engine *engine, bool stale);
/* Schedules a check of the group and its ancestors. No effect for MST_ROW_NONE. */
void mst_health_touch(struct mst_engine *engine, uint32_t group);

/* Asserts that no watched group is due before the deadline, and that each is listed once. */
void mst_health_check(struct mst_engine *engine);
/* Runs the checks that are due. */
void mst_health_poll(struct mst_engine *engine);
static inline int64_t mst_health_deadline(const struct mst_health *health)
{
    return health->watched.n ? health->due_ns : INT64_MAX;
}

#endif
