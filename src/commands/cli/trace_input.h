/*
 * trace_input.h - reads the history that --trace names, for muster simulate and muster history.
 */
#ifndef MST_TRACE_INPUT_H
#define MST_TRACE_INPUT_H

#include "cli/command.h"
#include "manifest/files.h"
#include "trace/trace.h"
#include "watch/snapshot.h"

#define MST_TRACE_NOTATION_FLAGS                                                                   \
    { .name = "trace-column",                                                                      \
      .arg = "NAME=TITLE",                                                                         \
      .repeats = true,                                                                             \
      .help = "read the trace's column TITLE as NAME, as in duration_min=Length or\n"              \
              "ignore=priority; gpus=1001 names the TRES id of GPUs in Slurm's job table;\n"       \
              "may be given more than once" },                                                     \
    {                                                                                              \
        .name = "trace-format", .arg = "HOW", .repeats = true,                                     \
        .values = "day-first|month-first|decimal-point|decimal-comma",                             \
        .help = "how to read 03/04/2026 (day-first, month-first) or 1,234 (decimal-point,\n"       \
                "decimal-comma), if no row of the trace decides"                                   \
    }

/* Returns whether the page lists one of the `plurals`, as in "pods|jobs". */
bool mst_trace_page_lists(const struct mst_snapshot_document *page, const char *plurals);
/* Appends the pages that describe jobs, and for `accounting` those of nodes and their devices. */
void mst_trace_input_collect(const struct mst_snapshot *snapshot, bool accounting,
                             struct mst_buf *text);
/*
 * Adds the flags above to `options`, reads, and prints what is wrong. Returns an exit code.
 * If --trace names several files, they are read instead of `source`.
 */
int mst_trace_input_read(const struct mst_args *args, const struct mst_file *source,
                         struct mst_trace_options options, struct mst_trace *out);

#endif
