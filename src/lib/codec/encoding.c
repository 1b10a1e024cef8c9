/*
 * encoding.c - UTF-16 and byte order marks in, control characters out.
 *
 * iconv is not used: glibc loads its UTF-16 converter at run time, and minimal images omit it.
 */
#include "codec/encoding.h"

#include "base/code_points.h"
#include "codec/tape_internal.h"

enum { CHARACTER_BYTES_MAX = 4, REPLACEMENT = 0xFFFD };

/* Returns the length of the byte order mark. */
static size_t detect(struct mst_str text, mst_charset *out)
{
    const char *p = text.p;
    if (mst_str_has_prefix(text, "\xFF\xFE") || mst_str_has_prefix(text, "\xFE\xFF")) {
        *out = p[0] == '\xFF' ? MST_TEXT_UTF16LE : MST_TEXT_UTF16BE;
        return 2;
    }
    *out = MST_TEXT_UTF8;
    return mst_str_has_prefix(text, MST_UTF8_BOM) ? strlen(MST_UTF8_BOM) : 0;
}

static uint32_t unit_at(const char *p, bool little)
{
    return (uint32_t)(unsigned char)p[little] << 8 | (unsigned char)p[!little];
}

/* Returns the number of bytes consumed. */
static size_t convert_utf16(struct mst_str text, bool little, bool last, struct mst_buf *out)
{
    size_t at = 0;
    mst_buf_reserve(out, text.n / 2 * 3 + CHARACTER_BYTES_MAX);
    while (at + (last ? 1 : CHARACTER_BYTES_MAX) <= text.n) {
        uint32_t c = at + 2 <= text.n ? unit_at(text.p + at, little) : REPLACEMENT;
        at += 2;
        if ((c & 0xF800) == 0xD800) {
            const uint32_t low = at + 2 <= text.n ? unit_at(text.p + at, little) : 0;
            const bool pair = c < 0xDC00 && (low & 0xFC00) == 0xDC00;
            c = pair ? 0x10000 + ((c & 0x3FF) << 10) + (low & 0x3FF) : REPLACEMENT;
            at += pair ? 2 : 0;
        }
        out->n += mst_utf8_put(out->p + out->n, c);
    }
    mst_assert(out->n <= out->cap);
    return MST_MIN(at, text.n);
}

void mst_text_convert(mst_charset *charset, struct mst_buf *raw, bool last, struct mst_buf *out)
{
    const bool first = *charset == MST_TEXT_UNDETECTED;
    if (!raw->n || (first && !last && raw->n < CHARACTER_BYTES_MAX))
        return;
    const size_t mark = first ? detect(mst_buf_span(raw), charset) : 0;
    const struct mst_str text = { raw->p + mark, raw->n - mark };
    size_t used = text.n;
    if (*charset == MST_TEXT_UTF8)
        mst_buf_str(out, text);
    else
        used = convert_utf16(text, *charset == MST_TEXT_UTF16LE, last, out);
    raw->n = text.n - used;
    memmove(raw->p, text.p + used, raw->n);
}

void mst_text_to_utf8(struct mst_buf *text)
{
    mst_charset charset;
    if (!detect(mst_buf_span(text), &charset) && charset == MST_TEXT_UTF8)
        return;
    struct mst_buf converted = { 0 };
    charset = MST_TEXT_UNDETECTED;
    mst_text_convert(&charset, text, true, &converted);
    mst_buf_done(text);
    *text = converted;
}

struct mst_str mst_text_take_line(struct mst_str *rest)
{
    struct mst_str line = { rest->p, 0 };
    /* It looks at a piece at a time, since a long text may have only one kind of line end. */
    for (const char *end = NULL; !end && line.n < rest->n;) {
        const char *from = line.p + line.n;
        const size_t n = MST_MIN(rest->n - line.n, (size_t)256);
        const char *lf = memchr(from, '\n', n),
                   *cr = memchr(from, '\r', lf ? (size_t)(lf - from) : n);
        end = cr ? cr : lf;
        line.n += end ? (size_t)(end - from) : n;
    }
    size_t taken = line.n;
    if (taken < rest->n)
        taken += mst_text_ends_line(line.p + taken, line.p + rest->n) ? 1 : 2;
    *rest = (struct mst_str){ rest->p + taken, rest->n - taken };
    return line;
}

void mst_text_escape(struct mst_str text, bool layout, struct mst_buf *out)
{
    for (size_t i = 0; i < text.n;) {
        uint32_t c = (unsigned char)text.p[i];
        const bool kept = layout && (c == '\n' || c == '\t');
        const size_t n =
            c < 0x80 ? 1 : mst_code_point_at((struct mst_str){ text.p + i, text.n - i }, &c);
        const bool shows =
            c < 0x80 ? (c >= ' ' && c != 0x7F) || kept : !n || !mst_code_point_is_hidden(c);
        const size_t end = i + (n ? n : 1);
        if (!shows && c > 0xFFFF)
            mst_buf_printf(out, "\\u%04x\\u%04x", 0xD7C0 + (c >> 10), 0xDC00 + (c & 0x3FF));
        else if (!shows)
            mst_buf_printf(out, "\\u%04x", c);
        for (; shows && i < end; i++)
            mst_buf_char(out, text.p[i]);
        i = end;
    }
}
