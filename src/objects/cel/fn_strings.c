/*
 * fn_strings.c - string functions. Their positions and sizes count code points.
 */
#include "base/utf8.h"
#include "cel/cel_internal.h"

#include <inttypes.h>

/* The byte after the code point at byte `at`; s.n + 1 at the end. */
static size_t next_point(struct mst_str s, size_t at)
{
    return mst_utf8_boundary(s, at + 1);
}

int64_t mst_cel_point_count(struct mst_str s)
{
    int64_t count = 0;
    for (size_t at = 0; at < s.n; at = next_point(s, at))
        count++;
    return count;
}

/* The byte offset of a position; above s.n if the position is out of range. */
static size_t offset_of(struct mst_str s, int64_t position)
{
    size_t at = position < 0 ? s.n + 1 : 0;
    for (; position > 0 && at <= s.n; position--)
        at = next_point(s, at);
    return at;
}

/* The offset of the first occurrence at or after `from`; above s.n if there is none. */
static size_t search(struct mst_str s, size_t from, struct mst_str part)
{
    const char *found = from <= s.n ? memmem(s.p + from, s.n - from, part.p, part.n) : NULL;
    return found ? (size_t)(found - s.p) : s.n + 1;
}

static struct cel_value size(struct cel_run *run, const struct cel_value *args, int kind)
{
    (void)run;
    return cel_int(kind == CEL_STRING ? mst_cel_point_count(args[0].s) : (int64_t)args[0].s.n);
}

enum { ANYWHERE, AT_START, AT_END };

static struct cel_value occurs(struct cel_run *run, const struct cel_value *args, int where)
{
    struct mst_str s = args[0].s, part = args[1].s;
    (void)run;
    if (part.n > s.n)
        return cel_bool(false);
    if (where == ANYWHERE)
        return cel_bool(search(s, 0, part) <= s.n);
    return cel_bool(memcmp(s.p + (where == AT_END ? s.n - part.n : 0), part.p, part.n) == 0);
}

static struct cel_value substring(struct cel_run *run, const struct cel_value *args, int one_point)
{
    struct mst_str s = args[0].s;
    size_t from = offset_of(s, args[1].i), to = args[2].kind ? offset_of(s, args[2].i) : s.n;
    if (from > to || to > s.n)
        return mst_cel_error(run, "index out of range: %" PRId64, args[to > s.n ? 2 : 1].i);
    if (one_point && from < s.n)
        to = next_point(s, from);
    return cel_string(s.p + from, to - from);
}

static struct cel_value index_of(struct cel_run *run, const struct cel_value *args, int last)
{
    struct mst_str s = args[0].s, part = args[1].s;
    int64_t count = mst_cel_point_count(s), position = args[2].kind ? args[2].i : last ? count : 0;
    if (position < 0)
        return mst_cel_error(run, "index out of range: %" PRId64, position);
    if (!part.n)
        return cel_int(MST_MIN(position, count));
    if (args[2].kind && position >= count)
        return cel_int(-1);
    size_t limit = offset_of(s, position), found = last ? s.n + 1 : search(s, limit, part);
    for (size_t at = search(s, 0, part); last && at <= limit && cel_charge(run, 1 + part.n / 10);
         at = search(s, at + 1, part))
        found = at;
    return cel_int(found > s.n ? -1 : mst_cel_point_count((struct mst_str){ s.p, found }));
}

static struct cel_value change_case(struct cel_run *run, const struct cel_value *args,
                                    int first_letter)
{
    char *text = mst_arena_alloc(run->arena, args[0].s.n);
    for (size_t i = 0; i < args[0].s.n; i++) {
        char c = args[0].s.p[i];
        text[i] = (char)(c >= first_letter && c < first_letter + 26 ? c ^ ('a' - 'A') : c);
    }
    return cel_string(text, args[0].s.n);
}

static struct cel_value trim(struct cel_run *run, const struct cel_value *args, int variant)
{
    const struct mst_str spaces = MST_STR(" \t\n\v\f\r\xc2\x85\u00a0\u1680\u2000\u2001\u2002\u2003"
                                          "\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u2028\u2029"
                                          "\u202f\u205f\u3000");
    struct mst_str s = args[0].s;
    size_t from = 0, to = 0;
    (void)run;
    (void)variant;
    for (size_t at = 0, next; at < s.n; at = next) {
        next = next_point(s, at);
        if (search(spaces, 0, (struct mst_str){ s.p + at, next - at }) <= spaces.n)
            continue;
        from = to ? from : at;
        to = next;
    }
    return cel_string(s.p + from, to - from);
}

