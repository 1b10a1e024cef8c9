/*
 * web_source.h - the data behind `muster ui`: a watched cluster, files or both.
 *
 * Owns:       the event loop, the connection, the watches, and the last state that could be loaded.
 * Invariants: a failed reload keeps that state and sets `problem`; at most one list is in flight.
 */
#ifndef MST_WEB_SOURCE_H
#define MST_WEB_SOURCE_H

#include "cli/live.h"
#include "watch/mirror.h"

struct mst_web_state;

struct mst_web_source {
    const struct mst_args *args;
    int64_t refresh_ns;
    struct mst_live live;      /* without a cluster, only its loop */
    struct mst_mirror *mirror; /* NULL: no cluster, or it has to be listed */
    struct mst_buf unwatched;  /* a note: why the last watches were refused */
    struct mst_web_state *state;
    uint64_t version;                    /* of `state` */
    uint64_t files_hash;                 /* names, sizes and times; 0: they can be read only once */
    int64_t began_ns, loaded_ns, due_ns; /* monotonic */
    int64_t took_ns;                     /* the last load */
    bool listing;
    struct mst_buf problem;
};

/* The first load. Returns an exit code, after printing errors. `source` must not move. */
int mst_web_source_init(struct mst_web_source *source, const struct mst_args *args,
                        int64_t refresh_ns);
void mst_web_source_done(struct mst_web_source *source);
/* Starts a reload if one is due, and writes a Poll (web/main.js): with the model unless `known`. */
void mst_web_source_poll(struct mst_web_source *source, struct mst_str known, struct mst_buf *out);
/* False if there is no such pod, group or held job. */
bool mst_web_source_explain(struct mst_web_source *source, struct mst_str kind, struct mst_str ns,
                            struct mst_str name, struct mst_buf *out);

#endif
