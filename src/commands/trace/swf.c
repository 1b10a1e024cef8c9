/*
 * swf.c - splits the Standard Workload Format into the cells that the row reader takes.
 *
 * Source: Parallel Workloads Archive, "The Standard Workload Format", version 2.2.
 */
#include "trace/reader_internal.h"

enum { RUN_TIME = 3, PROCESSORS = 4, REQUESTED = 7, STATUS = 10, SWF_FIELDS = 18 };

const char mst_swf_titles[] =
    "job,submit_s,recorded_wait,run_time,processors,cpu_time,used_memory,requested_processors,"
    "time_limit,memory_per_processor,status,user,group_id,executable,queue_id,partition_id,"
    "preceding_job,think_time";

static bool is_space(char c)
{
    return c == ' ' || c == '\t' || c == '\x1A' || !c;
}

/* Reads the words of the next line that has any before its comment. */
static bool next_words(struct mst_csv *csv)
{
    for (csv->cells.n = 0; csv->rest.n && !csv->cells.n;) {
        const struct mst_str line = mst_text_take_line(&csv->rest);
        csv->lines++;
        for (size_t at = 0; at < line.n && line.p[at] != ';'; at++) {
            struct mst_csv_cell cell = { { line.p + at, 0 }, csv->lines, (uint32_t)at + 1 };
            for (; at < line.n && !is_space(line.p[at]); at++)
                cell.text.n++;
            if (cell.text.n)
                mst_vec_push(&csv->cells, cell);
        }
    }
    return csv->cells.n > 0;
}

/* Below a comment, a shorter row of numbers counts too, so that its error names the format. */
bool mst_swf_begins(struct mst_str text)
{
    MST_AUTO(mst_csv) csv = { .rest = text };
    double value;
    if (!next_words(&csv))
        return false;
    for (uint32_t i = 0; i < csv.cells.n; i++)
        if (!mst_trace_bare_number(csv.cells.v[i].text, '.', &value))
            return false;
    return csv.cells.n == SWF_FIELDS || (text.p[0] == ';' && csv.cells.n > PROCESSORS);
}

static void read_job(struct mst_trace_reader *r)
{
    struct mst_csv_cell *cells = r->csv.cells.v;
    double values[SWF_FIELDS];
    for (uint32_t i = 0; i < SWF_FIELDS; i++) {
        if (!mst_trace_bare_number(cells[i].text, '.', &values[i]))
            values[i] = 1; /* The row reader reports the cell if it is used. */
        if (values[i] == -1)
            cells[i].text.n = 0;
    }
    const bool allocated = values[PROCESSORS] > 0;
    const char *why = NULL;
    if (values[STATUS] >= 2 && values[STATUS] <= 4)
        why = "partial execution (status 2 to 4)"; /* Another row has the whole job. */
    else if (values[STATUS] == 5 && values[RUN_TIME] <= 0)
        why = "never started";
    else if (!allocated && values[REQUESTED] <= 0)
        why = "no processors";
    if (why) {
        mst_trace_remark(r->trace, why, true, r->csv.lines);
        return;
    }
    if (!allocated && values[RUN_TIME] >= 0) {
        cells[PROCESSORS] = cells[REQUESTED];
        mst_trace_remark(r->trace, "no allocated processors given, read as those requested", false,
                         r->csv.lines);
    }
    mst_trace_row_read(r);
}

void mst_swf_read(struct mst_trace_reader *r, struct mst_str text)
{
    r->csv.rest = text;
    while (next_words(&r->csv)) {
        if (r->csv.cells.n == SWF_FIELDS)
            read_job(r);
        else
            MST_ODD_ROW(r, r->csv.lines, 0,
                        "the row has %u fields, and the Standard Workload Format has %d; write "
                        "-1 for an unknown value, and begin a comment with ;",
                        r->csv.cells.n, SWF_FIELDS);
    }
}
