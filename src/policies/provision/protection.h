/*
 * protection.h - protects the members of a gang that runs to completion from scale-down.
 *
 * The API server merges a Binding's annotations into its pod, so this costs no write or permission.
 */
#ifndef MST_PROTECTION_H
#define MST_PROTECTION_H

#include "api/scale_down.h"
#include "context/context.h"

/* Returns a bit for each autoscaler whose annotation the pod should have, but does not set. */
uint8_t mst_protections_missing(const struct mst_engine *engine, uint32_t row,
                                const struct mst_pod *pod);

#endif
