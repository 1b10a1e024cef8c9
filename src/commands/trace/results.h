/*
 * results.h - how a job has ended, in the words of each source and in muster's.
 */
#ifndef MST_TRACE_RESULTS_H
#define MST_TRACE_RESULTS_H

#include "trace/trace.h"

/* Reads a state, phase or reason. The meaning of a number depends on the format. */
mst_trace_result mst_trace_result_of(struct mst_str text, mst_trace_format format);
/* Empty for an unknown result. */
const char *mst_trace_result_name(mst_trace_result result);

#endif
