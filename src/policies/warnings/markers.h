/*
 * markers.h - the warning about a job that lacks the marker of a gang.
 */
#ifndef MST_WARNINGS_MARKERS_H
#define MST_WARNINGS_MARKERS_H

#include "context/protocol.h"

#define MST_REASON_PARTIAL_START "PartialStart"

/* Returns whether the pod has accelerators, and its job has not said whether it is a gang. */
bool mst_pod_is_undeclared(struct mst_engine *engine, uint32_t pod);
/* Returns the warning if such a pod waits while another has a node. It takes O(the job's pods). */
struct mst_str mst_partial_start(struct mst_engine *engine, uint32_t pod, struct mst_arena *arena);

#endif
