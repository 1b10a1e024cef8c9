/*
 * values.c - numbers, durations and amounts as spreadsheets, scripts and Slurm write them.
 */
#include "trace/values.h"

#include <math.h>

#include "base/time_text.h"
#include "trace/csv.h"

#define NOT_A_NUMBER "is not a number"
#define NOT_A_DURATION "is not a duration; write it as 5400, 1h30m or 01:30:00"
#define MIB 1048576.0

enum { NUMBER_BYTES_MAX = 48 };

static char lower(char c)
{
    return c >= 'A' && c <= 'Z' ? (char)(c - 'A' + 'a') : c;
}

static struct mst_str after(struct mst_str text, size_t n)
{
    return (struct mst_str){ text.p + n, text.n - n };
}

bool mst_trace_word_in(struct mst_str word, const char *alternatives)
{
    for (const char *at = alternatives; *at; at += *at == '|') {
        size_t n = 0;
        while (n < word.n && at[n] && at[n] != '|' && lower(word.p[n]) == at[n])
            n++;
        if (n == word.n && (!at[n] || at[n] == '|'))
            return true;
        at += n + strcspn(at + n, "|");
    }
    return false;
}

bool mst_trace_is_missing(struct mst_str text)
{
    return !text.n || (!mst_is_digit(text.p[0]) &&
                       mst_trace_word_in(text, "-|na|n/a|#n/a|nan|nat|null|none|unknown|\\n"));
}

double mst_trace_unit(mst_units units, struct mst_str word)
{
    static const struct {
        mst_units units;
        const char *words;
        double size;
    } table[] = {
        { MST_UNITS_TIME, "s|sec|secs|second|seconds", 1e3 },
        { MST_UNITS_TIME, "m|min|mins|minute|minutes", 60e3 },
        { MST_UNITS_TIME, "h|hr|hrs|hour|hours", 3600e3 },
        { MST_UNITS_TIME, "d|day|days", 86400e3 },
        { MST_UNITS_TIME, "ms|msec|millis|milliseconds", 1 },
        { MST_UNITS_TIME, "us|\xC2\xB5s|usec|microseconds", 1e-3 },
        { MST_UNITS_TIME, "ns|nanoseconds", 1e-6 },
        { MST_UNITS_CPU, "m|milli|millis|millicores", 1 },
        { MST_UNITS_CPU, "core|cores|cpu|cpus", 1e3 },
        { MST_UNITS_BYTES, "b|bytes", 1 },
        { MST_UNITS_BYTES, "ki|kib", 0x1p10 },
        { MST_UNITS_BYTES, "mi|mib", 0x1p20 },
        { MST_UNITS_BYTES, "gi|gib", 0x1p30 },
        { MST_UNITS_BYTES, "ti|tib", 0x1p40 },
        { MST_UNITS_BYTES, "pi|pib", 0x1p50 },
        { MST_UNITS_BYTES, "k|kb", 1e3 },
        { MST_UNITS_BYTES, "m|mb", 1e6 },
        { MST_UNITS_BYTES, "g|gb", 1e9 },
        { MST_UNITS_BYTES, "t|tb", 1e12 },
    };
    for (size_t i = 0; i < MST_COUNT(table); i++)
        if (table[i].units == units && mst_trace_word_in(word, table[i].words))
            return table[i].size;
    return 0;
}

/* ---- numbers ---- */

/* Digits and the marks between them; every mark that can only group digits is a space. */
struct numeral {
    char text[NUMBER_BYTES_MAX];
    size_t n, consumed;
};

static size_t mark_length(struct mst_str text)
{
    static const char *const marks[] = { ".",           ",", " ", "'", "\xC2\xA0", "\xE2\x80\xAF",
                                         "\xE2\x80\x99" };
    for (size_t i = 0; i < MST_COUNT(marks); i++) {
        const size_t n = strlen(marks[i]);
        if (text.n > n && mst_str_has_prefix(text, marks[i]) && mst_is_digit(text.p[n]))
            return n;
    }
    return 0;
}

static struct numeral numeral_of(struct mst_str text)
{
    struct numeral numeral = { .n = 0 };
    while (numeral.consumed < text.n && numeral.n < NUMBER_BYTES_MAX) {
        const char c = text.p[numeral.consumed];
        const size_t n = mst_is_digit(c) ? 1 : mark_length(after(text, numeral.consumed));
        if (!n)
            break;
        numeral.text[numeral.n++] = mst_is_digit(c) || c == '.' || c == ',' ? c : ' ';
        numeral.consumed += n;
    }
    return numeral;
}

