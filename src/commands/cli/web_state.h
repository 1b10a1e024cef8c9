/*
 * web_state.h - one load of what `muster ui` shows: its model, and a run that explains its jobs.
 *
 * Invariants: states share nothing that changes, so each may be used by another thread. A loaded
 *             state does not change.
 */
#ifndef MST_WEB_STATE_H
#define MST_WEB_STATE_H

#include "cli/setup.h"
#include "inspect/web_explain.h"
#include "server/gzip.h"

struct mst_web_state {
    /* Set before the load. */
    const struct mst_args *args;
    struct mst_snapshot *snapshot; /* NULL: only files are read. Borrowed by the load. */
    int64_t read_s;                /* the server's time at the snapshot */
    struct mst_str server;
    const struct mst_web_state *forecast; /* If set, the load makes no forecast. Likewise. */
    struct mst_buf notes;                 /* lines for the page */
    bool shared;                          /* It loads a redacted copy of the snapshot. */
    /* Set by the load. */
    bool loaded;
    struct mst_buf messages, model;
    struct mst_deflated deflated; /* the model */
    struct mst_buf accounts;      /* `muster history -o json` by month, team and user, or empty */
    /* Private. */
    struct mst_setup setup;
    struct mst_extender_client *extenders;
    struct mst_run run;
    struct mst_diagnosis diagnosis;
    struct mst_job_list jobs; /* Later states read them. */
    struct mst_map carried;   /* see mst_web_model.ret_carried */
    struct mst_map stamps;    /* see mst_web_model.ret_stamps */
};

/* On failure, `loaded` stays false and `messages` may have the reason. */
void mst_web_state_load(struct mst_web_state *state);
/* The state comes from mst_calloc. */
void mst_web_state_free(struct mst_web_state *state);

/* Whether there is such a pod, group or held job. */
bool mst_web_state_has(struct mst_web_state *state, struct mst_web_question question);
/* Returns a hash of the job's row, or 0 if no row has this subject. */
uint64_t mst_web_state_stamp(const struct mst_web_state *state, struct mst_web_question question);
/*
 * For a forked process, since it changes the states. `state` must have the subject. A job that has
 * waited since `forecast` is explained from there. Both may be the same state. A `brief`
 * explanation lacks the remedies that need a forecast of their own, which take most of the time.
 */
void mst_web_state_explain(struct mst_web_state *state, struct mst_web_state *forecast,
                           struct mst_web_question question, bool brief, struct mst_buf *out);

#endif
