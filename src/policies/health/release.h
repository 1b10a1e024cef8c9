/*
 * release.h - evicts what is left of a broken gang, or a stuck job. The callers decide when.
 */
#ifndef MST_CYCLE_RELEASE_H
#define MST_CYCLE_RELEASE_H

#include "cluster/entity.h"
#include "context/protocol.h"

/* Why the job cannot be released now, in the engine's arena; or an absent span. */
struct mst_str mst_release_obstacle(struct mst_engine *engine, struct mst_ref job);
/*
 * Evicts the live members, of which there must be one. Failed evictions are retried. `what` follows
 * "releasing" in the messages. If the release `repairs` another gang, the job keeps its age and
 * uses no retry.
 */
void mst_release(struct mst_engine *engine, struct mst_ref job, uint32_t profile,
                 struct mst_str what, bool repairs);

#endif
