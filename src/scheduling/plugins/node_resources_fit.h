/*
 * node_resources_fit.h - arguments and scoring of NodeResourcesFit, for its plugin and its tests.
 */
#ifndef MST_PLUGINS_NODE_RESOURCES_FIT_H
#define MST_PLUGINS_NODE_RESOURCES_FIT_H

#include "plugins/resource_inputs.h"

typedef enum {
    MST_LEAST_ALLOCATED,
    MST_MOST_ALLOCATED,
    MST_REQUESTED_TO_CAPACITY_RATIO,
} mst_scoring_strategy;

struct mst_fit_args {
    mst_sym_list ignored_resources, ignored_groups;
    bool has_strategy; /* The profile states one. */
    mst_scoring_strategy strategy;
    mst_resource_weights resources;
    mst_shape shape;
};

/* `args` NULL: the defaults. */
void mst_args_fit(const struct mst_args_reader *r, const struct mst_value *args,
                  struct mst_fit_args *out);
void mst_fit_check_args(const struct mst_args_reader *r, const struct mst_value *args);
void mst_fit_print_args(const struct mst_args_reader *r, const struct mst_value *args,
                        struct mst_json_writer *w);

/* raw[row] for each row in [begin, end). O(rows * inputs), no allocation. */
void mst_fit_score(const struct mst_nodes *nodes, const struct mst_fit_args *args,
                   const struct mst_resource_inputs *inputs, uint32_t begin, uint32_t end,
                   int64_t *raw);

/* scores[i] for each proposal. */
void mst_fit_score_placements(const struct mst_view *view, const struct mst_fit_args *args,
                              const struct mst_proposals *proposals, int64_t *scores);

#endif
