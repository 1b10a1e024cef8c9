/*
 * gpu_models.h - the nodes that a job's GPU model stands for.
 */
#ifndef MST_TRACE_GPU_MODELS_H
#define MST_TRACE_GPU_MODELS_H

#include "api/types.h"

/* The keys of the node labels that name GPU models, each followed by "|". */
extern const char mst_model_labels[];

/* Returns whether a label's value has all words of `model`, or of one side of a "|". */
bool mst_model_matches(const char *label, const char *model);
/* Returns the node's label that matches `model`, or NULL. */
const struct mst_label *mst_model_label_of(const struct mst_syms *syms, const struct mst_node *node,
                                           const char *model);
/* A valid label value that `model` would find; absent if its first alternative gives none. */
struct mst_str mst_model_label_value(const char *model, struct mst_arena *arena);

#endif
