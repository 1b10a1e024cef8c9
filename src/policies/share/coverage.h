/*
 * coverage.h - the pools that queues name, against the values that nodes have.
 */
#ifndef MST_SHARE_COVERAGE_H
#define MST_SHARE_COVERAGE_H

#include "share/report.h"
#include "teams/tree.h"

/* Returns the first few names in quotes, as in `"a", "b" and 3 more`. */
struct mst_str mst_quoted_pools(const struct mst_syms *syms, mst_sym_list pools,
                                struct mst_arena *arena);
/* Reports the tree's pools that no node has as its `label`. Without any, the message is absent. */
struct mst_share_gap mst_find_empty_pools(const struct mst_nodes *nodes,
                                          const struct mst_team_tree *tree, struct mst_str label,
                                          struct mst_arena *arena);
/* Reports the keys of `weights`, which may be NULL, that are no node's pool or model. */
struct mst_share_gap mst_find_unused_weights(const struct mst_cluster *cluster,
                                             const struct mst_value *weights, struct mst_str label,
                                             struct mst_arena *arena);

#endif
