/*
 * time_text.c - points in time and durations as text.
 *
 * Source: Go's time package for the form of durations (kubectl and manifests use the same).
 */
#include "base/time_text.h"

#include <stdio.h>

struct mst_date mst_date_of(int64_t unix_s)
{
    /* Days to a civil date by eras of 400 years that begin on the first of March. */
    int64_t days = unix_s / 86400, second = unix_s % 86400;
    if (second < 0) {
        second += 86400;
        days--;
    }
    int64_t z = days + 719468;
    int64_t era = (z >= 0 ? z : z - 146096) / 146097;
    int64_t of_era = z - era * 146097;
    int64_t year = (of_era - of_era / 1460 + of_era / 36524 - of_era / 146096) / 365;
    int64_t of_year = of_era - (365 * year + year / 4 - year / 100);
    int64_t month = (5 * of_year + 2) / 153;
    int64_t day = of_year - (153 * month + 2) / 5 + 1;
    year += era * 400;
    month += month < 10 ? 3 : -9;
    if (month <= 2)
        year++;
    const bool leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
    return (struct mst_date){ .year = year,
                              .month = month,
                              .day = day,
                              .day_of_year = month <= 2 ? of_year - 306 : of_year + 59 + leap,
                              .day_of_week = (days % 7 + 11) % 7, /* day 0 was a Thursday */
                              .hour = second / 3600,
                              .minute = second / 60 % 60,
                              .second = second % 60 };
}

/* Each plan of a reservation words its times, so the usual ones do without printf. */
void mst_time_print(int64_t unix_s, int32_t nanos, struct mst_buf *out)
{
    const struct mst_date d = mst_date_of(unix_s);
    const int64_t pairs[] = {
        d.year / 100, d.year % 100, d.month, d.day, d.hour, d.minute, d.second
    };
    const uint8_t places[] = { 0, 2, 5, 8, 11, 14, 17 };
    char text[] = "0000-00-00T00:00:00";
    for (size_t i = 0; i < MST_COUNT(pairs); i++) {
        text[places[i]] = (char)('0' + pairs[i] / 10);
        text[places[i] + 1] = (char)('0' + pairs[i] % 10);
    }
    if (d.year < 0 || d.year > 9999)
        mst_buf_printf(out, "%04lld%s", (long long)d.year, text + 4);
    else
        mst_buf_add(out, text, sizeof(text) - 1);
    if (nanos) {
        char digits[16];
        int n = snprintf(digits, sizeof(digits), "%09d", (int)nanos);
        while (n > 1 && digits[n - 1] == '0')
            n--;
        mst_buf_printf(out, ".%.*s", n, digits);
    }
    mst_buf_char(out, 'Z');
}

struct mst_str mst_time_text(int64_t unix_s, struct mst_arena *arena)
{
    MST_AUTO(mst_buf) text = {};
    mst_time_print(unix_s, 0, &text);
    return mst_arena_str(arena, mst_buf_span(&text));
}

static const struct {
    const char *name;
    int64_t ns;
} units[] = {
    { "ns", 1 },
    { "us", 1000 },
    { "\xc2\xb5s", 1000 }, /* micro sign */
    { "\xce\xbcs", 1000 }, /* greek mu */
    { "ms", 1000000 },
    { "s", MST_NS_PER_S },
    { "m", 60 * MST_NS_PER_S },
    { "h", 3600 * MST_NS_PER_S },
};

static int64_t unit_of(struct mst_str name)
{
    for (size_t i = 0; i < MST_COUNT(units); i++)
        if (mst_str_is(name, units[i].name))
            return units[i].ns;
    return 0;
}

static mst_rc bad(struct mst_str text, const char *why, struct mst_err *err)
{
    int shown = (int)MST_MIN(text.n, 60);
    return mst_fail(err, MST_EINVAL, "\"%.*s\": %s", shown, text.p ? text.p : "", why);
}

/* Adds one number with its unit at *at. The sum stops growing beyond 64 bits. */
static const char *term(struct mst_str text, bool days, size_t *at, __int128 *sum)
{
    size_t i = *at, begin = i;
    __int128 whole = 0, fraction = 0, scale = 1;
    for (; i < text.n && mst_is_digit(text.p[i]); i++)
        if (whole <= UINT64_MAX)
            whole = whole * 10 + (text.p[i] - '0');
    size_t digits = i - begin;
    if (i < text.n && text.p[i] == '.') {
        for (i++; i < text.n && mst_is_digit(text.p[i]); i++, digits++) {
            if (scale < 100000000000000) {
                fraction = fraction * 10 + (text.p[i] - '0');
                scale *= 10;
            }
        }
    }
    if (digits == 0)
        return "not a duration: write it like 90s, 1h30m or 1.5s";
    size_t unit = i;
    while (i < text.n && text.p[i] != '.' && !mst_is_digit(text.p[i]))
        i++;
    if (i == unit)
        return "missing unit: write it like 90s, 1h30m or 1.5s";
    const struct mst_str name = { text.p + unit, i - unit };
    const int64_t ns = days && mst_str_is(name, "d") ? 24 * unit_of(MST_STR("h")) : unit_of(name);
    if (!ns)
        return days ? "unknown unit: the units are ns, us, ms, s, m, h and d"
                    : "unknown unit: the units are ns, us, ms, s, m and h";
    if (*sum <= UINT64_MAX)
        *sum += whole * ns + fraction * ns / scale;
    *at = i;
    return NULL;
}

