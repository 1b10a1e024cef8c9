/* The message that stores a restart hold. */
#include "restart/stored.h"

#include "tap.h"

static int count_of(struct mst_str text)
{
    struct mst_stored_hold hold = { 0 };
    int count = 0;
    while (mst_stored_next(&text, &hold))
        count++;
    return count;
}

static void test_reader_stops_at_an_error(struct mst_test *t)
{
    static const struct {
        const char *text;
        int count;
    } cases[] = {
        { "", 0 },
        { "= == node", 0 },
        { "since=1 node=a", 0 },
        { "gang=g node=a", 0 },
        { "a node is held:  gang=g since=2026-06-01T00:00:00Z newer=x node=a node=", 2 },
        { "gang=g leaves=1 node=a leaves=0 node=b", 1 },
        { "gang=g since=1 node=a priority=2147483648 node=b", 1 },
        { "gang=g since=9999-01-01T00:00:00Z node=a", 0 },
        { "gang=g since=-1 node=a", 0 },
        { "gang=g since=1 credit= node=a", 0 },
        { "gang=g since=1 deadline=-1 node=a", 0 },
        { "gang=g since=1 index=99999999999999999999 node=a", 0 },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        t_case(t, cases[i].text);
        t_ok(t, count_of(mst_str_of(cases[i].text)) == cases[i].count);
    }
}

static void test_message_is_bounded(struct mst_test *t)
{
    struct mst_stored_hold last = { 0 },
                           next = { .gang = MST_STR("g"), .since = 1, .index = INT64_MIN + 1 };
    MST_AUTO(mst_buf) text = { 0 };
    int count = 0;
    for (; mst_stored_print(&last, &next, &text); count++, next.index++)
        last = next;
    t_ok(t, count > 900 && count_of(mst_buf_span(&text)) == count);
    mst_buf_printf(&text, "%100s", "");
    t_ok(t, count_of(mst_buf_span(&text)) == 0);
}

static void test_name_adds_no_words(struct mst_test *t)
{
    const struct mst_stored_hold none = { 0 }, hold = { .queue = MST_STR("q priority=9") };
    MST_AUTO(mst_buf) text = { 0 };
    t_ok(t, !mst_stored_print(&none, &hold, &text) && !text.n);
}

MST_TEST_MAIN(T(test_reader_stops_at_an_error), T(test_message_is_bounded),
              T(test_name_adds_no_words))
