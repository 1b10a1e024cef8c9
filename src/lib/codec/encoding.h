/*
 * encoding.h - text as editors and shells save it, converted to UTF-8; and text made safe for a
 * terminal.
 */
#ifndef MST_ENCODING_H
#define MST_ENCODING_H

#include "base/mem.h"

#define MST_UTF8_BOM "\xEF\xBB\xBF"

typedef enum { MST_TEXT_UNDETECTED, MST_TEXT_UTF8, MST_TEXT_UTF16LE, MST_TEXT_UTF16BE } mst_charset;

/*
 * Appends `raw` to `out` as UTF-8 without a byte order mark. Only such a mark selects UTF-16, in
 * which an unpaired surrogate becomes U+FFFD.
 *
 * charset  MST_TEXT_UNDETECTED before the first call; keep it between calls.
 * raw      consumed, except for an incomplete character when `last` is false.
 */
void mst_text_convert(mst_charset *charset, struct mst_buf *raw, bool last, struct mst_buf *out);
/* The same for a whole text, in place. */
void mst_text_to_utf8(struct mst_buf *text);

/* Takes the first line off `rest`, and returns it without its LF, CRLF or CR. */
struct mst_str mst_text_take_line(struct mst_str *rest);
/* Returns true if `p` is the last byte of a line break in a text that ends at `end`. */
static inline bool mst_text_ends_line(const char *p, const char *end)
{
    return *p == '\n' || (*p == '\r' && (p + 1 == end || p[1] != '\n'));
}

/*
 * Appends `text` with control characters, and those that are invisible or reorder text, written as
 * \uXXXX, which keeps JSON valid and equal. With `layout`, newlines and tabs stay.
 */
void mst_text_escape(struct mst_str text, bool layout, struct mst_buf *out);

#endif
