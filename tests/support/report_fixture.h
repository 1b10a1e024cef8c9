/*
 * report_fixture.h - a finished run, for the tests of reports.
 */
#ifndef MST_REPORT_FIXTURE_H
#define MST_REPORT_FIXTURE_H

#include "inspect/report.h"
#include "sim_fixture.h"

struct reported {
    struct fixture f;
    struct mst_run run;
    struct mst_buf out;
};

void report_init(struct reported *r, const char *text);

void report_print(struct reported *r, bool wide, bool explain);

void report_done(struct reported *r);

/* The first line of the output that begins with `name` and a blank, or "". */
struct mst_str report_line(const struct reported *r, const char *name);

#endif
