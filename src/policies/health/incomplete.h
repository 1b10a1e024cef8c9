/*
 * incomplete.h - gangs that are partly bound and cannot be completed.
 */
#ifndef MST_INCOMPLETE_H
#define MST_INCOMPLETE_H

#include "context/protocol.h"

/* The number of reported gangs that are still incomplete. */
uint32_t mst_incomplete_count(const struct mst_cluster *cluster);

#endif
