/*
 * markers.h - the warning about a job that lacks the marker of a gang.
 */
#ifndef MST_WARNINGS_MARKERS_H
#define MST_WARNINGS_MARKERS_H

#include "context/protocol.h"

#define MST_REASON_PARTIAL_START "PartialStart"

/* Returns when a job is next checked for a partial start, or INT64_MAX. */
int64_t mst_markers_deadline(const struct mst_engine *engine, int64_t now_ns);
/* Returns the warning if the pod waits while another of its job has a node. O(the job's pods). */
struct mst_str mst_partial_start(struct mst_engine *engine, uint32_t pod, struct mst_arena *arena);

#endif
