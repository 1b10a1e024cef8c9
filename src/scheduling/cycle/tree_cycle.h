/*
 * tree_cycle.h - the parts of the group cycle that differ for a tree: every group has its own
 * result and condition.
 */
#ifndef MST_TREE_CYCLE_H
#define MST_TREE_CYCLE_H

#include "cycle/attempt.h"
#include "placement/tree.h"

/* ---- without effects (tree_outcome.c); results are in the engine's arena ---- */

/* Resets the members of the groups that take their result from a failed ancestor. */
void mst_tree_drop_overruled(struct mst_group_try *root);

struct mst_group_outcome {
    const struct mst_group_try *group;
    const struct mst_group_try *cause; /* whose code applies: `group`, or a failed ancestor */
    struct mst_group_texts texts;
};
typedef MST_LIST(struct mst_group_outcome) mst_group_outcomes;

/* The final result of each group, in tree order. PodGroupPostFilter must have run, if it does. */
mst_group_outcomes mst_tree_outcomes(struct mst_engine *engine, const struct mst_group_try *root);

/* ---- with effects (tree_cycle.c) ---- */

/* Binds or fails every member, and sets the condition of every group. Also for a flat group. */
void mst_tree_submit(struct mst_engine *engine, const struct mst_group_try *root);

/* The pod has been held for a while: if its tree is the cause, sets conditions on its groups. */
void mst_tree_report_held(struct mst_engine *engine, uint32_t pod);

#endif
