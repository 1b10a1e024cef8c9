/*
 * near_misses.h - names that can only be a mistyped form of a known one.
 *
 * deploy/templates/_names.tpl has the same rules, and tests/e2e/test_values.py compares the two.
 */
#ifndef MST_TEAMS_NEAR_MISSES_H
#define MST_TEAMS_NEAR_MISSES_H

#include "base/base.h"

/* mst_edit_distance without regard to case. */
uint32_t mst_typos_between(struct mst_str a, struct mst_str b, uint32_t max);
/* Returns the well-known device of which the resource is a misspelling, or NULL. */
const char *mst_resource_meant(struct mst_str resource);

#endif
