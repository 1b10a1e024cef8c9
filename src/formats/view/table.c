/*
 * table.c - columns of text as kubectl lays them out, and colours where a person looks.
 */
#include "view/table.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/code_points.h"
#include "codec/encoding.h"
#include "view/local_time.h"

bool mst_colours_wanted(void)
{
    const char *no = getenv("NO_COLOR"), *term = getenv("TERM");
    return isatty(STDOUT_FILENO) && !(no && *no) && term && strcmp(term, "dumb") != 0;
}

static const char *code_of(mst_style style)
{
    switch (style) {
    case MST_STYLE_PLAIN: return NULL;
    case MST_STYLE_GOOD: return "32";
    case MST_STYLE_BAD: return "31";
    case MST_STYLE_DIM: return "2";
    case MST_STYLE_BOLD: return "1";
    }
    return NULL;
}

void mst_terminal_text(struct mst_str text, struct mst_buf *out)
{
    const size_t begin = out->n;
    mst_text_escape(text, true, out);
    for (size_t i = begin; i < out->n; i++)
        if (out->p[i] == MST_STYLE_MARK[0])
            out->p[i] = '\033';
}

void mst_styled(struct mst_buf *out, bool colours, mst_style style, struct mst_str text)
{
    const char *code = colours ? code_of(style) : NULL;
    if (code)
        mst_buf_printf(out, MST_STYLE_MARK "[%sm", code);
    mst_text_escape(text, false, out);
    if (code)
        mst_buf_text(out, MST_STYLE_MARK "[0m");
}

/* At most `max` columns, the end marked. A program that reads the table gets all of the text. */
static struct mst_str cut(struct mst_arena *arena, struct mst_str text, uint32_t max)
{
    if (!max || mst_text_width(text) <= max || !isatty(STDOUT_FILENO))
        return text;
    const struct mst_str start = mst_text_within(text, max - 3);
    return mst_arena_printf(arena, "%.*s...", MST_ARG(start));
}

void mst_table_add(struct mst_table *table, mst_style style, struct mst_str text)
{
    uint32_t column = table->cells.n % table->column_count;
    MST_AUTO(mst_buf) local = { 0 };
    MST_AUTO(mst_buf) escaped = { 0 };
    mst_local_times(text, &local); /* An offset widens the column. */
    mst_text_escape(mst_buf_span(&local), false, &escaped);
    struct mst_str kept =
        text.n ? mst_arena_str(&table->arena, mst_buf_span(&escaped)) : MST_STR("-");
    mst_vec_push(&table->cells,
                 (struct mst_cell){ .text = cut(&table->arena, kept, table->columns[column].max),
                                    .style = style });
}

void mst_table_addf(struct mst_table *table, mst_style style, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    const int n = vsnprintf(NULL, 0, format, args);
    va_end(args);
    mst_assert(n >= 0);
    char *text = mst_calloc((size_t)n + 1, 1);
    va_start(args, format);
    (void)vsnprintf(text, (size_t)n + 1, format, args);
    va_end(args);
    mst_table_add(table, style, (struct mst_str){ text, (size_t)n });
    mst_free(text);
}

static uint32_t gap_of(const struct mst_table *table)
{
    return table->gap ? table->gap : 3;
}

/* The caller frees the result. */
static uint32_t *widths_of(const struct mst_table *table)
{
    const uint32_t columns = table->column_count;
    mst_assert(columns && table->cells.n % columns == 0);
    uint32_t *widths = mst_calloc(columns, sizeof(uint32_t));
    for (uint32_t i = 0; i < columns; i++)
        widths[i] = mst_text_width(mst_str_of(table->columns[i].title));
    for (uint32_t i = 0; i < table->cells.n; i++) {
        const uint32_t width = mst_text_width(table->cells.v[i].text);
        widths[i % columns] = MST_MAX(widths[i % columns], width);
    }
    return widths;
}

struct layout {
    const struct mst_table *table;
    uint32_t *widths;
    bool colours;
};

static void print_cell(const struct layout *layout, uint32_t column, const struct mst_cell *cell,
                       struct mst_buf *out)
{
    bool last = column + 1 == layout->table->column_count;
    uint32_t pad = layout->widths[column] - mst_text_width(cell->text);
    bool right = layout->table->columns[column].right;
    if (right)
        mst_buf_printf(out, "%*s", (int)pad, "");
    mst_styled(out, layout->colours, cell->style, cell->text);
    if (!last)
        mst_buf_printf(out, "%*s", (int)((right ? 0 : pad) + gap_of(layout->table)), "");
    else
        mst_buf_char(out, '\n');
}

void mst_table_print(const struct mst_table *table, bool colours, struct mst_buf *out)
{
    uint32_t columns = table->column_count;
    struct layout layout = { .table = table, .colours = colours, .widths = widths_of(table) };
    for (uint32_t i = 0; i < columns; i++)
        print_cell(&layout, i,
                   &(struct mst_cell){ mst_str_of(table->columns[i].title), MST_STYLE_BOLD }, out);
    for (uint32_t i = 0; i < table->cells.n; i++)
        print_cell(&layout, i % columns, &table->cells.v[i], out);
    mst_free(layout.widths);
}

void mst_table_done(struct mst_table *table)
{
    mst_vec_done(&table->cells);
    mst_arena_done(&table->arena);
}
