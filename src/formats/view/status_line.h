/*
 * status_line.h - a status line on standard error that is redrawn in place.
 *
 * Each step of long work names itself, and its text stays until the next step or the next output.
 * Only a thread that has called mst_status_line_begin draws anything.
 */
#ifndef MST_STATUS_LINE_H
#define MST_STATUS_LINE_H

#include "base/base.h"

enum { MST_STATUS_LINE_DELAY_MS = 500 };

/* Nothing is shown for `delay_ms`. Returns false, and shows nothing, without a terminal. */
bool mst_status_line_begin(int64_t delay_ms);
/* Redraws the line: at once for another format, else at most ten times a second. */
void mst_status_line_show(const char *format, ...) MST_PRINTF(1, 2);
/* Must precede any other output. */
void mst_status_line_erase(void);
/* Erases the line, and shows nothing from now on. */
void mst_status_line_end(void);
/* For a forked process, which leaves the line to its parent. */
void mst_status_line_disown(void);

#endif
