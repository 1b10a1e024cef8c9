/*
 * supply.h - counts the node-local devices and shares left for a waiter (placement/need.h).
 *
 * Invariants: counts are never too low. They can rise only if the node's pods, its nominations,
 *             mst_devices_node_hash or mst_devices_inventory_version change.
 */
#ifndef MST_DRA_SUPPLY_H
#define MST_DRA_SUPPLY_H

#include "cluster/entity.h"
#include "dra/devices.h"

struct mst_supply_question {
    uint32_t pod, row;
    struct mst_ref gang;
    struct mst_ref strongest; /* Only nominees that keep out this member, or the gang, count. */
    bool preempts;            /* devices of pods that the gang may evict count as free */
    const uint32_t *extra;    /* pending: they count like nominees of the row; running: as absent */
    uint32_t extra_count;
    bool passes;  /* The gang has a hold on the row, so nominated pods take nothing from it. */
    bool leaving; /* The pending ones of `extra` are nominees of the row, and count as absent. */
};

/* How many pods of the pod's class can get their devices on the row, at most. */
int64_t mst_devices_room(struct mst_devices *devices, const struct mst_supply_question *question);

/* A pod that needs more devices than a node's pods leave spare has room only if some of them go. */
int64_t mst_devices_least(struct mst_devices *devices, uint32_t pod);
int32_t mst_devices_spare(struct mst_devices *devices, uint32_t row);
/* Counts the row's devices, whether they are free or not. */
int64_t mst_devices_offered(struct mst_devices *devices, uint32_t row);
/* Whether each of the row's devices is free, or held by a pod on that row. */
bool mst_devices_held_there(struct mst_devices *devices, uint32_t row);

/* Whether all the pod's claims are its own, and ask only for a number of devices of a class. */
bool mst_devices_any_will_do(struct mst_devices *devices, uint32_t pod);

/* True if the pod has claims. */
bool mst_devices_in_use(const struct mst_devices *devices, uint32_t pod);

/* Of the node's own devices and their allocations. */
uint64_t mst_devices_node_hash(const struct mst_devices *devices, uint32_t row);
/* Changes with DeviceClasses, DeviceTaintRules and pools that several nodes share. */
uint64_t mst_devices_inventory_version(const struct mst_devices *devices);

#endif