/* False if the numeral is malformed with this decimal mark. */
static bool value_of(const struct numeral *numeral, char decimal, double *out)
{
    double value = 0, scale = 1;
    size_t run = 0;
    char grouping = 0;
    bool fraction = false;
    for (size_t i = 0; i < numeral->n; i++) {
        const char c = numeral->text[i];
        if (mst_is_digit(c)) {
            value = value * 10 + (c - '0');
            scale *= fraction ? 10 : 1;
            run++;
            continue;
        }
        if (fraction || (grouping && run != 3))
            return false;
        if (c != decimal && (grouping ? c != grouping : !run || run > 3 || numeral->text[0] == '0'))
            return false;
        fraction = c == decimal;
        grouping = fraction ? '\0' : c;
        run = 0;
    }
    *out = value / scale;
    return run && (!grouping || run == 3);
}

char mst_trace_decimal_of(struct mst_str text)
{
    const struct numeral numeral = numeral_of(text);
    double value;
    const bool point = value_of(&numeral, '.', &value), comma = value_of(&numeral, ',', &value);
    return point == comma ? '\0' : point ? '.' : ',';
}

/* Consumes "e+06", if that is how `text` begins, and returns the power. */
static int take_exponent(struct mst_str *text)
{
    size_t at = 1;
    int power = 0;
    if (text->n < 2 || lower(text->p[0]) != 'e')
        return 0;
    const bool negative = text->p[at] == '-';
    at += negative || text->p[at] == '+';
    const size_t first = at;
    while (at < text->n && at < first + 2 && mst_is_digit(text->p[at]))
        power = power * 10 + (text->p[at++] - '0');
    if (at > first)
        *text = after(*text, at);
    return negative ? -power : power;
}

const char *mst_trace_number(struct mst_str text, char decimal, double *out,
                             struct mst_str *ret_suffix)
{
    const size_t minus = mst_str_has_prefix(text, "\xE2\x88\x92") ? 3 : text.n && *text.p == '-';
    text = after(text, minus ? minus : text.n && *text.p == '+');
    const struct numeral numeral = numeral_of(text);
    double by_point = 0, by_comma = 0;
    const bool point = value_of(&numeral, '.', &by_point);
    const bool comma = value_of(&numeral, ',', &by_comma);
    if ((!point && !comma) || numeral.n == NUMBER_BYTES_MAX)
        return NOT_A_NUMBER;
    if (point && comma && by_point != by_comma && !decimal)
        return "may have a decimal mark or a thousands separator; add --trace-format "
               "decimal-point or --trace-format decimal-comma";
    if (decimal && !(decimal == '.' ? point : comma))
        return "has another decimal mark than the rest of the file; use one throughout";
    text = after(text, numeral.consumed);
    *out = decimal == ',' || !point ? by_comma : by_point;
    for (int power = take_exponent(&text); power; power += power > 0 ? -1 : 1)
        *out = power > 0 ? *out * 10 : *out / 10;
    *out = minus ? -*out : *out;
    *ret_suffix = mst_csv_trim(text);
    return NULL;
}

bool mst_trace_bare_number(struct mst_str text, char decimal, double *out)
{
    struct mst_str suffix;
    return text.n && !mst_trace_number(text, decimal, out, &suffix) && !suffix.n;
}

/* ---- durations ---- */

/* [HH:]MM:SS[.fff]. `leading` is the unit of the first of two parts; 0: unknown. */
static const char *clock_duration(struct mst_str text, double leading, double *ret_ms)
{
    double parts[3] = { 0 }, scale = 0;
    size_t count = 0, digits = 0;
    for (size_t i = 0; i < text.n; i++) {
        const char c = text.p[i];
        if (mst_is_digit(c) && scale) {
            parts[count] += (c - '0') * (scale /= 10);
        } else if (mst_is_digit(c)) {
            parts[count] = parts[count] * 10 + (c - '0');
            digits++;
        } else if (c == ':' && digits && !scale && count < 2) {
            count++;
            digits = 0;
        } else if ((c == '.' || c == ',') && !scale) {
            scale = 1;
        } else {
            return NOT_A_DURATION;
        }
    }
    if (!digits || !count || parts[1] >= 60 || parts[2] >= 60)
        return NOT_A_DURATION;
    if (count == 1 && leading != 60e3 && leading != 3600e3)
        return "may be hours and minutes, or minutes and seconds; end the column's title in _h or "
               "_min, or write HH:MM:SS";
    *ret_ms = (parts[0] + parts[1] / 60 + parts[2] / 3600) * (count == 1 ? leading : 3600e3);
    return NULL;
}

