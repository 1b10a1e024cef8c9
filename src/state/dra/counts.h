/*
 * counts.h - numbers of devices by class, for the limits and shares of team queues.
 */
#ifndef MST_DRA_COUNTS_H
#define MST_DRA_COUNTS_H

#include "dra/devices.h"

/* The class that provides an extended resource, or MST_SYM_NONE. */
mst_sym mst_devices_provider(const struct mst_devices *devices, mst_sym resource);
/* The extended resource that the class declares and provides, or MST_SYM_NONE. */
mst_sym mst_devices_provided(const struct mst_devices *devices, mst_sym class_name);
/* The devices of the classes that the marked rows reach, each once. O(devices). */
int64_t mst_devices_total(struct mst_devices *devices, mst_sym_list classes, const bool *rows);

/*
 * The devices of a class in the pod's claims: those allocated, else the fewest that could be. Admin
 * access is free, and so is the claim for extended resources, which are among the pod's requests.
 * A shared claim counts for its oldest consumer on a node; until there is one, once in each job.
 *
 * `in_trial`: for a pod that is about to start. A placed member of its job has the claim already.
 */
int64_t mst_devices_charged(const struct mst_devices *devices, mst_sym class_name, uint32_t pod,
                            bool in_trial);
/* Calls `visit` for the other users of those of the pod's claims that may count for the class. */
void mst_devices_sharers(const struct mst_devices *devices, mst_sym class_name, uint32_t pod,
                         void (*visit)(void *ctx, uint32_t pod), void *ctx);

#endif
