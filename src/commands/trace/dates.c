/*
 * dates.c - points in time: dates in the common orders, Unix times, and offsets.
 *
 * muster never calls setlocale, so names are English. strptime takes a part of a number for a
 * field, as the 4 of "45", so the digits around its results are checked.
 *
 * Not here: the calendar; a date is rewritten to RFC 3339 for mst_time_parse.
 */
#include <ctype.h>
#include <langinfo.h>
#include <math.h>
#include <stdlib.h>
#include <strings.h>
#include <time.h>

#include "api/api.h"
#include "trace/values.h"

#define NOT_A_TIME "is not a time; write it as 2026-03-04 09:30:00, or as seconds"
#define ASK_ORDER "add --trace-format day-first or --trace-format month-first"
#define DIGITS "0123456789"

enum { DATE_BYTES_MAX = 96 };

static const char *const YEAR_FIRST[] = { "%Y-%m-%d", "%Y/%m/%d", "%Y.%m.%d", NULL };
static const char *const DAY_FIRST[] = { "%d/%m/%Y", "%d.%m.%Y", "%d-%m-%Y", NULL };
static const char *const MONTH_FIRST[] = { "%m/%d/%Y", "%m.%d.%Y", "%m-%d-%Y", NULL };
/* "@" stands for the month's name, since one "%b" costs as much as the rest of a row. */
static const char *const NAME_FIRST[] = { "@ %d, %Y",  "@ %d %Y",  "@-%d-%Y", "@/%d/%Y",
                                          "@. %d, %Y", "@. %d %Y", NULL };
static const char *const DAY_AND_NAME[] = { "%d @ %Y",  "%d-@-%Y",  "%d/@/%Y",
                                            "%d. @ %Y", "%d @, %Y", NULL };
static const char *const ZONES[] = { "%z", "UTC%z", "GMT%z", "UTC", "GMT", "z", NULL };

struct date {
    struct tm tm;
    const char *rest; /* the text after the day; NULL: there is no day */
    bool short_year;
};

/* Returns the text after the first of the formats that fits, or NULL. */
static const char *parse(const char *text, const char *const *formats, struct tm *tm)
{
    const char *rest = NULL;
    for (; !rest && *formats; formats++)
        rest = strptime(text, *formats, tm);
    return rest;
}

/* Reads a day whose last number is a year of two or four digits. */
static struct date parse_year_last(const char *text, const char *const *formats)
{
    struct date d = { 0 };
    const char *rest = parse(text, formats, &d.tm), *year = rest;
    if (!rest)
        return d;
    while (year > text && isdigit((unsigned char)year[-1]))
        year--;
    d.short_year = rest - year == 2;
    if ((d.short_year || rest - year == 4) && strtol(year, NULL, 10) == d.tm.tm_year + 1900)
        d.rest = rest;
    d.tm.tm_year += d.short_year ? 2000 : 0;
    return d;
}

static size_t letters(const char *text)
{
    size_t n = 0;
    while (isalpha((unsigned char)text[n]))
        n++;
    return n;
}

/* Returns which of `count` names the first word is or abbreviates, from 1, or 0. */
static int name_of(const char *text, nl_item first, int count)
{
    const size_t n = letters(text);
    for (int i = 0; n >= 3 && i < count; i++)
        if (strncasecmp(text, nl_langinfo(first + i), n) == 0)
            return i + 1;
    return 0;
}

/* Copies a text that may be a date, and returns what follows its weekday. Otherwise NULL. */
static char *prepare(struct mst_str text, char copy[static DATE_BYTES_MAX])
{
    if (text.n < strlen("1/1/26") || text.n >= DATE_BYTES_MAX || memchr(text.p, 0, text.n))
        return NULL;
    memcpy(copy, text.p, text.n);
    copy[text.n] = '\0';
    if (!name_of(copy, DAY_1, 7))
        return copy;
    char *rest = copy + letters(copy);
    return rest + strspn(rest, ", ");
}

mst_date_order mst_trace_order_of(struct mst_str text)
{
    char copy[DATE_BYTES_MAX];
    const char *day = prepare(text, copy);
    const size_t digits = day ? strspn(day, DIGITS) : 0;
    if (digits < 1 || digits > 2 || day[digits] == ' ')
        return MST_ORDER_UNKNOWN;
    const struct date first = parse_year_last(day, DAY_FIRST);
    if (first.rest)
        return first.tm.tm_mday > 12 && !first.short_year ? MST_ORDER_DAY_FIRST : MST_ORDER_UNKNOWN;
    const struct date second = parse_year_last(day, MONTH_FIRST);
    return second.rest && !second.short_year ? MST_ORDER_MONTH_FIRST : MST_ORDER_UNKNOWN;
}

/* Reads three numbers that end with the year. */
static const char *read_in_order(const char *text, const struct mst_notation *notation,
                                 struct date *out)
{
    const bool month_first = notation->order == MST_ORDER_MONTH_FIRST;
    *out = parse_year_last(text, month_first ? MONTH_FIRST : DAY_FIRST);
    const bool fits = out->rest != NULL;
    if (!fits)
        *out = parse_year_last(text, month_first ? DAY_FIRST : MONTH_FIRST);
    if (!out->rest)
        return NULL;
    if (out->short_year && !notation->order_given)
        return "has a short year, so its order is unknown; write 2026-03-04, or " ASK_ORDER;
    if (!notation->order && text[strspn(text, DIGITS)] != '.')
        return "may be day/month or month/day, and no other row decides; " ASK_ORDER;
    return fits
               ? NULL
               : "has day and month in another order than the rest of the file; use one throughout";
}