/* The length of the "2-" in Slurm's 2-03:00:00, or 0. */
static size_t slurm_days(struct mst_str text, double *ret_ms)
{
    double days = 0;
    size_t n = 0;
    while (n < text.n && mst_is_digit(text.p[n]))
        days = days * 10 + (text.p[n++] - '0');
    if (!n || n + 1 >= text.n || text.p[n] != '-')
        return 0;
    *ret_ms = days * 86400e3;
    return n + 1;
}

/* Terms such as "1h30m" or "2 days, 3:00:00". */
static const char *sum_terms(struct mst_str text, const struct mst_notation *notation, double unit,
                             double *ret_ms)
{
    const size_t days = slurm_days(text, ret_ms);
    if (days || memchr(text.p, ':', text.n))
        unit = days ? 3600e3 : notation->slurm ? 60e3 : unit;
    text = after(text, days);
    for (bool first = true; text.n; first = false) {
        double value = 0;
        struct mst_str rest;
        const char *problem = mst_trace_number(text, notation->decimal, &value, &rest);
        if (problem)
            return strcmp(problem, NOT_A_NUMBER) == 0 ? NOT_A_DURATION : problem;
        if (text.p[0] == '-' || value < 0)
            return "is negative";
        if (rest.n && rest.p[0] == ':') {
            problem = clock_duration(text, first ? unit : 0, &value);
            *ret_ms += value;
            return problem;
        }
        size_t n = 0;
        while (n < rest.n && !mst_is_digit(rest.p[n]) && rest.p[n] != ' ' && rest.p[n] != ',')
            n++;
        const double size = n ? mst_trace_unit(MST_UNITS_TIME, (struct mst_str){ rest.p, n })
                            : !first || rest.n ? 0
                            : unit             ? unit
                                               : 1e3;
        if (!size)
            return NOT_A_DURATION;
        *ret_ms += value * size;
        text = mst_csv_trim(after(rest, n + (n < rest.n && rest.p[n] == ',')));
    }
    return NULL;
}

const char *mst_trace_duration(struct mst_str text, const struct mst_notation *notation,
                               double unit, int64_t *ret_ms)
{
    double ms = 0;
    const char *problem = text.n ? sum_terms(text, notation, unit, &ms) : NOT_A_DURATION;
    if (problem)
        return problem;
    if (!(ms <= (double)MST_DURATION_MAX_NS / MST_NS_PER_MS))
        return "is over 100 years; check the unit";
    *ret_ms = llround(ms);
    return NULL;
}

/* ---- amounts ---- */

/* Slurm's suffixes are powers of 1024, also for counts, and its bare memory is in MiB. */
static double slurm_unit(mst_units units, struct mst_str suffix)
{
    static const char letters[] = "KMGTP";
    const char *letter = suffix.n == 1 ? memchr(letters, suffix.p[0], sizeof(letters) - 1) : NULL;
    if (!letter)
        return !suffix.n && units == MST_UNITS_BYTES ? MIB : 0;
    return ldexp(units == MST_UNITS_CPU ? 1e3 : 1, 10 * (int)(letter - letters + 1));
}

const char *mst_trace_amount(struct mst_str text, const struct mst_notation *notation,
                             mst_units units, double unit, double *out)
{
    struct mst_str suffix;
    const char *problem = mst_trace_number(text, notation->decimal, out, &suffix);
    if (problem)
        return problem;
    if (*out < 0)
        return "is negative";
    double size = suffix.n ? 0 : unit;
    if (!size && notation->slurm)
        size = slurm_unit(units, suffix);
    if (!size && suffix.n && !(size = mst_trace_unit(units, suffix)))
        return units == MST_UNITS_BYTES ? "has an unknown unit; write it as 512Mi, 64Gi or 64 GB"
                                        : NOT_A_NUMBER;
    if (!size && units == MST_UNITS_BYTES && *out > 0 && *out < 16 * MIB)
        return "has no unit; write it as 64Gi, or title the column memory_gib or memory_mib "
               "(--trace-column memory_gib=TITLE)";
    *out *= size ? size : units == MST_UNITS_CPU ? 1e3 : 1;
    return NULL;
}
