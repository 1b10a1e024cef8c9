/*
 * parts_nodes.h - the Nodes and devices among a history's objects, which give each pod's GPUs the
 * cost and the model that they have in the scheduler's accounts.
 *
 * A Node may follow its pods in the input, so the GPUs are added when all has been read.
 */
#ifndef MST_TRACE_PARTS_NODES_H
#define MST_TRACE_PARTS_NODES_H

#include "trace/parts.h"

/* Sets and clears `hardware`. */
void mst_parts_nodes_init(struct mst_parts *all);
void mst_parts_nodes_done(struct mst_parts *all);

/* Returns the object with its defaults, in `scratch`, or NULL if it cannot be decoded. */
struct mst_object *mst_parts_decode(struct mst_parts *all, const struct mst_value *value);
/* Takes a Node, a ResourceSlice or a DeviceClass. */
void mst_parts_note_hardware(struct mst_parts *all, const struct mst_value *value);
/* Adds the GPUs that the parts request. Without its Node, a time slice is a whole GPU. */
void mst_parts_count_requests(struct mst_parts *all);

#endif
