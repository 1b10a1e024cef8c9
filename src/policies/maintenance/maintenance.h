/*
 * maintenance.h - what the two policies that close nodes ask of each other.
 */
#ifndef MST_MAINTENANCE_H
#define MST_MAINTENANCE_H

#include "context/context.h"

/* Brings the columns of all nodes up to date. */
void mst_maintenance_review(struct mst_engine *engine);
/* Returns the Unix time since which the node is closed for refusing pods, or 0. */
int64_t mst_broken_node_since(const struct mst_engine *engine, mst_sym node);

#endif
