/* Columns of text: widths, alignment, cuts, colours, nothing that steers a terminal. */
#include "view/table.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/utf8.h"
#include "tap.h"

static const struct mst_column columns[] = { { "NAME", false, 0 },
                                             { "N", true, 0 },
                                             { "REASON", false, 10 } };

/* Only a terminal's cells are cut, so standard output is one meanwhile. */
static void add(struct mst_table *table, mst_style style, struct mst_str text)
{
    const int saved = dup(STDOUT_FILENO), terminal = posix_openpt(O_RDWR | O_NOCTTY);
    mst_assert(saved >= 0 && terminal >= 0);
    dup2(terminal, STDOUT_FILENO);
    mst_table_add(table, style, text);
    dup2(saved, STDOUT_FILENO);
    close(terminal);
    close(saved);
}

static void expect(struct mst_test *t, const struct mst_table *table, bool colours,
                   const char *want)
{
    MST_AUTO(mst_buf) out = { 0 };
    mst_table_print(table, colours, &out);
    MST_AUTO(mst_buf) shown = { 0 };
    mst_terminal_text(mst_buf_span(&out), &shown);
    t_str(t, mst_buf_span(&shown), want);
}

static void test_table_layout(struct mst_test *t)
{
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    expect(t, &table, false, "NAME   N   REASON\n");
    add(&table, MST_STYLE_PLAIN, MST_STR("a"));
    mst_table_addf(&table, MST_STYLE_PLAIN, "%d", 12345);
    add(&table, MST_STYLE_PLAIN, MST_STR(""));
    add(&table, MST_STYLE_PLAIN, MST_STR("long-name"));
    add(&table, MST_STYLE_PLAIN, MST_STR("7"));
    add(&table, MST_STYLE_PLAIN, MST_STR("0123456789"));
    add(&table, MST_STYLE_PLAIN, MST_STR("\xc3\xa9\xc3\xa9"));
    add(&table, MST_STYLE_PLAIN, MST_STR_NONE);
    add(&table, MST_STYLE_PLAIN, MST_STR("0123456789x"));
    expect(t, &table, false,
           "NAME            N   REASON\n"
           "a           12345   -\n"
           "long-name       7   0123456789\n"
           "\xc3\xa9\xc3\xa9              -   0123456...\n");
    mst_table_done(&table);
}

static void test_table_colours_and_control_characters(struct mst_test *t)
{
    static const struct mst_column one[] = { { "X", false, 0 } };
    struct mst_table table = { .columns = one, .column_count = 1 };
    add(&table, MST_STYLE_BAD, MST_STR("a\033[2Jb\n"));
    expect(t, &table, false, "X\na\\u001b[2Jb\\u000a\n");
    expect(t, &table, true, "\033[1mX\033[0m\n\033[31ma\\u001b[2Jb\\u000a\033[0m\n");
    mst_table_done(&table);
}

static void test_table_cut_keeps_characters_whole(struct mst_test *t)
{
    static const struct mst_column one[] = { { "X", false, 5 } };
    struct mst_table table = { .columns = one, .column_count = 1 };
    add(&table, MST_STYLE_PLAIN,
        MST_STR("\xe2\x82\xac\xe2\x82\xac\xe2\x82\xac\xe2\x82\xac"
                "\xe2\x82\xac\xe2\x82\xac"));
    expect(t, &table, false, "X\n\xe2\x82\xac\xe2\x82\xac...\n");
    mst_table_done(&table);
}

static void test_table_counts_the_columns_of_a_terminal(struct mst_test *t)
{
    static const char *const rows[][3] = {
        { "音声認識", "1", "画像生成の班" }, /* two columns each */
        { "vision", "22", "画像生成班" },
        { "e\xcc\x81", "3", "a画像生成の班" }, /* The accent takes none. */
    };
    struct mst_table table = { .columns = columns, .column_count = MST_COUNT(columns) };
    for (size_t i = 0; i < MST_COUNT(rows); i++)
        for (size_t k = 0; k < MST_COUNT(columns); k++)
            add(&table, MST_STYLE_PLAIN, mst_str_of(rows[i][k]));
    expect(t, &table, false,
           "NAME        N   REASON\n"
           "音声認識    1   画像生...\n"
           "vision     22   画像生成班\n"
           "e\xcc\x81           3   a画像生...\n");
    mst_table_done(&table);
}

static void test_table_escapes_what_is_hidden(struct mst_test *t)
{
    static const uint32_t ranges[][2] = {
        { 0x80, 0xa0 },     { 0xad, 0xad },        { 0x61c, 0x61c },   { 0x1680, 0x1680 },
        { 0x180e, 0x180e }, { 0x2000, 0x200f },    { 0x2028, 0x202f }, { 0x205f, 0x206f },
        { 0x3000, 0x3000 }, { 0xe000, 0xf8ff },    { 0xfeff, 0xfeff }, { 0xfff0, 0xfffb },
        { 0xfffe, 0xffff }, { 0xe0000, 0x10ffff },
    };
    MST_AUTO(mst_buf) shown = { 0 };
    uint32_t passed = 0;
    for (size_t i = 0; i < MST_COUNT(ranges); i++) {
        for (uint32_t code = ranges[i][0]; code <= ranges[i][1]; code++) {
            char bytes[4];
            shown.n = 0;
            mst_terminal_text((struct mst_str){ bytes, mst_utf8_put(bytes, code) }, &shown);
            passed += !mst_str_has_prefix(mst_buf_span(&shown), "\\u");
        }
    }
    t_int(t, passed, 0);
}

MST_TEST_MAIN(T(test_table_counts_the_columns_of_a_terminal), T(test_table_escapes_what_is_hidden),
              T(test_table_layout), T(test_table_colours_and_control_characters),
              T(test_table_cut_keeps_characters_whole))
