/*
 * volcano.h - what the commands report about Volcano's Queues, and PodGroups that have no pods yet.
 */
#ifndef MST_INSPECT_VOLCANO_H
#define MST_INSPECT_VOLCANO_H

#include "inspect/workload_notes.h"

/* What Volcano would enforce of a Queue: "state Closed, capability". Empty if there is nothing. */
struct mst_str mst_volcano_queue_rules(const struct mst_value *spec, struct mst_str state,
                                       struct mst_arena *arena);

/* Whether this is a cluster's Volcano PodGroup in a phase in which its Job creates no pods. */
bool mst_volcano_group_is_pending(const struct mst_scenario *scenario, uint32_t doc);
/* Appends a line for each such group that the filter selects and no pod names. Returns how many. */
uint32_t mst_volcano_pending_notes(const struct mst_scenario *scenario,
                                   const struct mst_workload_filter *filter, struct mst_buf *out);

#endif
