/*
 * assumptions.h - what is assumed of a cluster that the input does not describe.
 *
 * Not here: volume claims, which are bound during a run (sim/api_volumes.c).
 */
#ifndef MST_ASSUMPTIONS_H
#define MST_ASSUMPTIONS_H

#include "manifest/scenario.h"

/* Before planning, this sets `imaginary` and `submits`, and admits the jobs that wait for Kueue. */
void mst_assumptions_make(struct mst_scenario *scenario, struct mst_diags *diags);

#endif
