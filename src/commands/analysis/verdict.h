/*
 * verdict.h - the lines that open a replay's answer: warnings, who gains, who loses, and lost work.
 */
#ifndef MST_ANALYSIS_VERDICT_H
#define MST_ANALYSIS_VERDICT_H

#include "analysis/trace_print.h"

/* Fills the warnings and the verdict of a view that has its labels. */
void mst_verdict_add(struct mst_trace_view *view, const struct mst_trace_report *report);
/* Fills only the warnings, and needs no labels. */
void mst_verdict_warn(struct mst_trace_view *view, const struct mst_trace_report *report);

#endif