/* Cuts at most `cuts` times (negative: no limit). An empty separator matches around every point. */
static struct cel_value cut(struct cel_run *run, struct mst_str s, struct mst_str separator,
                            int64_t cuts)
{
    if (!cel_charge(run, s.n))
        return mst_cel_over_limit(run);
    struct cel_value parts = mst_cel_collection(run, CEL_LIST, s.n + 2);
    size_t from = 0, at = search(s, 0, separator);
    while (at <= s.n && (int64_t)parts.n != cuts) {
        parts.v[parts.n++] = cel_string(s.p + from, at - from);
        from = at + separator.n;
        at = separator.n ? search(s, from, separator) : next_point(s, at);
    }
    parts.v[parts.n++] = cel_string(s.p + from, s.n - from);
    return parts;
}

static struct cel_value split(struct cel_run *run, const struct cel_value *args, int limited)
{
    int64_t limit = limited ? args[2].i : -1;
    bool points = args[1].s.n == 0;
    if (points)
        limit = limit < 0 ? mst_cel_point_count(args[0].s)
                          : MST_MIN(limit, mst_cel_point_count(args[0].s));
    if (limit == 0)
        return mst_cel_collection(run, CEL_LIST, 0);
    struct cel_value parts =
        cut(run, args[0].s, args[1].s, limit < 0 || points ? limit : limit - 1);
    if (points && parts.kind == CEL_LIST) {
        parts.v++;
        parts.n--;
    }
    return parts;
}

static struct cel_value join(struct cel_run *run, const struct cel_value *args, int separated)
{
    MST_AUTO(mst_buf) text = { 0 };
    struct mst_str separator = separated ? args[1].s : MST_STR("");
    for (size_t i = 0; i < args[0].n; i++) {
        if (args[0].v[i].kind != CEL_STRING)
            return mst_cel_no_overload(run);
        if (!cel_charge(run, (separator.n + args[0].v[i].s.n) / 10))
            return mst_cel_over_limit(run);
        if (i)
            mst_buf_str(&text, separator);
        mst_buf_str(&text, args[0].v[i].s);
    }
    return mst_cel_string_copy(run, mst_buf_span(&text));
}

static struct cel_value replace(struct cel_run *run, const struct cel_value *args, int limited)
{
    struct cel_value parts = cut(run, args[0].s, args[1].s, limited ? args[3].i : -1);
    return parts.kind == CEL_ERROR ? parts
                                   : join(run, (struct cel_value[]){ parts, args[2] }, true);
}

const struct cel_overload mst_cel_strings[] = {
    { "size", "s", "i", size, CEL_STRING },
    { ".size", "s", "i", size, CEL_STRING },
    { "size", "y", "i", size, CEL_BYTES },
    { ".size", "y", "i", size, CEL_BYTES },
    { ".contains", "ss", "b", occurs, ANYWHERE },
    { ".startsWith", "ss", "b", occurs, AT_START },
    { ".endsWith", "ss", "b", occurs, AT_END },
    { ".charAt", "si", "s", substring, true },
    { ".substring", "si", "s", substring, false },
    { ".substring", "sii", "s", substring, false },
    { ".indexOf", "ss", "i", index_of, false },
    { ".indexOf", "ssi", "i", index_of, false },
    { ".lastIndexOf", "ss", "i", index_of, true },
    { ".lastIndexOf", "ssi", "i", index_of, true },
    { ".lowerAscii", "s", "s", change_case, 'A' },
    { ".upperAscii", "s", "s", change_case, 'a' },
    { ".trim", "s", "s", trim, 0 },
    { ".split", "ss", "Ls", split, false },
    { ".split", "ssi", "Ls", split, true },
    { ".join", "Ls", "s", join, false },
    { ".join", "Lss", "s", join, true },
    { ".replace", "sss", "s", replace, false },
    { ".replace", "sssi", "s", replace, true },
    { 0 },
};
