/*
 * endings.h - which bound pods end by themselves. Every layer advises waiting for these only.
 *
 * A gang that is partly bound ends only if its other pods fit once all that can end has ended.
 * So does a launcher's job, and a driver that has none of its executors yet.
 * Whether any other job ends is unknown while it has a pod that would not fit even then.
 */
#ifndef MST_ENDINGS_H
#define MST_ENDINGS_H

#include "engine/engine.h"
#include "remedy/catalog.h"

typedef enum {
    MST_ENDS,
    MST_ENDS_UNKNOWN,
    MST_STAYS_SERVICE,
    MST_STAYS_PARTIAL,     /* No wait completes its gang. */
    MST_STAYS_UNSTARTED,   /* The pod cannot start, or one that its gang needs cannot. */
    MST_STAYS_TERMINATING, /* see mst_termination_is_stuck */
} mst_ending;

struct mst_pod_ending {
    mst_ending ending;
    uint32_t round;     /* Its gang is completed after the pods of lower rounds have ended. */
    uint32_t unstarted; /* This is the row of the pod that cannot start. */
    uint32_t job;       /* The pods of one job share this number; 0 means that it is unknown. */
    bool in_turns;      /* The pods of the job are independent, so they need not run together. */
    bool ends_alone;    /* The pods are at least probably so, which suffices for a forecast. */
    bool stalled;       /* As MST_STAYS_UNSTARTED, but also if a deadline will end the pod. */
    bool launched;      /* A launcher waits for all pods of its job. */
};
struct mst_endings {
    MST_VEC(struct mst_pod_ending) pods;
    bool any_stuck; /* Some job may never finish starting, or runs in turns. */
};

/* Replaces the contents of `out`. It needs O(pods) for each partial gang, and no open preview. */
void mst_endings_find(struct mst_engine *engine, const struct mst_catalog *catalog,
                      struct mst_endings *out);
/* `endings` may be NULL; the end of a partly bound gang is then unknown. */
struct mst_pod_ending mst_ending_of(const struct mst_endings *endings, const struct mst_cluster *c,
                                    uint32_t pod);
/* Marks, by row, the bound pods that end. */
bool *mst_endings_mask(const struct mst_endings *endings, const struct mst_cluster *c,
                       struct mst_arena *arena);
typedef enum { MST_FITS_NOT, MST_FITS_MINIMUM, MST_FITS_WHOLE } mst_fitting;
struct mst_preview;
/* Places a standalone pod or a root group within a transaction of the preview. */
mst_fitting mst_place_job(struct mst_preview *preview, struct mst_ref job);
/* Returns how well the pods and root groups fit without the marked pods. Queues are ignored. */
mst_fitting mst_fits_without(struct mst_engine *engine, const bool *gone,
                             const struct mst_ref *jobs, uint32_t count);

#endif
