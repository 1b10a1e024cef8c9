/*
 * stranger_names.h - names the objects of other namespaces for a reader who may see them.
 *
 * The scheduler's messages have only their UIDs (cluster/strangers.h). Whoever could read such an
 * object has it in the scenario; any other UID stays as it is.
 *
 * Invariants: no command writes these messages to a namespace that tenants read.
 */
#ifndef MST_STRANGER_NAMES_H
#define MST_STRANGER_NAMES_H

#include "manifest/scenario.h"

/* Rewrites the Events and the pods' PodScheduled, once the workloads are complete. O(input). */
void mst_strangers_name(struct mst_scenario *scenario);

#endif
