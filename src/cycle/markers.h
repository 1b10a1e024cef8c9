/*
 * markers.h - Events for annotations and group fields that the engine ignores.
 *
 * Not here: the markers of other schedulers, which their adapters report.
 */
#ifndef MST_MARKERS_H
#define MST_MARKERS_H

#include "cycle/engine.h"

/* In the first step: reports the objects that a standby has received. */
void mst_markers_take_over(struct mst_engine *engine);

/* Emits a Warning, once per group, if a bound pod does not get its group's higher priority. */
void mst_markers_check_pod(struct mst_engine *engine, uint32_t pod);
/* The same for all pods at or below a new group. */
void mst_markers_check_group(struct mst_engine *engine, uint32_t group);

#endif
