/*
 * results.c - see results.h.
 */
#include "trace/results.h"

#include "trace/values.h"

static const struct {
    const char *name, *words;
    const char *in_slurm_table, *in_swf; /* may be NULL */
} results[] = {
    [MST_TRACE_UNKNOWN] = { "", NULL, NULL, NULL },
    [MST_TRACE_COMPLETED] = { "Completed",
                              "completed|complete|succeeded|success|finished|done|pass", "3", "1" },
    [MST_TRACE_CANCELLED] = { "Cancelled", "cancelled|canceled|deleted|killed", "4", "5" },
    [MST_TRACE_FAILED] = { "Failed", "failed|error", "5", "0" },
    [MST_TRACE_TIMEOUT] = { "Timeout", "timeout|deadline|deadlineexceeded", "6|10", NULL },
    [MST_TRACE_OUT_OF_MEMORY] = { "OutOfMemory", "outofmemory|out_of_memory|oomkilled", "11",
                                  NULL },
    [MST_TRACE_NODE_LOST] = { "NodeLost", "nodelost|node_fail|boot_fail", "7|9", NULL },
    [MST_TRACE_REQUEUED] = { "Requeued", "requeued", "1024", NULL },
    [MST_TRACE_EVICTED] = { "Evicted", "evicted|preempted", "8", NULL },
    [MST_TRACE_UNFINISHED] = { "Unfinished", "unfinished|running|suspended", "1|2", NULL },
};

mst_trace_result mst_trace_result_of(struct mst_str text, mst_trace_format format)
{
    if (!text.n)
        return MST_TRACE_UNKNOWN;
    const char *space = memchr(text.p, ' ', text.n); /* as in "CANCELLED by 1000" */
    if (space)
        text.n = (size_t)(space - text.p);
    for (uint32_t i = MST_TRACE_COMPLETED; i < MST_COUNT(results); i++) {
        const char *numbers = NULL;
        if (format == MST_TRACE_SLURM_TABLE)
            numbers = results[i].in_slurm_table;
        else if (format == MST_TRACE_SWF)
            numbers = results[i].in_swf;
        if (mst_trace_word_in(text, results[i].words) ||
            (numbers && mst_trace_word_in(text, numbers)))
            return (mst_trace_result)i;
    }
    return MST_TRACE_UNKNOWN;
}

const char *mst_trace_result_name(mst_trace_result result)
{
    return results[result].name;
}
