/*
 * teammates.h - what the waiting jobs of a leaf would do to the cover of its running units.
 *
 * Any of them may start, whatever the forecast says, because other teams can free nodes early.
 *
 * Invariants: no decision changes. A unit without a threat keeps its cover, and its leaf stays
 *             within its bound, whichever of the waiting jobs start.
 */
#ifndef MST_SHARE_TEAMMATES_H
#define MST_SHARE_TEAMMATES_H

#include "share/units.h"

/* Waiting jobs that do some harm if they all start. Without `count`, there are none. */
struct mst_teammates {
    struct mst_ref first; /* in the order of the cover */
    uint32_t count;
};

struct mst_teammate_threats {
    struct mst_teammates borrow;         /* The leaf would exceed its bound. */
    struct mst_teammates borrow_devices; /* So it would with the jobs that need devices alone. */
    struct mst_teammates *take_cover;    /* by unit of the leaf */
};

typedef MST_VEC(struct mst_ref) mst_waiting_jobs;

/* Returns a list for each team, which the caller frees. O(pods). */
mst_waiting_jobs *mst_waiting_jobs_by_leaf(struct mst_engine *engine, const struct mst_ledger *l,
                                           struct mst_arena *arena);

struct mst_teammate_trial {
    const struct mst_unit_source *source;
    const struct mst_unit_list *leaf;
    const mst_waiting_jobs *waiting;
    mst_bound bound;
    bool bound_may_grow; /* Then a job that is too large at present can come to fit. */
    int64_t now_ns;
};
/* O(n log n) in the waiting pods, plus the leaf's units. */
struct mst_teammate_threats mst_teammate_threats(const struct mst_teammate_trial *trial,
                                                 struct mst_arena *arena);

/* Returns whether the amounts, by shared counter, include a device. */
bool mst_has_devices(const struct mst_unit_source *source, const int64_t *amounts);

#endif
