/*
 * trace_page.h - the summary of a trace's runs as one HTML document without scripts.
 */
#ifndef MST_ANALYSIS_TRACE_PAGE_H
#define MST_ANALYSIS_TRACE_PAGE_H

#include "analysis/trace_print.h"

/* The tables of mst_trace_print, and each run's running and waiting GPUs over time. */
void mst_trace_page(const struct mst_trace_report *report, struct mst_buf *out);

#endif
