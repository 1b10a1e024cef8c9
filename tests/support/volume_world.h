/*
 * volume_world.h - storage objects for the engine's host: volumes of driver "d" that are attached,
 * claims, and nodes that take so many of them.
 */
#ifndef MST_VOLUME_WORLD_H
#define MST_VOLUME_WORLD_H

#include "engine_helper.h"

/* A volume "pv-NAME" and the claim NAME bound to it. */
void volume_add(struct host *h, const char *name);

/* The attach controller has attached "pv-NAME" to the node. */
void volume_attach(struct host *h, const char *name, const char *node);

void volume_detach(struct host *h, const char *name);

/* How many volumes of the driver the node takes. */
void volume_limit(struct host *h, const char *node, int limit);

/* Appended to a pod's spec. */
#define VOLUME_OF(claim) "volumes: [{name: v, persistentVolumeClaim: {claimName: " claim "}}]"
#define ON(node, claim) "nodeName: " node ", " VOLUME_OF(claim)

#endif
