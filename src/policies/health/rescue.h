/*
 * rescue.h - finds the broken gangs that need no release, because room is about to become free.
 *
 * If gangs of three and five nodes lose one each, that of three is released even if it broke later.
 * A gang is spared only if its replacements exist and its team queue admits them, and a branch of a
 * tree never is. Each is judged alone, so two may wait for the same node.
 */
#ifndef MST_HEALTH_RESCUE_H
#define MST_HEALTH_RESCUE_H

#include "context/context.h"

struct mst_broken_gang {
    uint32_t root, live;
    int32_t priority;
    int64_t due_ns; /* of its release */
    bool rescued;
};

/* The root must have a pod. */
struct mst_broken_gang mst_broken_gang_of(const struct mst_cluster *c, uint32_t root,
                                          int64_t due_ns);
/* Puts the gang first whose release would cost most. Every leader finds the same order. */
void mst_broken_gangs_sort(const struct mst_cluster *c, struct mst_broken_gang *gangs, uint32_t n);

/* Takes pods from their nodes, within a transaction. */
typedef void mst_vacate(struct mst_engine *engine, const void *ctx);
/*
 * Returns whether the replacements of a root gang could start after `vacate`. Takes a trial for
 * each of the gang's pools, and resets the engine's arena.
 */
bool mst_replacements_fit(struct mst_engine *engine, uint32_t root, mst_vacate *vacate,
                          const void *ctx);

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
