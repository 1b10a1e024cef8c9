/*
 * code_points.c - see code_points.h. Only this file calls utf8proc, whose tables need no locale.
 */
#include "base/code_points.h"

#include <utf8proc.h>

/* These planes hold tags, selectors of variants, and characters for private use. */
enum { SPECIAL_PLANES = 0xE0000 };

size_t mst_code_point_at(struct mst_str s, uint32_t *out)
{
    utf8proc_int32_t code;
    const utf8proc_ssize_t n = utf8proc_iterate((const uint8_t *)s.p, (utf8proc_ssize_t)s.n, &code);
    if (n < 0)
        return 0;
    *out = (uint32_t)code;
    return (size_t)n;
}

bool mst_code_point_is_hidden(uint32_t code)
{
    const utf8proc_category_t is = utf8proc_category((utf8proc_int32_t)code);
    return is == UTF8PROC_CATEGORY_CC || is == UTF8PROC_CATEGORY_CF || is == UTF8PROC_CATEGORY_CO ||
           is == UTF8PROC_CATEGORY_CN || is == UTF8PROC_CATEGORY_ZS || is == UTF8PROC_CATEGORY_ZL ||
           is == UTF8PROC_CATEGORY_ZP || code >= SPECIAL_PLANES;
}

/* Returns the width of the character at text.p[*at], and moves past it. */
static uint32_t take_width(struct mst_str text, size_t *at)
{
    uint32_t code = 0;
    const size_t n = mst_code_point_at((struct mst_str){ text.p + *at, text.n - *at }, &code);
    *at += MST_MAX(n, (size_t)1);
    return n > 1 ? (uint32_t)utf8proc_charwidth((utf8proc_int32_t)code) : 1;
}

uint32_t mst_text_width(struct mst_str text)
{
    size_t at = 0;
    while (at < text.n && (unsigned char)text.p[at] < 0x80)
        at++;
    uint32_t width = (uint32_t)at;
    while (at < text.n)
        width += take_width(text, &at);
    return width;
}

struct mst_str mst_text_within(struct mst_str text, uint32_t columns)
{
    uint32_t width = 0;
    size_t end = 0;
    for (size_t at = 0; at < text.n && (width += take_width(text, &at)) <= columns;)
        end = at;
    return (struct mst_str){ text.p, end };
}
