/*
 * membership.h - the group of a pod as users see it.
 *
 * A gated or removed pod is in no adapted gang of the engine, but counts for it.
 */
#ifndef MST_FORECAST_MEMBERSHIP_H
#define MST_FORECAST_MEMBERSHIP_H

#include "engine/engine.h"

/* Returns a group's row, or MST_ROW_NONE. The pod's `row` may be MST_ROW_NONE too. */
uint32_t mst_group_in_fact(struct mst_engine *engine, const struct mst_pod *pod, uint32_t row);
/* Returns the root of that group if it is adapted, or else mst_pod_entity. The pod needs a row. */
struct mst_ref mst_entity_in_fact(struct mst_engine *engine, const struct mst_pod *pod,
                                  uint32_t row);

#endif
