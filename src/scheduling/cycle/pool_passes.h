/*
 * pool_passes.h - tries a job in one node pool at a time: in each without victims, then with them.
 *
 * Not here: which pools a job has, and how a trial is confined to one (share/pools.h).
 */
#ifndef MST_POOL_PASSES_H
#define MST_POOL_PASSES_H

#include "context/protocol.h"

enum { MST_POOLS_MAX = 64, MST_POOL_ANY = MST_POOLS_MAX };

struct mst_pool_list {
    uint32_t n;
    uint8_t v[MST_POOLS_MAX]; /* The best comes first. */
    uint64_t spared;          /* Bit i says that the job must not preempt in v[i]. */
};

/* Returns the pools in which its queue admits the job, or else only MST_POOL_ANY. */
struct mst_pool_list mst_open_pools(struct mst_engine *engine, struct mst_ref entity);
/* Confines the job's next trials to the pool. The caller ends that with MST_POOL_ANY. */
void mst_pool_choose(struct mst_engine *engine, struct mst_ref entity, uint32_t pool);
/* Makes the attempt. Returns false if extenders must answer first. */
bool mst_engine_run_passes(struct mst_engine *engine, const struct mst_popped *popped);

#endif
