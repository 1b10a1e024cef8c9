/*
 * csv.c - splits delimited text into rows and cells, each with its position.
 */
#include "trace/csv.h"

struct mst_str mst_csv_trim(struct mst_str text)
{
    while (text.n) {
        const char *last = text.p + text.n - 1;
        if (*text.p == ' ' || *text.p == '\t')
            text = (struct mst_str){ text.p + 1, text.n - 1 };
        else if (*last == ' ' || *last == '\t' || !*last)
            text.n--;
        else if (text.n > 1 && text.p[0] == '\xC2' && text.p[1] == '\xA0')
            text = (struct mst_str){ text.p + 2, text.n - 2 };
        else if (text.n > 1 && last[-1] == '\xC2' && *last == '\xA0')
            text.n -= 2;
        else
            break;
    }
    return text;
}

static bool is_break(char c)
{
    return c == '\n' || c == '\r';
}

static const char *skip_blanks(const struct mst_csv *csv, const char *at, const char *end)
{
    while (at < end && (*at == ' ' || *at == '\t') && *at != csv->separator)
        at++;
    return at;
}

/* The quote that closes the one at `at` and ends the cell, or NULL. */
static const char *closing_quote(const struct mst_csv *csv, const char *at, const char *end)
{
    for (at++; at < end; at++) {
        if (is_break(*at) ? csv->separator == '|' || csv->loose_quotes
                          : csv->loose_quotes && *at == csv->separator)
            return NULL;
        if (*at != '"')
            continue;
        if (at + 1 < end && at[1] == '"') {
            at++;
            continue;
        }
        const char *next = skip_blanks(csv, at + 1, end);
        return next == end || *next == csv->separator || is_break(*next) ? at : NULL;
    }
    return NULL;
}

static struct mst_str unquote(struct mst_csv *csv, const char *at, const char *close,
                              const char **line_start)
{
    char *text = mst_arena_alloc(&csv->arena, (size_t)(close - at));
    size_t n = 0;
    for (at++; at < close; at++) {
        text[n++] = *at;
        if (*at == '\n' || (*at == '\r' && at[1] != '\n')) {
            csv->lines++;
            csv->multiline = true;
            *line_start = at + 1;
        }
        at += *at == '"';
    }
    return (struct mst_str){ text, n };
}

bool mst_csv_next(struct mst_csv *csv)
{
    if (!csv->rest.n)
        return false;
    const char *at = csv->rest.p, *end = at + csv->rest.n, *line_start = at;
    csv->cells.n = 0;
    csv->bad_quote = csv->multiline = false;
    csv->lines++;
    mst_arena_reset(&csv->arena);
    for (;; at++) {
        const char *begin = at = skip_blanks(csv, at, end);
        struct mst_csv_cell cell = { .line = csv->lines, .col = (uint32_t)(at - line_start) + 1 };
        const bool quoted = at < end && *at == '"';
        const char *close = quoted ? closing_quote(csv, at, end) : NULL;
        csv->bad_quote = quoted && !close && csv->separator != '|' && !csv->loose_quotes;
        if (close) {
            cell.text = unquote(csv, at, close, &line_start);
            at = skip_blanks(csv, close + 1, end);
        } else {
            while (at < end && !is_break(*at) && (*at != csv->separator || csv->bad_quote))
                at++;
            cell.text = (struct mst_str){ begin, (size_t)(at - begin) };
        }
        cell.text = mst_csv_trim(cell.text);
        mst_vec_push(&csv->cells, cell);
        if (at == end || is_break(*at))
            break;
    }
    if (at < end)
        at += *at == '\r' && at + 1 < end && at[1] == '\n' ? 2 : 1;
    csv->rest = (struct mst_str){ at, (size_t)(end - at) };
    return true;
}

void mst_csv_done(struct mst_csv *csv)
{
    mst_vec_done(&csv->cells);
    mst_arena_done(&csv->arena);
}
