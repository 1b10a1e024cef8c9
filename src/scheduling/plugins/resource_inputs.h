/*
 * resource_inputs.h - what the resource scorers look at: for each configured resource that counts
 * for a class, its columns and the class's request.
 */
#ifndef MST_PLUGINS_RESOURCE_INPUTS_H
#define MST_PLUGINS_RESOURCE_INPUTS_H

#include "config/plugin_args.h"
#include "framework/plugin.h"

struct mst_resource_input {
    uint32_t column;
    int32_t weight;
    int64_t request;
    /* [row]: the node's columns, with DRA devices where it lacks the resource; or NULL. */
    int64_t *allocatable, *requested;
};

struct mst_resource_inputs {
    struct mst_resource_input *v;
    uint32_t n;
    bool devices;     /* some input has columns of its own */
    bool any_request; /* some configured resource is requested, whether it counts or not */
};

/*
 * `amounts` is the class's score_amounts or balance_amounts. Left out are scalars that the class
 * does not request and names that are no column. O(resources * amounts); columns are made as
 * needed.
 */
void mst_resource_inputs_make(struct mst_nodes *nodes, const struct mst_resource_weight *resources,
                              uint32_t resource_count, const struct mst_amount *amounts,
                              uint32_t amount_count, struct mst_arena *arena,
                              struct mst_resource_inputs *out);

/* Gives the inputs that a DeviceClass provides their own columns; fills these for some rows. */
void mst_resource_inputs_add_devices(const struct mst_view *view,
                                     struct mst_resource_inputs *inputs, struct mst_arena *arena);
void mst_resource_inputs_count(const struct mst_view *view,
                               const struct mst_resource_inputs *inputs, uint32_t row);
/* Before the rows are scored. */
static inline void mst_resource_inputs_refresh(const struct mst_view *view,
                                               const struct mst_resource_inputs *inputs,
                                               uint32_t begin, uint32_t end)
{
    for (uint32_t row = begin; inputs->devices && row < end; row++)
        mst_resource_inputs_count(view, inputs, row);
}

static inline const int64_t *mst_input_allocatable(const struct mst_nodes *nodes,
                                                   const struct mst_resource_input *input)
{
    return input->allocatable ? input->allocatable : nodes->allocatable[input->column];
}

static inline const int64_t *mst_input_requested(const struct mst_nodes *nodes,
                                                 const struct mst_resource_input *input)
{
    return input->requested ? input->requested : nodes->requested[input->column];
}

/*
 * True when every allocatable and every sum used + request of the block is in [0, limit), limit
 * being a power of two: then the scorers may divide in floating point.
 */
bool mst_resource_block_small(const int64_t *allocatable, const int64_t *used, int64_t request,
                              uint32_t n, int64_t limit);

#endif
