/*
 * successes.h - succeeded members make up for absent ones in a native gang.
 */
#ifndef MST_SUCCESSES_H
#define MST_SUCCESSES_H

#include "context/protocol.h"

/* For an engine that makes no steps: brings the groups' minimums up to date. */
void mst_successes_load(struct mst_engine *engine);

#endif
