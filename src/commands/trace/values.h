/*
 * values.h - numbers, durations, amounts and dates as spreadsheets, scripts and Slurm write them.
 *
 * Each reader returns NULL, or what is wrong and how to correct it.
 */
#ifndef MST_TRACE_VALUES_H
#define MST_TRACE_VALUES_H

#include "trace/trace.h"

/* The conventions of one file. */
struct mst_notation {
    mst_date_order order;
    bool order_given; /* by the user, not by other rows */
    char decimal;     /* 0: unknown */
    bool slurm;
};

typedef enum { MST_UNITS_NONE, MST_UNITS_TIME, MST_UNITS_CPU, MST_UNITS_BYTES } mst_units;

/* Whether `word` is one of "a|b|c", ignoring the case of `word`. */
bool mst_trace_word_in(struct mst_str word, const char *alternatives);
/* Empty, or a word such as N/A or Unknown. */
bool mst_trace_is_missing(struct mst_str text);
/* The size of a unit in milliseconds, milli-CPU or bytes; 0 if `word` is none. */
double mst_trace_unit(mst_units units, struct mst_str word);

/* The decimal mark that the number at the start of `text` proves, or 0. */
char mst_trace_decimal_of(struct mst_str text);
/* A signed number with optional digit groups. `ret_suffix` is the trimmed text after it. */
const char *mst_trace_number(struct mst_str text, char decimal, double *out,
                             struct mst_str *ret_suffix);
/* Returns true if `text` is such a number and nothing else. */
bool mst_trace_bare_number(struct mst_str text, char decimal, double *out);
/* "90", "1h30m", "1.5 hours", "2-03:00:00". `unit` is that of a bare number; 0: seconds. */
const char *mst_trace_duration(struct mst_str text, const struct mst_notation *notation,
                               double unit, int64_t *ret_ms);
/* Not negative, in the base unit. `unit` is that of a bare number; 0: the usual one. */
const char *mst_trace_amount(struct mst_str text, const struct mst_notation *notation,
                             mst_units units, double unit, double *out);

typedef enum { MST_MOMENT_NUMBER, MST_MOMENT_LOCAL, MST_MOMENT_ZONED } mst_moment_kind;

struct mst_moment {
    int64_t ms;
    mst_moment_kind kind;
};

/* The order of day and month that a date proves. */
mst_date_order mst_trace_order_of(struct mst_str text);
/* A date with an optional time and zone, a Unix time, or a duration since any origin. */
const char *mst_trace_moment(struct mst_str text, const struct mst_notation *notation, double unit,
                             struct mst_moment *out);

#endif
