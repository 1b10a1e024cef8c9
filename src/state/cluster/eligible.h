/*
 * eligible.h - whether a node's labels and taints admit a pod class, without running the plugins.
 */
#ifndef MST_ELIGIBLE_H
#define MST_ELIGIBLE_H

#include "cluster/entity.h"

/* Returns whether the node matches the node selector and the required node affinity. */
bool mst_class_selects(const struct mst_class *class, const struct mst_nodes *nodes, uint32_t row);
/* `compares` is the gate TaintTolerationComparisonOperators. */
bool mst_class_tolerates(const struct mst_class *class, const struct mst_nodes *nodes, uint32_t row,
                         bool compares);
/* Returns the first taint that keeps the class off the node, or NULL. */
const struct mst_taint *mst_class_untolerated(const struct mst_class *class,
                                              const struct mst_nodes *nodes, uint32_t row,
                                              bool compares);
/* Returns whether both admit a pending pod of the pod or root group. `node` may be MST_ROW_NONE. */
bool mst_job_may_use(const struct mst_cluster *c, struct mst_ref job, uint32_t node);
/*
 * Returns whether the node is cordoned, unready or about to be removed, which no tenant can cause.
 */
bool mst_node_is_withdrawn(const struct mst_nodes *nodes, uint32_t row);

#endif
