/*
 * test_held_print.c - held capacity as JSON.
 */
#include "tap.h"
#include "view/held_print.h"

static void test_a_move_keeps_its_released_type(struct mst_test *t)
{
    struct mst_holding move = { .kind = MST_HOLDING_MOVE,
                                .ns = MST_STR("a"),
                                .name = MST_STR("p") };
    MST_AUTO(mst_buf) out = { 0 };
    struct mst_json_writer w = { .out = &out };
    mst_jw_object_begin(&w);
    mst_holdings_json((mst_holdings){ &move, 1 }, &w);
    mst_jw_object_end(&w);
    t_ok(t, mst_str_contains(mst_buf_span(&out), "\"type\":\"placeholders\",\"move\":true"));
}

int main(int argc, char **argv)
{
    static const struct mst_test_entry tests[] = { T(test_a_move_keeps_its_released_type) };
    return mst_test_main(argc, argv, tests, MST_COUNT(tests));
}
