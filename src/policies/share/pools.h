/*
 * pools.h - node pools, for explanations and for other policies.
 */
#ifndef MST_SHARE_POOLS_H
#define MST_SHARE_POOLS_H

#include "cycle/pool_passes.h"

/* Returns the pools that a pending job is charged in, whether or not a limit stops it there. */
struct mst_pool_list mst_possible_pools(struct mst_engine *engine, struct mst_ref entity);
struct mst_str mst_pool_name(const struct mst_engine *engine, uint32_t pool);
/* Returns a warning about the pools that queues name and no node has, or an empty text. */
struct mst_str mst_pools_warning(struct mst_engine *engine, struct mst_arena *arena);
/* Confines a running pod to its pool, as mst_class_confine. Without pools, returns MST_ROW_NONE. */
uint32_t mst_pool_keep(struct mst_engine *engine, uint32_t pod);
/* Likewise lets a pod that is being tried in one pool use all that are open to its job. */
uint32_t mst_pools_widen(struct mst_engine *engine, uint32_t pod);

#endif
