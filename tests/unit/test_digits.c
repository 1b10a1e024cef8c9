/* The number at the start of a span: its end, its limit, and digits beyond 64 bits. */
#include "base/digits.h"

#include "tap.h"

static void test_digits_are_taken(struct mst_test *t)
{
    static const struct {
        const char *text;
        uint64_t most, want;
        const char *rest;
    } cases[] = {
        { "", 99, 0, "" },
        { "-1", 99, 0, "-1" },
        { " 1", 99, 0, " 1" },
        { "0x1", 99, 0, "x1" },
        { "37.2", 99, 37, ".2" },
        { "100%", 99, 99, "%" },
        { "0000000000000000000000000012g", 99, 12, "g" },
        { "18446744073709551614", UINT64_MAX, UINT64_MAX - 1, "" },
        { "1000000000000000000000000000g", UINT64_MAX, UINT64_MAX, "g" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct mst_str text = mst_str_of(cases[i].text);
        t_case(t, cases[i].text);
        t_ok(t, mst_take_digits(&text, cases[i].most) == cases[i].want);
        t_str(t, text, cases[i].rest);
    }
    t_int(t, mst_take_digits(&(struct mst_str){ "123", 2 }, 999), 12);
}

MST_TEST_MAIN(T(test_digits_are_taken))
