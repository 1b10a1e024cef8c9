/*
 * renewal.h - lets a running pod stand for its replacement, whose claims will be new.
 */
#ifndef MST_DRA_RENEWAL_H
#define MST_DRA_RENEWAL_H

#include "dra/devices.h"

/* Returns whether all claims of the pod, if any, were made for it alone, for a node's devices. */
bool mst_devices_are_renewable(const struct mst_devices *devices, uint32_t pod);

/*
 * Hides the allocations of a renewable pod that has just become pending (mst_movable_set_pending),
 * so that placing it allocates its claims again. The result, which may be NULL, undoes that once
 * the pod is off all nodes and counts as running again.
 */
struct mst_renewal *mst_renewal_begin(struct mst_devices *devices, uint32_t pod,
                                      struct mst_arena *arena);
void mst_renewal_end(struct mst_devices *devices, uint32_t pod, const struct mst_renewal *renewal);

#endif
