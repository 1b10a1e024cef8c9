/*
 * placeholders.h - capacity for members of a gang that are declared but not created yet.
 *
 * A placeholder is a member without an API object. It is placed, reserved for and preempted like
 * any other, but never bound: it stays assumed until a real member takes over its node.
 *
 * Source: spec/adapters.md 7.
 */
#ifndef MST_PLACEHOLDERS_H
#define MST_PLACEHOLDERS_H

#include "adapters/adapters.h"
#include "cycle/engine.h"

/* Gives a PodGroup exactly these placeholders. Removing the last one may free the group's row. */
void mst_placeholders_set(struct mst_engine *engine, uint32_t group,
                          const struct mst_expected_pods *expected, uint32_t n);

#endif
