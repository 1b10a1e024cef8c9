/*
 * free_gpus.h - the cluster's accelerators, added up for each model.
 *
 * Invariants: with dedicated nodes, only those count. No node is named.
 */
#ifndef MST_FREE_GPUS_H
#define MST_FREE_GPUS_H

#include "sim/run.h"

/* Appends a table, or nothing without accelerators. The run is loaded, and not attempted. */
void mst_free_gpus_print(struct mst_run *run, struct mst_buf *out);

#endif
