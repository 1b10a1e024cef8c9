/*
 * counts.h - fills in the counters of stats.h. Does nothing unless the driver gave some.
 */
#ifndef MST_COUNTS_H
#define MST_COUNTS_H

#include "context/context.h"
#include "context/stats.h"

/* An attempt is over (not: it has to wait for extenders). */
void mst_count_cycle(struct mst_engine *engine, mst_entity_kind kind);
/* The failure handler has the pod; `late`: after it was placed. */
void mst_count_failed(struct mst_engine *engine, uint32_t pod, bool error, bool late);
/* The pod has its place and is about to be bound; it is still popped. */
void mst_count_placed(struct mst_engine *engine, uint32_t pod);
/* PreBind is over; `plugin` wrote something, or NULL. */
void mst_count_pre_bound(struct mst_engine *engine, uint32_t pod, mst_code code,
                         const char *plugin);
void mst_count_bind_sent(struct mst_engine *engine, uint32_t pod);
/* By the API server. */
void mst_count_bind_answered(struct mst_engine *engine, uint32_t pod, uint32_t profile,
                             mst_code code);
void mst_count_bound(struct mst_engine *engine, uint32_t pod, uint32_t profile);
void mst_count_group(struct mst_engine *engine, uint32_t profile, mst_result result);
/* The result of a search for victims. */
void mst_count_preemption(struct mst_engine *engine, mst_entity_kind kind, mst_code code);
struct mst_stat_victims mst_stat_victims_of(const struct mst_cluster *cluster, mst_entity_kind kind,
                                            bool resize, const struct mst_victims *victims);
void mst_count_victims(struct mst_engine *engine, struct mst_stat_victims victims);
void mst_count_eviction(struct mst_engine *engine, struct mst_stat_eviction eviction);

#endif
