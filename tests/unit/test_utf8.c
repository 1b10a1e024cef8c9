/*
 * test_utf8.c - a text is cut only between characters.
 */
#include "base/utf8.h"
#include "tap.h"

/* The characters have 1, 2, 3 and 4 bytes. */
static const char TEXT[] = "a\u00e9\u20ac\U0001F680";

static void test_head_ends_before_a_split_character(struct mst_test *t)
{
    static constexpr size_t kept[] = { 0, 1, 1, 3, 3, 3, 6, 6, 6, 6, 10, 10 };
    for (size_t max = 0; max < MST_COUNT(kept); max++)
        t_int(t, mst_utf8_head(mst_str_of(TEXT), max).n, kept[max]);
    t_int(t, mst_utf8_head(MST_STR("\x80\x80\x80"), 2).n, 0);
    t_ok(t, !mst_utf8_head(MST_STR_NONE, 2).p);
}

static void test_boundary_follows_a_split_character(struct mst_test *t)
{
    static constexpr size_t ends[] = { 0, 1, 3, 3, 6, 6, 6, 10, 10, 10, 10, 11 };
    for (size_t at = 0; at < MST_COUNT(ends); at++)
        t_int(t, mst_utf8_boundary(mst_str_of(TEXT), at), ends[at]);
}

MST_TEST_MAIN(T(test_head_ends_before_a_split_character),
              T(test_boundary_follows_a_split_character))
