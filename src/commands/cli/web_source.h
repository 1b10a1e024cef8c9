/*
 * web_source.h - the data behind `muster ui`: a watched cluster, files or both.
 *
 * Owns:       the event loop, the connection, the watches, the last state that could be loaded,
 *             and the last one with a forecast.
 * Invariants: a failed reload keeps those states and sets `problem`; at most one list, probe or
 *             load is in flight. While `working`, the second thread alone uses `next`, `retired`
 *             and the snapshot of `live`.
 */
#ifndef MST_WEB_SOURCE_H
#define MST_WEB_SOURCE_H

#include <pthread.h>

#include "cli/web_state.h"
#include "watch/mirror.h"

struct mst_mailbox;

struct mst_web_source {
    const struct mst_args *args;
    int64_t refresh_ns;
    bool shared;               /* No text of the API server reaches the page. */
    struct mst_live live;      /* without a cluster, only its loop */
    struct mst_mirror *mirror; /* NULL: no cluster, or it has to be listed */
    struct mst_buf unwatched;  /* a note: why the last watches were refused */
    struct mst_web_state *state, *forecast;
    int64_t version, forecast_version;   /* of those two */
    uint64_t loaded_hash;                /* of the files in `state` */
    uint64_t files_hash;                 /* names, sizes and times; 0: they can be read only once */
    int64_t began_ns, loaded_ns, due_ns; /* monotonic */
    int64_t took_ns;                     /* the last load */
    int64_t load_began_ns, forecast_due_ns;
    bool listing, working, threaded;
    pthread_t thread;
    struct mst_mailbox *mailbox;
    struct mst_web_state *next; /* the one that is being loaded */
    MST_VEC(struct mst_web_state *) retired;
    struct mst_buf problem;
    struct mst_buf logged; /* the last loss that a shared view has logged */
};

/* The first load. Returns an exit code, after printing errors. `source` must not move. */
int mst_web_source_init(struct mst_web_source *source, const struct mst_args *args,
                        int64_t refresh_ns);
/* A load cannot be interrupted, and the source cannot be freed during one. */
bool mst_web_source_is_loading(const struct mst_web_source *source);
void mst_web_source_done(struct mst_web_source *source);
/*
 * Starts a reload if one is due, and writes a Poll (web/main.js): with the model unless `known`.
 * Returns whether that is in gzip.
 */
bool mst_web_source_poll(struct mst_web_source *source, struct mst_str known, bool may_compress,
                         struct mst_buf *out);
/* Returns a number that changes whenever the subject has to be explained anew. */
uint64_t mst_web_source_stamp(const struct mst_web_source *source,
                              struct mst_web_question question);

#endif
