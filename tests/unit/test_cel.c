/* test_cel.c - error messages and limits of CEL; test_cel_vectors.c covers the values. */
#include "cel_device.h"
#include "tap.h"

static void test_errors_name_position_and_cause(struct mst_test *t)
{
    static const char *const cases[][2] = {
        { "", "compilation failed: 1:1: Syntax error: expected a value at the end" },
        { "device.driver = 'a'",
          "compilation failed: 1:15: Syntax error: expected an operator, found '='" },
        { "'é' == 'a", "compilation failed: 1:8: the string has no closing quote" },
        { "true && // note\n device.name", "compilation failed: 2:9: undefined field 'name'" },
        { "1 + 1", "compilation failed: 1:3: must evaluate to bool or the unknown type, not int" },
        { "1 < 'a'", "compilation failed: 1:3: found no matching overload for '<' applied to "
                     "'(int, string)'" },
        { "false && isIP('::1')",
          "compilation failed: 1:10: unknown or unsupported function 'isIP'" },
        { "timestamp(0).getHours('Europe/Paris') == 1",
          "1:14: unsupported time zone 'Europe/Paris': use UTC or an offset such as +01:00" },
        { "duration('1d') > duration('0')", "compilation failed: 1:1: invalid duration \"1d\": "
                                            "unknown unit: the units are ns, us, ms, s, m and h" },
        { "'%d'.format([1.5]) == ''", "compilation failed: 1:6: %d cannot format type 'double'" },
        { "'%.99999999999f'.format([1.5]) == ''",
          "compilation failed: 1:18: a precision above 255 is unsupported" },
        { "device.attributes['gpu.io'].cuda in ['12.4.0'] || true",
          "1:34: 'in' cannot look up type 'kubernetes.Semver' in this list" },
        { "device.attributes['gpu.io'].size > 1", "1:29: no such key: size" },
        { "device.attributes['gpu.io'].links",
          "1:29: CEL result of type list could not be converted to bool" },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        struct mst_err err;
        t_text(t, cel_outcome(mst_str_of(cases[i][0]), &err), "error");
        t_text(t, err.text, cases[i][1]);
    }
}

static void test_limits(struct mst_test *t)
{
    static const struct {
        const char *prefix, *core, *suffix;
        int repeats;
        const char *message;
    } cases[] = {
        { "(", "true", ")", 3000, "nested deeper than 250" },
        { "", "1", "+1", 3000, "nested deeper than 250" },
        { " ", "true", "", 11000, "longer than 10240" },
        { "[0,1,2,3,4,5,6,7,8,9].all(x,", "true", ") || true", 7, "cost limit" },
        { "cel.bind(x,'ab'+string(x)+string(x),", "true", ")", 60, "cost limit" },
        { "cel.bind(x,dyn([x,x]),", "x == x", ")", 60, "cost limit" },
        { "cel.bind(x,dyn([x,x]),", "'%s'.format([x]) == ''", ")", 60, "cost limit" },
        { "cel.bind(x,'%x'.format([x]),", "true", ")", 60, "cost limit" },
        { "cel.bind(x,{x:x},", "true", ")", 60, "nested too deeply" },
        { "", "size(lists.range(2000000000)) > 0", "", 0, "cost limit" },
        { "", "'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!'.matches('^(a+)+$')", "", 0, "cost limit" },
        { "x == 2 || ", "true", "", 900, NULL },
    };
    for (size_t i = 0; i < MST_COUNT(cases); i++) {
        MST_AUTO(mst_buf) text = { 0 };
        mst_buf_text(&text, "cel.bind(x, 1, ");
        for (int k = -cases[i].repeats; k <= cases[i].repeats; k++)
            mst_buf_text(&text, k < 0 ? cases[i].prefix : k ? cases[i].suffix : cases[i].core);
        mst_buf_char(&text, ')');
        struct mst_err err;
        t_case(t, *cases[i].prefix ? cases[i].prefix : cases[i].core);
        t_text(t, cel_outcome(mst_buf_span(&text), &err), cases[i].message ? "error" : "true");
        t_ok(t, !cases[i].message || strstr(err.text, cases[i].message));
    }
}

MST_TEST_MAIN(T(test_errors_name_position_and_cause), T(test_limits))
