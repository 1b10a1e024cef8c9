/*
 * handlers.h - the handlers of watch events, by kind; events.c has their table.
 */
#ifndef MST_HANDLERS_H
#define MST_HANDLERS_H

#include "context/context.h"

/* Index of the profile by schedulerName, UINT32_MAX: another scheduler's pod. */
uint32_t mst_engine_profile_of(const struct mst_engine *engine, const struct mst_pod *pod);
/* The pod is deleted or has finished. */
void mst_engine_pod_removed(struct mst_engine *engine, uint32_t row);

/* ---- nodes (node_events.c) ---- */

void mst_engine_node_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_node_removed(struct mst_engine *engine, const struct mst_object *object);
/* Applies mst_adapters_node_labels to every node again. */
void mst_engine_relabel_nodes(struct mst_engine *engine);

/* ---- devices (device_events.c) ---- */

void mst_engine_devices_init(struct mst_engine *engine);
void mst_engine_inventory_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_inventory_removed(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_claim_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_claim_removed(struct mst_engine *engine, const struct mst_object *object);
/* Releases the devices of members that are not attempted because their group is incomplete. */
void mst_engine_release_held(struct mst_engine *engine, const struct mst_held *held,
                             uint32_t count);

/* A PodGroup or CompositePodGroup was added or changed, or is gone (group_events.c). */
void mst_engine_group_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_group_removed(struct mst_engine *engine, const struct mst_object *object);

/* availability_events.c */
void mst_engine_availability_set(struct mst_engine *engine, const struct mst_object *report);
void mst_engine_availability_removed(struct mst_engine *engine, const struct mst_object *report);

/* storage_events.c */
void mst_engine_storage_set(struct mst_engine *engine, const struct mst_object *object);
void mst_engine_storage_removed(struct mst_engine *engine, const struct mst_object *object);

#endif
