/*
 * calm.h - lets all parked jobs of one team queue skip the changed nodes that cannot concern them.
 *
 * A job that does not reclaim gains nothing while other teams evict and replace each other's pods.
 */
#ifndef MST_CALM_H
#define MST_CALM_H

#include "backlog/backlog.h"

struct mst_calm {
    bool valid;
    bool watches; /* A start may overtake one of the jobs. */
    uint32_t team;
    int32_t priority_max;
    struct mst_amount least; /* Each job asks for this much per pod. */
    int64_t since_ns;
    uint64_t from, to; /* The jobs may skip these positions in the log of changed nodes. */
};

/* Adds a job that has just been counted. The first one needs a `calm` with nothing but `valid`. */
void mst_calm_add(struct mst_calm *calm, struct mst_engine *engine, struct mst_ref job);
/* Returns false if needs may have changed since mst_backlog_take_changes. */
bool mst_calm_is_possible(struct mst_engine *engine);
/* Returns whether the jobs may skip all changes up to now. */
bool mst_calm_lasts(struct mst_calm *calm, const struct mst_engine *engine);
/* Lets a job skip them in its next count. */
void mst_calm_apply(const struct mst_calm *calm, struct mst_engine *engine, struct mst_ref job);
/* The reference: returns whether the job has no room on the nodes from this position on. */
bool mst_calm_agrees(const struct mst_engine *engine, struct mst_ref job, uint64_t from);

#endif
