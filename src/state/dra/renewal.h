/*
 * renewal.h - lets a running pod or a stand-in stand for a replacement, whose claims will be new.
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

/* Appends what a stand-in's claims request first, as "CLASS:COUNT" with commas; 0 means all. */
void mst_devices_describe_claims(const struct mst_devices *devices, uint32_t stand_in,
                                 struct mst_buf *out);
/* Gives a stand-in a claim for so many devices of the class, whichever they are. */
void mst_devices_add_claim(struct mst_devices *devices, uint32_t stand_in, mst_sym class_name,
                           int64_t count);

#endif
