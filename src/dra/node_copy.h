/*
 * node_copy.h - the devices of a hypothetical node (cluster/whatif.h).
 */
#ifndef MST_DRA_NODE_COPY_H
#define MST_DRA_NODE_COPY_H

#include "dra/devices.h"

/* Publishes an unallocated copy of the model's node-local pools for the node `copy`. */
void mst_devices_copy_node(struct mst_devices *d, mst_sym model, mst_sym copy);
/* Withdraws them. */
void mst_devices_drop_node(struct mst_devices *d, mst_sym copy);

#endif
