/*
 * stream.c - see stream.h.
 */
#include "trace/stream.h"

enum { RECORD_BYTES_MAX = 8 << 20, RECORDS_MAX = 5000000 };

struct mst_trace_stream mst_trace_stream_of(mst_trace_read_piece *read, void *ctx)
{
    return (struct mst_trace_stream){ .read = read,
                                      .ctx = ctx,
                                      .record_bytes_max = RECORD_BYTES_MAX,
                                      .records_max = RECORDS_MAX,
                                      .rest = MST_STR("") };
}

const char *mst_trace_stream_next_file(struct mst_trace_stream *stream)
{
    const char *name = stream->open ? stream->open(stream->ctx) : NULL;
    stream->raw.n = 0;
    stream->text.n = 0;
    stream->rest = MST_STR("");
    stream->charset = MST_TEXT_UNDETECTED;
    stream->ended = !name;
    return name;
}

void mst_trace_stream_fill(struct mst_trace_stream *stream, size_t bytes)
{
    if (stream->ended || stream->rest.n >= bytes)
        return;
    struct mst_buf *text = &stream->text;
    size_t taken = text->n - stream->rest.n;
    if (taken > stream->rest.n) { /* Moving no more than was taken keeps the time linear. */
        memmove(text->p, stream->rest.p, stream->rest.n);
        text->n = stream->rest.n;
        taken = 0;
    }
    while (!stream->ended && text->n - taken < bytes) {
        stream->ended = !stream->read(stream->ctx, &stream->raw);
        mst_text_convert(&stream->charset, &stream->raw, stream->ended, text);
    }
    stream->rest = (struct mst_str){ mst_buf_span(text).p + taken, text->n - taken };
}

void mst_trace_stream_follow(struct mst_trace_stream *stream, struct mst_json *js)
{
    /* The current line is kept for column numbers, which saturate at twice RECORD_BYTES_MAX. */
    const size_t column = MST_MIN((size_t)(js->at - js->line_begin), 2 * stream->record_bytes_max);
    stream->rest = (struct mst_str){ js->at - column, (size_t)(js->end - js->at) + column };
    mst_trace_stream_fill(stream, column + stream->record_bytes_max);
    js->begin = js->line_begin = stream->rest.p;
    js->at = stream->rest.p + column;
    js->end = stream->rest.p + stream->rest.n;
}

void mst_trace_stream_done(struct mst_trace_stream *stream)
{
    mst_buf_done(&stream->raw);
    mst_buf_done(&stream->text);
}
