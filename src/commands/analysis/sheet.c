/*
 * sheet.c - see sheet.h.
 */
#include "analysis/sheet.h"

#include <math.h>

#include "analysis/trace_print.h"
#include "base/time_text.h"
#include "view/local_time.h"

static bool is_numeric(const struct mst_sheet_cell *cell)
{
    return cell->type != MST_SHEET_TEXT && cell->type != MST_SHEET_DATE;
}

/* A table leaves out the seconds, and the Z of UTC. */
static struct mst_str date_text(struct mst_sheet *sheet, int64_t unix_s)
{
    MST_AUTO(mst_buf) utc = { 0 };
    MST_AUTO(mst_buf) local = { 0 };
    mst_time_print(unix_s, 0, &utc);
    if (sheet->format != MST_SHEET_TABLE)
        return mst_arena_str(&sheet->scratch, mst_buf_span(&utc));
    if (!sheet->lacks_zones)
        mst_local_times(mst_buf_span(&utc), &local);
    const int to_minute = (int)(utc.n - strlen(":00Z"));
    if (local.n <= utc.n)
        return mst_arena_printf(&sheet->scratch, "%.*s", to_minute, utc.p);
    const int offset = (int)strlen("+01:00");
    return mst_arena_printf(&sheet->scratch, "%.*s%.*s", to_minute, local.p, offset,
                            local.p + local.n - offset);
}

static struct mst_str text_of(struct mst_sheet *sheet, const struct mst_sheet_cell *cell)
{
    struct mst_arena *arena = &sheet->scratch;
    const bool table = sheet->format == MST_SHEET_TABLE;
    if (isnan(cell->number))
        return MST_STR_NONE;
    switch (is_numeric(cell) && !table ? MST_SHEET_NUMBER : cell->type) {
    case MST_SHEET_TEXT: break;
    case MST_SHEET_DATE: return date_text(sheet, (int64_t)cell->number);
    case MST_SHEET_NUMBER: return mst_arena_printf(arena, "%.15g", round(cell->number * 1e6) / 1e6);
    case MST_SHEET_SECONDS: return mst_trace_time_text(arena, llround(cell->number * 1000));
    case MST_SHEET_HOURS: return mst_arena_printf(arena, "%.2f", cell->number);
    case MST_SHEET_SHARE: return mst_arena_printf(arena, "%.1f%%", cell->number * 100);
    }
    return cell->text;
}

/* A spreadsheet that expects another separator also begins a cell after that, even in quotes. */
static void put_csv_text(struct mst_buf *out, struct mst_str text)
{
    bool quoted = false, begins_cell = true;
    for (size_t i = 0; i < text.n; i++)
        quoted |= strchr(",;\"\t\r\n", text.p[i]) != NULL;
    if (quoted)
        mst_buf_char(out, '"');
    for (size_t i = 0; i < text.n; i++) {
        const char c = text.p[i];
        if (begins_cell && strchr("=+-@", c))
            mst_buf_char(out, '\'');
        if (c == '"')
            mst_buf_char(out, '"');
        mst_buf_char(out, c);
        if (c != ' ' && c != '"')
            begins_cell = strchr(";\t\r\n", c) != NULL;
    }
    if (quoted)
        mst_buf_char(out, '"');
}

static void put_cell(struct mst_sheet *sheet, const struct mst_sheet_cell *cell)
{
    struct mst_json_writer *w = &sheet->writer;
    const struct mst_str text = text_of(sheet, cell);
    switch (sheet->format) {
    case MST_SHEET_TABLE: mst_table_add(&sheet->table, MST_STYLE_PLAIN, text); break;
    case MST_SHEET_CSV:
        if (is_numeric(cell))
            mst_buf_str(w->out, text);
        else
            put_csv_text(w->out, text);
        mst_buf_char(w->out, ',');
        break;
    case MST_SHEET_JSON:
        mst_jw_key(w, cell->key);
        if (!text.n)
            mst_jw_null(w);
        else if (is_numeric(cell))
            mst_jw_raw(w, text);
        else
            mst_jw_str(w, text);
        break;
    }
}

/* Replaces the last comma. */
static void end_csv_line(struct mst_buf *out)
{
    out->p[out->n - 1] = '\n';
}

void mst_sheet_head(struct mst_sheet *sheet, const struct mst_sheet_cell *cells, size_t count)
{
    struct mst_column *columns = MST_NEW_N(&sheet->table.arena, struct mst_column, count);
    sheet->table.columns = columns;
    sheet->table.gap = 2;
    for (const struct mst_sheet_cell *cell = cells; cell < cells + count; cell++) {
        if (cell->hidden)
            continue;
        columns[sheet->table.column_count++] =
            (struct mst_column){ .title = cell->title, .right = is_numeric(cell) };
        if (sheet->format == MST_SHEET_CSV)
            mst_buf_printf(sheet->writer.out, "%s,", cell->key);
    }
    if (sheet->format == MST_SHEET_CSV)
        end_csv_line(sheet->writer.out);
}

void mst_sheet_add(struct mst_sheet *sheet, const struct mst_sheet_cell *cells, size_t count)
{
    if (sheet->format == MST_SHEET_JSON)
        mst_jw_object_begin(&sheet->writer);
    for (size_t i = 0; i < count; i++)
        if (!cells[i].hidden)
            put_cell(sheet, &cells[i]);
    if (sheet->format == MST_SHEET_JSON)
        mst_jw_object_end(&sheet->writer);
    else if (sheet->format == MST_SHEET_CSV)
        end_csv_line(sheet->writer.out);
    mst_arena_reset(&sheet->scratch);
}

void mst_sheet_done(struct mst_sheet *sheet)
{
    mst_table_done(&sheet->table);
    mst_arena_done(&sheet->scratch);
}
