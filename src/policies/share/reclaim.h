/*
 * reclaim.h - what drivers ask of the policy `reclaim`.
 */
#ifndef MST_SHARE_RECLAIM_H
#define MST_SHARE_RECLAIM_H

#include "cluster/entity.h"
#include "context/protocol.h"

/* When time alone next gives a job rights, candidates or a part of a limit; INT64_MAX: never. */
int64_t mst_reclaim_next_change(const struct mst_engine *engine);
/* Dates the running jobs of a snapshot, by the input's clock. */
void mst_time_limits_load(struct mst_engine *engine);

/* Takes the holders of room under limits from a snapshot, after mst_reservations_load. */
void mst_rooms_load(struct mst_engine *engine);
/* Returns the time limit of a pod in its team queue, or 0. */
int64_t mst_pod_time_limit(struct mst_engine *engine, uint32_t pod);
/* Returns whether protectCovered keeps the waiting job from this pod of a team that borrows. */
bool mst_pod_is_shielded_from(struct mst_engine *engine, struct mst_ref job, uint32_t pod);
/*
 * Says why a pod of the importance `spared` is evicted after one of the lower `victim`.
 * `by_allocation`: only a spent allocation ranks the victim's queue lower.
 */
const char *mst_preference_reason(int32_t spared, int32_t victim, bool by_allocation);

#endif
