/*
 * present.h - the time at which the input was read. Every command and every run begins there.
 */
#ifndef MST_PRESENT_H
#define MST_PRESENT_H

#include "manifest/scenario.h"

/*
 * Sets `start_s` and `evidence.now_s` once all documents are read: to `read_s`, or else to the
 * newest time of the stored objects, heartbeats and Events. An input without any starts at
 * MST_SIM_START_S.
 */
void mst_present_find(struct mst_scenario *scenario);

#endif
