/*
 * queue_names.h - the namespaces that team queues list and the cluster lacks, for doctor and
 * preflight.
 */
#ifndef MST_INSPECT_QUEUE_NAMES_H
#define MST_INSPECT_QUEUE_NAMES_H

#include "teams/tree.h"
#include "view/findings.h"

/* The keys of `existing` are the names of all namespaces. */
void mst_check_queue_namespaces(const struct mst_team_tree *tree, const struct mst_map *existing,
                                struct mst_findings *out);

#endif
