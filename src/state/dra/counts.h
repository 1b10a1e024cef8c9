/*
 * counts.h - amounts of devices, for the limits and shares of team queues.
 */
#ifndef MST_DRA_COUNTS_H
#define MST_DRA_COUNTS_H

#include "dra/devices.h"

/* Which devices an amount counts. */
struct mst_device_rule {
    mst_sym_list classes; /* Each device that is requested through one of them is a `unit`. */
    int64_t unit;
    bool gpus;          /* NVIDIA's GPUs count as in gpus.h instead, and through any class. */
    mst_sym_list apart; /* classes and resources that are left out of the latter */
};

/* The class that provides an extended resource, or MST_SYM_NONE. */
mst_sym mst_devices_provider(const struct mst_devices *devices, mst_sym resource);
/* The extended resource that the class declares and provides, or MST_SYM_NONE. */
mst_sym mst_devices_provided(const struct mst_devices *devices, mst_sym class_name);
/* The classes that mean nvidia.com/gpu by name. For KAI, those are all with "gpu" in theirs. */
mst_sym_list mst_devices_gpu_classes(const struct mst_devices *devices, bool kai,
                                     struct mst_arena *arena);
/* The devices that the marked rows reach, each once. O(devices). */
int64_t mst_devices_total(struct mst_devices *devices, const struct mst_device_rule *rule,
                          const bool *rows);
/* NVIDIA's GPUs that one row reaches, in the thousandths of gpus.h. */
int64_t mst_devices_gpus_on(struct mst_devices *devices, uint32_t row);
/* What one unit of an extended resource counts, whether a class or a device plugin provides it. */
int64_t mst_devices_weight(const struct mst_devices *devices, const struct mst_device_rule *rule,
                           mst_sym resource);
/* Likewise for any one device of a class. */
int64_t mst_devices_class_weight(const struct mst_devices *devices,
                                 const struct mst_device_rule *rule, mst_sym class_name);

/*
 * The devices in the pod's claims: those allocated, else the least that could be. Admin access is
 * free, and so is the claim for extended resources, which are among the pod's requests.
 * A shared claim counts for its oldest consumer on a node; until there is one, once in each job.
 *
 * `in_trial`: for a pod that is about to start. A placed member of its job has the claim already.
 */
int64_t mst_devices_charged(const struct mst_devices *devices, const struct mst_device_rule *rule,
                            uint32_t pod, bool in_trial);
/* NVIDIA's GPUs in one claim, in the thousandths of gpus.h. The claim must have been set. */
int64_t mst_devices_claim_gpus(struct mst_devices *devices, mst_sym ns, struct mst_str name);
/* Calls `visit` for the other users of those of the pod's claims that count. */
void mst_devices_sharers(const struct mst_devices *devices, const struct mst_device_rule *rule,
                         uint32_t pod, void (*visit)(void *ctx, uint32_t pod), void *ctx);

#endif
