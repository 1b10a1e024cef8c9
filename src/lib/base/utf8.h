/*
 * utf8.h - reading and writing single UTF-8 sequences, and finding their boundaries.
 */
#ifndef MST_UTF8_H
#define MST_UTF8_H

#include "base/base.h"

static inline bool mst_utf8_continues(char byte)
{
    return (byte & 0xC0) == 0x80;
}

/* Length of the UTF-8 sequence at p, 1 to 4; 0 if it is invalid or goes past `end`. p < end. */
static inline uint32_t mst_utf8_len(const char *p, const char *end)
{
    const unsigned char *u = (const unsigned char *)p;
    ptrdiff_t left = end - p;
    if (u[0] < 0x80)
        return 1;
    if (left >= 2 && u[0] >= 0xC2 && u[0] <= 0xDF)
        return mst_utf8_continues(p[1]) ? 2 : 0;
    if (left >= 3 && (u[0] & 0xF0) == 0xE0) {
        unsigned char low = u[0] == 0xE0 ? 0xA0 : 0x80;  /* no overlong forms */
        unsigned char high = u[0] == 0xED ? 0x9F : 0xBF; /* no surrogates */
        return u[1] >= low && u[1] <= high && mst_utf8_continues(p[2]) ? 3 : 0;
    }
    if (left >= 4 && u[0] >= 0xF0 && u[0] <= 0xF4) {
        unsigned char low = u[0] == 0xF0 ? 0x90 : 0x80;
        unsigned char high = u[0] == 0xF4 ? 0x8F : 0xBF; /* not above U+10FFFF */
        return u[1] >= low && u[1] <= high && mst_utf8_continues(p[2]) && mst_utf8_continues(p[3])
                   ? 4
                   : 0;
    }
    return 0;
}

/* Returns the longest start of `text` that has at most `max` bytes, and cuts no character. */
static inline struct mst_str mst_utf8_head(struct mst_str text, size_t max)
{
    if (text.n <= max)
        return text;
    while (max > 0 && mst_utf8_continues(text.p[max]))
        max--;
    return (struct mst_str){ text.p, max };
}

/* Returns `at`, or the end of the character that a cut at that byte would split. */
static inline size_t mst_utf8_boundary(struct mst_str text, size_t at)
{
    while (at < text.n && mst_utf8_continues(text.p[at]))
        at++;
    return at;
}

/*
 * Appends code point `c` (not a surrogate, at most 0x10FFFF) to `out`; returns the bytes written.
 */
static inline uint32_t mst_utf8_put(char *out, uint32_t c)
{
    if (c < 0x80) {
        out[0] = (char)c;
        return 1;
    }
    if (c < 0x800) {
        out[0] = (char)(0xC0 | c >> 6);
        out[1] = (char)(0x80 | (c & 0x3F));
        return 2;
    }
    if (c < 0x10000) {
        out[0] = (char)(0xE0 | c >> 12);
        out[1] = (char)(0x80 | (c >> 6 & 0x3F));
        out[2] = (char)(0x80 | (c & 0x3F));
        return 3;
    }
    out[0] = (char)(0xF0 | c >> 18);
    out[1] = (char)(0x80 | (c >> 12 & 0x3F));
    out[2] = (char)(0x80 | (c >> 6 & 0x3F));
    out[3] = (char)(0x80 | (c & 0x3F));
    return 4;
}

#endif
