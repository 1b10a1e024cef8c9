/*
 * rescue.h - finds the broken gangs that need no release, because room is about to become free.
 *
 * Source: spec/reservations.md 7.
 */
#ifndef MST_HEALTH_RESCUE_H
#define MST_HEALTH_RESCUE_H

#include "context/context.h"

/* The verdicts on the gangs whose release is near. Zero-initialised is empty. */
struct mst_rescues {
    MST_VEC(struct mst_broken_gang) gangs;
    int64_t valid_until_ns;
};

/*
 * Returns whether the replacements of a root gang, whose release is due, fit once the terminating
 * pods have gone, and the broken gangs that are cheaper or cannot be rescued themselves. Every few
 * seconds, this takes a trial for each broken gang and resets the engine's arena.
 */
bool mst_rescue_is_near(struct mst_engine *engine, uint32_t root);

#endif
