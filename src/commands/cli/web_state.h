/*
 * web_state.h - one load of what `muster ui` shows: its model, and a run that explains its jobs.
 *
 * Invariants: states share nothing that changes, so each may be used by another thread.
 */
#ifndef MST_WEB_STATE_H
#define MST_WEB_STATE_H

#include "cli/setup.h"
#include "inspect/web_explain.h"

struct mst_web_state {
    /* Set before the load. */
    const struct mst_args *args;
    struct mst_snapshot *snapshot; /* NULL: only files are read. Borrowed by the load. */
    int64_t read_s;                /* the server's time at the snapshot */
    struct mst_str server;
    const struct mst_web_state *forecast; /* If set, the load makes no forecast. Likewise. */
    struct mst_buf notes;                 /* lines for the page */
    /* Set by the load. */
    bool loaded;
    struct mst_buf messages, model;
    /* Private. */
    struct mst_setup setup;
    struct mst_extender_client *extenders;
    struct mst_run run;
    struct mst_diagnosis diagnosis;
    struct mst_job_list jobs; /* Later states read them, so they do not change after the load. */
    struct mst_map carried;   /* see mst_web_model.ret_carried */
};

/* On failure, `loaded` stays false and `messages` may have the reason. */
void mst_web_state_load(struct mst_web_state *state);
/* The state comes from mst_calloc. */
void mst_web_state_free(struct mst_web_state *state);

/*
 * Writes the explanation, or returns false if `state` has no such pod, group or held job. A job
 * that has waited since `forecast` is explained from there. Both may be the same state.
 */
bool mst_web_state_explain(struct mst_web_state *state, struct mst_web_state *forecast,
                           struct mst_web_question question, struct mst_buf *out);

#endif
