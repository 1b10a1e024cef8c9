/*
 * stream.h - a window that slides over the text of a history, so that memory follows the jobs.
 */
#ifndef MST_TRACE_STREAM_H
#define MST_TRACE_STREAM_H

#include "codec/encoding.h"
#include "codec/json.h"

/* Appends some bytes of the input; false at its end. */
typedef bool mst_trace_read_piece(void *ctx, struct mst_buf *out);

/* Makes the next file the input, and returns its name. NULL: there is none, or it is unreadable. */
typedef const char *mst_trace_open_file(void *ctx);

struct mst_trace_stream {
    mst_trace_read_piece *read;
    mst_trace_open_file *open; /* only for several files, of which none is open at first */
    void *ctx;
    size_t record_bytes_max; /* of one series or line */
    uint32_t records_max;    /* objects, or lines about jobs */
    struct mst_str rest;     /* as UTF-8; a reader takes text off its front */
    bool ended;              /* Nothing follows `rest`. */
    mst_charset charset;
    struct mst_buf raw, text;
};

/* Returns a stream with the limits of docs/replay.md. */
struct mst_trace_stream mst_trace_stream_of(mst_trace_read_piece *read, void *ctx);
/* Drops the rest of the current file, and returns as `open` does. */
const char *mst_trace_stream_next_file(struct mst_trace_stream *stream);
/* Reads until `rest` has so many bytes or the input ends. Invalidates spans into the text. */
void mst_trace_stream_fill(struct mst_trace_stream *stream, size_t bytes);
/* Drops what `js`, a reader of `rest`, has passed, and puts a whole record before that reader. */
void mst_trace_stream_follow(struct mst_trace_stream *stream, struct mst_json *js);
void mst_trace_stream_done(struct mst_trace_stream *stream);

#endif
