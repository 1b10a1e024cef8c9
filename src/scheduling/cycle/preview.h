/*
 * preview.h - runs steps of an entity's next attempt (attempt.h) without changing later decisions.
 *
 * A preview starts from the state that the attempt would start from: member order, tie-breaking,
 * node rotation and batch. It records no metrics. The caller rolls back its own transactions.
 */
#ifndef MST_PREVIEW_H
#define MST_PREVIEW_H

#include "cycle/attempt.h"
#include "cycle/trial.h"

/* Must not be moved between begin and end. */
struct mst_preview {
    struct mst_engine *engine;
    struct mst_ref entity;
    struct mst_popped popped; /* the pending pods; in order of arrival if they are not queued */
    bool ready;               /* queued, and not held by PreEnqueue */
    struct mst_placer placer; /* its arena is reset by mst_preview_end */
    struct mst_trial_scope trial;
    struct {
        struct mst_rng rng;
        struct mst_batch batch;
        bool assumes_for_good;
        const struct mst_marks *marks;
        struct mst_stats *stats;
        uint32_t focus;
    } saved;
};

void mst_preview_begin(struct mst_preview *preview, struct mst_engine *engine,
                       struct mst_ref entity);

/* What an attempt would do. The details are in the engine's arena. */
struct mst_rehearsal {
    bool binds, evicts;
    bool complete;          /* Some pod was tried, and no extender has yet to answer. */
    struct mst_str refusal; /* see mst_group_refusal */
    struct mst_group_try group;
    struct mst_pick pick; /* of a standalone pod */
    struct mst_pod_no no; /* A group has only `preemption`. */
};
/* Runs the whole attempt of a ready entity. `trials` is for mst_pod_no_of, and may be NULL. */
void mst_preview_rehearse(struct mst_preview *preview, mst_preempt_trials *trials,
                          struct mst_rehearsal *out);

/* Returns to the starting state, for another run. */
void mst_preview_rewind(struct mst_preview *preview);
/*
 * Empties `calls`. False: the results are incomplete; `calls` then holds extender calls, whose
 * responses the engine needs before the preview is repeated.
 */
bool mst_preview_end(struct mst_preview *preview, struct mst_effects *calls);

#endif
