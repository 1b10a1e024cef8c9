/*
 * node_checks.h - nodes that are valid but would make the result misleading.
 */
#ifndef MST_NODE_CHECKS_H
#define MST_NODE_CHECKS_H

#include "manifest/scenario.h"

/* An error if a node of --nodes has the name of a stored node, which it would replace. */
void mst_check_generated_names(const struct mst_scenario *scenario, struct mst_diags *diags);
/* Warns once if the nodes have more resource names than the scheduler can count. */
void mst_check_node_resources(const struct mst_scenario *scenario, struct mst_diags *diags);
/* Warns of written nodes that accept no pod, and of input without any node. */
void mst_check_node_capacity(const struct mst_scenario *scenario, struct mst_diags *diags);

#endif
