/*
 * devices.h - Dynamic Resource Allocation: the published devices, the claims and who holds what.
 *
 * After a failover, the allocations that exist are kept, unless their gang no longer fits.
 *
 * Owns:       copies of slices, classes, taint rules and claims; cluster->devices points here.
 * Invariants: device state follows the cluster's transactions. Placing a pending pod allocates its
 *             claims, removing every user of a claim in a trial frees its devices, and a rollback
 *             undoes both. An allocation that was sent to the API server stays charged until the
 *             watch has caught up with the write, or the write is refused.
 */
#ifndef MST_DEVICES_H
#define MST_DEVICES_H

#include "api/devices.h"
#include "cluster/cluster.h"

struct mst_claim;

struct mst_device_options {
    /* Feature gates. */
    bool partitionable, consumable, fractional, taints, taint_rules, binding_conditions;
    bool list_attributes, group_claims, extended_resources;
    /* Behaviour flags of the same names. */
    bool preempt_for_devices, fix_device_allocator, share_pending_claims, limit_claim_consumers;
    bool release_unused_claims, park_for_shares;
    const int64_t *now_ns; /* the engine's time */
};

enum { MST_ATTEMPT_STEPS_DEFAULT = 20000000 };

/* The DynamicResources arguments of one scheduler profile. */
/* The drivers whose partitions and shares are chosen to rule out the least. */
struct mst_tightening {
    bool (*includes)(const void *ctx, mst_sym driver); /* always answers the same; NULL: none */
    const void *ctx;
};

struct mst_device_profile {
    bool enabled;
    struct mst_tightening tightening;
    int64_t search_steps;  /* checks of a device, per node */
    int64_t attempt_steps; /* budget.h; 0: no limit */
    int64_t binding_timeout_ns;
};

/* Sets and clears cluster->devices. */
void mst_devices_init(struct mst_cluster *cluster, const struct mst_device_options *options);
void mst_devices_done(struct mst_cluster *cluster);
void mst_devices_configure(struct mst_devices *devices, uint32_t profile,
                           struct mst_device_profile settings);
/* After that. */
void mst_devices_tighten(struct mst_devices *devices, uint32_t profile,
                         struct mst_tightening tightening);

/* ---- events; none may arrive inside a transaction ---- */

/* A ResourceSlice, DeviceClass or DeviceTaintRule. Both return whether it was known before. */
bool mst_inventory_set(struct mst_devices *devices, const struct mst_object *object);
bool mst_inventory_remove(struct mst_devices *devices, const struct mst_object *object);

/* What an event did to a claim. `users` is valid until the next event. */
struct mst_claim_change {
    bool added;
    bool freed;            /* devices became available */
    bool release_ended;    /* also if it failed: pods that waited for it may preempt again */
    bool modified;         /* in a way that can make its users schedulable */
    const uint32_t *users; /* rows of the pods that reference it */
    uint32_t user_count;
};
struct mst_claim_change mst_claim_set(struct mst_devices *devices,
                                      const struct mst_resource_claim *object);
struct mst_claim_change mst_claim_remove(struct mst_devices *devices, const struct mst_meta *meta);
/* A write of the claim was sent; exactly one mst_claim_written must follow. */
void mst_claim_sent(struct mst_devices *devices, struct mst_claim *claim, bool releases);
/* The answer to a write of the claim. `version` is its new resourceVersion, if known. */
struct mst_claim_change mst_claim_written(struct mst_devices *devices, struct mst_claim *claim,
                                          bool failed, struct mst_str version);

/* The node was relabelled or removed. */
void mst_devices_node_changed(struct mst_devices *devices, mst_sym name);
/* After the cluster took the pod. Returns whether the names of its claims changed. */
bool mst_devices_pod_set(struct mst_devices *devices, uint32_t row, const struct mst_pod *pod);
/* Gives a new stand-in unallocated copies of the claims that its model alone has on its node. */
void mst_devices_copy_claims(struct mst_devices *devices, uint32_t model, uint32_t stand_in);
/* Before the cluster drops the pod. */
void mst_devices_pod_remove(struct mst_devices *devices, uint32_t row);
/* After the cluster took the PodGroup; NULL before it drops it. */
void mst_devices_group_set(struct mst_devices *devices, uint32_t row,
                           const struct mst_pod_group *group);

/* ---- questions; `devices` may be NULL ---- */

/* Whether a DeviceClass provides the extended resource to pods of the profile. */
bool mst_devices_provide(const struct mst_devices *devices, uint32_t profile, mst_sym resource);
/* Whether pods of the class have claims, or extended resources that a DeviceClass provides. */
bool mst_devices_needed(const struct mst_devices *devices, const struct mst_class *klass);

/* Recomputes the counts of every claim and device and asserts that they agree. */
void mst_devices_check(const struct mst_devices *devices);

#endif
