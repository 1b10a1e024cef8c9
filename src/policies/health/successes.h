/*
 * successes.h - succeeded members make up for absent ones in a native gang.
 *
 * Only successes of the present run count, with these exceptions. Pods without an owner count,
 * unless they ended before the PodGroup was created, or had reached the minimum before the newest
 * member was. In a tree, a finished branch with another owner counts if it ended after the present
 * run began.
 */
#ifndef MST_SUCCESSES_H
#define MST_SUCCESSES_H

#include "context/protocol.h"

/* For an engine that makes no steps: brings the groups' minimums up to date. */
void mst_successes_load(struct mst_engine *engine);

/* The succeeded pods that count for a native PodGroup with too few members; else 0. */
uint32_t mst_successes_count(const struct mst_engine *engine, uint32_t group);

#endif
