/*
 * exposure.h - whether other teams can evict a running pod, whatever jobs they submit.
 *
 * Invariants: no decision changes. A safe pod stays safe while the nodes and the queues stay the
 *             same, and no pod of its own team is created, ends, or overstays in Terminating:
 *             by over four hours to go, or past its grace period (leaving.c).
 * Not here:   evictions by teammates and exempt pods, and moves.
 */
#ifndef MST_SHARE_EXPOSURE_H
#define MST_SHARE_EXPOSURE_H

#include "share/teammates.h"

/* A job has the last of these that applies to one of its pods. */
typedef enum {
    MST_EXPOSURE_NONE, /* The pod is exempt or does not run, or no teams compete. */
    MST_SAFE_WITHIN_GUARANTEE,
    MST_SAFE_SHIELDED, /* by protectCovered */
    MST_SAFE_NON_PREEMPTIBLE,
    MST_SAFE_UNRECLAIMABLE,
    MST_EXPOSED_TEAM_MAY_BORROW, /* Two kinds begin when waiting teammates start. */
    MST_EXPOSED_COVER_MAY_GO,
    MST_EXPOSED_OVERPROMISED, /* The guarantee covers the pod, but may not be met. */
    MST_EXPOSED_TEAM_BORROWS,
    MST_EXPOSED_UNSHARED,  /* The pod's unit requests no shared resource. */
    MST_EXPOSED_INHERITED, /* Only an ancestor's guarantee covers the pod. */
    MST_EXPOSED_BORROWED,
} mst_exposure_kind;

static inline bool mst_is_exposed(mst_exposure_kind kind)
{
    return kind >= MST_EXPOSED_TEAM_MAY_BORROW;
}

struct mst_exposure {
    mst_exposure_kind kind;
    bool borrows;                   /* The team's own guarantee does not cover the pod. */
    bool until_expiry;              /* The time limit ends the protection, and not minRuntime. */
    int64_t until_ns;               /* An exposed pod is protected until then; 0: it is not. */
    struct mst_teammates teammates; /* for the kinds that they cause */
    struct mst_teammates heirs; /* running borrowers that are ahead of a covered pod in the order */
};

/* Returns one entry for each row of the pods. O(pods * depth + leaves * siblings). */
const struct mst_exposure *mst_exposures_of(struct mst_engine *engine, struct mst_arena *arena);

#endif