/* Returns the reason for a failure, or NULL. Go has no unit for `days`. */
static const char *sum_terms(struct mst_str text, bool days, __int128 *sum)
{
    size_t at = text.n && (text.p[0] == '+' || text.p[0] == '-');
    *sum = 0;
    if (text.n == at + 1 && text.p[at] == '0')
        return NULL;
    const char *why;
    do
        why = term(text, days, &at, sum);
    while (!why && at < text.n);
    if (mst_str_has_prefix(text, "-"))
        *sum = -*sum;
    return why;
}

mst_rc mst_duration_parse(struct mst_str text, int64_t *ret_ns, struct mst_err *err)
{
    if (text.n && text.p[0] == '-')
        return bad(text, "must not be negative", err);
    __int128 sum;
    const char *why = sum_terms(text, true, &sum);
    if (why || sum > MST_DURATION_MAX_NS)
        return bad(text, why ? why : "too long: at most a hundred years", err);
    *ret_ns = (int64_t)sum;
    return MST_OK;
}

mst_rc mst_duration_parse_signed(struct mst_str text, int64_t *ret_ns, struct mst_err *err)
{
    __int128 sum;
    const char *why = sum_terms(text, false, &sum);
    if (why || sum != (int64_t)sum)
        return bad(text, why ? why : "too long: at most 292 years", err);
    *ret_ns = (int64_t)sum;
    return MST_OK;
}

/* value / unit with up to `places` decimals, trailing zeros left out. */
static void print_fraction(int64_t value, int64_t unit, struct mst_buf *out)
{
    mst_buf_printf(out, "%lld", (long long)(value / unit));
    int64_t rest = value % unit;
    if (!rest)
        return;
    mst_buf_char(out, '.');
    while (rest) {
        rest *= 10;
        mst_buf_char(out, (char)('0' + rest / unit));
        rest %= unit;
    }
}

void mst_duration_print(int64_t ns, struct mst_buf *out)
{
    mst_assert(ns >= 0);
    if (ns == 0) {
        mst_buf_text(out, "0s");
    } else if (ns < MST_NS_PER_S) {
        int64_t unit = ns < 1000 ? 1 : ns < 1000000 ? 1000 : 1000000;
        print_fraction(ns, unit, out);
        mst_buf_text(out, unit == 1 ? "ns" : unit == 1000 ? "\xc2\xb5s" : "ms");
    } else {
        int64_t minutes = ns / (60 * MST_NS_PER_S);
        if (minutes >= 60)
            mst_buf_printf(out, "%lldh", (long long)(minutes / 60));
        if (minutes)
            mst_buf_printf(out, "%lldm", (long long)(minutes % 60));
        print_fraction(ns % (60 * MST_NS_PER_S), MST_NS_PER_S, out);
        mst_buf_char(out, 's');
    }
}

void mst_duration_print_short(int64_t ns, struct mst_buf *out)
{
    mst_assert(ns >= 0);
    int64_t ms = ns / 1000000, s = ms / 1000;
    if (s >= 86400) {
        mst_buf_printf(out, "%lldd", (long long)(s / 86400));
        if (s % 86400 / 3600)
            mst_buf_printf(out, "%lldh", (long long)(s % 86400 / 3600));
    } else if (s >= 3600) {
        mst_buf_printf(out, "%lldh", (long long)(s / 3600));
        if (s % 3600 / 60)
            mst_buf_printf(out, "%lldm", (long long)(s % 3600 / 60));
    } else if (s >= 60) {
        mst_buf_printf(out, "%lldm", (long long)(s / 60));
        if (s % 60)
            mst_buf_printf(out, "%llds", (long long)(s % 60));
    } else if (s >= 10 || ms % 1000 == 0) {
        mst_buf_printf(out, "%llds", (long long)s);
    } else if (s) {
        print_fraction(ms / 100 * 100, 1000, out);
        mst_buf_char(out, 's');
    } else {
        mst_buf_printf(out, "%lldms", (long long)ms);
    }
}
