/*
 * advise.h - why a pod or group does not fit, and which changes would let it run.
 *
 * Invariants: every change is tried within the caller's preview and undone.
 */
#ifndef MST_ADVISE_H
#define MST_ADVISE_H

#include "cycle/preview.h"
#include "dra/report.h"
#include "remedy/cause.h"
#include "remedy/remedy.h"

struct mst_advice_request {
    struct mst_preview *preview;
    const struct mst_placer *placer;
    struct mst_ref subject;                   /* a standalone pod or a root group */
    const struct mst_catalog *catalog;        /* may be NULL */
    const struct mst_device_finding *finding; /* the first of the failed attempt, or NULL */
    bool remedies;                            /* false: only the cause */
    bool proposes;                            /* The fixes are untried, for a forecast to judge. */
    bool brief;                               /* See struct mst_question. */
    bool omits_excess;       /* The cause need not say by how much the job exceeds its nodes. */
    struct mst_arena *arena; /* of the result */
};

struct mst_advice {
    struct mst_cause why;              /* the first that `cause` names */
    struct mst_str cause, short_cause; /* empty if none is known */
    mst_fixes fixes;                   /* with space for MST_FIXES_MAX */
    bool never_fits;                   /* The job would not fit even if its nodes were empty. */
    mst_blame blame;
    bool omitted;  /* A brief request has left out a search. */
    int64_t steps; /* The trials took this many. */
};

/* No transaction may be open. */
void mst_advise(const struct mst_advice_request *request, struct mst_advice *out);

/* The attempt of a standalone pod; it is left assumed. */
bool mst_trial_place_pod(const struct mst_placer *placer, struct mst_member *m);

#endif
