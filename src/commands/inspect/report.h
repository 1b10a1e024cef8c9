/*
 * report.h - what became of a run: jobs, pods, summary, for people; the objects, for programs.
 */
#ifndef MST_REPORT_H
#define MST_REPORT_H

#include "sim/run.h"

struct mst_report_eviction {
    int64_t at_ms;
    uint32_t life;                  /* of the pod; see struct mst_served */
    struct mst_str reason, note;    /* of its Event; absent: there was no eviction */
    struct mst_str for_ns, for_job; /* absent for a move or a release */
};
/* The final objects do not tell who was evicted, or for whom. Zero-initialised is empty. */
struct mst_report_evictions {
    MST_VEC(struct mst_report_eviction) last; /* by index of `served`; may be shorter */
    struct mst_arena arena;
};
/* Takes every effect of the run. */
void mst_report_evictions_add(struct mst_report_evictions *evictions, struct mst_run *run,
                              const struct mst_effect *effect, int64_t at_ms);
void mst_report_evictions_done(struct mst_report_evictions *evictions);

struct mst_report_options {
    const struct mst_report_evictions *evictions; /* may be nullptr */
    bool wide;
    bool colours;
    bool explain; /* also why each entity that is not scheduled is not, and what would help */
};

/* Tables and the summary. */
void mst_report_print(struct mst_run *run, const struct mst_report_options *options,
                      struct mst_buf *out);
/*
 * Returns a WAIT of those tables in nanoseconds for each index of `served`: that of the pod's
 * tree, or else its own. The entry is negative for a pod without any, and for other objects.
 */
const int64_t *mst_report_waits(struct mst_run *run, struct mst_arena *arena);
/* A v1.List of the living objects as the API server would show them, in document order. */
void mst_report_objects_json(struct mst_run *run, struct mst_buf *out);

/*
 * Pods that found no place although they want one now: all that live, have no node, have not ended,
 * are this scheduler's, and are not held back by scheduling gates of their own.
 */
uint32_t mst_report_unplaced(struct mst_run *run);

#endif
