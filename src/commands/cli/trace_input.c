/*
 * trace_input.c - see trace_input.h.
 */
#include "cli/trace_input.h"

#include "cli/setup.h"
#include "trace/values.h"

bool mst_trace_page_lists(const struct mst_snapshot_document *page, const char *plurals)
{
    const char *name = page->label.p + strlen("cluster/");
    return mst_trace_word_in((struct mst_str){ name, strcspn(name, "#") }, plurals);
}

void mst_trace_input_collect(const struct mst_snapshot *snapshot, bool accounting,
                             struct mst_buf *text)
{
    uint32_t count;
    const struct mst_snapshot_document *pages = mst_snapshot_documents(snapshot, &count);
    for (uint32_t i = 0; i < count; i++)
        if (mst_trace_page_lists(
                &pages[i], "pods|jobs|jobsets|workloads|resourceclaims|resourceclaimtemplates") ||
            (accounting && mst_trace_page_lists(&pages[i], "nodes|resourceslices|deviceclasses")))
            mst_buf_str(text, pages[i].text);
}

/* Returns false if the value of --trace-format contradicts an earlier one. */
static bool take_format(const char *value, struct mst_trace_options *options)
{
    const struct mst_trace_options before = *options;
    if (mst_is_alternative("day-first|month-first", value)) {
        options->order =
            strcmp(value, "day-first") == 0 ? MST_ORDER_DAY_FIRST : MST_ORDER_MONTH_FIRST;
        return !before.order || before.order == options->order;
    }
    options->decimal = strcmp(value, "decimal-point") == 0 ? '.' : ',';
    return !before.decimal || before.decimal == options->decimal;
}

struct trace_file {
    struct mst_file_reader reader;
    struct mst_diags *diags;
    struct mst_file *named; /* by --trace */
    uint32_t count, opened;
};

static const char *open_file(void *ctx)
{
    struct trace_file *file = ctx;
    if (file->opened == file->count)
        return NULL;
    const struct mst_file *next = &file->named[file->opened++];
    mst_file_reader_done(&file->reader);
    file->diags->file = next->path;
    return mst_file_reader_init(&file->reader, next, file->diags) ? next->path.p : NULL;
}

static bool read_piece(void *ctx, struct mst_buf *out)
{
    struct trace_file *file = ctx;
    return mst_file_reader_next(&file->reader, out, file->diags) > 0;
}

int mst_trace_input_read(const struct mst_args *args, const struct mst_file *source,
                         struct mst_trace_options options, struct mst_trace *out)
{
    MST_AUTO(mst_arena) arena = { 0 };
    MST_AUTO(mst_diags) diags = { .file = source->path };
    struct mst_str *renames = MST_NEW_N(&arena, struct mst_str, args->given.n);
    options.renames = renames;
    struct trace_file file = { .reader.fd = -1,
                               .diags = &diags,
                               .named = MST_NEW_N(&arena, struct mst_file, args->given.n) };
    MST_EACH_ITEM (given, args->given) {
        if (strcmp(given->flag->name, "trace") == 0)
            file.named[file.count++].path = mst_str_of(given->value);
        if (strcmp(given->flag->name, "trace-column") == 0)
            renames[options.rename_count++] = mst_str_of(given->value);
        if (strcmp(given->flag->name, "trace-format") == 0 && !take_format(given->value, &options))
            return mst_usage_error(args->command,
                                   "flag --trace-format: its values contradict each other");
    }
    MST_AUTO(mst_trace_stream) stream = mst_trace_stream_of(read_piece, &file);
    stream.open = file.count > 1 ? open_file : NULL;
    const bool ok = (stream.open || mst_file_reader_init(&file.reader, source, &diags)) &&
                    mst_trace_read_stream(out, &stream, &options, &diags);
    mst_file_reader_done(&file.reader);
    mst_diags_show(&diags);
    return ok ? MST_EXIT_OK : MST_EXIT_BAD_INPUT;
}