/* A text that begins with no day is no problem; `out->rest` then stays NULL. */
static const char *read_day(char *text, const struct mst_notation *notation, struct date *out)
{
    const size_t digits = strspn(text, DIGITS);
    if (digits == 4) {
        const char *rest = parse(text, YEAR_FIRST, &out->tm);
        out->rest = rest && !isdigit((unsigned char)*rest) ? rest : NULL;
    }
    if (digits > 2)
        return NULL;
    char *name = text + digits + strspn(text + digits, "-/. ");
    const int month = name_of(name, MON_1, 12);
    if (!month)
        return read_in_order(text, notation, out);
    const char *after = name + letters(name);
    *name = '@';
    memmove(name + 1, after, strlen(after) + 1);
    *out = parse_year_last(text, digits ? DAY_AND_NAME : NAME_FIRST);
    out->tm.tm_mon = month - 1;
    return NULL;
}

/* HH:MM[:SS[.fff]] [AM|PM], as milliseconds of the day. Returns the text after it, or NULL. */
static const char *read_time(const char *text, int64_t *ret_ms)
{
    struct tm tm = { 0 };
    int ms = 0;
    const char *at = strptime(text, "%H:%M", &tm);
    if (at && at[-3] == ':' && *at == ':')
        at = strptime(at, ":%S", &tm);
    if (!at || at[-3] != ':' || tm.tm_sec > 59)
        return NULL;
    if (*at == '.' || *at == ',')
        for (int scale = 100; isdigit((unsigned char)*++at); scale /= 10)
            ms += (*at - '0') * scale;
    at += strspn(at, " \xC2\xA0\xE2\x80\xAF"); /* also the bytes of the no-break spaces */
    const bool pm = strncasecmp(at, "PM", 2) == 0;
    if (pm || strncasecmp(at, "AM", 2) == 0) {
        if (tm.tm_hour > 12)
            return NULL;
        tm.tm_hour = tm.tm_hour % 12 + 12 * pm;
        at += 2 + strspn(at + 2, " ");
    }
    *ret_ms = ((tm.tm_hour * 60 + tm.tm_min) * 60 + tm.tm_sec) * 1000 + ms;
    return at;
}

/* Z, UTC, +01, +0100, +01:00 or GMT+0100. Returns the text after it, which may be all. */
static const char *read_zone(const char *text, struct mst_moment *moment)
{
    struct tm tm = { 0 };
    const char *rest = *text ? parse(text, ZONES, &tm) : NULL;
    if (!rest || labs(tm.tm_gmtoff) >= 15 * 3600)
        return text;
    moment->kind = MST_MOMENT_ZONED;
    moment->ms -= tm.tm_gmtoff * 1000;
    if (*rest == ' ' &&
        isdigit((unsigned char)rest[-1])) /* Go adds the zone's name to the offset. */
        rest += 1 + letters(rest + 1);
    return rest;
}

static const char *number_moment(struct mst_str text, const struct mst_notation *notation,
                                 double unit, int64_t *ret_ms)
{
    double value;
    struct mst_str suffix;
    const char *problem = mst_trace_number(text, notation->decimal, &value, &suffix);
    if (problem && strstr(problem, "decimal"))
        return problem;
    if (problem || suffix.n) {
        /* A time of day, and Slurm's relative times, lack the day. */
        const bool offset =
            !notation->slurm && !memchr(text.p, ':', text.n) && !memchr(text.p, '-', text.n);
        return offset && !mst_trace_duration(text, notation, unit, ret_ms) ? NULL : NOT_A_TIME;
    }
    if (!unit && value >= 19e12 && value < 22e12)
        return "may be YYYYMMDDHHMMSS; write it as 2026-03-04 09:30:00";
    if (!unit) /* Unix times of our era differ by a factor of 1000 for each unit */
        unit = value >= 1e17 ? 1e-6 : value >= 1e14 ? 1e-3 : value >= 1e11 ? 1 : 1e3;
    if (fabs(value * unit) > 1e14)
        return "is too large for a time; check the unit";
    *ret_ms = llround(value * unit);
    return NULL;
}

/* Writes backwards from `end`, since snprintf would double the cost of a date. */
static void put_digits(int number, char *end)
{
    for (; number; number /= 10)
        *--end = (char)('0' + number % 10);
}

const char *mst_trace_moment(struct mst_str text, const struct mst_notation *notation, double unit,
                             struct mst_moment *out)
{
    char copy[DATE_BYTES_MAX], midnight[] = "0000-00-00T00:00:00Z";
    struct date d = { 0 };
    struct mst_time day;
    *out = (struct mst_moment){ .kind = MST_MOMENT_NUMBER };
    char *start = prepare(text, copy);
    const char *problem = start ? read_day(start, notation, &d) : NULL;
    if (problem)
        return problem;
    if (!d.rest)
        return number_moment(text, notation, unit, &out->ms);
    put_digits(d.tm.tm_year + 1900, midnight + strlen("0000"));
    put_digits(d.tm.tm_mon + 1, midnight + strlen("0000-00"));
    put_digits(d.tm.tm_mday, midnight + strlen("0000-00-00"));
    if (!mst_time_parse(mst_str_of(midnight), &day))
        return "is not a day of the calendar";
    out->kind = MST_MOMENT_LOCAL;
    const char *at = d.rest + strspn(d.rest, "Tt, ");
    if (*at && !(at = read_time(at, &out->ms)))
        return NOT_A_TIME;
    if (*read_zone(at, out))
        return "ends in unknown text; write a zone as Z or +01:00";
    out->ms += day.unix_s * 1000;
    return NULL;
}
