/*
 * local_time.c - see local_time.h.
 */
#include "view/local_time.h"

#include <ctype.h>
#include <stdlib.h>
#include <time.h>

#include "api/api.h"
#include "base/time_text.h"

static bool local; /* Otherwise times stay in UTC. */

void mst_local_time_enable(bool for_people)
{
    const char *zone = getenv("TZ");
    local = for_people && zone && *zone;
    if (local)
        tzset();
}

bool mst_local_time_is_on(void)
{
    return local;
}

/* ---- the zone ---- */

/* RFC 3339 has no seconds in an offset. */
static int offset_minutes(int64_t unix_s)
{
    const time_t seconds = (time_t)unix_s;
    struct tm shown;
    return localtime_r(&seconds, &shown) ? (int)(shown.tm_gmtoff / 60) : 0;
}

int64_t mst_local_time_to_unix(int64_t shown_s)
{
    const char *value = getenv("TZ");
    const time_t seconds = (time_t)shown_s;
    struct tm shown;
    if (!value || !*value || !gmtime_r(&seconds, &shown))
        return shown_s;
    shown.tm_isdst = -1;
    return mktime(&shown);
}

/* ---- the text ---- */

/* Control characters count, because a colour may end directly after a time. */
static bool is_gap(char c)
{
    return (unsigned char)c <= ' ';
}

/* A time within a path, a name or a value to copy is text. */
static bool stands_free(struct mst_str text, size_t from, size_t to)
{
    if (from && text.p[from - 1] == '(')
        from--;
    while (to < text.n && text.p[to] && strchr(")],;:.", text.p[to]))
        to++;
    return (!from || is_gap(text.p[from - 1])) && (to == text.n || is_gap(text.p[to]));
}

/* Returns the length of the time in UTC that begins at text.p[at], or 0. */
static size_t time_at(struct mst_str text, size_t at, struct mst_time *out)
{
    size_t end = at + strlen("2026-11-30T12:00:00");
    if (end >= text.n || text.p[at + strlen("2026-11-30")] != 'T')
        return 0;
    while (end < text.n && (text.p[end] == '.' || isdigit((unsigned char)text.p[end])))
        end++;
    if (end == text.n || text.p[end] != 'Z' || !stands_free(text, at, end + 1))
        return 0;
    const struct mst_str time = { text.p + at, end + 1 - at };
    return mst_time_parse(time, out) ? time.n : 0;
}

static void print_local(struct mst_time time, struct mst_buf *out)
{
    const int minutes = offset_minutes(time.unix_s);
    mst_time_print(time.unix_s + 60LL * minutes, time.nanos, out);
    if (!minutes)
        return;
    out->n -= strlen("Z");
    mst_buf_printf(out, "%c%02d:%02d", minutes < 0 ? '-' : '+', abs(minutes) / 60,
                   abs(minutes) % 60);
}

void mst_local_times(struct mst_str text, struct mst_buf *out)
{
    if (!local) {
        mst_buf_str(out, text);
        return;
    }
    for (size_t at = 0; at < text.n;) {
        struct mst_time time;
        const size_t length = time_at(text, at, &time);
        if (length)
            print_local(time, out);
        else
            mst_buf_char(out, text.p[at]);
        at += MST_MAX(length, (size_t)1);
    }
}
